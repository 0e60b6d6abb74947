package io.holdfast.client.internal.session;

import io.holdfast.api.Grant;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.client.internal.common.Completion;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/** Asks the leader whether holds still stand, one at a time. */
public final class HoldCheck {
  private final SessionCore session;
  private final Iterator<Grant> holds;
  private final Consumer<Grant> onEnded;
  private final Consumer<List<Grant>> onDone;
  private final List<Grant> unchecked = new ArrayList<>(0);
  private boolean stopped;

  /**
   * @param onEnded gets each hold that has ended
   * @param onDone gets those that could not be checked; a principal may have the permission to
   *     acquire a lock but not to read it
   */
  public HoldCheck(
      SessionCore session,
      List<Grant> holds,
      Consumer<Grant> onEnded,
      Consumer<List<Grant>> onDone) {
    this.session = session;
    this.holds = holds.iterator();
    this.onEnded = onEnded;
    this.onDone = onDone;
  }

  public void run() {
    if (stopped) {
      return;
    }
    if (session.hasEnded() || !holds.hasNext()) {
      holds.forEachRemaining(unchecked::add);
      onDone.accept(unchecked);
      return;
    }
    Grant hold = holds.next();
    Request check = new Request.Check(hold.lock(), hold.token(), false);
    Completion<Reply> response = Completion.of(reply -> checked(hold, reply), why -> failed(hold));
    session.sequence().sendIdempotent(check, response);
  }

  /** Asks for no further hold, and never calls {@code onDone}. */
  void stop() {
    stopped = true;
  }

  private void checked(Grant hold, Reply reply) {
    if (!(reply instanceof Reply.Checked checked && checked.current())) {
      onEnded.accept(hold);
    }
    run();
  }

  private void failed(Grant hold) {
    unchecked.add(hold);
    // In a task of its own, because the refusal may have come from inside run().
    session.schedule(0, this::run);
  }
}
