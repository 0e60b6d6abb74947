package io.holdfast.service.leader;

import io.holdfast.locks.OvertakingPolicy;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockEvent.RequestRef;
import io.holdfast.locks.view.SessionView;
import io.holdfast.raft.driver.ProposalFailure;
import io.holdfast.service.context.PeerContext;
import io.holdfast.service.settings.Batch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The leader's clock. It proposes the end of sessions that were not kept alive, of waits, and of
 * holds with a longest time, and the overtaking of multi-locks. Only the log decides.
 */
final class LeaderDeadlines {

  private final PeerContext context;
  private final SessionClock clock;
  private final Proposer proposer;
  private final Timers timers;
  private final OvertakingPolicy overtaking;
  private final int expiriesMax;
  private final int timeoutsMax;
  private int overtakesUnderWay;
  private int endsUnderWay;
  private int expiriesUnderWay;
  private int timeoutsUnderWay;
  private long pausedUntilNanos;
  private boolean paused;

  /** Proposes a command of the leader's own. */
  interface Proposer {
    /**
     * @param outcome receives the reason of a failure, or nothing once the command is applied
     */
    void propose(Command command, Consumer<Optional<ProposalFailure>> outcome);
  }

  LeaderDeadlines(PeerContext context, SessionClock clock, Timers timers, Proposer proposer) {
    this.context = context;
    this.clock = clock;
    this.proposer = proposer;
    this.timers = timers;
    this.expiriesMax = context.sizeOf(Batch.EXPIRIES_IN_FLIGHT);
    this.timeoutsMax = context.sizeOf(Batch.TIMEOUTS_IN_FLIGHT);
    this.overtaking =
        new OvertakingPolicy(
            context.machine(),
            context.settings().times().overtakePauseMillis(),
            timers.waits()::untilEndNanos,
            context.sizeOf(Batch.MULTI_LOCKS_FOLLOWED));
  }

  void lead() {
    timers.reread();
  }

  /** This peer leads no more. Forgets all deadlines. */
  void rest() {
    clock.clear();
    timers.rest();
    overtaking.rest();
    overtakesUnderWay = 0;
    endsUnderWay = 0;
    expiriesUnderWay = 0;
    timeoutsUnderWay = 0;
    paused = false;
  }

  void event(LockEvent event) {
    if (event instanceof LockEvent.SessionOpened opened) {
      clock.watch(opened.session(), opened.ttlMillis());
    } else if (event instanceof LockEvent.SessionEnded ended) {
      clock.forget(ended.session());
    }
  }

  /** Judges everything, to be called when all that had arrived was taken. */
  void endTurn() {
    paused = paused && pausedUntilNanos - context.nowNanos() > 0;
    while (expiriesUnderWay < expiriesMax && !paused) {
      List<Long> due = takeDue();
      if (due.isEmpty()) {
        break;
      }
      expire(due);
    }
    // Before the timeouts, so that a request still passes if this turn is late.
    if (!paused && overtakesUnderWay == 0) {
      overtaking.takeDue(context.nowNanos()).forEach(this::overtake);
    }
    timers.waits().takeDue(timeoutsMax - timeoutsUnderWay).forEach(this::endWait);
    endHolds(timers.holds(), true);
    endHolds(timers.kept(), false);
    if (!paused) {
      recordTime();
    }
  }

  private List<Long> takeDue() {
    List<Long> due = new ArrayList<>();
    long ends = 0;
    while (due.size() < context.sizeOf(Batch.SESSIONS_EXPIRED)
        && ends < context.sizeOf(Batch.EXPIRY_ENDS)) {
      List<Long> next = clock.takeDue(1);
      if (next.isEmpty()) {
        break;
      }
      due.addAll(next);
      ends +=
          1
              + context
                  .machine()
                  .sessions()
                  .find(next.get(0))
                  .map(LeaderDeadlines::endsWith)
                  .orElse(0);
    }
    return due;
  }

  private static int endsWith(SessionView session) {
    return session.holds() + session.waits();
  }

  long untilNextWakeNanos() {
    long untilExpiry = expiriesUnderWay < expiriesMax ? clock.untilNextWakeNanos() : Long.MAX_VALUE;
    untilExpiry = Math.min(untilExpiry, timers.untilRecordNanos());
    if (overtakesUnderWay == 0) {
      untilExpiry = Math.min(untilExpiry, overtaking.untilDueNanos(context.nowNanos()));
    }
    if (paused) {
      untilExpiry = Math.max(untilExpiry, pausedUntilNanos - context.nowNanos());
    }
    long untilTimeout =
        timeoutsUnderWay < timeoutsMax ? timers.waits().untilNextWakeNanos() : Long.MAX_VALUE;
    long untilHoldsEnd =
        endsUnderWay < expiriesMax
            ? Math.min(timers.holds().untilNextWakeNanos(), timers.kept().untilNextWakeNanos())
            : Long.MAX_VALUE;
    return Math.min(untilHoldsEnd, Math.min(untilExpiry, untilTimeout));
  }

  int waitsWatched() {
    return timers.waits().scheduled();
  }

  private void expire(List<Long> due) {
    List<Long> sessions = new ArrayList<>(due);
    Collections.sort(sessions);
    expiriesUnderWay++;
    proposeDue(
        new Command.ExpireSessions(context.term(), sessions),
        () -> expiriesUnderWay--,
        () -> {
          clock.takeBack(sessions);
          pause();
        });
  }

  private void pause() {
    paused = true;
    pausedUntilNanos = context.nowNanos() + context.settings().times().retryNanos();
  }

  private void recordTime() {
    Command record = timers.takeRecord();
    if (record != null) {
      proposeDue(
          record,
          () -> {},
          () -> {
            timers.takeBackRecord();
            pause();
          });
    }
  }

  private void overtake(Command.Overtake due) {
    overtakesUnderWay++;
    proposeDue(
        due,
        () -> overtakesUnderWay--,
        () -> {
          overtaking.takeBack();
          pause();
        });
  }

  private void endHolds(Countdowns<HoldRef> holds, boolean sparesKept) {
    while (endsUnderWay < expiriesMax) {
      List<HoldRef> due = holds.takeDue(context.sizeOf(Batch.HOLDS_ENDED));
      if (due.isEmpty()) {
        break;
      }
      endsUnderWay++;
      proposeDue(
          new Command.EndHolds(context.term(), due, sparesKept),
          () -> endsUnderWay--,
          () -> holds.takeBack(due));
    }
  }

  private void endWait(RequestRef due) {
    timeoutsUnderWay++;
    proposeDue(
        new Command.CancelWait(due.session(), due.id(), Command.CancelReason.TIMEOUT),
        () -> timeoutsUnderWay--,
        () -> timers.waits().takeBack(List.of(due)));
  }

  /**
   * Proposes a command whose time has come. Only the leader of the same term learns the result.
   *
   * @param over the proposal is no longer under way
   * @param later it certainly had no effect and must be repeated
   */
  private void proposeDue(Command command, Runnable over, Runnable later) {
    long term = context.term();
    proposer.propose(
        command,
        failure -> {
          if (context.term() == term && context.isReady()) {
            over.run();
            if (failure.map(ProposalFailure::isDefinite).orElse(false)) {
              later.run();
            }
          }
        });
  }
}
