package io.holdfast.client.internal;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import java.util.function.Consumer;

/**
 * The answer to a release whose request id may have become too old. The service then refuses it,
 * whether or not an earlier attempt ran, and the lock might stay held until the session ends. A
 * release names its token, so it is safe to send it again under a new id.
 *
 * @param again sends the release under a new id
 */
record ForgottenRelease(
    SessionCore session, Consumer<Completion<Reply>> again, Completion<Reply> completion)
    implements Completion<Reply> {
  @Override
  public void succeeded(Reply reply) {
    completion.succeeded(reply);
  }

  @Override
  public void failed(CallFailure failure) {
    if (failure.detail().error() != ErrorCode.REQUEST_TOO_OLD || session.hasEnded()) {
      completion.failed(failure);
      return;
    }
    again.accept(
        new Completion<>() {
          @Override
          public void succeeded(Reply reply) {
            completion.succeeded(reply);
          }

          /** If the hold is gone, an earlier attempt may have released it: that stays unknown. */
          @Override
          public void failed(CallFailure next) {
            completion.failed(next.detail().error() == ErrorCode.NOT_HOLDER ? failure : next);
          }
        });
  }
}
