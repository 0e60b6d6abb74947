package io.holdfast.client.internal;

import io.holdfast.api.Event;
import io.holdfast.api.Feature;
import io.holdfast.api.Grant;
import io.holdfast.api.Holder;
import io.holdfast.api.LostHold;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.client.internal.LeaseCore.Loss;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the leases of a session and its holds at the service converge. Every hold that this client
 * asked for belongs to a lease, to a pending acquire or to a {@link Release}. Any other hold of the
 * session was taken by someone who knows its id, and is left alone.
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
final class Reconciler {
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

  boolean isReleasing(Grant hold) {
    return releases.containsKey(hold);
  }

  void leaveTo(SessionClosing closing) {
    releases.values().forEach(it -> it.leaveTo(closing));
  }

  void release(Release release) {
    release(release, () -> {});
  }

  private void release(Release release, Runnable ended) {
    Grant hold = release.grant();
    releases.put(hold, release);
    release.start(
        () -> {
          releases.remove(hold, release);
          ended.run();
        });
  }

  /** The service has ended a hold, and lists it in keep-alives until it is released. */
  void revoked(Grant hold, Event.Revocation reason) {
    if (!isReleasing(hold)) {
      release(Release.ofLost(session, hold));
    }
    gone(
        hold,
        switch (reason) {
          case FORCED -> Loss.REVOKED;
          case HOLD_EXPIRED -> Loss.HOLD_EXPIRED;
        });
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
      if (holds.isEmpty()) {
        closeIfUnneeded();
      }
    }

    private void closeIfUnneeded() {
      if (mayClose && session.isUnneeded()) {
        session.close(Ignored.INSTANCE);
      }
    }

    /** The session has too many holds for a list, or the peer is of the first release. */
    void notListed() {
      if (!Feature.SEPARATE_HOLDS.isIn(session.level())) {
        closeIfUnneeded();
      }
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
            lease.loseUnconfirmed();
          }
        }
      }
    }
  }

  /** Until it is gone, the service would give the same hold to a new acquire of its owner. */
  private void releaseLeftover(Grant hold, String owner, Runnable ended) {
    release(
        Release.ofListed(session, hold, owner),
        () -> {
          session.waits().revoked(hold);
          ended.run();
        });
  }

  /**
   * Releases the holds of an acquire whose outcome the service may have forgotten, as it does
   * without {@link Feature#RETENTION}. They are known by their {@linkplain HoldNames#isNameOf
   * name}, which no other acquire of this client shares. They are never used, because the start of
   * their maximum hold time is unknown.
   *
   * @param done gets true if the owner holds none of the locks any more
   */
  void releaseHoldsOf(String owner, long request, List<String> locks, Consumer<Boolean> done) {
    if (locks.isEmpty() || session.hasEnded()) {
      done.accept(locks.isEmpty());
      return;
    }
    String lock = locks.get(0);
    Runnable next = () -> releaseHoldsOf(owner, request, locks.subList(1, locks.size()), done);
    Consumer<Reply> release =
        reply -> {
          for (Holder holder : session.holdersIn(reply)) {
            Grant hold = new Grant(lock, holder.token().value());
            if (HoldNames.isNameOf(holder.owner(), owner, request) && !session.leases().has(hold)) {
              releaseLeftover(hold, holder.owner(), next);
              return;
            }
          }
          next.run();
        };
    // A principal may have the permission to acquire a lock but not to read it.
    Completion<Reply> response = Completion.of(release, failure -> done.accept(false));
    session.sequence().sendIdempotent(new Request.GetLock(lock, false), response);
  }
}
