package io.holdfast.service;

import io.holdfast.locks.MultiLockStall;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Counters and gauges of one peer. Written by the event loop alone, read by any thread without
 * coordination; a reader may see one value a moment before another.
 */
public final class PeerMetrics {
  private final Map<PeerCounter, AtomicLong> counters = new EnumMap<>(PeerCounter.class);
  private final Map<PeerGauge, AtomicLong> gauges = new EnumMap<>(PeerGauge.class);
  private final Map<PeerTimer, TimeHistogram> timers = new EnumMap<>(PeerTimer.class);
  private volatile List<JobTrouble> jobTrouble = new JobSweep().found();
  private volatile @Nullable MultiLockStall stall;

  /** All zero, as for a peer that was never started. */
  public PeerMetrics() {
    for (PeerCounter counter : PeerCounter.values()) {
      counters.put(counter, new AtomicLong());
    }
    for (PeerGauge gauge : PeerGauge.values()) {
      gauges.put(gauge, new AtomicLong());
    }
    for (PeerTimer timer : PeerTimer.values()) {
      timers.put(timer, timer.histogram());
    }
  }

  public long count(PeerCounter counter) {
    return cell(counters, counter).get();
  }

  public long gauge(PeerGauge gauge) {
    return cell(gauges, gauge).get();
  }

  public TimeHistogram times(PeerTimer timer) {
    return cell(timers, timer);
  }

  /** One entry for each kind of trouble, as of the last complete pass over the jobs. */
  public List<JobTrouble> jobTrouble() {
    return jobTrouble;
  }

  /** At the leader, the oldest stall behind a multi-lock, once it has lasted some seconds. */
  public Optional<MultiLockStall> stall() {
    return Optional.ofNullable(stall);
  }

  void setStall(@Nullable MultiLockStall found) {
    stall = found;
  }

  void setJobTrouble(List<JobTrouble> found) {
    jobTrouble = found;
  }

  void record(PeerTimer timer, long nanos) {
    times(timer).record(nanos);
  }

  void add(PeerCounter counter) {
    add(counter, 1);
  }

  void add(PeerCounter counter, long amount) {
    AtomicLong cell = cell(counters, counter);
    cell.lazySet(cell.getPlain() + amount);
  }

  void set(PeerGauge gauge, long value) {
    cell(gauges, gauge).lazySet(value);
  }

  private static <K extends Enum<K>, V> V cell(Map<K, V> cells, K key) {
    V cell = cells.get(key);
    if (cell == null) {
      throw new IllegalStateException(key + " is not measured");
    }
    return cell;
  }
}
