package io.holdfast.service.call;

import io.holdfast.api.Attempt;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Feature;
import io.holdfast.api.FencingToken;
import io.holdfast.api.Grant;
import io.holdfast.api.Holder;
import io.holdfast.api.Op;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.api.Run;
import io.holdfast.api.RunOutcome;
import io.holdfast.api.SessionEnd;
import io.holdfast.api.Skip;
import io.holdfast.api.Waiter;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.ShortText;
import io.holdfast.service.context.PeerContext;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates results of the log into replies to clients, and adds the times that this peer
 * remembers and what the clients call themselves.
 */
public final class Replies {
  private static final String NOT_OPEN = "is not open: it has ended or never existed";

  private final PeerContext context;
  private final ToLongFunction<HoldRef> keptMillisLeft;

  public Replies(PeerContext context, ToLongFunction<HoldRef> keptMillisLeft) {
    this.keptMillisLeft = keptMillisLeft;
    this.context = context;
  }

  /**
   * The reply to a request whose command was applied.
   *
   * @param session the session the command acted for; 0 if none
   */
  public Reply of(Request request, long session, CommandResult result) {
    if (request.op() == Op.CANCEL_WAIT) {
      return ofCancel(result);
    }
    if (request instanceof Request.CloseSession close
        && result instanceof CommandResult.SessionClosed) {
      long millis = context.machine().sessions().delayMillis(session);
      boolean isOwnClose = !close.revoke() && !close.now() && millis == 0;
      return new Reply.SessionClosed(session, isOwnClose ? null : delay(millis));
    }
    if (request.op() == Op.CLOSE_SESSION && result instanceof CommandResult.SessionExpired it) {
      return notOpen(session, ended(it.reason()));
    }
    if (request.op() == Op.CLOSE_SESSION && result instanceof CommandResult.UnknownSession) {
      return notOpen(session, NOT_OPEN);
    }
    if (request.op() == Op.FORCE_RELEASE && result instanceof CommandResult.NotHolder not) {
      return refused(
          ErrorCode.NOT_HOLDER,
          "token",
          not.token(),
          "nothing was revoked: lock %s is not held under token %s; %s",
          not.lock(),
          not.token(),
          heldBy(not));
    }
    if ((request.op() == Op.RESET_JOB || request.op() == Op.REPAIR_JOB)
        && result instanceof CommandResult.InUse use) {
      return refused(
          ErrorCode.IN_USE,
          "lock",
          use.lock(),
          "a period of %s is running; wait for its end, or force-release the lock first",
          use.lock());
    }
    if (result instanceof CommandResult.SessionExpired expired) {
      if (request.op() == Op.OPEN_SESSION) {
        return openedBefore(expired, "nonce");
      }
      if (Commands.opensItsSession(request)) {
        return openedBefore(expired, "requestId");
      }
    }
    return switch (result.kind()) {
      case REFUSED -> ofRefusal((CommandResult.Refusal) result);
      case GRANTED -> {
        CommandResult.Granted granted = (CommandResult.Granted) result;
        yield new Reply.Granted(
            granted.lock().value(),
            granted.token().value(),
            session,
            granted.index(),
            false,
            null,
            mayCache(granted),
            granted.attempt());
      }
      case GRANTED_ALL -> {
        CommandResult.GrantedAll all = (CommandResult.GrantedAll) result;
        yield new Reply.GrantedAll(grants(all), session, indexOf(all));
      }
      case QUEUED ->
          new Reply.Queued(
              lockOf(request),
              ((CommandResult.Queued) result).position() + 1,
              session,
              isTrying(request, session));
      case BUSY -> {
        CommandResult.Busy busy = (CommandResult.Busy) result;
        yield new Reply.Busy(busy.lock().value(), holders(busy.lock(), busy.holders()), session);
      }
      case WAIT_CANCELLED -> {
        String lock = lockOf(request);
        yield new Reply.Busy(lock, holdersOf(lock), session);
      }
      case RELEASED -> new Reply.Released(((CommandResult.Released) result).lock().value());
      case SESSION_OPENED -> {
        CommandResult.SessionOpened opened = (CommandResult.SessionOpened) result;
        yield new Reply.SessionOpened(opened.session(), opened.ttlMillis(), false);
      }
      case SESSION_CLOSED ->
          new Reply.SessionClosed(((CommandResult.SessionClosed) result).session(), null);
      case PUBLISHED -> new Reply.Published(((CommandResult.Published) result).lock().value());
      case FORGOTTEN -> {
        CommandResult.Forgotten forgotten = (CommandResult.Forgotten) result;
        yield new Reply.Forgotten(forgotten.lock().value(), forgotten.tokenFloor());
      }
      case FORCE_RELEASED -> {
        CommandResult.ForceReleased forced = (CommandResult.ForceReleased) result;
        yield new Reply.ForceReleased(
            forced.lock().value(),
            forced.holders(),
            false,
            delay(context.machine().locks().delayMillis(forced.lock())));
      }
      case RESIZED -> {
        CommandResult.Resized done = (CommandResult.Resized) result;
        yield new Reply.Resized(
            done.lock().value(), done.limit(), done.previousLimit(), done.cancelledWaits(), false);
      }
      case SKIPPED -> {
        CommandResult.Skipped skipped = (CommandResult.Skipped) result;
        String lock = skipped.lock().value();
        yield new Reply.Skipped(lock, withHolder(lock, skipped.skip()), session, false);
      }
      case JOB_RESET -> {
        CommandResult.JobReset reset = (CommandResult.JobReset) result;
        yield new Reply.JobReset(reset.lock().value(), reset.removed(), false);
      }
      case STARTED -> new Reply.Started(((CommandResult.Started) result).lock().value());
      case JOB_REPAIRED -> repaired((CommandResult.JobRepaired) result);
      case JOBS_RETIRED -> {
        CommandResult.JobsRetired done = (CommandResult.JobsRetired) result;
        yield new Reply.JobsRetired(done.retired(), done.running(), done.after(), false);
      }
      case REPEATED ->
          repeated(request, of(request, session, ((CommandResult.Repeated) result).answer()));
      case SESSIONS_EXPIRED,
          CONFIGURED,
          TOKEN_FLOOR_RAISED,
          ACTIVATED,
          HOLDS_ENDED,
          TIME_RECORDED ->
          throw new IllegalStateException("not the result of a client request: " + result);
    };
  }

