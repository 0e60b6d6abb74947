package io.holdfast.service.metrics;

import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.MultiLockStall;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.view.MachineCounts;
import io.holdfast.raft.driver.NodeStatus;
import io.holdfast.service.settings.Batch;
import io.holdfast.service.settings.PeerServiceSettings;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Derives a peer's metrics from the node's status, the replicated state and the log's events. */
public final class PeerObserver {
  /** Finding the oldest contended hold visits every lock with a queue, so not at each turn. */
  private static final long CONTENTION_SCAN_NANOS = 1_000_000_000L;

  /** A shorter wait behind a multi-lock needs no explanation. */
  private static final long STALL_MILLIS = 2_000;

  /** Longer than the longest heartbeat interval that can be configured. */
  private static final long SILENT_VOTER_NANOS = 15_000_000_000L;

  private final PeerMetrics metrics;
  private final LockStateMachine machine;
  private final PeerServiceSettings settings;
  private final Batch.Sizes sizes;
  private final LongUnaryOperator millisSince;
  private final LimitSweep limitSweep;
  private final RecentMinutes recent = new RecentMinutes();
  private long contentionScanNanos;
  private @Nullable JobSweep jobSweep;

  /**
   * @param millisSince how long ago the entry with a given index was applied
   */
  public PeerObserver(
      PeerMetrics metrics,
      LockStateMachine machine,
      PeerServiceSettings settings,
      Batch.Sizes sizes,
      LongUnaryOperator millisSince) {
    this.metrics = metrics;
    this.machine = machine;
    this.settings = settings;
    this.sizes = sizes;
    this.millisSince = millisSince;
    this.limitSweep = new LimitSweep(metrics, machine, settings, sizes);
  }

  public void event(LockEvent event) {
    EventCounts.count(event, metrics);
  }

  /** A client's change was answered after this time. */
  public void answered(long nanos) {
    recent.answered(nanos);
  }

  /** Brings the recent minutes up to date. */
  public void noteTime(long nowNanos) {
    recent.note(nowNanos, metrics);
  }

  /** What happened in each minute of the last hour, the newest last. Any thread. */
  public List<Minute> recentMinutes() {
    return recent.minutes();
  }

  /**
   * Looks at the next slice of sessions for the fullest limit and share.
   *
   * @param limit the fullest of this peer's own limits
   * @param share the fullest share that a client has of those
   */
  public void sweepLimits(LimitUse limit, LimitUse share) {
    limitSweep.advance(limit, share);
  }

  /**
   * Sets the gauges of the node and the state, and judges the next slice of jobs.
   *
   * @param ready whether this peer leads and has applied an entry of its own term
   */
  public void measure(NodeStatus status, boolean ready, long nowNanos) {
    MachineCounts counts = machine.capacity().counts();
    metrics.set(PeerGauge.TERM, status.term());
    metrics.set(PeerGauge.IS_LEADER, ready ? 1 : 0);
    metrics.set(PeerGauge.COMMIT_INDEX, status.commitIndex());
    metrics.set(PeerGauge.APPLIED_INDEX, status.appliedIndex());
    metrics.set(PeerGauge.TERMS_REFUSED, status.refusedTerms());
    metrics.set(PeerGauge.FEATURE_LEVEL, machine.level());
    metrics.set(PeerGauge.FEATURE_LEVEL_SUPPORTED, io.holdfast.api.Limits.FEATURE_LEVEL);
    metrics.set(PeerGauge.SESSIONS, counts.sessions());
    metrics.set(PeerGauge.LOCKS, counts.locks());
    metrics.set(PeerGauge.HOLDS_CACHED, machine.locks().cachedHolds());
    metrics.set(PeerGauge.STATE_BYTES, counts.bytes());
    if (Math.abs(nowNanos - contentionScanNanos) >= CONTENTION_SCAN_NANOS) {
      contentionScanNanos = nowNanos;
      metrics.set(PeerGauge.JOBS, machine.jobs().count());
      metrics.set(PeerGauge.JOBS_OVERDUE, machine.jobs().overdue(wallMillis()));
      int reserve = settings.periods().reservePercent();
      metrics.set(PeerGauge.JOBS_CAPACITY_PERCENT, machine.jobs().capacityPercent(reserve));
      if (jobSweep == null) {
        jobSweep = new JobSweep();
      }
      OptionalLong oldest = machine.locks().oldestContendedGrant();
      metrics.set(
          PeerGauge.CONTENDED_HOLD_MILLIS,
          oldest.isPresent() ? millisSince.applyAsLong(oldest.getAsLong()) : 0);
      metrics.setStall(ready ? longStall() : null);
      metrics.setSilentVoters(
          status.peers().stream()
              .filter(peer -> peer.silentNanos() >= SILENT_VOTER_NANOS)
              .map(NodeStatus.PeerStatus::peer)
              .filter(status.configuration()::isVoter)
              .toList());
    }
    if (jobSweep != null && jobSweep.advance(machine, wallMillis(), sizes.of(Batch.JOBS_SWEPT))) {
      metrics.setJobTrouble(jobSweep.found());
      jobSweep = null;
    }
  }

  private @Nullable MultiLockStall longStall() {
    return MultiLockStall.oldestIn(machine)
        .filter(it -> millisSince.applyAsLong(it.queuedAt()) >= STALL_MILLIS)
        .orElse(null);
  }

  private long wallMillis() {
    return settings.periods().wallMillis().getAsLong();
  }
}
