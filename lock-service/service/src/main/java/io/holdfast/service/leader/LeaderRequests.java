package io.holdfast.service.leader;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Op;
import io.holdfast.api.Reply;
import io.holdfast.api.ReplyKind;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.api.SessionEnd;
import io.holdfast.api.WaitEnd;
import io.holdfast.locks.SessionQueries;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockEvent.RequestRef;
import io.holdfast.locks.view.LostHolds;
import io.holdfast.locks.view.SessionView;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.driver.ProposalCallback;
import io.holdfast.raft.driver.ProposalFailure;
import io.holdfast.raft.driver.ReadCallback;
import io.holdfast.service.call.Call;
import io.holdfast.service.call.CallSink;
import io.holdfast.service.call.Commands;
import io.holdfast.service.call.Queries;
import io.holdfast.service.call.Refusals;
import io.holdfast.service.call.Replies;
import io.holdfast.service.context.PeerContext;
import io.holdfast.service.metrics.PeerCounter;
import io.holdfast.service.metrics.PeerGauge;
import io.holdfast.service.metrics.PeerTimer;
import io.holdfast.service.settings.Batch;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The work of a leader: it serves requests through the log and through quorum rounds. It starts
 * when an entry of its own term is applied and the minimum feature level is in force, and stops
 * when it leads no more.
 *
 * <p>A keep-alive is no log entry. It is acknowledged after a quorum round that began after it
 * arrived, and only if the session's expiry was not proposed meanwhile; a deposed leader that does
 * not know it yet cannot complete the round. Once a session's expiry was proposed, the session does
 * not live any more, even before the log decides, because the entry may already be on its way to a
 * majority.
 */
public final class LeaderRequests {
  private static final long ALL_WATCHED = Long.MAX_VALUE;

  private final PeerContext context;
  private final CallSink sink;
  private final Queries queries;
  private final Replies replies;
  private final MembershipRequests members;
  private final SessionClock clock;
  private final StateShares shares;
  private final DeferredAcquires deferred;
  private final BatchWindow<KeepAlive> keepAlives;
  private final LeaderDeadlines deadlines;
  private final LockTimes lockTimes;
  private final CommonSettings common;
  private final PeriodGate periods;
  private final AcquiresInFlight acquires = new AcquiresInFlight();

  /** A new leader takes over a page of sessions per turn, and has reached this id. */
  private long watchedUpTo = ALL_WATCHED;

  private record KeepAlive(Call call, Runnable then) {}

  public LeaderRequests(
      PeerContext context, CallSink sink, Queries queries, Replies replies, Timers timers) {
    this.context = context;
    this.sink = sink;
    this.queries = queries;
    this.replies = replies;
    this.deferred = new DeferredAcquires(context);
    this.periods = new PeriodGate(context);
    this.lockTimes = new LockTimes(context.clock(), context.metrics());
    this.keepAlives =
        new BatchWindow<>(
            context.clock(),
            context.settings().batching().keepAliveMicros(),
            context.sizeOf(Batch.KEEP_ALIVES));
    this.members = new MembershipRequests(context, sink, this::confirmed);
    this.shares = new StateShares(context, sink);
    this.clock =
        new SessionClock(
            context.settings().times().attendedStepNanos(),
            context.sizeOf(Batch.DEADLINES_CORRECTED));
    this.deadlines = new LeaderDeadlines(context, clock, timers, this::proposeOwn);
    this.common = new CommonSettings(context, this::proposeOwn);
  }

  /**
   * @param hearsAnew whether everything that had arrived earlier is taken
   */
  public void beginTurn(long nowNanos, boolean hearsAnew) {
    clock.beginTurn(nowNanos, hearsAnew);
    if (watchedUpTo != ALL_WATCHED) {
      watchPageAfter(watchedUpTo);
    }
  }

  /**
   * Proposes a higher feature level if one is due; also before {@link #lead}.
   *
   * @param levelOfAll the feature level that every member has announced
   */
  public void raiseLevel(int levelOfAll) {
    common.activate(levelOfAll);
  }

