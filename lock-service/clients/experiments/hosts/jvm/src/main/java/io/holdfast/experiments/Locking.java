package io.holdfast.experiments;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;

/** How one row takes a lock around some work. */
interface Locking {
  /** The time limit of a wait that must not end by itself. */
  Duration LONG = Duration.ofDays(30);

  /** The ways to give up, and none. */
  enum Way {
    CANCEL,
    LIMIT,
    EXPIRE,
    NEVER
  }

  /** How a caller gives up, and after what time. */
  record Terms(Way way, Duration time) {
    static final Terms NEVER = new Terms(Way.NEVER, LONG);

    /** The time if the caller gives up in this way, in the whole milliseconds of the service. */
    Duration timeOf(Way asked) {
      return way == asked ? Duration.ofMillis(time.toMillis() + 1) : LONG;
    }
  }

  /** Runs the work on this thread, under one lock or a multi-lock. */
  void under(List<String> names, Terms terms, Callable<?> work) throws Exception;

  /** Runs the work under a lock, in a form that shows it to the client. */
  default void scoped(String name, Callable<?> work) throws Exception {
    under(List.of(name), Terms.NEVER, work);
  }

  /** Whether the way {@code CANCEL} interrupts the thread. Otherwise {@link #under} applies it. */
  default boolean isInterruptible() {
    return true;
  }

  /** Before the client is closed. */
  default void close() {}
}
