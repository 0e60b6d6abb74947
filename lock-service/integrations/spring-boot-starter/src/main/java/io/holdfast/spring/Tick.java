package io.holdfast.spring;

import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.Trigger;

/**
 * One start of a task by Spring's scheduler.
 *
 * @param task how the task describes itself
 * @param scheduled when it was due, however early or late it runs
 * @param zone of the scheduler's clock
 */
record Tick(String task, Trigger trigger, Instant scheduled, ZoneId zone) {
  private static final ThreadLocal<@Nullable Tick> CURRENT = new ThreadLocal<>();

  /** Ends the time in which a thread works for a tick. */
  interface Scope {
    void close();
  }

  static Optional<Tick> ofThread() {
    return Optional.ofNullable(CURRENT.get());
  }

  Scope enter() {
    Tick former = CURRENT.get();
    CURRENT.set(this);
    return former == null ? CURRENT::remove : () -> CURRENT.set(former);
  }
}
