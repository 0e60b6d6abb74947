package io.holdfast.api;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A message that a peer sends without being asked. {@link #type()} says which record it is. */
public sealed interface Event extends ServerMessage {
  /** Which event this is. */
  Type type();

  /** The kinds of event, with the value of the {@code event} field. */
  enum Type {
    /** {@link Granted}. */
    GRANTED("granted"),
    /** {@link GrantedAll}. */
    GRANTED_ALL("grantedAll"),
    /** {@link WaitEnded}. */
    WAIT_ENDED("waitEnded"),
    /** {@link Revoked}. */
    REVOKED("revoked"),
    /** {@link SessionEnded}. */
    SESSION_ENDED("sessionEnded"),
    /** {@link LockChanged}. */
    LOCK_CHANGED("lock"),
    /** {@link WatchReset}. */
    WATCH_RESET("watchReset"),
    /** {@link LeaderChanged}. */
    LEADER_CHANGED("leader"),
    /** {@link GoingAway}. */
    GOING_AWAY("goingAway"),
    /** {@link HoldsReset}. */
    HOLDS_RESET("holdsReset"),
    /** {@link Recall}. */
    RECALL("recall"),
    /** {@link Cycle}. */
    CYCLE("cycle");

    private final String wireName;

    Type(String wireName) {
      this.wireName = wireName;
    }

    /** The value of the {@code event} field. */
    public String wireName() {
      return wireName;
    }
  }

  /** Why a hold was taken away. */
  enum Revocation {
    /** An administrator took it. */
    FORCED("forced"),
    /** It lasted as long as its acquire allowed. */
    HOLD_EXPIRED("holdExpired");

    private final String wireName;

    Revocation(String wireName) {
      this.wireName = wireName;
    }

    /** The value of the {@code reason} field. */
    public String wireName() {
      return wireName;
    }
  }

  /**
   * Why a hold has ended, where its {@link Change} does not say so. Later versions may add causes.
   */
  enum Cause implements WireNamed {
    /** Its session got no keep-alive for a TTL. */
    SESSION_EXPIRED,
    /** Its client or an administrator closed its session. */
    SESSION_CLOSED,
    /** It lasted as long as its acquire allowed. Then it has expired, or was released. */
    MAX_HOLD,
    /**
     * An administrator revoked it earlier, which had an event of its own. It kept the lock until
     * now, because its work could still run.
     */
    DELAY_ENDED
  }

  /** The change of a watched lock. */
  enum Change implements WireNamed {
    /** It was granted. */
    GRANTED,
    /** A holder released it. */
    RELEASED,
    /** A holder lost it with its session, or because its longest hold was over. */
    EXPIRED,
    /** A request joined its queue. */
    QUEUED,
    /** Its value changed. */
    VALUE,
    /** An administrator took it from its holders. */
    FORCED
  }

  /**
   * A waiting acquire was granted.
   *
   * @param ended whether the hold has ended since
   * @param cached as in {@link Reply.Granted}, like {@code attempt}
   */
  record Granted(
      long session,
      RequestId requestId,
      String lock,
      long token,
      long index,
      boolean ended,
      boolean cached,
      @Nullable Attempt attempt)
      implements Event {

    @Override
    public Type type() {
      return Type.GRANTED;
    }
  }

  /**
   * A waiting all-or-nothing acquire was granted.
   *
   * @param ended whether one of the holds has ended since
   */
  record GrantedAll(
      long session, RequestId requestId, List<Grant> grants, long index, boolean ended)
      implements Event {

    public GrantedAll {
      grants = List.copyOf(grants);
    }

    @Override
    public Type type() {
      return Type.GRANTED_ALL;
    }
  }

  /**
   * A waiting acquire ended without a grant.
   *
   * @param lock the lock (of an all-or-nothing acquire: the first of them)
   * @param holders who holds it now; empty if the event names no holders
   * @param skip the final answer to an acquire with a period; null for others, and if the wait was
   *     withdrawn or its session has ended
   */
  record WaitEnded(
      long session,
      RequestId requestId,
      String lock,
      WaitEnd reason,
      List<Holder> holders,
      @Nullable Skip skip)
      implements Event {
    /** The end of a wait without a period. */
    public WaitEnded(
        long session, RequestId requestId, String lock, WaitEnd reason, List<Holder> holders) {
      this(session, requestId, lock, reason, holders, null);
    }

    public WaitEnded {
      holders = List.copyOf(holders);
    }

    @Override
    public Type type() {
      return Type.WAIT_ENDED;
    }
  }

  /** A hold of an attached session was taken away, and the session lives on. */
  record Revoked(long session, String lock, String owner, long token, long index, Revocation reason)
      implements Event {
    @Override
    public Type type() {
      return Type.REVOKED;
    }
  }

  /** A session attached to this connection has ended. */
  record SessionEnded(long session, SessionEnd reason) implements Event {
    @Override
    public Type type() {
      return Type.SESSION_ENDED;
    }
  }

  /**
   * Something happened to a watched lock. Equality ignores its time, client and cause, which only
   * describe it, and which older peers do not send.
   *
   * @param watch number of the watch
   * @param index log index of the entry that did it; one entry may cause several events
   * @param session session concerned, or 0
   * @param owner owner concerned, or null
   * @param token token concerned, or 0
   * @param value the value after the change, only with {@link Change#VALUE}
   * @param cached whether the hold concerned is cached
   * @param timeMillis the leader's wall clock in the entry, or 0; it may step back, so order events
   *     by their index
   * @param client how the client of the hold describes itself, shortened; may be empty
   * @param cause of the end of a hold; null if there is no more to say, and from older peers
   */
  record LockChanged(
      long watch,
      long index,
      Change change,
      String lock,
      long session,
      @Nullable String owner,
      long token,
      @Nullable String value,
      boolean cached,
      long timeMillis,
      String client,
      @Nullable Cause cause)
      implements Event {

    @Override
    public Type type() {
      return Type.LOCK_CHANGED;
    }

    /** The same for another watch. */
    public LockChanged to(long otherWatch) {
      return new LockChanged(
          otherWatch,
          index,
          change,
          lock,
          session,
          owner,
          token,
          value,
          cached,
          timeMillis,
          client,
          cause);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof LockChanged that && identity().equals(that.identity());
    }

    @Override
    public int hashCode() {
      return identity().hashCode();
    }

    private List<@Nullable Object> identity() {
      return Arrays.asList(watch, index, change, lock, session, owner, token, value, cached);
    }
  }

  /**
   * Events of a watch were lost, so the client must read the locks again.
   *
   * @param index the watch goes on behind this log index
   */
  record WatchReset(long watch, long index) implements Event {
    @Override
    public Type type() {
      return Type.WATCH_RESET;
    }
  }

  /**
   * Another peer leads, or none.
   *
   * @param leader the leader, or null while there is none
   * @param cluster as in {@link Reply.Welcome}; the event also comes when the peer learns it
   */
  record LeaderChanged(@Nullable LeaderHint leader, @Nullable String cluster) implements Event {

    @Override
    public Type type() {
      return Type.LEADER_CHANGED;
    }
  }

  /** This peer is about to close the connection. Move to another peer now. */
  record GoingAway() implements Event {
    @Override
    public Type type() {
      return Type.GOING_AWAY;
    }
  }

  /**
   * The peer skipped entries of the log, so a {@link Revoked} of this session may be missing.
   * Attach again and compare the holds.
   */
  record HoldsReset(long session) implements Event {
    @Override
    public Type type() {
      return Type.HOLDS_RESET;
    }
  }

  /**
   * A request waits for a lock that an attached session has cached. The client must begin no
   * further use of the hold, and release it. May be repeated, and may overtake the grant.
   */
  record Recall(long session, String lock, long token) implements Event {
    @Override
    public Type type() {
      return Type.RECALL;
    }
  }

  /**
   * A wait of an attached session for this lock is part of a cycle that another request was refused
   * for. That request may be repeated without its waiter, and so close the cycle. Only a hint: it
   * may be lost, and the wait goes on.
   */
  record Cycle(long session, String lock) implements Event {
    @Override
    public Type type() {
      return Type.CYCLE;
    }
  }
}