  /** Starts to lead: every live session gets its whole TTL from now on; timers run on. */
  public void lead() {
    rest();
    watchPageAfter(0);
    deadlines.lead();
    common.putLimitsInForce();
  }

  private void watchPageAfter(long session) {
    int pageSize = context.sizeOf(Batch.SESSIONS_ADOPTED);
    List<SessionView> page = context.machine().sessions().list(session, pageSize);
    page.forEach(this::watchIfNew);
    watchedUpTo = page.size() < pageSize ? ALL_WATCHED : page.get(page.size() - 1).id();
  }

  private void watchIfNew(SessionView session) {
    if (!clock.isWatched(session.id())) {
      clock.watch(session.id(), session.ttlMillis());
    }
  }

  /** Stops leading and forgets its decisions. */
  public void rest() {
    watchedUpTo = ALL_WATCHED;
    deadlines.rest();
    lockTimes.rest();
    deferred.drainTo(acquire -> sink.notTaken(acquire.call(), ErrorCode.NO_LEADER));
    shares.rest();
    keepAlives.drainTo(keepAlive -> sink.notTaken(keepAlive.call(), ErrorCode.NO_LEADER));
  }

  /** Follows the events of the log while it leads. */
  public void event(LockEvent event) {
    deadlines.event(event);
    lockTimes.event(event);
    periods.event(event);
    if (event instanceof LockEvent.WaitEnded ended
        && (ended.reason() == WaitEnd.TIMEOUT || ended.reason() == WaitEnd.CANCELLED)) {
      closeIfOpenedFor(ended.request());
    }
    deferred.event(event);
  }

  /**
   * Finds sessions and waits whose time is over. Call it after everything that had arrived was
   * taken.
   */
  public void endTurn() {
    shares.settle();
    if (deferred.isDue()) {
      proposeDeferred();
    }
    if (keepAlives.untilDueNanos() == 0) {
      confirmKeepAlives();
    }
    deadlines.endTurn();
  }

  public long untilNextWakeNanos() {
    long untilGathered = Math.min(deferred.untilDueNanos(), keepAlives.untilDueNanos());
    return watchedUpTo != ALL_WATCHED ? 0 : Math.min(untilGathered, deadlines.untilNextWakeNanos());
  }

  public void measure() {
    context.metrics().set(PeerGauge.SESSIONS_WATCHED, clock.size());
    context.metrics().set(PeerGauge.WAITS_WATCHED, deadlines.waitsWatched());
    context.metrics().set(PeerGauge.STALLED_MILLIS, clock.stalledNanos() / 1_000_000);
  }

  /** Serves a request that needs the leader. */
  public void serve(Call call) {
    Op op = call.request().op();
    switch (op.kind()) {
      case QUERY -> {
        if (op == Op.KEEP_ALIVE) {
          keepAlive(call);
        } else if (op == Op.MEMBERS) {
          members.serve(call);
        } else {
          read(call);
        }
      }
      case COMMAND -> write(call);
      case MEMBERSHIP -> members.serve(call);
      case HERE -> throw new IllegalStateException(op + " needs no leader");
    }
  }

  private void keepAlive(Call call) {
    long session = call.request().session();
    Optional<SessionView> known = context.machine().sessions().find(session);
    known.ifPresent(this::watchIfNew);
    if (known.map(view -> isOwn(call, view)).orElse(false)) {
      clock.touch(session);
    }
    confirmedSoon(
        call,
        () -> {
          Optional<SessionView> view = context.machine().sessions().find(session);
          if (view.isEmpty() || !clock.isLive(session)) {
            if (!call.request().isProbe()) {
              context.metrics().add(PeerCounter.KEEP_ALIVES_REFUSED);
            }
            finish(call, Replies.sessionEnded(session, view.isEmpty() ? "is not open" : "expires"));
          } else if (!isOwn(call, view.get())) {
            finish(call, foreign(session));
          } else {
            context.metrics().add(PeerCounter.KEEP_ALIVES);
            finish(call, keptAlive(view.get()));
          }
        });
  }

