package io.holdfast.chaos.sim.checks;

import io.holdfast.api.Limits;
import io.holdfast.api.WaitEnd;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.Ledger.Entry;
import io.holdfast.chaos.sim.cluster.Ledger.Stake;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.locks.Command;
import io.holdfast.locks.CommandResult;
import io.holdfast.raft.sim.SimWorld;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Judges the ends of holds, kept locks and bounded waits in the log, from both sides.
 *
 * <p>Never early: a hold ends by its release, a forced release or the end of its session, or else
 * not before its longest time plus one TTL. A kept lock and a bounded wait get their whole time.
 *
 * <p>Not late: once the time plus {@link #LATE_MILLIS} has passed since the leading process applied
 * the entry that began it, the end must be committed within {@link #ROUNDS_MAX} rounds. A round is
 * over when a leader has applied all that was in its log when the round began, so a leader that
 * cannot commit, or hands leadership over, is not blamed. Rounds add up across terms: elections do
 * not extend the bound.
 */
final class TimedEnds implements Ledger.Listener {
  /** How often {@link #tick} is called. */
  static final long TICK_MILLIS = 25;

  private static final long MILLI = 1_000_000;
  private static final long LATE_MILLIS = 250;
  private static final int ROUNDS_MAX = 6;

  private final SimWorld world;
  private final ClockBounds clocks;
  private final Map<Stake, Timer> timers = new LinkedHashMap<>();
  private long roundTerm;
  private long roundIndex;
  private long roundBeganNanos;

  /** One life of a peer's process. */
  private record Life(ServicePeer peer, int number) {
    static Life of(ServicePeer peer) {
      return new Life(peer, peer.lives());
    }
  }

  private static final class Timer {
    private final Entry began;
    private final long millis;
    private final long beganNanos;

    /** When each process had applied the entry, by the slowest clock. */
    private final Map<Life, Long> knownNanos = new HashMap<>();

    private int roundsLate;

    private Timer(Entry began, long millis, long beganNanos) {
      this.began = began;
      this.millis = millis;
      this.beganNanos = beganNanos;
    }
  }

  TimedEnds(SimWorld world, ClockBounds clocks) {
    this.world = world;
    this.clocks = clocks;
  }

  @Override
  public void began(Stake stake, Entry entry) {
    if (stake.isHold() && stake.asked.holdMillis() > 0) {
      start(stake, entry, stake.asked.holdMillis() + stake.session.ttlMillis());
    } else if (!stake.isHold() && stake.asked.waitMillis() > 0) {
      start(stake, entry, stake.asked.waitMillis());
    } else if (!stake.isHold() && stake.asked.waitMillis() == 0) {
      start(stake, entry, Limits.RECALL_WAIT_MILLIS); // A try that recalls a cached lock.
    }
  }

  @Override
  public void kept(Stake hold, Entry entry) {
    start(hold, entry, hold.keepMillis);
  }

  private void start(Stake stake, Entry entry, long millis) {
    timers.put(stake, new Timer(entry, millis, clocks.fastestNanos()));
  }

  @Override
  public void ended(Stake stake, Entry entry) {
    Timer timer = timers.remove(stake);
    if (stake.isHold() ? isAskedFor(stake, entry) : !isTimeout(entry, stake)) {
      return;
    }
    if (timer == null) {
      world.violate("timed-end", stake + " has no time limit, and is ended by " + entry.command());
      return;
    }
    String kind = stake.isKept() ? "kept lock" : stake.isHold() ? "longest hold" : "bounded wait";
    world.coverage().mark("timed end: " + kind);
    if (entry.id().term() > timer.began.id().term() + 1) {
      world.coverage().mark("timed end: after several elections");
    }
    long passedMillis = (clocks.fastestNanos() - timer.beganNanos + MILLI / 2) / MILLI;
    if (clocks.areExact() && passedMillis > timer.millis + 2 * LATE_MILLIS) {
      world.coverage().exempt("timed-end: late while no leader that knew the start could commit");
    }
    if (passedMillis < timer.millis) {
      world.violate(
          "timed-end",
          "%s (%s) ends early, after %d ms of %d, by %s"
              .formatted(stake, kind, passedMillis, timer.millis, entry.command()));
    }
  }

  /** Whether the entry may end the hold at any time. */
  private static boolean isAskedFor(Stake hold, Entry entry) {
    if (entry.command() instanceof Command.ForceRelease force) {
      return force.lock().equals(hold.lock);
    }
    if (hold.isKept()) {
      return false;
    }
    if (entry.command() instanceof Command.Release release) {
      return release.lock().equals(hold.lock)
          && release.token().value() == hold.token
          && release.request().session() == hold.session.id()
          && release.keepMillis() == 0;
    }
    return Ledger.endsSession(entry, hold.session.id());
  }

  /** A timeout may also grant the waits behind its own, which end as well. */
  static boolean isTimeout(Entry entry, Stake wait) {
    return entry.result() instanceof CommandResult.WaitCancelled cancelled
        && cancelled.reason() == WaitEnd.TIMEOUT
        && entry.command() instanceof Command.CancelWait cancel
        && cancel.session() == wait.session.id()
        && cancel.waiting().equals(wait.asked.id());
  }

  void tick(List<ServicePeer> peers) {
    for (ServicePeer peer : peers) {
      if (timers.isEmpty() || !peer.isUp() || peer.isPaused()) {
        continue;
      }
      long applied = peer.core().appliedIndex();
      Life life = Life.of(peer);
      for (Timer timer : timers.values()) {
        if (timer.began.index() <= applied) {
          timer.knownNanos.putIfAbsent(life, clocks.slowestNanos());
        }
      }
      if (peer.isReadyLeader() && peer.core().currentTerm() >= roundTerm) {
        follow(peer);
      }
    }
  }

  private void follow(ServicePeer leader) {
    if (leader.core().currentTerm() == roundTerm) {
      boolean handsOver = leader.core().transferTarget().isPresent();
      if (handsOver || leader.core().appliedIndex() < roundIndex) {
        return;
      }
      timers.forEach((stake, timer) -> countRound(stake, timer, leader));
    }
    roundTerm = leader.core().currentTerm();
    roundIndex = leader.core().lastEntry().index();
    roundBeganNanos = clocks.slowestNanos();
  }

  private void countRound(Stake stake, Timer timer, ServicePeer leader) {
    Long knownNanos = timer.knownNanos.get(Life.of(leader));
    long passedMillis = knownNanos == null ? 0 : (roundBeganNanos - knownNanos) / MILLI;
    if (passedMillis > timer.millis + LATE_MILLIS && ++timer.roundsLate >= ROUNDS_MAX) {
      world.violate(
          "timed-end",
          "%s was due after %d ms, and still stands %d ms after %s, leader of term %d, applied %s"
              .formatted(
                  stake, timer.millis, passedMillis, leader.id(), roundTerm, timer.began.id()));
    }
  }
}
