package io.holdfast.chaos.sim.checks;

import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.Ledger.Entry;
import io.holdfast.chaos.sim.cluster.Ledger.Stake;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.locks.Command;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.sim.SimWorld;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A restart does not restart a timer. The time in which a leader commits steadily counts for every
 * later leader, less one period between records at the timer's start and one at the end of each
 * such stretch (docs/http-api.md, "Timer accuracy"). It reads no record of the log.
 */
final class RecordedTimeCheck implements Ledger.Listener {
  private static final long MILLI = 1_000_000;
  private static final long RECORD_NANOS = 5_000 * MILLI;

  /** A leader is steady while it applies, by each look, all that it had at the one before. */
  private static final long LOOK_MILLIS = 500;

  /** For the commits of the records and of the end, and for a leader that is deposed unawares. */
  private static final long SLACK_NANOS = 3_000 * MILLI;

  private final SimWorld world;
  private final Cluster cluster;
  private final ClockBounds clocks;
  private final Map<Stake, Timer> timers = new LinkedHashMap<>();

  /** By the fastest clock, a time before which each peer's process had not started. */
  private final Map<PeerId, Long> notStartedNanos = new HashMap<>();

  private final Map<PeerId, Integer> lives = new HashMap<>();
  private long lookedFastestNanos;
  private long lookedSlowestNanos;
  private long term;
  private long lastIndex;

  private static final class Timer {
    private final long nanos;
    private final long beganSlowestNanos;
    private long earlierNanos = -RECORD_NANOS;
    private long steadyNanos;

    private Timer(long millis, long beganSlowestNanos) {
      this.nanos = millis * MILLI;
      this.beganSlowestNanos = beganSlowestNanos;
    }
  }

  RecordedTimeCheck(SimWorld world, Cluster cluster, ClockBounds clocks) {
    this.world = world;
    this.cluster = cluster;
    this.clocks = clocks;
  }

  void start() {
    cluster.ledger().listen(this);
    world.afterMillis(LOOK_MILLIS, this::look);
  }

  @Override
  public void began(Stake stake, Entry entry) {
    if (stake.isHold() && stake.asked.holdMillis() > 0) {
      begin(stake, stake.asked.holdMillis() + stake.session.ttlMillis());
    } else if (!stake.isHold() && stake.asked.waitMillis() > 0) {
      begin(stake, stake.asked.waitMillis());
    }
  }

  @Override
  public void kept(Stake hold, Entry entry) {
    begin(hold, hold.keepMillis);
  }

  private void begin(Stake stake, long millis) {
    timers.put(stake, new Timer(millis, clocks.slowestNanos()));
  }

  @Override
  public void ended(Stake stake, Entry entry) {
    Timer timer = timers.remove(stake);
    boolean expired =
        stake.isHold()
            ? entry.command() instanceof Command.EndHolds
            : TimedEnds.isTimeout(entry, stake);
    if (timer == null || !expired) {
      return;
    }
    // A process that is younger than the timer cannot have measured all of it.
    cluster
        .invariants()
        .leader(entry.id().term())
        .map(notStartedNanos::get)
        .filter(nanos -> clocks.fastestNanos() - nanos < timer.nanos)
        .ifPresent(it -> world.coverage().mark("timer: recorded time sets a deadline"));
  }

  private void look() {
    for (ServicePeer peer : cluster.peers()) {
      Integer before = lives.put(peer.id(), peer.lives());
      if (before == null || before != peer.lives()) {
        notStartedNanos.put(peer.id(), lookedFastestNanos);
      }
    }
    ServicePeer leader = cluster.leader().orElse(null);
    boolean steady = isSteady(leader);
    timers.forEach((stake, timer) -> count(stake, timer, steady));
    boolean records = leader != null && cluster.ledger().level() >= Command.TIMERS_LEVEL;
    term = leader != null && records ? leader.core().currentTerm() : -1;
    lastIndex = leader == null ? 0 : leader.core().lastEntry().index();
    lookedFastestNanos = clocks.fastestNanos();
    lookedSlowestNanos = clocks.slowestNanos();
    world.afterMillis(LOOK_MILLIS, this::look);
  }

  private boolean isSteady(@Nullable ServicePeer leader) {
    return leader != null
        && !leader.isPaused()
        && !leader.isStopping()
        && leader.degraded().isEmpty()
        && leader.core().currentTerm() == term
        && leader.core().transferTarget().isEmpty()
        && leader.core().appliedIndex() >= lastIndex;
  }

  private void count(Stake stake, Timer timer, boolean steady) {
    if (!steady) {
      timer.earlierNanos += Math.max(0, timer.steadyNanos - RECORD_NANOS - SLACK_NANOS);
      timer.steadyNanos = 0;
      return;
    }
    timer.steadyNanos +=
        clocks.slowestNanos() - Math.max(lookedSlowestNanos, timer.beganSlowestNanos);
    long countedNanos = Math.max(0, timer.earlierNanos) + timer.steadyNanos;
    if (countedNanos > timer.nanos + SLACK_NANOS && timer.steadyNanos > SLACK_NANOS) {
      world.violate(
          "timed-end",
          "%s was due after %d ms, and still stands after at least %d ms under steady leaders"
              .formatted(stake, timer.nanos / MILLI, countedNanos / MILLI));
    }
  }
}