  /**
   * Marks an answer as repeated. A refusal says so in its text, for people who never change their
   * request id; a client that counts its requests knows what it sends again.
   */
  private Reply repeated(Request request, Reply reply) {
    return switch (reply.kind()) {
      case SESSION_OPENED -> {
        Reply.SessionOpened opened = (Reply.SessionOpened) reply;
        yield new Reply.SessionOpened(opened.session(), opened.ttlMillis(), true);
      }
      case GRANTED -> {
        Reply.Granted granted = (Reply.Granted) reply;
        yield new Reply.Granted(
            granted.lock(),
            granted.token(),
            granted.session(),
            granted.index(),
            true,
            stand(grantsOf(granted)),
            granted.cached(),
            granted.attempt());
      }
      case GRANTED_ALL -> {
        Reply.GrantedAll all = (Reply.GrantedAll) reply;
        yield new Reply.GrantedAll(
            all.grants(), all.session(), all.index(), true, stand(all.grants()));
      }
      case BUSY -> {
        Reply.Busy busy = (Reply.Busy) reply;
        yield new Reply.Busy(busy.lock(), busy.holders(), busy.session(), true);
      }
      case RELEASED -> new Reply.Released(((Reply.Released) reply).lock(), true);
      case PUBLISHED -> new Reply.Published(((Reply.Published) reply).lock(), true);
      case FORCE_RELEASED -> {
        Reply.ForceReleased forced = (Reply.ForceReleased) reply;
        yield new Reply.ForceReleased(forced.lock(), forced.released(), true, forced.delayMillis());
      }
      case RESIZED -> {
        Reply.Resized done = (Reply.Resized) reply;
        yield new Reply.Resized(
            done.lock(), done.limit(), done.previousLimit(), done.cancelledWaits(), true);
      }
      case SKIPPED -> {
        Reply.Skipped skipped = (Reply.Skipped) reply;
        yield new Reply.Skipped(skipped.lock(), skipped.skip(), skipped.session(), true);
      }
      case JOB_RESET -> {
        Reply.JobReset reset = (Reply.JobReset) reply;
        yield new Reply.JobReset(reset.lock(), reset.removed(), true);
      }
      case JOB_REPAIRED -> {
        Reply.JobRepaired done = (Reply.JobRepaired) reply;
        yield new Reply.JobRepaired(done.lock(), done.periodMillis(), true);
      }
      case JOBS_RETIRED -> {
        Reply.JobsRetired done = (Reply.JobsRetired) reply;
        yield new Reply.JobsRetired(done.retired(), done.running(), done.after(), true);
      }
      case FAILED -> {
        Reply.Failed failed = (Reply.Failed) reply;
        if (request.requestId() instanceof RequestId.Sequence) {
          yield failed;
        }
        yield new Reply.Failed(
            failed.error(),
            failed.message()
                + " (the stored response for this requestId; use a new requestId for a new request)",
            failed.field(),
            failed.value(),
            failed.leader(),
            failed.cycle());
      }
      default -> reply;
    };
  }

