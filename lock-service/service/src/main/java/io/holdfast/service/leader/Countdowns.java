package io.holdfast.service.leader;

import io.holdfast.service.context.DeadlineQueue;
import io.holdfast.service.context.PeerContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Timers of one kind on this peer's clock. Every peer knows when they started; only the leader
 * orders them by deadline.
 *
 * <p>A timer starts with the turn after the one that applied its entry. A turn's time is read
 * before its messages are, and the process may have been paused in between.
 */
final class Countdowns<K> {
  private final PeerContext context;
  private final DeadlineQueue<K> deadlines = new DeadlineQueue<>();
  private final List<Timer<K>> starting = new ArrayList<>();
  private Map<K, Timer<K>> timers = new LinkedHashMap<>();

  /** During a replacement, the earlier timers that have yet to be found in the state. */
  private Map<K, Timer<K>> seen = new LinkedHashMap<>();

  /**
   * A timer as the replicated state has it.
   *
   * @param identity tells it from an earlier timer with the same key
   * @param recordedMillis how long the log says that it has run
   */
  record Stored<K>(K key, long identity, long millis, long recordedMillis) {}

  private static final class Timer<K> {
    private final K key;
    private final long identity;
    private final long millis;
    private long startNanos;

    private Timer(K key, long identity, long millis, long startNanos) {
      this.key = key;
      this.identity = identity;
      this.millis = millis;
      this.startNanos = startNanos;
    }
  }

  Countdowns(PeerContext context) {
    this.context = context;
  }

  void start(K key, long identity, long millis) {
    Timer<K> timer = new Timer<>(key, identity, millis, context.nowNanos());
    stop(key);
    timers.put(key, timer);
    starting.add(timer);
  }

  void stop(K key) {
    if (!seen.isEmpty()) {
      seen.remove(key);
    }
    if (!timers.isEmpty() && timers.remove(key) != null) {
      deadlines.remove(key);
    }
  }

  void beginTurn() {
    for (Timer<K> timer : starting) {
      if (timers.get(timer.key) == timer) {
        timer.startNanos = context.nowNanos();
        schedule(timer);
      }
    }
    starting.clear();
  }

  /** Begins to replace the timers by those of the state, each of which goes to {@link #adopt}. */
  void beginReplacement() {
    timers.putAll(seen); // Only if the previous replacement was interrupted.
    seen = timers;
    timers = new LinkedHashMap<>();
    deadlines.clear();
  }

  void endReplacement() {
    seen = new LinkedHashMap<>();
  }

  /**
   * Takes a timer of the state, unless it has started since the replacement began. It starts at the
   * earliest time that is certain: when this peer saw it start, or what the log has recorded.
   *
   * @param recordedNanos when this peer had applied the latest record
   */
  void adopt(Stored<K> one, long recordedNanos) {
    if (!timers.containsKey(one.key())) {
      Timer<K> timer = seen.remove(one.key());
      if (timer == null || timer.identity != one.identity()) {
        timer = new Timer<>(one.key(), one.identity(), one.millis(), context.nowNanos());
      }
      long ranMillis = Math.min(one.recordedMillis(), one.millis());
      long recordedStart = recordedNanos - TimeUnit.MILLISECONDS.toNanos(ranMillis);
      if (ranMillis > 0 && recordedStart - timer.startNanos < 0) {
        timer.startNanos = recordedStart;
      }
      timers.put(one.key(), timer);
      schedule(timer);
    }
  }

  private void schedule(Timer<K> timer) {
    if (context.isReady()) {
      deadlines.put(timer.key, timer.startNanos + TimeUnit.MILLISECONDS.toNanos(timer.millis));
    }
  }

  /** This peer stops leading. The timers run on. */
  void rest() {
    deadlines.clear();
  }

  /** Hands out timers whose time is over, once in each term. */
  List<K> takeDue(int max) {
    List<K> due = new ArrayList<>();
    while (due.size() < max) {
      K key = deadlines.pollDue(context.nowNanos());
      if (key == null) {
        break;
      }
      due.add(key);
    }
    return due;
  }

  /** Their end could not be proposed. They are due again after a pause. */
  void takeBack(List<K> keys) {
    for (K key : keys) {
      if (timers.containsKey(key) && !deadlines.contains(key)) {
        deadlines.put(key, context.nowNanos() + context.settings().times().retryNanos());
      }
    }
  }

  /** What is left of a timer; {@link Long#MAX_VALUE} if there is none. */
  long untilEndNanos(K key) {
    Timer<K> timer = timers.getOrDefault(key, seen.get(key));
    return timer == null
        ? Long.MAX_VALUE
        : TimeUnit.MILLISECONDS.toNanos(timer.millis) - (context.nowNanos() - timer.startNanos);
  }

  /** How long the timer that was added first has run; 0 if there is none. */
  long oldestNanos() {
    return timers.isEmpty() ? 0 : context.nowNanos() - timers.values().iterator().next().startNanos;
  }

  /** How long the timer has yet to run; 0 if it is over, or unknown. */
  long leftMillis(K key) {
    return timers.containsKey(key) || seen.containsKey(key)
        ? Math.max(0, TimeUnit.NANOSECONDS.toMillis(untilEndNanos(key)))
        : 0;
  }

  boolean isStarting() {
    return !starting.isEmpty();
  }

  long untilNextWakeNanos() {
    return deadlines.untilFirstNanos(context.nowNanos());
  }

  int scheduled() {
    return deadlines.size();
  }
}
