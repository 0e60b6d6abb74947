package io.holdfast.locks;

import io.holdfast.api.FencingToken;
import io.holdfast.api.Limits;
import io.holdfast.api.RequestId;
import io.holdfast.api.WaitEnd;
import io.holdfast.locks.Answers.Answer;
import io.holdfast.locks.codec.Fingerprint;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockEvent.FreeCause;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The commands of sessions on locks, each taking effect once. */
final class LockCommands {
  private final ApplyStep step;
  private final Acquiring acquiring;
  private final Resizing resizing;
  private final JobAdministration jobs;

  LockCommands(ApplyStep step) {
    this.step = step;
    this.acquiring = new Acquiring(step);
    this.resizing = new Resizing(step);
    this.jobs = new JobAdministration(step);
  }

  CommandResult acquire(Command.Acquire acquire) {
    return once(
        acquire.request(),
        acquire,
        (session, fingerprint) ->
            acquiring.acquire(
                new AcquireRequest(
                    requester(session, acquire.owner(), acquire.actor()),
                    List.of(new Command.Item(acquire.lock(), acquire.mode())),
                    false,
                    acquire.waitMillis(),
                    acquire.holdMillis(),
                    fingerprint,
                    acquire.cached(),
                    acquire.using(),
                    acquire.period()),
                acquire.request().id(),
                acquire.mayWait()));
  }

  CommandResult acquireAll(Command.AcquireAll acquire) {
    return once(
        acquire.request(),
        acquire,
        (session, fingerprint) ->
            acquiring.acquire(
                new AcquireRequest(
                    requester(session, acquire.owner(), acquire.actor()),
                    acquire.items(),
                    true,
                    acquire.waitMillis(),
                    acquire.holdMillis(),
                    fingerprint,
                    false,
                    acquire.using(),
                    null),
                acquire.request().id(),
                acquire.mayWait()));
  }

  /**
   * One whose holds and waits keep no text of their own. In the first release the owner was the
   * actor.
   */
  private Requester requester(SessionRecord session, String owner, @Nullable String actor) {
    State state = step.state();
    String sharedOwner = state.texts.share(owner);
    if (state.rules.identifiesByOwner()) {
      return new Requester(session, sharedOwner, sharedOwner);
    }
    return new Requester(session, sharedOwner, actor == null ? null : state.texts.share(actor));
  }

  CommandResult release(Command.Release release) {
    if (release.workEnded()) {
      endDelay(release);
    }
    return once(release.request(), release, (session, unused) -> release(release, session));
  }

  /** Needs no live session, and no remembered answer: a token is granted once. */
  private void endDelay(Command.Release release) {
    LockRecord lock = step.state().locks.get(release.lock());
    Hold hold = lock == null ? null : lock.holdOf(release.token());
    if (hold != null && hold.revoked && hold.session.id == release.request().session()) {
      step.free(hold, FreeCause.DELAY_ENDED);
      step.handOver(hold.lock);
    }
  }

  private CommandResult release(Command.Release release, SessionRecord session) {
    Hold hold = hold(release.lock(), session, release.owner(), release.token());
    if (hold == null) {
      step.state().forgetLost(session, release.lock(), release.token());
      return notHolder(release.lock(), release.token());
    }
    CommandResult refusal = refusalOfKeeping(release.keepMillis());
    if (refusal != null) {
      return refusal;
    }
    long keepMillis = step.endRun(hold, release);
    if (keepMillis > 0) {
      step.keep(hold, keepMillis, release.maxHold());
      RetryDelay.endIfLaterPeriodWaits(step, hold.lock);
      return new CommandResult.Released(release.lock(), release.token());
    }
    step.free(hold, release.maxHold() ? FreeCause.RELEASED_AT_MAX_HOLD : FreeCause.RELEASED);
    step.handOver(hold.lock);
    return new CommandResult.Released(release.lock(), release.token());
  }

  private @Nullable CommandResult refusalOfKeeping(long keepMillis) {
    if (step.state().rules.limitsKeepingByTtlCeiling()) {
      return step.state().over(Limit.TTL_CEILING_MILLIS, keepMillis);
    }
    return keepMillis > Limits.KEEP_MILLIS_MAX
        ? new CommandResult.LimitExceeded("keepMillis", keepMillis, Limits.KEEP_MILLIS_MAX)
        : null;
  }

  CommandResult publish(Command.Publish publish) {
    return once(publish.request(), publish, (session, unused) -> publish(publish, session));
  }

