package io.holdfast.client.internal;

import io.holdfast.api.Event;
import io.holdfast.api.Grant;
import io.holdfast.api.RequestId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The acquisitions of a session that have no final answer yet, by the number of their request. */
final class SessionWaits {
  private final Map<Long, Acquisition> acquisitions = new HashMap<>();

  void add(long number, Acquisition acquisition) {
    acquisitions.put(number, acquisition);
  }

  void remove(long number) {
    acquisitions.remove(number);
  }

  boolean isEmpty() {
    return acquisitions.isEmpty();
  }

  void clear() {
    acquisitions.clear();
  }

  void leaveTo(SessionClosing closing) {
    acquisitions.values().forEach(it -> it.leaveTo(closing));
  }

  /** The peer's keep-alives do not say how far the log has come. */
  void confirmTimedWaits() {
    List.copyOf(acquisitions.values()).forEach(Acquisition::confirmTimedWait);
  }

  /** Whether the waiter of this acquisition has another one that it still wants. */
  boolean hasOtherOf(Acquisition acquisition) {
    return acquisitions.values().stream().anyMatch(it -> it.waitsBeside(acquisition));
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
    acquisitions.values().forEach(Acquisition::mayHaveMissedEvents);
  }

  /** The end of a hold may overtake its grant. */
  void revoked(Grant hold) {
    acquisitions.values().forEach(it -> it.revoked(hold));
  }

  /** So may its recall. */
  void recalled(Grant hold) {
    acquisitions.values().forEach(it -> it.recalled(hold));
  }

  void ended(Event.WaitEnded ended) {
    tell(ended.requestId(), it -> it.waitEnded(ended.reason(), ended.skip()));
  }

  private void tell(RequestId id, Consumer<Acquisition> action) {
    if (id instanceof RequestId.Sequence number) {
      Acquisition acquisition = acquisitions.get(number.number());
      if (acquisition != null) {
        action.accept(acquisition);
      }
    }
  }

  /**
   * Reports those that have waited for long for a lock that the session holds itself. Perhaps the
   * application forgot a release.
   */
  void lookForOwnHolds(Set<String> held, CoreListener listener) {
    acquisitions.values().forEach(it -> it.lookForOwnHold(held, listener));
  }
}
