package io.holdfast.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request of a client. The records do not check their values; {@link ProtocolCodec} checks them
 * when it decodes. {@link #op()} says which record it is, for an exhaustive switch.
 */
public sealed interface Request {
  /** Which operation this is. */
  Op op();

  /** The session it acts for; 0 when it acts for none, or for one that it opens. */
  default long session() {
    return 0;
  }

  /** The id that makes it take effect once; null if it has none. */
  default @Nullable RequestId requestId() {
    return null;
  }

  /** How long it may stand in a queue: 0 not at all, {@link Limits#WAIT_FOR_EVER} for ever. */
  default long waitMillis() {
    return 0;
  }

  /** The lock it concerns; null when it concerns none, or several. */
  default @Nullable String lock() {
    return null;
  }

  /** The locks it concerns, of a request for several. */
  default List<String> locks() {
    return List.of();
  }

  /** The prefix of the locks it concerns; null if it has none. */
  default @Nullable String prefix() {
    return null;
  }

  /** The thread that stands still until the answer comes; null if none does. */
  default @Nullable String waiter() {
    return null;
  }

  /** The trace that it belongs to, as the header of the same name; null if it is not traced. */
  default @Nullable String traceparent() {
    return null;
  }

  /** The period that it asks for; null if it names none. */
  default @Nullable PeriodRequest period() {
    return null;
  }

  /** Whether it accepts an answer from the peer's own, possibly old, state. */
  default boolean stale() {
    return false;
  }

  /** Whether it only asks if a peer serves; see {@link Limits#PROBE_SESSION}. */
  default boolean isProbe() {
    return op() == Op.KEEP_ALIVE && session() == Limits.PROBE_SESSION;
  }

  /**
   * The same request under this id, which makes its retries take effect once. Does nothing for
   * operations that need none.
   *
   * @param acknowledgedBelow as in {@link Acquire}
   */
  default Request identified(RequestId id, long acknowledgedBelow) {
    return this;
  }

  /**
   * The same request with this waiter and this trace. Does nothing for operations that have
   * neither.
   */
  default Request with(@Nullable String newWaiter, @Nullable String newTrace) {
    return this;
  }

  /** The same request without the optional fields of {@link Feature#REVOCATION_DELAY}. */
  default Request withoutRevocationDelay() {
    return this;
  }

  /**
   * The greeting; the first request of every stream.
   *
   * @param protocol {@link Limits#PROTOCOL_VERSION}
   * @param client name and version of the client software, for logs
   * @param token bearer token, or null
   */
  record Hello(int protocol, String client, @Nullable String token) implements Request {
    @Override
    public Op op() {
      return Op.HELLO;
    }

    @Override
    public String toString() {
      return "Hello[protocol="
          + protocol
          + ", client="
          + client
          + ", token="
          + (token == null ? "none" : "hidden")
          + "]";
    }
  }

  /**
   * Opens a session.
   *
   * @param nonce text unique to this opening; a retry with the same nonce gets the same session
   * @param ttlMillis how long the session outlives its last keep-alive
   * @param owner description for operators, may be empty
   */
  record OpenSession(String nonce, long ttlMillis, String owner) implements Request {
    @Override
    public Op op() {
      return Op.OPEN_SESSION;
    }
  }

  /** Renews a session's TTL. */
  record KeepAlive(long session) implements Request {
    @Override
    public Op op() {
      return Op.KEEP_ALIVE;
    }
  }

  /**
   * Ends a session; what it holds is free, what it waits for is withdrawn.
   *
   * @param revoke whether it is another client's session, whose holds then end as by {@link
   *     ForceRelease}. That is implied for the session of another principal
   * @param now as in {@link ForceRelease}
   */
  record CloseSession(long session, boolean revoke, boolean now) implements Request {
    /** A client's close of its own session. */
    public CloseSession(long session) {
      this(session, false, false);
    }

    @Override
    public Request withoutRevocationDelay() {
      return new CloseSession(session);
    }

    @Override
    public Op op() {
      return Op.CLOSE_SESSION;
    }
  }

  /** Sends a session's events to this connection from now on, instead of another one. */
  record Attach(long session) implements Request {
    @Override
    public Op op() {
      return Op.ATTACH;
    }
  }

  /**
   * Acquires a lock. Exactly one of {@code session} and {@code ttlMillis} is not 0.
   *
   * @param session the session that will hold the lock, or 0 to open one
   * @param ttlMillis TTL of the session to open, or 0
   * @param requestId makes a retry take effect once; null only if the caller never retries
   * @param acknowledgedBelow the client will never ask again for any sequence below this one, so
   *     the service may forget those answers; 0 if it says nothing about them
   * @param lock the lock's name
   * @param owner a name for people; requests compete even if their owners are equal
   * @param mode how to hold the lock
   * @param waitMillis 0 tries, {@link Limits#WAIT_FOR_EVER} waits without bound
   * @param holdMillis the longest hold, after which the service ends it; 0 without end
   * @param waiter a name for the thread that stands still until the answer comes: the search for
   *     deadlocks joins its holds and its waits. Null if no thread waits
   * @param traceparent as in W3C Trace Context, for the spans of the peers that serve it; or null
   * @param cached whether the client keeps the hold between uses, until an {@link Event.Recall}
   * @param using the session's cached holds that the waiter is using. They count as its holds in
   *     deadlock detection while this request waits
   * @param period the period that the lock is wanted for, or null; only for an exclusive hold that
   *     is not cached
   */
  record Acquire(
      long session,
      long ttlMillis,
      @Nullable RequestId requestId,
      long acknowledgedBelow,
      String lock,
      String owner,
      AcquireMode mode,
      long waitMillis,
      long holdMillis,
      @Nullable String waiter,
      @Nullable String traceparent,
      boolean cached,
      List<Grant> using,
      @Nullable PeriodRequest period)
      implements Request {
    public Acquire {
      using = List.copyOf(using);
    }

    /** An acquire that involves no cached hold. */
    public Acquire(
        long session,
        long ttlMillis,
        @Nullable RequestId requestId,
        long acknowledgedBelow,
        String lock,
        String owner,
        AcquireMode mode,
        long waitMillis,
        long holdMillis,
        @Nullable String waiter,
        @Nullable String traceparent) {
      this(
          session,
          ttlMillis,
          requestId,
          acknowledgedBelow,
          lock,
          owner,
          mode,
          waitMillis,
          holdMillis,
          waiter,
          traceparent,
          false,
          List.of(),
          null);
    }

    /** An acquire without a longest hold, a waiter and a trace. */
    public Acquire(
        long session,
        long ttlMillis,
        @Nullable RequestId requestId,
        String lock,
        String owner,
        AcquireMode mode,
        long waitMillis) {
      this(session, ttlMillis, requestId, 0, lock, owner, mode, waitMillis, 0, null, null);
    }

    @Override
    public Acquire with(@Nullable String newWaiter, @Nullable String newTrace) {
      return new Acquire(
          session,
          ttlMillis,
          requestId,
          acknowledgedBelow,
          lock,
          owner,
          mode,
          waitMillis,
          holdMillis,
          newWaiter,
          newTrace,
          cached,
          using,
          period);
    }

    @Override
    public Op op() {
      return Op.ACQUIRE;
    }

    @Override
    public Request identified(RequestId id, long acknowledged) {
      return new Acquire(
          session,
          ttlMillis,
          id,
          acknowledged,
          lock,
          owner,
          mode,
          waitMillis,
          holdMillis,
          waiter,
          traceparent,
          cached,
          using,
          period);
    }
  }

  /**
   * Acquires several locks exclusively, all or nothing.
   *
   * @param acknowledgedBelow as in {@link Acquire}
   * @param locks distinct names, 1 to {@link Limits#LOCKS_PER_ACQUIRE_MAX}
   * @param waitMillis as in {@link Acquire}, like the parameters that follow
   */
  record AcquireAll(
      long session,
      @Nullable RequestId requestId,
      long acknowledgedBelow,
      List<String> locks,
      String owner,
      long waitMillis,
      long holdMillis,
      @Nullable String waiter,
      @Nullable String traceparent,
      List<Grant> using)
      implements Request {
    public AcquireAll {
      locks = List.copyOf(locks);
      using = List.copyOf(using);
    }

    /** An acquire whose waiter uses no cached hold. */
    public AcquireAll(
        long session,
        @Nullable RequestId requestId,
        long acknowledgedBelow,
        List<String> locks,
        String owner,
        long waitMillis,
        long holdMillis,
        @Nullable String waiter,
        @Nullable String traceparent) {
      this(
          session,
          requestId,
          acknowledgedBelow,
          locks,
          owner,
          waitMillis,
          holdMillis,
          waiter,
          traceparent,
          List.of());
    }

    @Override
    public AcquireAll with(@Nullable String newWaiter, @Nullable String newTrace) {
      return new AcquireAll(
          session,
          requestId,
          acknowledgedBelow,
          locks,
          owner,
          waitMillis,
          holdMillis,
          newWaiter,
          newTrace,
          using);
    }

    @Override
    public Op op() {
      return Op.ACQUIRE_ALL;
    }

    @Override
    public Request identified(RequestId id, long acknowledged) {
      return new AcquireAll(
          session,
          id,
          acknowledged,
          locks,
          owner,
          waitMillis,
          holdMillis,
          waiter,
          traceparent,
          using);
    }
  }

  /**
   * Releases a hold; refused unless session and token name a current hold.
   *
   * @param acknowledgedBelow as in {@link Acquire}
   * @param owner does not select the hold, but a retry must repeat it
   * @param keepMillis how long the lock stays taken after its holder is done; 0 frees it now
   * @param outcome of the run, if the hold has a period, and otherwise ignored; null counts as
   *     {@link RunOutcome#FAILED}
   * @param exitCode of the run's command, only with an outcome; or null
   * @param workEnded whether no work runs under the hold any more. If it was revoked, the release
   *     is refused as usual, but frees the lock
   * @param maxHold whether the client ended the hold at its maximum hold time
   */
  record Release(
      long session,
      @Nullable RequestId requestId,
      long acknowledgedBelow,
      String lock,
      String owner,
      long token,
      long keepMillis,
      @Nullable RunOutcome outcome,
      @Nullable Integer exitCode,
      boolean workEnded,
      boolean maxHold)
      implements Request {
    /** A release that does not say why it is sent. */
    public Release(
        long session,
        @Nullable RequestId requestId,
        long acknowledgedBelow,
        String lock,
        String owner,
        long token,
        long keepMillis,
        @Nullable RunOutcome outcome,
        @Nullable Integer exitCode) {
      this(
          session,
          requestId,
          acknowledgedBelow,
          lock,
          owner,
          token,
          keepMillis,
          outcome,
          exitCode,
          false,
          false);
    }

    /** A release that reports no exit code. */
    public Release(
        long session,
        @Nullable RequestId requestId,
        long acknowledgedBelow,
        String lock,
        String owner,
        long token,
        long keepMillis,
        @Nullable RunOutcome outcome) {
      this(session, requestId, acknowledgedBelow, lock, owner, token, keepMillis, outcome, null);
    }

    /** A release that reports no outcome. */
    public Release(
        long session,
        @Nullable RequestId requestId,
        long acknowledgedBelow,
        String lock,
        String owner,
        long token,
        long keepMillis) {
      this(session, requestId, acknowledgedBelow, lock, owner, token, keepMillis, null);
    }

    /** A release that frees the lock at once. */
    public Release(
        long session, @Nullable RequestId requestId, String lock, String owner, long token) {
      this(session, requestId, 0, lock, owner, token, 0);
    }

    @Override
    public Op op() {
      return Op.RELEASE;
    }

    @Override
    public Request identified(RequestId id, long acknowledged) {
      return new Release(
          session,
          id,
          acknowledged,
          lock,
          owner,
          token,
          keepMillis,
          outcome,
          exitCode,
          workEnded,
          maxHold);
    }

    @Override
    public Release withoutRevocationDelay() {
      return new Release(
          session, requestId, acknowledgedBelow, lock, owner, token, keepMillis, outcome, exitCode);
    }
  }

  /**
   * Withdraws an acquire that waits.
   *
   * @param requestId that of the acquire
   */
  record CancelWait(long session, RequestId requestId) implements Request {
    @Override
    public Op op() {
      return Op.CANCEL_WAIT;
    }
  }

  /**
   * Sets the value of a held lock.
   *
   * @param acknowledgedBelow as in {@link Acquire}
   */
  record Publish(
      long session,
      @Nullable RequestId requestId,
      long acknowledgedBelow,
      String lock,
      String owner,
      long token,
      String value)
      implements Request {
    @Override
    public Op op() {
      return Op.PUBLISH;
    }

    @Override
    public Request identified(RequestId id, long acknowledged) {
      return new Publish(session, id, acknowledged, lock, owner, token, value);
    }
  }

  /**
   * Asks whether a token is current.
   *
   * @param stale true allows an answer from the peer's own, possibly old, state
   */
  record Check(String lock, long token, boolean stale) implements Request {
    @Override
    public Op op() {
      return Op.CHECK;
    }
  }

  /** Reads one lock. */
  record GetLock(String lock, boolean stale) implements Request {
    @Override
    public Op op() {
      return Op.GET_LOCK;
    }
  }

  /**
   * Lists locks.
   *
   * @param prefix beginning of the names, may be empty
   * @param after the page begins behind this name; empty for the first page, and for every order
   *     but {@link LockOrder#NAME}, which have one page
   * @param max most rows; there are fewer if they would be too long for an answer
   */
  record ListLocks(String prefix, LockOrder order, String after, int max, boolean stale)
      implements Request {
    /** A page of locks in the order of their names. */
    public ListLocks(String prefix, String after, int max, boolean stale) {
      this(prefix, LockOrder.NAME, after, max, stale);
    }

    @Override
    public Op op() {
      return Op.LIST_LOCKS;
    }
  }

  /** Reads one session. */
  record GetSession(long id, boolean stale) implements Request {
    @Override
    public Op op() {
      return Op.GET_SESSION;
    }
  }

  /**
   * Lists sessions in the order of their ids.
   *
   * @param after the page begins behind this id; 0 for the first page
   * @param max most rows
   */
  record ListSessions(long after, int max, boolean stale) implements Request {
    @Override
    public Op op() {
      return Op.LIST_SESSIONS;
    }
  }

  /**
   * Watches one lock or all locks with a prefix. Exactly one of them is given.
   *
   * @param lock one lock's name, or null
   * @param prefix beginning of names (empty: every lock), or null
   * @param from first log index wanted; 0 begins with what happens next
   */
  record Watch(@Nullable String lock, @Nullable String prefix, long from) implements Request {
    @Override
    public Op op() {
      return Op.WATCH;
    }
  }

  /** Ends a watch of this connection. */
  record Unwatch(long watch) implements Request {
    @Override
    public Op op() {
      return Op.UNWATCH;
    }
  }

  /** Asks for the cluster as this peer sees it. */
  record Cluster() implements Request {
    @Override
    public Op op() {
      return Op.CLUSTER;
    }
  }

  /**
   * Takes a lock from its holders. Each hold is revoked at once, and keeps the lock for the TTL of
   * its session, or until a {@link Release} says that its work has ended.
   *
   * @param requestId makes a retry take effect once
   * @param token of the only hold to revoke, which must exist; 0 for all holds
   * @param now whether to free the lock at once, although work may still run under it
   */
  record ForceRelease(String lock, @Nullable RequestId requestId, long token, boolean now)
      implements Request {
    /** Revokes all holds, with the delay. */
    public ForceRelease(String lock, @Nullable RequestId requestId) {
      this(lock, requestId, 0, false);
    }

    /** The token stays: without it, the request could revoke a successor. */
    @Override
    public Request withoutRevocationDelay() {
      return new ForceRelease(lock, requestId, token, false);
    }

    @Override
    public Op op() {
      return Op.FORCE_RELEASE;
    }

    @Override
    public Request identified(RequestId id, long acknowledged) {
      return new ForceRelease(lock, id, token, now);
    }
  }

  /**
   * Forgets a lock without holders and waiters. Its next token is above all that it ever granted.
   */
  record Forget(String lock) implements Request {
    @Override
    public Op op() {
      return Op.FORGET;
    }
  }

  /**
   * Sets the limit of a semaphore, which overrides the limit that acquires name.
   *
   * @param requestId makes a retry take effect once
   */
  record Resize(String lock, int limit, @Nullable RequestId requestId) implements Request {
    @Override
    public Op op() {
      return Op.RESIZE;
    }

    @Override
    public Request identified(RequestId id, long acknowledged) {
      return new Resize(lock, limit, id);
    }
  }

  /**
   * Lists the locks that have a record of periods, in the order of their names.
   *
   * @param prefix as in {@link ListLocks}, like the parameters that follow
   */
  record ListJobs(String prefix, String after, int max, boolean stale, @Nullable JobFilter filter)
      implements Request {
    /** All jobs, without their histories. */
    public ListJobs(String prefix, String after, int max, boolean stale) {
      this(prefix, after, max, stale, null);
    }

    @Override
    public Op op() {
      return Op.LIST_JOBS;
    }
  }

  /**
   * Removes a lock's record of periods, so that any period can be granted again.
   *
   * @param requestId makes a retry take effect once
   */
  record ResetJob(String lock, @Nullable RequestId requestId) implements Request {
    @Override
    public Op op() {
      return Op.RESET_JOB;
    }

    @Override
    public Request identified(RequestId id, long acknowledged) {
      return new ResetJob(lock, id);
    }
  }

  /** Confirms an {@linkplain Attempt#unconfirmed unconfirmed} attempt. It may be repeated. */
  record Start(long session, String lock, long token) implements Request {

    @Override
    public Op op() {
      return Op.START;
    }
  }

  /**
   * Marks a failed or missed period as done.
   *
   * @param periodMillis an instant in the period or gap; 0 for the newest such one
   */
  record RepairJob(String lock, long periodMillis, @Nullable RequestId requestId)
      implements Request {
    @Override
    public Request identified(RequestId id, long acknowledged) {
      return new RepairJob(lock, periodMillis, id);
    }

    @Override
    public Op op() {
      return Op.REPAIR_JOB;
    }
  }

  /**
   * Removes a bounded number of records of periods, except those of running jobs.
   *
   * @param prefix not empty
   * @param after as in {@link Reply.JobsRetired}; empty for the beginning
   */
  record RetireJobs(String prefix, String after, @Nullable RequestId requestId) implements Request {
    @Override
    public Request identified(RequestId id, long acknowledged) {
      return new RetireJobs(prefix, after, id);
    }

    @Override
    public Op op() {
      return Op.RETIRE_JOBS;
    }
  }

  /** Asks for the members of the cluster. */
  record Members() implements Request {
    @Override
    public Op op() {
      return Op.MEMBERS;
    }
  }

  /**
   * Adds a peer, which receives the log and does not vote until it is promoted. Repeating the
   * request succeeds.
   *
   * @param peer its name or number, such as {@code peer-4} or {@code 4}
   * @param peerAddress {@code host:port} where the other peers reach it
   * @param clientAddress {@code host:port} where clients reach it
   */
  record AddMember(String peer, String peerAddress, String clientAddress) implements Request {
    @Override
    public Op op() {
      return Op.ADD_MEMBER;
    }
  }

  /**
   * Changes the addresses of a member, which keeps its role and its data. Repeating the request
   * succeeds.
   *
   * @param peer its name or number, such as {@code peer-4} or {@code 4}
   * @param peerAddress {@code host:port} where the other peers reach it from now on
   * @param clientAddress {@code host:port} where clients reach it from now on
   */
  record MoveMember(String peer, String peerAddress, String clientAddress) implements Request {
    @Override
    public Op op() {
      return Op.MOVE_MEMBER;
    }
  }

  /** Lets a learner that has caught up vote. */
  record PromoteMember(String peer) implements Request {
    @Override
    public Op op() {
      return Op.PROMOTE_MEMBER;
    }
  }

  /** Makes a voter a learner. */
  record DemoteMember(String peer) implements Request {
    @Override
    public Op op() {
      return Op.DEMOTE_MEMBER;
    }
  }

  /** Removes a peer; its identity is never used again. */
  record RemoveMember(String peer) implements Request {
    @Override
    public Op op() {
      return Op.REMOVE_MEMBER;
    }
  }

  /**
   * Hands leadership to another voter.
   *
   * @param peer the new leader, or null for the most up-to-date voter
   */
  record Transfer(@Nullable String peer) implements Request {
    @Override
    public Op op() {
      return Op.TRANSFER;
    }
  }
}
