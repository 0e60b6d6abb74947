package io.holdfast.client.internal;

import io.holdfast.api.Grant;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/** Asks the leader whether holds still stand, one at a time. */
final class HoldCheck {
  private final SessionCore session;
  private final Iterator<Grant> holds;
  private final Consumer<Grant> onEnded;
  private final Consumer<Boolean> onDone;
  private boolean complete = true;
  private boolean stopped;

  /**
   * @param onEnded gets each hold that has ended
   * @param onDone gets whether all could be checked; a principal may have the permission to acquire
   *     a lock but not to read it
   */
  HoldCheck(
      SessionCore session, List<Grant> holds, Consumer<Grant> onEnded, Consumer<Boolean> onDone) {
    this.session = session;
    this.holds = holds.iterator();
    this.onEnded = onEnded;
    this.onDone = onDone;
  }

  void run() {
    if (stopped || session.hasEnded() || !holds.hasNext()) {
      onDone.accept(complete && !holds.hasNext());
      return;
    }
    Grant hold = holds.next();
    Request check = new Request.Check(hold.lock(), hold.token(), false);
    session.sequence().send((id, below) -> check, Call.NO_DEADLINE, true, new Checked(hold));
  }

  /** Asks for no further hold. */
  void stop() {
    stopped = true;
  }

  private final class Checked implements Completion<Reply> {
    private final Grant hold;

    Checked(Grant hold) {
      this.hold = hold;
    }

    @Override
    public void succeeded(Reply reply) {
      if (!(reply instanceof Reply.Checked checked && checked.current())) {
        onEnded.accept(hold);
      }
      run();
    }

    @Override
    public void failed(CallFailure failure) {
      complete = false;
      // In a task of its own, because the refusal may have come from inside run().
      session.schedule(0, HoldCheck.this::run);
    }
  }
}
