package io.holdfast.client.internal.session;

import io.holdfast.api.Event;
import io.holdfast.api.Grant;
import io.holdfast.api.LostHold;
import io.holdfast.api.Reply;
import io.holdfast.client.internal.common.Ignored;
import io.holdfast.client.internal.session.LeaseCore.Loss;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes the leases of a session and its holds at the service converge. Every hold that this client
 * asked for belongs to a lease, to a pending acquire or to a {@link Release}. Any other hold of the
 * session was taken by someone who knows its id, and is left alone; only {@linkplain
 * LeaseCore#sessionHasLost a job} depends on it.
 *
 * <table>
 *   <caption>Reports and their effects</caption>
 *   <tr><th>The service reports<th>By<th>Effect
 *   <tr><td>a hold is gone<td>event, keep-alive, list of holds, check, {@code not-holder}
 *       <td>its lease is lost, and no pending acquire accepts it
 *   <tr><td>losses that it does not name<td>keep-alive
 *       <td>a lease that cannot be confirmed is lost, and its hold stays until it is closed
 * </table>
 */
public final class Reconciler {
  private final SessionCore session;
  private final Map<Grant, Release> releases = new LinkedHashMap<>();

  /** How many losses keep-alives have omitted, and how many of them a comparison has covered. */
  private long omitted;

  private long omittedCompared;
  private @Nullable HoldCheck check;

  Reconciler(SessionCore session) {
    this.session = session;
  }

  boolean isIdle() {
    return releases.isEmpty();
  }

  public boolean isReleasing(Grant hold) {
    return releases.containsKey(hold);
  }

  void leaveTo(SessionClosing closing) {
    releases.values().forEach(it -> it.leaveTo(closing));
  }

  void release(Release release) {
    Grant hold = release.grant();
    releases.put(hold, release);
    release.start(() -> releases.remove(hold, release));
  }

  /** The service has ended a hold, and lists it in keep-alives until it is released. */
  void revoked(Grant hold, Event.Revocation reason) {
    if (!isReleasing(hold)) {
      release(Release.ofLost(session, hold));
    }
    Loss why =
        switch (reason) {
          case FORCED -> Loss.REVOKED;
          case HOLD_EXPIRED -> Loss.HOLD_EXPIRED;
        };
    gone(hold, why);
    session.leases().all().forEach(lease -> lease.sessionHasLost(hold, why));
  }

  private void gone(Grant hold, Loss why) {
    session.waits().revoked(hold);
    session.leases().taken(hold, why);
  }

  void keptAlive(Reply.KeptAlive kept) {
    for (LostHold lost : kept.lost()) {
      revoked(new Grant(lost.lock(), lost.token()), lost.reason());
    }
    omitted = Math.max(omitted, kept.lostOmitted());
    if (check == null && omitted > omittedCompared) {
      session.compareHolds();
    }
  }

  /** Call this before asking for the list of holds. */
  Comparison compare() {
    return new Comparison();
  }

  /** What the client knew when it asked for the list; the list says nothing about later leases. */
  final class Comparison {
    private final Set<Grant> believed = session.leases().grants();
    private final long omittedBefore = omitted;
    private final boolean mayClose = session.isUnneeded();

    void listed(List<Grant> holds) {
      omittedCompared = Math.max(omittedCompared, omittedBefore);
      holds.forEach(believed::remove);
      believed.forEach(hold -> gone(hold, Loss.REVOKED));
      if (holds.isEmpty() && mayClose && session.isUnneeded()) {
        session.close(Ignored.INSTANCE);
      }
    }

    /** The session has too many holds for a list. */
    void notListed() {
      if (check != null) {
        check.stop();
      }
      List<Grant> leased = List.copyOf(session.leases().grants());
      check = new HoldCheck(session, leased, hold -> gone(hold, Loss.REVOKED), this::checked);
      check.run();
    }

    private void checked(List<Grant> unchecked) {
      check = null;
      if (omittedBefore > omittedCompared) {
        omittedCompared = omittedBefore;
        Set<Grant> doubtful = Set.copyOf(unchecked);
        for (LeaseCore lease : session.leases().all()) {
          if (doubtful.contains(lease.grant())) {
            lease.loseUnconfirmed(Loss.REVOKED);
          }
        }
      }
    }
  }
}
