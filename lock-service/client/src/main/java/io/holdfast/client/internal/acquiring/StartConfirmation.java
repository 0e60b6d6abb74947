package io.holdfast.client.internal.acquiring;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Grant;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.session.HoldCheck;
import io.holdfast.client.internal.session.SessionCore;
import java.util.function.Consumer;

/**
 * Confirms the start of a period whose grant is unconfirmed. The service counts such an attempt
 * only from then on, so no work may begin before its answer. The request passes through the log,
 * and so also does what a {@link HoldCheck} would.
 */
final class StartConfirmation implements Completion<Reply> {
  private final SessionCore session;
  private final Consumer<CallFailure> onRefused;
  private final Consumer<Boolean> onDone;
  private long sequence;

  /**
   * @param onRefused first gets a refusal that the next grant would meet too
   * @param onDone gets whether the work may begin
   */
  StartConfirmation(
      SessionCore session, Consumer<CallFailure> onRefused, Consumer<Boolean> onDone) {
    this.session = session;
    this.onRefused = onRefused;
    this.onDone = onDone;
  }

  void send(Grant hold) {
    if (session.checkClock()) {
      onDone.accept(false);
      return;
    }
    sequence = session.sequence().next();
    Request start = new Request.Start(session.id(), hold.lock(), hold.token());
    session.sequence().sendIdempotent(start, this);
  }

  /** Ends without the answer, so that a stopping JVM gives the period back before it exits. */
  void abandon() {
    if (session.sequence().isOpen(sequence)) {
      session.sequence().settled(sequence);
      onDone.accept(false);
    }
  }

  @Override
  public void succeeded(Reply reply) {
    onDone.accept(!session.checkClock() && reply instanceof Reply.Started);
  }

  @Override
  public void failed(CallFailure failure) {
    if (failure.kind() == CallFailure.Kind.SESSION_LOST) {
      session.endedAtService();
    } else if (failure.detail().error() != ErrorCode.NOT_HOLDER) {
      onRefused.accept(failure);
    }
    onDone.accept(false);
  }
}
