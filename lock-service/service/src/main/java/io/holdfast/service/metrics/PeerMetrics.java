package io.holdfast.service.metrics;

import io.holdfast.api.Reply;
import io.holdfast.locks.MultiLockStall;
import io.holdfast.raft.PeerId;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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
  private volatile List<PeerId> silentVoters = List.of();
  private volatile @Nullable MultiLockStall stall;
  private volatile LimitUse fullestLimit = LimitUse.NONE;
  private volatile LimitUse fullestShare = LimitUse.NONE;
  private volatile List<LimitRefusals> limitRefusals = List.of();

  /** Only the event loop uses it. The names of limits are a fixed set. */
  private final Map<String, LimitRefusals> refusalsByLimit = new TreeMap<>();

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

  /** At the leader, the voters that it has not heard from lately; empty at other peers. */
  public List<PeerId> silentVoters() {
    return silentVoters;
  }

  /** At the leader, the oldest stall behind a multi-lock, once it has lasted some seconds. */
  public Optional<MultiLockStall> stall() {
    return Optional.ofNullable(stall);
  }

  /** What {@link PeerGauge#LIMIT_USED_PERCENT} refers to. */
  public LimitUse fullestLimit() {
    return fullestLimit;
  }

  /** What {@link PeerGauge#SHARE_USED_PERCENT} refers to. */
  public LimitUse fullestShare() {
    return fullestShare;
  }

  /** {@link PeerCounter#LIMIT_REFUSALS} by limit. */
  public List<LimitRefusals> limitRefusals() {
    return limitRefusals;
  }

  void setFullest(LimitUse limit, LimitUse share) {
    fullestLimit = limit;
    fullestShare = share;
    set(PeerGauge.LIMIT_USED_PERCENT, limit.percent());
    set(PeerGauge.SHARE_USED_PERCENT, share.percent());
  }

  public void refusedByLimit(String client, Reply.Failed refusal) {
    add(PeerCounter.LIMIT_REFUSALS);
    refusalsByLimit.compute(
        String.valueOf(refusal.field()),
        (limit, before) ->
            new LimitRefusals(
                limit, before == null ? 1 : before.count() + 1, client, refusal.message()));
    limitRefusals = List.copyOf(refusalsByLimit.values());
  }

  void setSilentVoters(List<PeerId> found) {
    silentVoters = found;
  }

  void setStall(@Nullable MultiLockStall found) {
    stall = found;
  }

  void setJobTrouble(List<JobTrouble> found) {
    jobTrouble = found;
  }

  public void record(PeerTimer timer, long nanos) {
    times(timer).record(nanos);
  }

  public void add(PeerCounter counter) {
    add(counter, 1);
  }

  void add(PeerCounter counter, long amount) {
    AtomicLong cell = cell(counters, counter);
    cell.lazySet(cell.getPlain() + amount);
  }

  public void set(PeerGauge gauge, long value) {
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