  private Reply keptAlive(SessionView session) {
    LostHolds lost = context.machine().sessions().lostHolds(session.id());
    return new Reply.KeptAlive(
        session.id(), session.ttlMillis(), context.appliedIndex(), lost.holds(), lost.omitted());
  }

  private void read(Call call) {
    confirmKeepAlives();
    confirmed(
        call,
        () -> {
          context.metrics().add(PeerCounter.READS_LINEARIZABLE);
          if (call.request() instanceof Request.Attach attach) {
            Optional<SessionView> view = context.machine().sessions().find(attach.session());
            if (view.isPresent() && !isOwn(call, view.get())) {
              finish(call, foreign(attach.session()));
              return;
            }
          }
          Reply answer = queries.answer(call.request(), context.appliedIndex());
          finish(call, Silence.addTo(answer, clock));
        });
  }

  private void write(Call call) {
    long session = call.request().session();
    if (session != 0) {
      Optional<SessionView> view = context.machine().sessions().find(session);
      if (view.isPresent() && !isOwn(call, view.get()) && !isAdministratorsEnd(call)) {
        finish(call, foreign(session));
        return;
      }
      if (view.isEmpty()) {
        writeForUnknownSession(call, session);
        return;
      }
    }
    Reply.Failed refusal = periods.refusal(call);
    if (refusal != null) {
      finish(call, refusal);
      return;
    }
    proposeOrRefuse(call, session);
  }

  private void proposeOrRefuse(Call call, long session) {
    try {
      if (Commands.opensItsSession(call.request())) {
        acquireWithNewSession(call);
      } else if (!deferred.defer(call, session)) {
        propose(call, session);
      }
    } catch (Commands.RefusedException refused) {
      finish(call, refused.reply());
    }
  }

  /** Proposes the deferred acquires, before any later request, to keep the order. */
  private void proposeDeferred() {
    deferred.drainTo(
        acquire -> {
          try {
            proposeNow(acquire.call(), acquire.session());
          } catch (Commands.RefusedException refused) {
            finish(acquire.call(), refused.reply());
          }
        });
  }

  /**
   * If the local state does not have the session, it has ended, or a newer leader opened it. A
   * quorum round decides which, without an entry in the log.
   */
  private void writeForUnknownSession(Call call, long session) {
    confirmed(
        call,
        () -> {
          if (context.machine().sessions().find(session).isPresent()) {
            write(call);
          } else if (mayEndDelay(call, session)) {
            proposeOrRefuse(call, session);
          } else if (call.request() instanceof Request.CloseSession) {
            finish(call, replies.of(call.request(), session, closeOfAbsent(session)));
          } else {
            finish(
                call, Replies.sessionEnded(session, "is not open: it has ended or never existed"));
          }
        });
  }

  /** The revoked holds of an ended session still keep their locks, until the log frees them. */
  private boolean mayEndDelay(Call call, long session) {
    boolean asks =
        (call.request() instanceof Request.Release release && release.workEnded())
            || (call.request() instanceof Request.CloseSession close && close.now());
    SessionQueries sessions = context.machine().sessions();
    return asks
        && sessions.delayMillis(session) > 0
        && (sessions.principalOfEnded(session).equals(Optional.of(call.principal()))
            || isAdministratorsEnd(call));
  }

  /** Not through the log, where another principal's opening with this id may come first. */
  private CommandResult closeOfAbsent(long session) {
    SessionEnd end = context.machine().sessions().sessionEnd(session).orElse(null);
    if (end == null) {
      return new CommandResult.UnknownSession(session);
    }
    return end == SessionEnd.CLOSED
        ? new CommandResult.SessionClosed(session)
        : new CommandResult.SessionExpired(session, end);
  }

  private void acquireWithNewSession(Call call) {
    proposeDeferred();
    Command opening = Commands.openingFor(call, context.machine().capacity().limits());
    admit(call, opening, () -> open(call, opening));
  }