  private CommandResult publish(Command.Publish publish, SessionRecord session) {
    Hold hold = hold(publish.lock(), session, publish.owner(), publish.token());
    if (hold == null) {
      return notHolder(publish.lock(), publish.token());
    }
    if (!hold.mode.lockMode().isAlone()) {
      return new CommandResult.HeldOtherwise(hold.lock.name, publish.token(), hold.mode);
    }
    CommandResult refusal = step.state().over(Limit.VALUE_BYTES, publish.value().size());
    if (refusal == null && Weight.of(publish.value()) > Weight.of(hold.value)) {
      refusal = step.makeRoom(Weight.of(publish.value()) - Weight.of(hold.value));
    }
    if (refusal != null) {
      return refusal;
    }
    step.state().change(hold.lock);
    step.state().publish(hold, publish.value());
    step.emit(
        new LockEvent.ValueChanged(
            step.index(), hold.lock.name, publish.token(), Optional.of(publish.value())));
    return new CommandResult.Published(hold.lock.name, publish.token());
  }

  CommandResult cancel(Command.CancelWait cancel) {
    SessionRecord session = step.state().sessions.get(cancel.session());
    if (session == null) {
      return step.state().absent(cancel.session());
    }
    Wait wait = session.waitOf(cancel.waiting());
    if (wait != null) {
      WaitEnd reason =
          cancel.reason() == Command.CancelReason.TIMEOUT ? WaitEnd.TIMEOUT : WaitEnd.CANCELLED;
      step.withdraw(wait, reason);
      step.handOver(wait);
      return new CommandResult.WaitCancelled(cancel.waiting(), reason);
    }
    Answer answer = session.answers.get(cancel.waiting());
    return answer == null ? new CommandResult.NoSuchWait(cancel.waiting()) : answer.result();
  }

  CommandResult overtake(Command.Overtake overtake) {
    SessionRecord session = step.state().sessions.get(overtake.session());
    if (session == null) {
      return step.state().absent(overtake.session());
    }
    Wait wait = session.waitOf(overtake.waiting());
    return wait == null ? new CommandResult.NoSuchWait(overtake.waiting()) : step.overtake(wait);
  }

  CommandResult forceRelease(Command.ForceRelease force) {
    return once(force.nonce(), () -> takeFromHolders(force));
  }

  private CommandResult takeFromHolders(Command.ForceRelease force) {
    LockRecord lock = step.state().locks.get(force.lock());
    List<Hold> holds = new ArrayList<>();
    for (Hold hold = lock == null ? null : lock.firstHold; hold != null; hold = hold.nextOfLock) {
      if (force.token() == null || force.token().value() == hold.token) {
        holds.add(hold);
      }
    }
    if (force.token() != null && holds.isEmpty()) {
      return notHolder(force.lock(), force.token());
    }
    holds.removeIf(hold -> force.delayed() && hold.revoked);
    for (Hold hold : holds) {
      if (force.delayed() && !hold.session.isKeeper()) {
        step.revoke(hold, FreeCause.FORCED);
      } else {
        step.free(hold, FreeCause.FORCED);
      }
    }
    if (lock != null) {
      step.handOver(lock);
    }
    return new CommandResult.ForceReleased(force.lock(), holds.size());
  }

  CommandResult resize(Command.Resize resize) {
    return once(resize.nonce(), () -> resizing.resize(resize.lock(), resize.limit()));
  }

  CommandResult endHolds(Command.EndHolds end, long entryTerm) {
    if (end.term() != entryTerm) {
      return new CommandResult.StaleTerm(end.term(), entryTerm);
    }
    List<LockRecord> freed = new ArrayList<>();
    for (HoldRef ref : end.holds()) {
      LockRecord lock = step.state().locks.get(ref.lock());
      Hold hold = lock == null ? null : lock.holdOf(ref.token());
      if (hold != null
          && hold.endsAfterMillis > 0
          && !(end.sparesKept() && hold.session.isKeeper())) {
        step.free(hold, hold.session.isKeeper() ? FreeCause.RELEASED : FreeCause.HOLD_EXPIRED);
        freed.add(hold.lock);
      }
    }
    step.handOver(freed);
    return new CommandResult.HoldsEnded(freed.size());
  }

  CommandResult forget(LockName name) {
    LockRecord lock = step.state().locks.get(name);
    if (lock != null) {
      if (!lock.isIdle()) {
        return new CommandResult.InUse(name, lock.holdCount, lock.waiterCount);
      }
      if (lock.job != null) {
        return new CommandResult.HasJob(name);
      }
      step.state().removeLock(lock);
      step.emit(new LockEvent.LockForgotten(step.index(), name, lock.lastToken));
    }
    return new CommandResult.Forgotten(name, step.state().tokenFloor);
  }

  CommandResult resetJob(Command.ResetJob reset) {
    return once(reset.nonce(), () -> jobs.reset(reset.lock()));
  }

