package io.holdfast.spring;

import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * Counts the calls of {@link HoldfastLock} and {@link LeaderOnly} methods that did not run. Each is
 * also logged by the logger {@code io.holdfast.spring.skips}. Safe for use by many threads.
 */
public final class HoldfastSkips {
  private static final System.Logger LOG = System.getLogger("io.holdfast.spring.skips");

  /** Why a call did not run. Later versions may add reasons. */
  public enum Reason {
    /** The lock was held or kept. */
    BUSY,
    /** This instance was not the leader. */
    NOT_LEADER,
    /** Other advice had answered the caller, and reached the method only after the release. */
    TOO_LATE,
    /** The lock stayed taken while a tick waited for its period. */
    RUNNING,
    /** The tick's period had succeeded, or had used up its attempts. */
    DONE,
    /** A later period than the tick's had been granted. */
    SUPERSEDED,
    /** The application began to stop before the tick got its period. */
    STOPPING
  }

  private final Map<Reason, LongAdder> counts = new ConcurrentHashMap<>();

  HoldfastSkips() {}

  /** How many calls were skipped since the application started. */
  public long count() {
    return Stream.of(Reason.values()).mapToLong(this::count).sum();
  }

  /** How many calls were skipped for this reason since the application started. */
  public long count(Reason reason) {
    return counter(reason).sum();
  }

  private LongAdder counter(Reason reason) {
    return counts.computeIfAbsent(reason, unused -> new LongAdder());
  }

  void add(Method method, Reason reason, Level level, String why) {
    counter(reason).increment();
    log(method, level, why);
  }

  static void log(Method method, Level level, String why) {
    LOG.log(
        level,
        () ->
            "skipped %s.%s: %s"
                .formatted(method.getDeclaringClass().getName(), method.getName(), why));
  }
}