  private void open(Call call, Command opening) {
    propose(
        call,
        opening,
        (id, result) -> {
          if (!(answerOf(result) instanceof CommandResult.SessionOpened opened)) {
            finish(call, replies.of(call.request(), 0, result));
          } else if (isExpiring(opened.session())) {
            finish(call, Replies.sessionEnded(opened.session(), "expires"));
          } else {
            proposeWithNewSession(call, opened.session());
          }
        });
  }

  private void proposeWithNewSession(Call call, long session) {
    try {
      propose(call, session);
    } catch (Commands.RefusedException refused) {
      finish(call, refused.reply());
    }
  }

  private void propose(Call call, long session) {
    proposeDeferred();
    proposeNow(call, session);
  }

  private void proposeNow(Call call, long session) {
    Command command = Commands.of(call, session, context);
    Optional<CommandResult> done = forcedAtLevelZero(call, command);
    if (done.isPresent()) {
      finish(call, replies.of(call.request(), session, done.get()));
      return;
    }
    admit(call, command, () -> proposeAdmitted(call, session, command));
  }

  /**
   * At feature level 0 a forced release was remembered under its request id alone. The log would
   * not recognise its retry, and would revoke a new holder.
   */
  private Optional<CommandResult> forcedAtLevelZero(Call call, Command command) {
    if (command instanceof Command.ForceRelease force
        && call.request().requestId() instanceof RequestId.Key id) {
      return context
          .machine()
          .locks()
          .forcedBefore(id.key())
          .filter(answer -> answer.lock().equals(force.lock()))
          .map(CommandResult.Repeated::new);
    }
    return Optional.empty();
  }

  /**
   * The opening of a session that has ended stays out of the log. There it might be forgotten by
   * then, and open a session that no share has admitted.
   */
  private void admit(Call call, Command command, Runnable then) {
    Optional<CommandResult> end =
        command instanceof Command.OpenSession opening
            ? context.machine().sessions().endOf(opening)
            : Optional.empty();
    if (end.isPresent()) {
      finish(call, replies.of(call.request(), 0, end.get()));
    } else {
      shares.admit(call, command, then);
    }
  }

  private void proposeAdmitted(Call call, long session, Command command) {
    propose(
        call,
        command,
        (id, result) -> {
          if (answerOf(result) instanceof CommandResult.SessionOpened opened
              && isExpiring(opened.session())) {
            finish(call, Replies.sessionEnded(opened.session(), "expires"));
            return;
          }
          periods.applied(result);
          Reply reply = replies.of(call.request(), session, result);
          if (reply instanceof Reply.Failed failed && failed.error() == ErrorCode.DEADLOCK) {
            reply = failed.withCycleWait(context.machine().locks().cycleWaitMillis(command));
          }
          RequestRef acquire = Commands.acquireOf(call.request());
          if (acquire != null && isInVain(result, reply)) {
            closeIfOpenedFor(new RequestRef(session, acquire.id()));
          }
          sink.finish(call, reply, id.index());
        });
  }

  private static CommandResult answerOf(CommandResult result) {
    return result instanceof CommandResult.Repeated repeated ? repeated.answer() : result;
  }

  /** The refusal of a used id says nothing of the acquire that had the id first. */
  private static boolean isInVain(CommandResult result, Reply reply) {
    boolean isUsedId =
        result instanceof CommandResult.RequestTooOld
            || result instanceof CommandResult.RequestIdReused;
    return !isUsedId
        && (reply.kind() == ReplyKind.BUSY
            || reply.kind() == ReplyKind.SKIPPED
            || reply.kind() == ReplyKind.FAILED);
  }

  /**
   * Closes a session that was opened for one acquire, if the acquire failed. If this proposal is
   * lost, the session ends with its TTL. Another acquire that would precede the close in the log
   * keeps the session, or its grant would end at once.
   */
  private void closeIfOpenedFor(RequestRef acquire) {
    boolean isUnused =
        Commands.nonceOf(acquire)
            .map(nonce -> context.machine().sessions().isUnused(acquire.session(), nonce))
            .orElse(false);
    if (!isUnused || !context.isReady()) {
      return;
    }
    proposeDeferred();
    if (!acquires.hasAnyOf(acquire.session())) {
      proposeOwn(new Command.CloseSession(acquire.session()), failure -> {});
    }
  }

