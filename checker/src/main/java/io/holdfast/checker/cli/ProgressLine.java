package io.holdfast.checker.cli;

import io.holdfast.checker.CheckOptions;
import java.io.PrintStream;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Shows the progress of a long check: one line that is overwritten on a terminal, or a new line
 * every ten seconds elsewhere. Safe for use by many threads.
 */
final class ProgressLine implements CheckOptions.Progress {
  private static final long QUIET_NANOS = 1_000_000_000L;
  private static final long TERMINAL_INTERVAL_NANOS = 200_000_000L;
  private static final long PLAIN_INTERVAL_NANOS = 10_000_000_000L;
  private static final double MILLION = 1e6;

  private final PrintStream out;
  private final boolean terminal;
  private final long began = System.nanoTime();
  private final AtomicLong nextNanos = new AtomicLong();
  private final AtomicLong steps = new AtomicLong();
  private boolean shown;

  ProgressLine(PrintStream out, boolean terminal) {
    this.out = out;
    this.terminal = terminal;
    nextNanos.set(terminal ? QUIET_NANOS : PLAIN_INTERVAL_NANOS);
  }

  @Override
  public void report(int decided, int partitions, long more) {
    long total = steps.addAndGet(more);
    if (!isDue()) {
      return;
    }
    show(
        String.format(
            Locale.ROOT,
            "checking: %d of %d keys decided, %.1f million steps, %.0f s",
            decided,
            partitions,
            total / MILLION,
            (System.nanoTime() - began) / 1e9));
  }

  /**
   * Shows how much of a file is read, on a terminal only.
   *
   * @param size that of the file in bytes; 0 if it is unknown
   */
  void read(long bytes, long size) {
    if (terminal && isDue()) {
      String all = size == 0 ? "" : String.format(Locale.ROOT, " of %,.0f", size / MILLION);
      show(String.format(Locale.ROOT, "reading: %,.0f%s MB", bytes / MILLION, all));
    }
  }

  private boolean isDue() {
    long elapsed = System.nanoTime() - began;
    long next = nextNanos.get();
    long interval = terminal ? TERMINAL_INTERVAL_NANOS : PLAIN_INTERVAL_NANOS;
    return elapsed >= next && nextNanos.compareAndSet(next, elapsed + interval);
  }

  private synchronized void show(String text) {
    shown = true;
    if (terminal) {
      out.print("\r" + text + "\033[K");
      out.flush();
    } else {
      out.println(text);
    }
  }

  /** Removes the line. */
  synchronized void finish() {
    if (shown && terminal) {
      out.print("\r\033[K");
      out.flush();
    }
  }
}
