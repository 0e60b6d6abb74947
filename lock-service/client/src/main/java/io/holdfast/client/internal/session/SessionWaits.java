package io.holdfast.client.internal.session;

import io.holdfast.api.Event;
import io.holdfast.api.Grant;
import io.holdfast.api.RequestId;
import io.holdfast.client.internal.common.CallFailure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The acquire requests of a session that have no final answer yet, by their number. */
public final class SessionWaits {
  private final Map<Long, PendingAcquire> requests = new HashMap<>();

  public void add(long number, PendingAcquire request) {
    requests.put(number, request);
  }

  public void remove(long number) {
    requests.remove(number);
  }

  boolean isEmpty() {
    return requests.isEmpty();
  }

  void clear() {
    requests.clear();
  }

  void failAll(CallFailure why) {
    List.copyOf(requests.values()).forEach(it -> it.withdraw(why));
  }

  void leaveTo(SessionClosing closing) {
    requests.values().forEach(it -> it.leaveTo(closing));
  }

  /** Whether the waiter of this request has another one that it still wants. */
  public boolean hasOtherOf(PendingAcquire request, @Nullable String waiter) {
    return requests.values().stream().anyMatch(it -> it.waitsBeside(request, waiter));
  }

  void granted(Event.Granted granted, LogMarks marks) {
    List<Grant> grants = List.of(new Grant(granted.lock(), granted.token()));
    GrantReport report =
        GrantReport.ofEvent(grants, granted.index(), granted.ended(), marks)
            .cached(granted.cached())
            .of(granted.attempt());
    tell(granted.requestId(), it -> it.grantedByEvent(report));
  }

  void grantedAll(Event.GrantedAll granted, LogMarks marks) {
    GrantReport report =
        GrantReport.ofEvent(granted.grants(), granted.index(), granted.ended(), marks);
    tell(granted.requestId(), it -> it.grantedByEvent(report));
  }

  /** The list of the session's holds may overtake the answer that reports a grant. */
  void mayHaveMissedEvents() {
    requests.values().forEach(PendingAcquire::mayHaveMissedEvents);
  }

  /** The end of a hold may overtake its grant. */
  void revoked(Grant hold) {
    requests.values().forEach(it -> it.revoked(hold));
  }

  /** So may its recall. */
  void recalled(Grant hold) {
    requests.values().forEach(it -> it.recalled(hold));
  }

  void ended(Event.WaitEnded ended) {
    tell(ended.requestId(), it -> it.waitEnded(ended.reason(), ended.skip()));
  }

  private void tell(RequestId id, Consumer<PendingAcquire> action) {
    if (id instanceof RequestId.Sequence number) {
      PendingAcquire request = requests.get(number.number());
      if (request != null) {
        action.accept(request);
      }
    }
  }

  /**
   * Reports those that have waited for long for a lock that the session holds itself. Perhaps the
   * application forgot a release.
   */
  void lookForOwnHolds(Set<String> held) {
    requests.values().forEach(it -> it.lookForOwnHold(held));
  }
}
