package io.holdfast.chaos.run;

import io.holdfast.chaos.clients.Daemons;
import io.holdfast.chaos.run.Recovery.Failure;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Checks a {@link Recovery} in a thread of its own, until it fails or this is closed. */
final class RecoveryWatch implements AutoCloseable {
  private static final long RECOVERING_MILLIS = 100;
  private static final long RECOVERED_MILLIS = 500;

  private final Thread thread;

  /** Testcontainers swallows interrupts. */
  private volatile boolean closed;

  RecoveryWatch(Recovery recovery, Consumer<Failure> failed) {
    this.thread = Daemons.start("chaos-recovery", () -> run(recovery, failed));
  }

  private void run(Recovery recovery, Consumer<Failure> failed) {
    try {
      while (!closed) {
        Optional<Failure> failure = recovery.check();
        if (failure.isPresent()) {
          failed.accept(failure.get());
          return;
        }
        TimeUnit.MILLISECONDS.sleep(recovery.isRecovered() ? RECOVERED_MILLIS : RECOVERING_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      // Without this thread, the run would wait for a recovery for ever.
      if (!closed) {
        failed.accept(new Failure("the peers could not be watched: " + e, Optional.empty()));
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
