package io.holdfast.client.internal.session;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Grant;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.api.RunOutcome;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.common.Ignored;
import io.holdfast.client.internal.routing.Call;
import org.jspecify.annotations.Nullable;

/**
 * The release of one hold. It is retried until the service reports that the hold is gone or the
 * session ends; any other failure is reported to the caller and changes nothing. A release names
 * its token, so a retry under a new request id is safe.
 */
public final class Release implements Completion<Reply> {
  /** For a hold whose owner is unknown. The token alone identifies it. */
  static final String ANY_OWNER = "unknown";

  /**
   * What a release says besides its hold.
   *
   * @param keepMillis how long the lock stays taken
   * @param outcome of the run, if the hold has a period; or null
   * @param exitCode of the run's command, only with an outcome; or null
   * @param endsRun whether the hold has a period
   * @param workEnded see {@link Request.Release}, as for {@code maxHold}
   */
  public record Terms(
      long keepMillis,
      @Nullable RunOutcome outcome,
      @Nullable Integer exitCode,
      boolean endsRun,
      boolean workEnded,
      boolean maxHold) {
    static final Terms PLAIN = new Terms(0, null);

    public Terms(long keepMillis, @Nullable RunOutcome outcome) {
      this(keepMillis, outcome, null, outcome != null, false, false);
    }
  }

  private final SessionCore session;
  private final Grant grant;
  private final String owner;
  private final @Nullable String waiter;
  private final Terms terms;

  /** That of the terms, or 0 once the service has refused it. */
  private long keepMillis;

  /** Null once the caller has a result. */
  private @Nullable Completion<Reply> caller;

  /** The failure of an earlier request that may have released the hold. */
  private @Nullable CallFailure uncertain;

  private Runnable onEnd = () -> {};
  private long sequence;
  private int failures;

  /**
   * @param waiter the waiter that the hold counts for, or null
   */
  Release(
      SessionCore session,
      Grant grant,
      String owner,
      @Nullable String waiter,
      Terms terms,
      Completion<Reply> caller) {
    this.session = session;
    this.grant = grant;
    this.owner = owner;
    this.waiter = waiter;
    this.keepMillis = terms.keepMillis();
    this.terms = terms;
    this.caller = caller;
  }

  /** Acknowledges a loss, so that keep-alives stop listing it. */
  static Release ofLost(SessionCore session, Grant grant) {
    return new Release(session, grant, ANY_OWNER, null, Terms.PLAIN, Ignored.INSTANCE);
  }

  Grant grant() {
    return grant;
  }

  /**
   * @param ended runs after the last attempt
   */
  void start(Runnable ended) {
    onEnd = ended;
    session.leftovers().begin(waiter);
    send();
  }

  private void send() {
    if (session.hasEnded()) {
      failed(CallFailure.sessionLost("the session ended before the lock was released"));
      return;
    }
    sequence = session.sequence().next();
    if (terms.outcome() == RunOutcome.SUCCEEDED) {
      // Its caller waits for the answer for as long as the session lives.
      session.sequence().send(template(), Call.NO_DEADLINE, true, this);
    } else {
      session.callUntilAnswered(template(), this);
    }
  }

  private RequestSequence.Template template() {
    long keep = keepMillis;
    return (id, below) ->
        new Request.Release(
            session.id(),
            id,
            below,
            grant.lock(),
            owner,
            grant.token(),
            keep,
            terms.outcome(),
            terms.exitCode(),
            terms.workEnded(),
            terms.maxHold());
  }

  /** The session is closing. That replaces a release, unless it keeps its lock or ends a run. */
  void leaveTo(SessionClosing closing) {
    if (keepMillis > 0 || terms.endsRun()) {
      closing.release(RequestId.of(sequence), template());
    }
  }

  @Override
  public void succeeded(Reply reply) {
    end();
    takeCaller().succeeded(reply);
  }

  @Override
  public void failed(CallFailure failure) {
    ErrorCode error = failure.detail().error();
    if (session.hasEnded() || failure.endsSession()) {
      end();
      takeCaller().failed(failure);
    } else if (session.sequence().isOpen(sequence)) {
      takeCaller().failed(failure); // Only the caller's time is over.
    } else if (error == ErrorCode.NOT_HOLDER) {
      wasGone(failure);
    } else if (error == ErrorCode.REQUEST_TOO_OLD && uncertain == null) {
      uncertain = failure;
      send();
    } else if (keepMillis > 0 && failure.kind() == CallFailure.Kind.REFUSED) {
      keepRefused(failure);
    } else {
      retry(failure);
    }
  }

  private void retry(CallFailure failure) {
    session.schedule(session.backoffNanos(++failures), this::send);
    takeCaller().failed(failure);
  }

  /** The caller may take its lease back. Otherwise this process keeps the lock for that time. */
  private void keepRefused(CallFailure refusal) {
    takeCaller().failed(refusal);
    if (session.leases().has(grant)) {
      end();
    } else {
      session.schedule(keepMillis * 1_000_000, this::send);
      keepMillis = 0;
    }
  }

  private void wasGone(CallFailure refusal) {
    end();
    takeCaller().failed(uncertain == null ? refusal : uncertain);
  }

  private void end() {
    session.leftovers().end(waiter);
    onEnd.run();
  }

  private Completion<Reply> takeCaller() {
    Completion<Reply> waiting = caller;
    caller = null;
    return waiting == null ? Ignored.INSTANCE : waiting;
  }
}