  /**
   * A retried opening is a sign of life of the session that the first try opened, unless its expiry
   * is on the way.
   */
  private boolean isExpiring(long session) {
    return context.isReady()
        && context.machine().sessions().find(session).isPresent()
        && clock.isWatched(session)
        && !clock.touch(session);
  }

  private void propose(Call call, Command command, BiConsumer<EntryId, CommandResult> onApplied) {
    if (call.isDone()) {
      return;
    }
    context.metrics().add(PeerCounter.PROPOSALS);
    call.setMayHaveEffect(true);
    long proposedNanos = context.nowNanos();
    call.proposed(proposedNanos);
    acquires.proposed(command);
    context.noteNodeAsked();
    context
        .node()
        .propose(
            context.encode(command),
            new ProposalCallback<>() {
              @Override
              public void applied(EntryId id, CommandResult result) {
                acquires.settled(command);
                context.metrics().record(PeerTimer.COMMIT, context.nowNanos() - proposedNanos);
                if (call.request().traceparent() != null) {
                  call.applied(id.index(), context.nowNanos());
                }
                onApplied.accept(id, result);
              }

              @Override
              public void failed(ProposalFailure why) {
                acquires.settled(command);
                LeaderRequests.this.failed(call, why);
              }
            });
  }

  /**
   * Confirms together with others: a keep-alive can wait some milliseconds, and alone each would
   * begin a quorum round of its own.
   */
  private void confirmedSoon(Call call, Runnable then) {
    keepAlives.add(new KeepAlive(call, then));
  }

  private void confirmKeepAlives() {
    keepAlives.drainTo(keepAlive -> confirmed(keepAlive.call(), keepAlive.then()));
  }

  private void confirmed(Call call, Runnable then) {
    context.noteNodeAsked();
    context
        .node()
        .readIndex(
            new ReadCallback() {
              @Override
              public void confirmed(long index) {
                if (!call.isDone()) {
                  then.run();
                }
              }

              @Override
              public void failed(ProposalFailure why) {
                LeaderRequests.this.failed(call, why);
              }
            });
  }

  private void failed(Call call, ProposalFailure why) {
    if (why instanceof ProposalFailure.OutcomeUnknown unknown) {
      finish(call, Refusals.outcomeUnknown(unknown.reason()));
    } else {
      call.setMayHaveEffect(false);
      // During a transfer, a follower can offer the call to the next leader.
      boolean isFull =
          why instanceof ProposalFailure.Busy && context.node().core().transferTarget().isEmpty();
      sink.notTaken(call, isFull ? ErrorCode.OVERLOADED : ErrorCode.NO_LEADER);
    }
  }

  private void proposeOwn(Command command, Consumer<Optional<ProposalFailure>> outcome) {
    context.metrics().add(PeerCounter.PROPOSALS);
    proposeDeferred();
    context.noteNodeAsked();
    context
        .node()
        .propose(
            context.encode(command),
            new ProposalCallback<>() {
              @Override
              public void applied(EntryId id, CommandResult result) {
                outcome.accept(Optional.empty());
              }

              @Override
              public void failed(ProposalFailure why) {
                outcome.accept(Optional.of(why));
              }
            });
  }

  private void finish(Call call, Reply reply) {
    sink.finish(call, reply, context.appliedIndex());
  }

  /** An administrator may end any session, but not use it. */
  private boolean isAdministratorsEnd(Call call) {
    return call.request() instanceof Request.CloseSession
        && context.settings().authority().isAdministrator(call.principal());
  }

  private static boolean isOwn(Call call, SessionView session) {
    return session.principal().equals(call.principal());
  }

  private static Reply foreign(long session) {
    return Reply.Failed.of(
        ErrorCode.FORBIDDEN,
        "session",
        Long.toString(session),
        "session " + session + " was opened by another principal; open one of your own");
  }
}
