package io.holdfast.client.internal.session;

import io.holdfast.api.Grant;
import io.holdfast.api.Skip;
import io.holdfast.api.WaitEnd;
import io.holdfast.client.internal.common.CallFailure;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An acquire request that has no final answer yet, as its session sees it. */
public interface PendingAcquire {
  /** An event reports the grant. */
  void grantedByEvent(GrantReport report);

  /** The service ended the wait. */
  void waitEnded(WaitEnd reason, @Nullable Skip why);

  /** A hold of the session has ended, perhaps one that this request is yet to learn of. */
  void revoked(Grant hold);

  /** The same for its recall. */
  void recalled(Grant hold);

  /** Events of the session may have been lost with a connection. */
  void mayHaveMissedEvents();

  /** Whether it is another request of this waiter, and its caller still waits. */
  boolean waitsBeside(PendingAcquire other, @Nullable String waiterOfOther);

  /** Reports a long wait for one of these locks, which the session holds itself. */
  void lookForOwnHold(Set<String> held);

  /** Abandons the request, and reports why to a caller that still waits. */
  void withdraw(CallFailure why);

  /** The session is closing. A period that it may be granted must be given back. */
  void leaveTo(SessionClosing closing);
}