  public boolean mayCache(CommandResult.Granted granted) {
    return context.machine().locks().mayCache(granted.lock(), granted.token());
  }

  /** False for a request that waits and is only polled with a wait of 0. */
  private boolean isTrying(Request request, long session) {
    RequestId id = request.requestId();
    return request.waitMillis() == 0
        && id != null
        && context.machine().sessions().isTrying(session, id);
  }

  /** Whether all these holds stand, as far as this peer has applied the log. */
  public boolean stand(List<Grant> grants) {
    return grants.stream()
        .allMatch(
            it ->
                context
                    .machine()
                    .locks()
                    .isCurrent(LockName.of(it.lock()), new FencingToken(it.token())));
  }

  /**
   * Marks a grant whose hold has ended while the answer was on its way from the leader. The event
   * of that end came before the client knew of the hold, or went to another connection.
   */
  public Reply asOfNow(Reply reply) {
    if (reply instanceof Reply.Granted one && haveEnded(grantsOf(one), one.index())) {
      return new Reply.Granted(
          one.lock(),
          one.token(),
          one.session(),
          one.index(),
          one.repeated(),
          false,
          false,
          one.attempt());
    }
    if (reply instanceof Reply.GrantedAll all && haveEnded(all.grants(), all.index())) {
      return new Reply.GrantedAll(all.grants(), all.session(), all.index(), all.repeated(), false);
    }
    if (reply instanceof Reply.WaitCancelled late && haveEnded(late.grants(), late.index())) {
      return new Reply.WaitCancelled(
          late.outcome(), late.grants(), late.index(), false, late.attempt(), null);
    }
    return reply;
  }

  private boolean haveEnded(List<Grant> grants, long grantIndex) {
    return grantIndex > 0 && context.appliedIndex() > grantIndex && !stand(grants);
  }

  private static List<Grant> grantsOf(Reply.Granted granted) {
    return List.of(new Grant(granted.lock(), granted.token()));
  }

  private Reply grantedBeforeCancel(List<Grant> grants, long index, @Nullable Attempt attempt) {
    return new Reply.WaitCancelled(
        Reply.CancelOutcome.GRANTED, grants, index, stand(grants), attempt, null);
  }

  private Reply ofCancel(CommandResult result) {
    if (result instanceof CommandResult.Granted granted) {
      return grantedBeforeCancel(List.of(grant(granted)), granted.index(), granted.attempt());
    }
    if (result instanceof CommandResult.GrantedAll all) {
      return grantedBeforeCancel(grants(all), indexOf(all), null);
    }
    if (result instanceof CommandResult.Skipped skipped) {
      Skip skip = withHolder(skipped.lock().value(), skipped.skip());
      return new Reply.WaitCancelled(Reply.CancelOutcome.ENDED, List.of(), 0, null, null, skip);
    }
    if (result instanceof CommandResult.WaitCancelled cancelled
        && cancelled.reason() == io.holdfast.api.WaitEnd.CANCELLED) {
      return new Reply.WaitCancelled(Reply.CancelOutcome.WITHDRAWN, List.of());
    }
    if (result instanceof CommandResult.Refusal refusal
        && !(result instanceof CommandResult.NoSuchWait)) {
      return ofRefusal(refusal);
    }
    return new Reply.WaitCancelled(Reply.CancelOutcome.ENDED, List.of());
  }

