package io.holdfast.cli.job;

import io.holdfast.cli.common.StopSignals;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A {@code cat} that shows where a signal was sent, which Java does not say: a signal that reaches
 * it kills it. If it cannot be started, no signal seems to have reached it.
 */
final class SignalWitness {
  private static final int STARTS_MAX = 3;

  /** A suspended witness neither echoes nor exits. */
  private static final int ECHO_MILLIS_MAX = 2_000;

  private final @Nullable Process cat;

  private SignalWitness(String... command) {
    cat = start(command);
  }

  /** It gets what is sent to this process's group. */
  static SignalWitness inGroup() {
    return new SignalWitness("/bin/cat");
  }

  /** It gets only what is sent to every process of a service or a tree, as systemd does. */
  static SignalWitness outsideGroup() {
    return new SignalWitness("setsid", "/bin/cat");
  }

  private static @Nullable Process start(String... command) {
    for (int attempt = 0; attempt < STARTS_MAX; attempt++) {
      try {
        return new ProcessBuilder(command).redirectError(Redirect.DISCARD).start();
      } catch (IOException failed) {
        // The next signal to the group can kill it while it starts.
      }
    }
    return null;
  }

  /** A process with a fatal signal pending cannot echo, although it may not have exited yet. */
  synchronized boolean isSignalled() {
    if (cat == null) {
      return false;
    }
    try {
      cat.getInputStream().skipNBytes(cat.getInputStream().available());
      cat.getOutputStream().write('\n');
      cat.getOutputStream().flush();
      for (int millis = 0; millis < ECHO_MILLIS_MAX; millis++) {
        if (cat.getInputStream().available() > 0) {
          return false;
        }
        if (cat.waitFor(1, TimeUnit.MILLISECONDS)) {
          return true;
        }
      }
    } catch (IOException killed) {
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  boolean isSignalledWithin(Duration time) throws InterruptedException {
    return cat != null && (cat.waitFor(time.toMillis(), TimeUnit.MILLISECONDS) || isSignalled());
  }

  /** Call it once it {@linkplain #isSignalled is signalled}. Only the first signal counts. */
  boolean wasKilledBy(int signal) {
    try {
      return cat != null
          && cat.waitFor(ECHO_MILLIS_MAX, TimeUnit.MILLISECONDS)
          && cat.exitValue() == StopSignals.SIGNALLED + signal;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  void close() {
    if (cat != null) {
      cat.destroy();
    }
  }
}
