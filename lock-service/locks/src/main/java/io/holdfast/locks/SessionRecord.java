package io.holdfast.locks;

import io.holdfast.api.Feature;
import io.holdfast.api.RequestId;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.view.LostHolds;
import io.holdfast.locks.view.SessionView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The state of one live session. */
final class SessionRecord {
  private static final Comparator<Hold> BY_LOCK_AND_OWNER =
      Comparator.comparing((Hold hold) -> hold.lock.name)
          .thenComparing(hold -> hold.owner)
          .thenComparing(hold -> hold.token);
  private static final Comparator<Wait> BY_PLACE =
      Comparator.comparingLong((Wait wait) -> wait.queuedAt);

  private static final NonceKey NO_NONCE = new NonceKey("", "");

  final long id;
  final long ttlMillis;
  final NonceKey nonce;
  final String metadata;
  final Answers answers = new Answers();
  LostHolds lost = LostHolds.NONE;

  /** Null if neither principal nor address of its client is known. */
  @Nullable Account account;

  @Nullable Hold firstHold;
  int holdCount;

  /**
   * Never iterated where the order matters: a wait can change its request id and keep its place.
   */
  private @Nullable Map<RequestId, Wait> waits;

  private @Nullable Map<String, Actor> actors;

  /** Queue entries of all waits. */
  int entryCount;

  int settledForView;

  /** As {@link ResponseMemory} has counted it. */
  long finishedBytes;

  long textBytes;
  long spareUnits;
  boolean isUnranked;

  ResponseMemory.Rank rank = ResponseMemory.Rank.NONE;

  SessionRecord(long id, long ttlMillis, NonceKey nonce, String metadata) {
    this.id = id;
    this.ttlMillis = ttlMillis;
    this.nonce = nonce;
    this.metadata = metadata;
  }

  /**
   * The key by which a retried opening finds its session. It is comparable for the same reason as
   * {@link RequestId}.
   */
  record NonceKey(String principal, String nonce) implements Comparable<NonceKey> {
    @Override
    public int compareTo(NonceKey other) {
      int byNonce = nonce.compareTo(other.nonce);
      return byNonce != 0 ? byNonce : principal.compareTo(other.principal);
    }
  }

  /**
   * A substitute for the holder of a lock that stays taken after its holder is done, because the
   * real session may have ended. It is in no table and has only this hold.
   *
   * @param client how the holder described itself; empty below {@link Feature#PERIODS}
   */
  static SessionRecord keeper(long id, String client) {
    return new SessionRecord(id, 0, NO_NONCE, client);
  }

  boolean isKeeper() {
    return ttlMillis == 0;
  }

  /** The address of the client; empty if it has a principal, or if that is not known. */
  String address() {
    return account == null || !nonce.principal().isEmpty() ? "" : account.client;
  }

  LockEvent.Client client() {
    return new LockEvent.Client(metadata, nonce.principal(), isKeeper() ? "" : address());
  }

  /** The actor of this name, if it holds a lock or waits for one. */
  @Nullable Actor actor(@Nullable String name) {
    return actors == null || name == null ? null : actors.get(name);
  }

  private Actor actorToChange(String name) {
    if (actors == null) {
      actors = new LinkedHashMap<>(4);
    }
    return actors.computeIfAbsent(name, unknown -> new Actor());
  }

  private void forgetIfIdle(String name, Actor actor) {
    if (actor.isIdle() && actors != null) {
      actors.remove(name);
      if (actors.isEmpty()) {
        actors = null;
      }
    }
  }

  void addHold(Hold hold) {
    if (hold.actor != null) {
      actorToChange(hold.actor).holdCount++;
    }
    hold.nextOfSession = firstHold;
    if (firstHold != null) {
      firstHold.previousOfSession = hold;
    }
    firstHold = hold;
    holdCount++;
  }

  void removeHold(Hold hold) {
    if (hold.actor != null) {
      Actor actor = actorToChange(hold.actor);
      actor.holdCount--;
      forgetIfIdle(hold.actor, actor);
    }
    if (hold.previousOfSession == null) {
      firstHold = hold.nextOfSession;
    } else {
      hold.previousOfSession.nextOfSession = hold.nextOfSession;
    }
    if (hold.nextOfSession != null) {
      hold.nextOfSession.previousOfSession = hold.previousOfSession;
    }
    hold.previousOfSession = null;
    hold.nextOfSession = null;
    holdCount--;
  }

  void addWait(Wait wait) {
    if (waits == null) {
      waits = new LinkedHashMap<>(4);
    }
    waits.put(wait.request, wait);
    if (wait.requester.actor() != null) {
      actorToChange(wait.requester.actor()).add(wait);
    }
    entryCount += wait.entries.length;
  }

  void removeWait(Wait wait) {
    if (waits == null || waits.remove(wait.request) != wait) {
      throw new IllegalStateException("session " + id + " does not wait for " + wait.request);
    }
    if (wait.requester.actor() != null) {
      Actor actor = actorToChange(wait.requester.actor());
      actor.remove(wait);
      forgetIfIdle(wait.requester.actor(), actor);
    }
    entryCount -= wait.entries.length;
    if (waits.isEmpty()) {
      waits = null;
    }
  }

  @Nullable Wait waitOf(RequestId request) {
    return waits == null ? null : waits.get(request);
  }

  int waitCount() {
    return waits == null ? 0 : waits.size();
  }

  /** Waits in the order in which they were queued. */
  List<Wait> waitsByPlace() {
    if (waits == null) {
      return List.of();
    }
    List<Wait> sorted = new ArrayList<>(waits.values());
    sorted.sort(BY_PLACE);
    return sorted;
  }

  List<Hold> holdsByLock() {
    List<Hold> sorted = new ArrayList<>(holdCount);
    for (Hold hold = firstHold; hold != null; hold = hold.nextOfSession) {
      sorted.add(hold);
    }
    sorted.sort(BY_LOCK_AND_OWNER);
    return sorted;
  }

  SessionView view() {
    return new SessionView(
        id,
        ttlMillis,
        metadata,
        nonce.principal(),
        holdCount,
        waitCount(),
        answers.acknowledgedBelow());
  }
}
