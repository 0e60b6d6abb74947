package io.holdfast.client.internal.session;

import io.holdfast.api.Reply;
import io.holdfast.client.internal.common.Completion;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Keeps a closing session alive for its {@link ScopedWork}. Each hold is freed as soon as no work
 * runs under it. The session closes after the last one, when the callers of the releases have their
 * results.
 */
final class SessionDrain {
  private final SessionCore session;
  private final Consumer<Runnable> inside;
  private final List<Completion<Reply>> closers = new ArrayList<>(1);

  /** The holds that had work at the last review. */
  private final Set<LeaseCore> busy = new LinkedHashSet<>();

  /** Whether a review is on its way to the core, so that a burst of ends needs only one. */
  private volatile boolean reviewDue;

  /** The releases that began during the drain, and whose callers still wait. */
  private int unanswered;

  /**
   * @param inside runs a task inside the core, after the current one
   */
  SessionDrain(SessionCore session, Consumer<Runnable> inside) {
    this.session = session;
    this.inside = inside;
  }

  /** Tells the work to stop, and frees the other holds. */
  void start() {
    busy.addAll(session.leases().all());
    review();
    List.copyOf(busy).forEach(LeaseCore::stopWork);
  }

  /** Adds a caller that waits for the close. */
  void add(Completion<Reply> closer) {
    closers.add(closer);
  }

  /** The same completion of a release, for which the session stays open. */
  Completion<Reply> awaiting(Completion<Reply> release) {
    unanswered++;
    return Completion.of(
        reply -> {
          answered();
          release.succeeded(reply);
        },
        failure -> {
          answered();
          release.failed(failure);
        });
  }

  private void answered() {
    unanswered--;
    reviewSoon();
  }

  /** Some work, a hold or the session has ended. Any thread. */
  void reviewSoon() {
    if (!reviewDue) {
      reviewDue = true;
      inside.accept(this::review);
    }
  }

  private void review() {
    reviewDue = false;
    for (LeaseCore hold : List.copyOf(busy)) {
      if (!session.leases().contains(hold)) {
        busy.remove(hold);
      } else if (hold.work().isEmpty()) {
        busy.remove(hold);
        hold.free();
      }
    }
    if (busy.isEmpty() && unanswered == 0 && !closers.isEmpty()) {
      List<Completion<Reply>> waiting = List.copyOf(closers);
      closers.clear();
      session.closeNow(
          Completion.of(
              reply -> waiting.forEach(it -> it.succeeded(reply)),
              failure -> waiting.forEach(it -> it.failed(failure))));
    }
  }
}
