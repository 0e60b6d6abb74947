package io.holdfast.chaos.run;

import io.holdfast.chaos.history.Recorder;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Holds faults back until locks are being granted, so that they {@linkplain Traffic count}. The
 * schedule's clock stops meanwhile, which keeps the intervals between later faults. Thread-safe.
 */
final class TrafficGate {
  private static final long POLL_MILLIS = 50;

  /** A wait ends this long after the first grant, so that the other clients reconnect too. */
  private static final long RESUME_MILLIS = 1_000;

  private final Recorder recorder;
  private final LongSupplier nowMillis;
  private final long waitMillisMax;
  private final AtomicLong postponedMillis = new AtomicLong();
  private final AtomicLong lastEndMillis = new AtomicLong();
  private final Set<Object> begunInTraffic = ConcurrentHashMap.newKeySet();

  /** The last grant when a wait timed out, or -1. No fault waits again before the next one. */
  private volatile long stalledAtMillis = -1;

  TrafficGate(Recorder recorder, LongSupplier nowMillis, long waitMillisMax) {
    this.recorder = recorder;
    this.nowMillis = nowMillis;
    this.waitMillisMax = waitMillisMax;
  }

  /** Sets the schedule's clock to zero. */
  void startSchedule() {
    postponedMillis.set(nowMillis.getAsLong());
  }

  long scheduleMillis() {
    return nowMillis.getAsLong() - postponedMillis.get();
  }

  void faultBegan(Object fault) {
    if (isFlowing()) {
      begunInTraffic.add(fault);
    }
  }

  /** Whether a fault that began during traffic is active, so that another would count now. */
  boolean isCovered() {
    return !begunInTraffic.isEmpty();
  }

  void faultEnded(Object fault, long atMillis) {
    begunInTraffic.remove(fault);
    lastEndMillis.accumulateAndGet(atMillis, Math::max);
  }

  /** Waits for traffic, unless or until the fault overlaps another. */
  void await(BooleanSupplier overlaps) throws InterruptedException {
    if (isFlowing() || recorder.lastTrafficMillis() == stalledAtMillis) {
      return;
    }
    long due = scheduleMillis();
    long until = nowMillis.getAsLong() + waitMillisMax;
    boolean resumed = false;
    while (nowMillis.getAsLong() < until) {
      if (overlaps.getAsBoolean()) {
        return;
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      postponedMillis.accumulateAndGet(nowMillis.getAsLong() - due, Math::max);
      if (!resumed && isFlowing()) {
        resumed = true;
        until = nowMillis.getAsLong() + RESUME_MILLIS;
      }
    }
    if (!resumed) {
      stalledAtMillis = recorder.lastTrafficMillis();
    }
  }

  private boolean isFlowing() {
    long since = Math.max(lastEndMillis.get(), nowMillis.getAsLong() - Traffic.FRESH_MILLIS);
    return recorder.lastTrafficMillis() >= since;
  }
}
