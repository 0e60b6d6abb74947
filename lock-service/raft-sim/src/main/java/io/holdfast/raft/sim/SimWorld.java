package io.holdfast.raft.sim;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Virtual time, one queue of events, random sources, the trace and the first violation. Everything
 * in a run belongs to one world, and one thread runs it.
 */
public final class SimWorld {
  /** Lines of the trace kept for a failure. */
  private static final int TRACE_LINES_MAX = 30_000;

  private static final long HASH_FACTOR = 0x9E3779B97F4A7C15L;

  private final SimWorld whole;
  private final EventQueue queue;
  private final SeededRandom draws;
  private final Coverage coverage;
  private final Deque<String> trace;
  private final boolean tracing;
  private long hash = HASH_FACTOR;
  private long events;
  private @Nullable Violation violation;
  private boolean ended;

  public SimWorld(long seed, boolean tracing) {
    this.whole = this;
    this.queue = new EventQueue();
    this.draws = new SeededRandom(seed);
    this.coverage = new Coverage();
    this.trace = new ArrayDeque<>();
    this.tracing = tracing;
  }

  private SimWorld(SimWorld whole, SeededRandom draws) {
    this.whole = whole;
    this.queue = whole.queue;
    this.draws = draws;
    this.coverage = whole.coverage;
    this.trace = whole.trace;
    this.tracing = whole.tracing;
  }

  /** A view of this world with its own random sources, whose events can {@link #end} together. */
  public SimWorld part(SeededRandom ownDraws) {
    return new SimWorld(whole, ownDraws);
  }

  /** No event that was or will be planned through this part happens any more. */
  public void end() {
    ended = true;
  }

  public long now() {
    return queue.now();
  }

  /** The time of the next event; the largest long if there is none. */
  public long nextNanos() {
    return queue.nextNanos();
  }

  public SeededRandom random() {
    return draws;
  }

  public Coverage coverage() {
    return coverage;
  }

  public long events() {
    return whole.events;
  }

  public long hash() {
    return whole.hash;
  }

  public EventQueue.Planned at(long nanos, Runnable action) {
    if (whole == this) {
      return queue.at(nanos, action);
    }
    return queue.at(
        nanos,
        () -> {
          if (!ended) {
            action.run();
          }
        });
  }

  public EventQueue.Planned after(long delayNanos, Runnable action) {
    return at(queue.now() + delayNanos, action);
  }

  public EventQueue.Planned afterMillis(long delayMillis, Runnable action) {
    return after(delayMillis * 1_000_000, action);
  }

  /** Adds an event to the hash of the run. */
  public void mix(long value) {
    long mixed = (whole.hash ^ value) * HASH_FACTOR;
    whole.hash = mixed ^ (mixed >>> 29);
  }

  /**
   * Lets time pass until then, or until a check fails.
   *
   * @return whether all went well
   */
  public boolean runUntil(long untilNanos) {
    boolean more = true;
    while (more && whole.violation == null) {
      more = stepOnce(untilNanos);
    }
    return whole.violation == null;
  }

  /** Runs one event. */
  public boolean stepOnce(long untilNanos) {
    try {
      boolean stepped = queue.step(untilNanos);
      if (stepped) {
        whole.events++;
        mix(queue.now());
        mix(queue.lastSequence());
      }
      return stepped;
    } catch (RuntimeException | StackOverflowError | AssertionError uncaught) {
      violate("I17", "uncaught " + describe(uncaught));
      return false;
    }
  }

  private static String describe(Throwable thrown) {
    StringBuilder text = new StringBuilder(thrown.toString());
    StackTraceElement[] frames = thrown.getStackTrace();
    for (int i = 0; i < Math.min(4, frames.length); i++) {
      text.append(i == 0 ? " at " : " < ").append(frames[i]);
    }
    Throwable cause = thrown.getCause();
    return cause == null ? text.toString() : text + ", caused by " + describe(cause);
  }

  /** Ends the run; the first violation counts. */
  public void violate(String check, String message) {
    if (whole.violation == null) {
      whole.violation = new Violation(check, message, queue.now());
      note("VIOLATION", () -> check + " " + message);
    }
  }

  public Optional<Violation> violation() {
    return Optional.ofNullable(whole.violation);
  }

  /** Adds a line to the trace. */
  public void note(Object who, Supplier<String> what) {
    if (!tracing) {
      return;
    }
    if (trace.size() == TRACE_LINES_MAX) {
      trace.removeFirst();
    }
    trace.addLast(
        String.format(Locale.ROOT, "%10.3f  %-9s %s", queue.now() / 1e6, who, what.get()));
  }

  /** The last lines of the trace: milliseconds, who, what. */
  public Deque<String> trace() {
    return trace;
  }
}