  CommandResult repairJob(Command.RepairJob repair) {
    return once(repair.nonce(), () -> jobs.repair(repair));
  }

  CommandResult retireJobs(Command.RetireJobs retire) {
    return once(retire.nonce(), () -> jobs.retire(retire.prefix(), retire.after()));
  }

  CommandResult start(Command.Start start) {
    SessionRecord session = step.state().sessions.get(start.session());
    if (session == null) {
      return step.state().absent(start.session());
    }
    Hold hold = hold(start.lock(), session, "", start.token());
    if (hold == null) {
      return notHolder(start.lock(), start.token());
    }
    Job job = hold.lock.job;
    if (job != null && job.unconfirmed()) {
      // It changes no waiter's answer, so the queue is left alone.
      step.state().change(hold.lock);
      step.state().setJob(hold.lock, job.confirmed());
    }
    return new CommandResult.Started(start.lock());
  }

  private interface Run {
    CommandResult run(SessionRecord session, int fingerprint);
  }

  /**
   * Runs the request unless it ran before. The session knows requests that wait, and remembers
   * final answers. A request that the client has acknowledged is refused, not run again.
   */
  private CommandResult once(Request request, Command command, Run run) {
    State state = step.state();
    SessionRecord session = state.sessions.get(request.session());
    if (session == null) {
      return state.absent(request.session());
    }
    state.change(session);
    state.acknowledge(session, request.acknowledgedBelow());
    Wait waiting = session.waitOf(request.id());
    if (waiting != null) {
      return isRetry(session, command, waiting.fingerprint, null)
          ? new CommandResult.Queued(waiting.position())
          : new CommandResult.RequestIdReused(request.id());
    }
    Answer before = session.answers.get(request.id());
    if (before != null) {
      return isRetry(session, command, before.fingerprint(), before.result())
          ? new CommandResult.Repeated(before.result())
          : new CommandResult.RequestIdReused(request.id());
    }
    if (session.answers.isTooOld(request.id())) {
      return new CommandResult.RequestTooOld(request.id(), session.answers.acknowledgedBelow());
    }
    int fingerprint = state.rules.fingerprint().of(command);
    CommandResult result = run.run(session, fingerprint);
    if (!(result instanceof CommandResult.Queued)) {
      state.remember(session, request.id(), new Answer(result, fingerprint));
    }
    return result;
  }

  /** Runs an administrative request unless one with this nonce ran before. */
  private CommandResult once(String nonce, Supplier<CommandResult> run) {
    State state = step.state();
    CommandResult before = state.adminAnswers.get(nonce);
    if (before != null) {
      return new CommandResult.Repeated(before);
    }
    if (state.adminAnswers.forgotten.contains(nonce)) {
      return new CommandResult.RequestTooOld(RequestId.of(nonce), 0);
    }
    CommandResult result = run.get();
    state.adminAnswers.add(
        new AdminAnswers.AdminAnswer(nonce, result),
        state.limits.get(Limit.ADMIN_ANSWERS),
        state.rules.retains());
    return result;
  }

  /**
   * Whether the command is the remembered one, by a fingerprint of this level or of the first
   * release. An answer from then lives as long as its session.
   */
  private boolean isRetry(
      SessionRecord session, Command command, int remembered, @Nullable CommandResult answer) {
    State state = step.state();
    return state.rules.fingerprint().matches(command, remembered)
        || (state.rules.acceptsRewordedRetries()
            && Fingerprint.isFormer(command, remembered, answer)
            && !hasNewValue(session, command));
  }

  /** The answer to a publish does not name its value, so it must not stand in for another one. */
  private boolean hasNewValue(SessionRecord session, Command command) {
    if (step.state().rules.comparesPublishedValues() && command instanceof Command.Publish it) {
      Hold hold = hold(it.lock(), session, it.owner(), it.token());
      return hold != null && !it.value().equals(hold.value);
    }
    return false;
  }

  private @Nullable Hold hold(
      LockName name, SessionRecord session, String owner, FencingToken token) {
    State state = step.state();
    LockRecord lock = state.locks.get(name);
    Hold hold = lock == null ? null : lock.holdOf(token);
    if (hold == null || hold.session != session) {
      return null;
    }
    return state.rules.identifiesByOwner() && !hold.owner.equals(owner) ? null : hold;
  }

  private CommandResult notHolder(LockName name, FencingToken token) {
    LockRecord lock = step.state().locks.get(name);
    return lock == null
        ? new CommandResult.NotHolder(name, token, List.of(), 0)
        : new CommandResult.NotHolder(
            name, token, lock.holders(CommandResult.HOLDERS_MAX), lock.holdCount);
  }
}
