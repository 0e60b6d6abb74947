package io.holdfast.cli.common;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Lets this process clean up after a signal, and then die of that signal. The JVM would exit with
 * 128 + N, which bash takes to mean that a Ctrl-C was handled, so that the script goes on, and
 * which systemd takes for a failure. Any thread.
 */
public final class StopSignals {
  /** A shell reports death by signal N as this exit code plus N. */
  public static final int SIGNALLED = 128;

  // Both guarded by the class.
  private static final List<Runnable> CLEAN_UPS = new ArrayList<>();
  private static boolean stopping;

  private StopSignals() {}

  /** Takes over the signals that stop a JVM, except those that the caller ignores. */
  public static void install() {
    for (String name : List.of("HUP", "INT", "TERM")) {
      Signals.unlessIgnored(name, number -> dieOf(name, number));
    }
  }

  /** Adds a clean-up, and returns false if it is too late for that. */
  public static synchronized boolean add(Runnable cleanUp) {
    return !stopping && CLEAN_UPS.add(cleanUp);
  }

  /** Removes a clean-up, and returns false if it is too late for that. */
  public static synchronized boolean remove(Runnable cleanUp) {
    return !stopping && CLEAN_UPS.remove(cleanUp);
  }

  /**
   * Runs the clean-ups and ends the process. Does not return. Only the first signal counts.
   *
   * @param name without SIG
   */
  public static void dieOf(String name, int number) {
    if (!beginToStop()) {
      new CompletableFuture<Void>().join();
    }
    try {
      CLEAN_UPS.forEach(Runnable::run);
    } finally {
      Signals.raise(name);
      System.exit(SIGNALLED + number); // Process 1 cannot die of its own signal.
    }
  }

  private static synchronized boolean beginToStop() {
    boolean isFirst = !stopping;
    stopping = true;
    return isFirst;
  }
}