  private static Reply.Failed ofRefusal(CommandResult.Refusal refusal) {
    return switch (refusal.why()) {
      case SESSION_EXPIRED -> {
        CommandResult.SessionExpired expired = (CommandResult.SessionExpired) refusal;
        yield sessionEnded(expired.session(), ended(expired.reason()));
      }
      case UNKNOWN_SESSION ->
          sessionEnded(((CommandResult.UnknownSession) refusal).session(), NOT_OPEN);
      case NOT_HOLDER -> notHolder((CommandResult.NotHolder) refusal);
      case LIMIT_EXCEEDED -> limitExceeded((CommandResult.LimitExceeded) refusal);
      case DEADLOCK -> deadlock((CommandResult.Deadlock) refusal);
      case LIMIT_MISMATCH -> limitMismatch((CommandResult.LimitMismatch) refusal);
      case KIND_MISMATCH -> kindMismatch((CommandResult.KindMismatch) refusal);
      case HELD_OTHERWISE -> {
        CommandResult.HeldOtherwise otherwise = (CommandResult.HeldOtherwise) refusal;
        yield refused(
            ErrorCode.HELD_OTHERWISE,
            "mode",
            null,
            "this owner holds %s under token %s in another mode; release it first",
            otherwise.lock(),
            otherwise.token());
      }
      case PARTLY_HELD -> {
        LockName lock = ((CommandResult.PartlyHeld) refusal).lock();
        yield refused(
            ErrorCode.HELD_OTHERWISE,
            "locks",
            lock,
            "this owner holds %s, but not all of the requested locks; release it first",
            lock);
      }
      case IN_USE -> {
        CommandResult.InUse use = (CommandResult.InUse) refusal;
        yield refused(
            ErrorCode.IN_USE,
            "lock",
            use.lock(),
            "%s has %d holder(s) and %d waiter(s); only an idle lock can be forgotten",
            use.lock(),
            use.holders(),
            use.waiters());
      }
      case HAS_JOB -> {
        LockName lock = ((CommandResult.HasJob) refusal).lock();
        yield refused(
            ErrorCode.IN_USE,
            "lock",
            lock,
            "%s has a record of periods, without which they could run again; reset the job first",
            lock);
      }
      case REQUEST_TOO_OLD -> requestTooOld((CommandResult.RequestTooOld) refusal);
      case REQUEST_ID_REUSED -> {
        RequestId id = ((CommandResult.RequestIdReused) refusal).request();
        yield refused(
            ErrorCode.INVALID_REQUEST,
            "requestId",
            id,
            "requestId %s belongs to another request of the session; use a new one",
            id);
      }
      case STALE_TERM, NO_SUCH_WAIT, MALFORMED ->
          Reply.Failed.of(
              ErrorCode.INVALID_REQUEST, "the state machine rejected the request: " + refusal);
    };
  }

  private static Reply.Failed refused(
      ErrorCode code, String field, @Nullable Object value, String sentence, Object... parts) {
    return Reply.Failed.of(
        code,
        field,
        value == null ? null : value.toString(),
        String.format(Locale.ROOT, sentence, parts));
  }

  private @Nullable Long delay(long millis) {
    return Feature.REVOCATION_DELAY.isIn(context.machine().level()) ? Long.valueOf(millis) : null;
  }

  private static Reply.Failed notHolder(CommandResult.NotHolder not) {
    return refused(
        ErrorCode.NOT_HOLDER,
        "token",
        not.token(),
        "lock %s is not held by this session under token %s; %s",
        not.lock(),
        not.token(),
        heldBy(not));
  }

