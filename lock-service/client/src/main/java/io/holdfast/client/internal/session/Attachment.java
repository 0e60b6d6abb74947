package io.holdfast.client.internal.session;

import io.holdfast.api.Grant;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.client.internal.routing.Link;
import io.holdfast.client.spi.ClientRuntime;
import io.holdfast.client.spi.ClientRuntime.Cancellable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Directs the events of a session to the connection in use, and passes the list of holds in the
 * response to the {@link Reconciler}.
 */
final class Attachment {
  private final SessionCore session;
  private final Link link;
  private final ClientRuntime runtime;
  private @Nullable Cancellable retry;
  private boolean comparing;
  private boolean compareWanted;
  private boolean unanswered;
  private long sentNanos;

  Attachment(SessionCore session, Link link, ClientRuntime runtime) {
    this.session = session;
    this.link = link;
    this.runtime = runtime;
  }

  /** Events may have been missed until now. */
  void renew() {
    comparing = false;
    compareWanted = false;
    attach(true);
  }

  /** Compares the leases with the holds once more, with one request in flight at a time. */
  void compareAgain() {
    compareWanted = comparing;
    if (!comparing) {
      comparing = true;
      attach(false);
    }
  }

  /**
   * A keep-alive was acknowledged. If it was sent well after a request that is still unanswered,
   * that request was lost between peers, and no event would come until the peer gives up on it.
   */
  void keptAlive(long keepAliveSentNanos) {
    if (unanswered && keepAliveSentNanos - sentNanos >= session.retryNanos()) {
      renew();
    }
  }

  void stop() {
    if (retry != null) {
      retry.cancel();
    }
  }

  /**
   * @param first whether events may be missed until the answer comes
   */
  private void attach(boolean first) {
    Reconciler.Comparison comparison = session.holds().compare();
    sentNanos = runtime.nanoTime();
    unanswered =
        link.sendOnce(
            new Request.Attach(session.id()), reply -> answered(reply, comparison, first));
  }

  private void answered(Reply reply, Reconciler.Comparison comparison, boolean first) {
    unanswered = false;
    if (session.hasEnded() || session.refusedIfEnded(reply)) {
      return;
    }
    if (!(reply instanceof Reply.Attached attached)) {
      // Refused for the moment. Without the attachment no event would come.
      stop();
      retry = session.schedule(session.retryNanos(), this::renew);
      return;
    }
    if (first) {
      session.waits().mayHaveMissedEvents();
    } else {
      comparing = false;
      if (compareWanted) {
        compareAgain();
      }
    }
    List<Grant> holds = attached.holds();
    if (holds == null) {
      comparison.notListed();
      return;
    }
    comparison.listed(holds);
    if (first && !session.leases().areAllAmong(holds)) {
      compareAgain(); // A lease that is younger than the request may be younger than the list too.
    }
  }
}
