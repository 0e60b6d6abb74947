package io.holdfast.client.internal.session;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.api.RunOutcome;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.routing.Call;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the outcome of a request whose latest attempt was refused, perhaps outside the log, while
 * an earlier one may have taken effect or may still be on its way.
 *
 * <p>First the request's id is used up, by the release of a token that was never granted. If the
 * log answers that, no attempt has run or ever will, and the refusal is final. Otherwise an attempt
 * came first, and {@code cancelWait} returns what it got. Peers of all versions serve both, and
 * neither counts against a limit.
 */
final class EarlierAttempts {
  private static final long NO_TOKEN = Long.MAX_VALUE;

  private final Call call;
  private final Request request;
  private final RequestId id;
  private final CallFailure refusal;
  private final Consumer<Call> submit;
  private final Completion<Reply> outcome;

  /**
   * @param submit sends a call in the place of the refused one
   * @param outcome gets the result; of an acquire that ran, as a {@link Reply.WaitCancelled}
   */
  EarlierAttempts(
      Call call,
      RequestId id,
      CallFailure refusal,
      Consumer<Call> submit,
      Completion<Reply> outcome) {
    this.call = call;
    this.request = call.request();
    this.id = id;
    this.refusal = refusal;
    this.submit = submit;
    this.outcome = outcome;
  }

  void settle() {
    String lock = changedLock();
    if (lock == null) {
      outcome.failed(refusal);
    } else {
      Completion<Reply> next = usedUp(() -> outcome.failed(refusal), this::lookUp, outcome::failed);
      submit.accept(call.followedBy(useUp(request.session(), id, lock), next));
    }
  }

  /** A request that changes nothing, and is answered with {@code not-holder} if its id was free. */
  static Request useUp(long session, RequestId id, String lock) {
    return new Request.Release(session, id, lock, "none", NO_TOKEN);
  }

  /** Null if the request changes nothing, or may be repeated at will. */
  private @Nullable String changedLock() {
    if (request instanceof Request.AcquireAll all) {
      return all.locks().get(0);
    }
    if (request instanceof Request.Release release && release.outcome() == RunOutcome.SUCCEEDED) {
      return null; // The search cannot tell a recorded success from a request that never ran.
    }
    return request.op().isRead() || request instanceof Request.Start ? null : request.lock();
  }

  /**
   * Reads the response to {@link #useUp}. Its refusal is final even if an earlier attempt got no
   * response, because none of them changes anything.
   */
  static Completion<Reply> usedUp(
      Runnable wasFree, Runnable wasTaken, Consumer<CallFailure> unknown) {
    return Completion.of(
        reply -> wasTaken.run(),
        failure -> {
          if (!failure.isRefusalOfAttempt()) {
            unknown.accept(failure);
          } else if (failure.detail().error() == ErrorCode.NOT_HOLDER) {
            wasFree.run();
          } else {
            wasTaken.run();
          }
        });
  }

  private void lookUp() {
    submit.accept(call.followedBy(new Request.CancelWait(request.session(), id), new Found()));
  }

  private final class Found implements Completion<Reply> {
    @Override
    public void succeeded(Reply reply) {
      if (request instanceof Request.Release release) {
        outcome.succeeded(new Reply.Released(release.lock()));
      } else if (request instanceof Request.Publish publish) {
        outcome.succeeded(new Reply.Published(publish.lock()));
      } else if (((Reply.WaitCancelled) reply).outcome() == Reply.CancelOutcome.WITHDRAWN) {
        outcome.failed(refusal);
      } else {
        outcome.succeeded(reply);
      }
    }

    /** A refusal here is the one that the log has stored for the request. */
    @Override
    public void failed(CallFailure failure) {
      outcome.failed(failure.isRefusalOfAttempt() ? failure.asFinal() : failure);
    }
  }
}