  private static Reply repaired(CommandResult.JobRepaired done) {
    return done.periodMillis() != 0
        ? new Reply.JobRepaired(done.lock().value(), done.periodMillis(), false)
        : refused(
            ErrorCode.NOT_FOUND,
            "period",
            null,
            "%s has no such failed or missed period on record; 'holdfast jobs' lists the jobs",
            done.lock());
  }

  private static Reply.Failed limitExceeded(CommandResult.LimitExceeded exceeded) {
    if (exceeded.field().equals(CommandResult.LimitExceeded.JOBS)) {
      return refused(
          ErrorCode.LIMIT_EXCEEDED,
          exceeded.field(),
          exceeded.value(),
          "no new job is accepted: the records of %d jobs fill the state up to job.reserve-percent;"
              + " retire old jobs, or raise limit.state-bytes and limit.locks",
          exceeded.limit());
    }
    return refused(
        ErrorCode.LIMIT_EXCEEDED,
        exceeded.field(),
        exceeded.value(),
        "%s would be %d; at most %d is allowed; %s",
        exceeded.field(),
        exceeded.value(),
        exceeded.limit(),
        adviceFor(exceeded.field()));
  }

  private static String adviceFor(String limit) {
    if (Stream.of(Limit.OWNER_BYTES, Limit.VALUE_BYTES, Limit.METADATA_BYTES)
        .anyMatch(size -> size.field().equals(limit))) {
      return "shorten it, because a retry fails again";
    }
    return limit.equals(Limit.LOCKS_PER_REQUEST.field())
        ? "request less, or raise limit.locks-per-request"
        : "request less, or release what is not needed";
  }

  private static Reply.Failed deadlock(CommandResult.Deadlock deadlock) {
    int length = deadlock.cycle().size();
    return new Reply.Failed(
        ErrorCode.DEADLOCK,
        length == 1
            ? "the waiter already holds '"
                + deadlock.cycle().get(0).lock().value()
                + "' and would wait forever; release it first, or share the hold"
            : "waiting would create a deadlock cycle of "
                + length
                + " that each wait for the next; release a lock and retry",
        "lock",
        null,
        null,
        deadlock.cycle().stream().map(Replies::link).toList());
  }

  private static Reply.Failed limitMismatch(CommandResult.LimitMismatch mismatch) {
    return refused(
        ErrorCode.LIMIT_MISMATCH,
        "limit",
        mismatch.limitAsked(),
        "semaphore %s has the limit %d, not %d; use that limit and at most that"
            + " many permits, or have an administrator resize it",
        mismatch.lock(),
        mismatch.limitInForce(),
        mismatch.limitAsked());
  }

  private static Reply.Failed kindMismatch(CommandResult.KindMismatch mismatch) {
    return refused(
        ErrorCode.KIND_MISMATCH,
        "mode",
        null,
        "%s is in use as %s; use another name",
        mismatch.lock(),
        switch (mismatch.kindInForce()) {
          case READ_WRITE -> "a lock";
          case SEMAPHORE -> "a semaphore";
        });
  }

  /** Not a definite refusal: an attempt before it may have taken effect. */
  private static Reply.Failed requestTooOld(CommandResult.RequestTooOld old) {
    if (old.request() instanceof RequestId.Key) {
      return Reply.Failed.of(
          ErrorCode.REQUEST_TOO_OLD,
          "requestId",
          null,
          "a request with this requestId already ran, and its response is no longer"
              + " stored; it is not run again");
    }
    return refused(
        ErrorCode.REQUEST_TOO_OLD,
        "requestId",
        old.request(),
        "request %s is below %d, up to which responses were acknowledged or"
            + " dropped; it is not run again",
        old.request(),
        old.acknowledgedBelow());
  }

  public static Reply.Failed sessionEnded(long session, String how) {
    return notOpen(session, how + "; open a new one");
  }

  private static Reply.Failed notOpen(long session, String how) {
    return Reply.Failed.of(
        ErrorCode.SESSION_EXPIRED,
        "session",
        Long.toString(session),
        "session " + session + " " + how);
  }

