package io.holdfast.chaos.sim.checks;

import io.holdfast.api.Limits;
import io.holdfast.api.WaitEnd;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.Ledger.Entry;
import io.holdfast.chaos.sim.cluster.Ledger.Stake;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.raft.sim.SimWorld;
import io.holdfast.service.settings.Batch;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Judges the ends of holds, kept locks and bounded waits in the log, from both sides.
 *
 * <p>Never early: a hold ends by its release, a forced release or the end of its session, or else
 * not before its longest time plus 6% and one TTL. A kept lock and a bounded wait get their whole
 * time. A revoked hold keeps its lock for one TTL, unless its work has ended or an administrator
 * says "now".
 *
 * <p>Not late: once the time plus {@link #LATE_MILLIS} has passed since the leading process applied
 * the entry that began it, the end must be committed within {@link #ROUNDS_MAX} rounds. A round is
 * over when a leader has applied all that was in its log when the round began, so a leader that
 * cannot commit, or hands leadership over, is not blamed. Rounds add up across terms: elections do
 * not extend the bound. A round does not count if it committed as many other ends of that kind as a
 * leader may have in flight, which only runs with small {@linkplain Batch batches} reach.
 *
 * <p>A restart does not extend the bound either. A stretch of short rounds counts for every later
 * leader, less what may not have been recorded (docs/http-api.md, "Timer accuracy"). The check
 * reads no record of the log.
 */
public final class TimedEnds implements Ledger.Listener {
  /** How often {@link #tick} is called. */
  static final long TICK_MILLIS = 25;

  private static final long MILLI = 1_000_000;
  private static final long LATE_MILLIS = 250;
  private static final int ROUNDS_MAX = 6;
  private static final long RECORD_NANOS = 5_000 * MILLI;
  private static final long SHORT_ROUND_NANOS = 500 * MILLI;

  /** For the commit of a record, and for a leader that is deposed unawares. */
  private static final long SLACK_NANOS = 3_000 * MILLI;

  private final SimWorld world;
  private final ClockBounds clocks;
  private final Batch.Sizes sizes;
  private final Map<Stake, Timer> timers = new LinkedHashMap<>();

  /** By the fastest clock, a time at which each process had not started. */
  private final Map<Life, Long> notStartedNanos = new HashMap<>();

  private long tickedNanos;
  private long leaderNotStartedNanos;
  private long roundTerm;
  private long roundIndex;
  private long roundBeganNanos;
  private int waitsEndedInRound;
  private int holdsEndedInRound;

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

    /** The least time that earlier stretches have recorded; the first record may be lost too. */
    private long recordedNanos = -RECORD_NANOS;

    private long stretchNanos;
    private int roundsLate;

    private Timer(Entry began, long millis, long beganNanos) {
      this.began = began;
      this.millis = millis;
      this.beganNanos = beganNanos;
    }

    private void endStretch() {
      recordedNanos += Math.max(0, stretchNanos - RECORD_NANOS - SLACK_NANOS);
      stretchNanos = 0;
    }
  }

  TimedEnds(SimWorld world, ClockBounds clocks, Batch.Sizes sizes) {
    this.world = world;
    this.clocks = clocks;
    this.sizes = sizes;
  }

  @Override
  public void began(Stake stake, Entry entry) {
    if (stake.isHold() && stake.asked.holdMillis() > 0) {
      start(stake, entry, dueMillis(stake));
    } else if (!stake.isHold() && stake.asked.waitMillis() > 0) {
      start(stake, entry, stake.asked.waitMillis());
    } else if (!stake.isHold() && stake.asked.waitMillis() == 0) {
      start(stake, entry, Limits.RECALL_WAIT_MILLIS); // A try that recalls a cached lock.
    }
  }

  /** When the service must end a hold that has a maximum, from its grant. */
  public static long dueMillis(Stake hold) {
    return hold.asked.holdMillis() * 106 / 100 + hold.session.ttlMillis();
  }

  @Override
  public void kept(Stake hold, Entry entry) {
    start(hold, entry, hold.keepMillis);
  }

  @Override
  public void delayBegan(Stake delay, Entry entry) {
    kept(delay, entry);
  }

  @Override
  public void delayEnded(Stake delay, Entry entry) {
    world.coverage().mark("revocation: delay ended by " + entry.command().kind());
    ended(delay, entry);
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
    if (stake.isHold()) {
      holdsEndedInRound++;
    } else {
      waitsEndedInRound++;
    }
    String kind = stake.isKept() ? "kept lock" : stake.isHold() ? "longest hold" : "bounded wait";
    world.coverage().mark("timed end: " + kind);
    if (entry.id().term() > timer.began.id().term() + 1) {
      world.coverage().mark("timed end: after several elections");
    }
    // A process that is younger than the timer cannot have measured all of it.
    if (entry.id().term() == roundTerm
        && clocks.fastestNanos() - leaderNotStartedNanos < timer.millis * MILLI) {
      world.coverage().mark("timer: recorded time sets a deadline");
    }
    long passedMillis = passedMillis(timer);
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

  private long passedMillis(Timer timer) {
    return (clocks.fastestNanos() - timer.beganNanos + MILLI / 2) / MILLI;
  }

  /** Whether the entry may end the hold at any time. */
  private static boolean isAskedFor(Stake hold, Entry entry) {
    if (hold.isDelay) {
      return endsDelay(hold, entry.command());
    }
    if (entry.command() instanceof Command.ForceRelease force) {
      return names(force, hold) && (hold.delay != null) == (force.delayed() && !hold.isKept());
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
    boolean delays =
        entry.command() instanceof Command.CloseSession close
            && close.closing() == Command.Closing.DELAYED;
    return Ledger.endsSession(entry, hold.session.id()) && (hold.delay != null) == delays;
  }

  private static boolean names(Command.ForceRelease force, Stake hold) {
    return force.lock().equals(hold.lock)
        && (force.token() == null || force.token().value() == hold.token);
  }

  private static boolean endsDelay(Stake delay, Command command) {
    if (command instanceof Command.Release release) {
      return release.workEnded()
          && release.lock().equals(delay.lock)
          && release.token().value() == delay.token
          && release.request().session() == delay.session.id();
    }
    return (command instanceof Command.ForceRelease force
            && names(force, delay)
            && !force.delayed())
        || command.equals(new Command.CloseSession(delay.session.id(), Command.Closing.NOW));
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
      Life life = Life.of(peer);
      notStartedNanos.putIfAbsent(life, tickedNanos);
      if (timers.isEmpty() || !peer.isUp() || peer.isPaused()) {
        continue;
      }
      long applied = peer.core().appliedIndex();
      for (Timer timer : timers.values()) {
        if (timer.began.index() <= applied) {
          timer.knownNanos.putIfAbsent(life, clocks.slowestNanos());
        }
      }
      if (peer.isReadyLeader() && peer.core().currentTerm() >= roundTerm) {
        follow(peer);
      }
    }
    tickedNanos = clocks.fastestNanos();
  }

  private void follow(ServicePeer leader) {
    if (leader.core().currentTerm() == roundTerm) {
      boolean handsOver = leader.core().transferTarget().isPresent();
      if (handsOver || leader.core().appliedIndex() < roundIndex) {
        return;
      }
      timers.forEach((stake, timer) -> countRound(stake, timer, leader));
    } else {
      timers.values().forEach(Timer::endStretch);
      leaderNotStartedNanos = notStartedNanos.getOrDefault(Life.of(leader), 0L);
    }
    roundTerm = leader.core().currentTerm();
    roundIndex = leader.core().lastEntry().index();
    roundBeganNanos = clocks.slowestNanos();
    waitsEndedInRound = 0;
    holdsEndedInRound = 0;
  }

  private boolean isRoundFullFor(Stake stake) {
    return stake.isHold()
        ? holdsEndedInRound >= sizes.of(Batch.EXPIRIES_IN_FLIGHT) * sizes.of(Batch.HOLDS_ENDED)
        : waitsEndedInRound >= sizes.of(Batch.TIMEOUTS_IN_FLIGHT);
  }

  private void countRound(Stake stake, Timer timer, ServicePeer leader) {
    Long knownNanos = timer.knownNanos.get(Life.of(leader));
    if (knownNanos == null || knownNanos > roundBeganNanos) {
      return;
    }
    long resumedNanos = Math.max(0, timer.recordedNanos) + timer.stretchNanos;
    long passedMillis = Math.max(roundBeganNanos - knownNanos, resumedNanos) / MILLI;
    boolean isLate = passedMillis > timer.millis + LATE_MILLIS;
    if (isLate && isRoundFullFor(stake)) {
      world.coverage().exempt("timed-end: late behind a full batch of other ends");
    } else if (isLate && ++timer.roundsLate >= ROUNDS_MAX) {
      world.violate(
          "timed-end",
          "%s was due %d ms after %s, and still stands after at least %d ms under %s in term %d"
              .formatted(
                  stake, timer.millis, timer.began.id(), passedMillis, leader.id(), roundTerm));
    }
    long roundNanos = clocks.slowestNanos() - roundBeganNanos;
    if (roundNanos <= SHORT_ROUND_NANOS && recordsTime(leader)) {
      timer.stretchNanos += roundNanos;
    } else {
      timer.endStretch();
    }
  }

  private boolean recordsTime(ServicePeer leader) {
    return !leader.isStopping() && leader.degraded().isEmpty();
  }
}