  /** The key of a request that opens a session was used before, and that session has ended. */
  private static Reply.Failed openedBefore(CommandResult.SessionExpired expired, String key) {
    return Reply.Failed.of(
        ErrorCode.SESSION_EXPIRED,
        key,
        null,
        "this "
            + key
            + " opened session "
            + expired.session()
            + ", which has ended ("
            + lower(expired.reason())
            + "); use a new "
            + key);
  }

  public static List<Grant> grants(CommandResult.GrantedAll all) {
    return all.grants().stream().map(Replies::grant).toList();
  }

  public static long indexOf(CommandResult.GrantedAll all) {
    return all.grants().stream().mapToLong(CommandResult.Granted::index).max().orElse(0);
  }

  public static Grant grant(CommandResult.Granted granted) {
    return new Grant(granted.lock().value(), granted.token().value());
  }

  /** With the times that this peer remembers, and the clients. */
  List<Holder> holders(LockName lock, List<Holder> holders) {
    return holders.stream().map(holder -> holder(lock, holder)).toList();
  }

  Holder holder(LockName lock, Holder holder) {
    long heldMillis = context.millisSince(holder.grantedAt());
    String client = clientOf(holder.session());
    if (!holder.kept()) {
      return holder.seen(heldMillis, client);
    }
    HoldRef hold = new HoldRef(lock, holder.token());
    return holder.seen(
        heldMillis,
        client.isEmpty() ? context.machine().locks().keptBy(hold) : client,
        keptMillisLeft.applyAsLong(hold));
  }

  /** Nothing if the session has ended. */
  private String clientOf(long session) {
    return context
        .machine()
        .sessions()
        .find(session)
        .map(view -> ShortText.of(view.metadata()))
        .orElse("");
  }

  /** Names the present holder if the skip names no run. One that is no attempt gets no period. */
  public Skip withHolder(String lock, Skip skip) {
    List<Holder> holders = skip.run() == null ? holdersOf(lock) : List.of();
    if (holders.isEmpty()) {
      return skip;
    }
    Run last =
        context
            .machine()
            .jobs()
            .find(LockName.of(lock))
            .map(it -> it.record().lastAttempt())
            .orElse(null);
    if (last != null && last.outcome() == RunOutcome.RUNNING) {
      return skip.by(last);
    }
    Holder holder = holders.get(0);
    long started = Math.max(0, context.wallMillis() - holder.heldMillis());
    return skip.by(
        new Run(
            0,
            "",
            0,
            holder.token().value(),
            holder.client(),
            holder.owner(),
            started,
            0,
            RunOutcome.RUNNING));
  }

  /** Who holds the lock now; the first of them, as with a request that finds it busy. */
  public List<Holder> holdersOf(String lock) {
    return context
        .machine()
        .locks()
        .find(LockName.of(lock))
        .map(view -> view.holders().stream().limit(CommandResult.HOLDERS_MAX).toList())
        .map(first -> holders(LockName.of(lock), first))
        .orElse(List.of());
  }

  Waiter waiter(Waiter waiter) {
    return waiter.seen(context.millisSince(waiter.queuedAt()), clientOf(waiter.session()));
  }

  private static String lockOf(Request request) {
    return request instanceof Request.AcquireAll all
        ? all.locks().stream().min(String::compareTo).orElse("")
        : ((Request.Acquire) request).lock();
  }

  private static String heldBy(CommandResult.NotHolder not) {
    if (not.holderCount() == 0) {
      return "it is free";
    }
    Holder first = not.holders().get(0);
    if (first.revoked() && not.holderCount() == 1) {
      return "an administrator has revoked token " + first.token();
    }
    return "session "
        + first.session()
        + ", owner "
        + first.owner()
        + " holds it under token "
        + first.token()
        + (not.holderCount() == 1 ? "" : ", and others");
  }

  private static String link(CommandResult.WaitLink link) {
    return "session " + link.session() + ", owner " + link.owner() + " waits for " + link.lock();
  }

  static String ended(SessionEnd reason) {
    return "ended (" + lower(reason) + ")";
  }

  private static String lower(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
