package io.holdfast.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The answer to a request. {@link #kind()} says which record it is. */
public sealed interface Reply {
  /** Which answer this is. */
  ReplyKind kind();

  /**
   * Whether this is a repeated answer: the request's id or nonce was used before, and nothing was
   * done now.
   */
  default boolean repeated() {
    return false;
  }

  /**
   * Answers {@link Request.Hello}.
   *
   * @param peer name of the peer that answers
   * @param leader who leads as far as the peer knows, or null
   * @param level {@link Limits#FEATURE_LEVEL} of the peer; 0 if it does not say
   * @param cluster the identity of the cluster, drawn when it was bootstrapped or restored; null if
   *     the peer does not know it yet
   * @param enabledLevel the feature level that the cluster has enabled, as far as the peer has
   *     applied the log; 0 if the peer does not say
   */
  record Welcome(
      String peer,
      @Nullable LeaderHint leader,
      ServerLimits limits,
      int level,
      @Nullable String cluster,
      int enabledLevel)
      implements Reply {

    @Override
    public ReplyKind kind() {
      return ReplyKind.WELCOME;
    }
  }

  /**
   * Answers {@link Request.OpenSession}.
   *
   * @param ttlMillis the TTL in force
   */
  record SessionOpened(long session, long ttlMillis, boolean repeated) implements Reply {
    @Override
    public ReplyKind kind() {
      return ReplyKind.SESSION_OPENED;
    }
  }

  /**
   * Answers {@link Request.KeepAlive}.
   *
   * @param ttlMillis the session lives at least this long after the keep-alive was sent
   * @param index no grant with a higher log index was committed when the keep-alive was sent
   * @param lost holds of the session that were revoked or ended by their longest time, oldest
   *     first. Each is listed until its holder releases it
   * @param lostOmitted how many were dropped from that list because it was full, since the session
   *     was opened
   */
  record KeptAlive(long session, long ttlMillis, long index, List<LostHold> lost, long lostOmitted)
      implements Reply {
    public KeptAlive {
      lost = List.copyOf(lost);
    }

    @Override
    public ReplyKind kind() {
      return ReplyKind.KEPT_ALIVE;
    }
  }

  /**
   * Answers {@link Request.CloseSession}.
   *
   * @param delayMillis as in {@link ForceReleased}; also null after a client's own close
   */
  record SessionClosed(long session, @Nullable Long delayMillis) implements Reply {
    /** The answer to a client's own close. */
    public SessionClosed(long session) {
      this(session, null);
    }

    @Override
    public ReplyKind kind() {
      return ReplyKind.SESSION_CLOSED;
    }
  }

  /**
   * Answers {@link Request.Attach}.
   *
   * @param holds every lock the session holds, as of the answer; null if there are more than {@link
   *     Limits#HOLDS_TOLD_MAX}. If a hold is missing here, it was taken from the client while it
   *     was not attached
   */
  record Attached(long session, @Nullable List<Grant> holds) implements Reply {
    public Attached {
      holds = holds == null ? null : List.copyOf(holds);
    }

    @Override
    public ReplyKind kind() {
      return ReplyKind.ATTACHED;
    }
  }

  /**
   * Answers {@link Request.Acquire}: the lock is held.
   *
   * @param token the fencing token
   * @param session the session that holds it (tells a caller that had none)
   * @param index log index of the grant
   * @param held false if the hold has ended since, true if a repeated grant still stands; null for
   *     a new grant
   * @param cached whether the client may keep the hold until an {@link Event.Recall}
   * @param attempt null if the acquire named no period
   */
  record Granted(
      String lock,
      long token,
      long session,
      long index,
      boolean repeated,
      @Nullable Boolean held,
      boolean cached,
      @Nullable Attempt attempt)
      implements Reply {

    /** The grant of a hold that is not cached. */
    public Granted(
        String lock,
        long token,
        long session,
        long index,
        boolean repeated,
        @Nullable Boolean held) {
      this(lock, token, session, index, repeated, held, false, null);
    }

    /** A first answer. */
    public Granted(String lock, long token, long session, long index) {
      this(lock, token, session, index, false, null);
    }

    @Override
    public ReplyKind kind() {
      return ReplyKind.GRANTED;
    }
  }

  /**
   * Answers {@link Request.AcquireAll}: all are held.
   *
   * @param held as in {@link Granted}; false if any of the holds has ended
   */
  record GrantedAll(
      List<Grant> grants, long session, long index, boolean repeated, @Nullable Boolean held)
      implements Reply {

    /** A first answer. */
    public GrantedAll(List<Grant> grants, long session, long index) {
      this(grants, session, index, false, null);
    }

    public GrantedAll {
      grants = List.copyOf(grants);
    }

    @Override
    public ReplyKind kind() {
      return ReplyKind.GRANTED_ALL;
    }
  }

  /**
   * Answers an acquire that waits. The end of the wait comes as an event to the connection the
   * session is attached to, or as the answer to the same request sent again.
   *
   * @param position its place in the queue, 1 for the next to be served; of several queues the
   *     longest
   * @param session the session that waits (tells a caller that had none)
   * @param trying whether it is a try that waits for a recall. Only peers see such an answer: the
   *     client's peer waits for the final one
   */
  record Queued(String lock, int position, long session, boolean trying) implements Reply {
    /** The answer to an acquire that asked to wait. */
    public Queued(String lock, int position, long session) {
      this(lock, position, session, false);
    }

    @Override
    public ReplyKind kind() {
      return ReplyKind.QUEUED;
    }
  }

  /** Answers an acquire that did not want to wait, or whose time to wait is over. */
  record Busy(String lock, List<Holder> holders, long session, boolean repeated) implements Reply {
    /** A first answer. */
    public Busy(String lock, List<Holder> holders, long session) {
      this(lock, holders, session, false);
    }

    public Busy {
      holders = List.copyOf(holders);
    }

    @Override
    public ReplyKind kind() {
      return ReplyKind.BUSY;
    }
  }

  /** Answers an acquire with a period that is not granted, in the place of {@link Busy}. */
  record Skipped(String lock, Skip skip, long session, boolean repeated) implements Reply {
    @Override
    public ReplyKind kind() {
      return ReplyKind.SKIPPED;
    }
  }

  /**
   * Answers {@link Request.ListJobs}.
   *
   * @param more whether there are jobs behind the last row
   * @param scan null unless the request has a filter
   */
  record JobPage(List<JobRow> jobs, boolean more, long index, @Nullable JobScan scan)
      implements Reply {
    public JobPage {
      jobs = List.copyOf(jobs);
    }

    @Override
    public ReplyKind kind() {
      return ReplyKind.JOBS;
    }
  }

  /**
   * Answers {@link Request.ResetJob}.
   *
   * @param removed null if the lock had no record
   */
  record JobReset(String lock, @Nullable JobRecord removed, boolean repeated) implements Reply {
    @Override
    public ReplyKind kind() {
      return ReplyKind.JOB_RESET;
    }
  }

  /** Answers {@link Request.Start}: the work may begin. */
  record Started(String lock) implements Reply {

    @Override
    public ReplyKind kind() {
      return ReplyKind.STARTED;
    }
  }

  /**
   * Answers {@link Request.RepairJob}.
   *
   * @param periodMillis when the repaired period or gap begins
   */
  record JobRepaired(String lock, long periodMillis, boolean repeated) implements Reply {

    @Override
    public ReplyKind kind() {
      return ReplyKind.JOB_REPAIRED;
    }
  }

  /**
   * Answers {@link Request.RetireJobs}.
   *
   * @param running the jobs that were kept because a period is running
   * @param after where the next request continues; empty if no job is left
   */
  record JobsRetired(int retired, int running, String after, boolean repeated) implements Reply {

    @Override
    public ReplyKind kind() {
      return ReplyKind.JOBS_RETIRED;
    }
  }

  /** Answers {@link Request.Release}. */
  record Released(String lock, boolean repeated) implements Reply {
    /** An answer of the first time. */
    public Released(String lock) {
      this(lock, false);
    }

    @Override
    public ReplyKind kind() {
      return ReplyKind.RELEASED;
    }
  }

  /**
   * Answers {@link Request.CancelWait}.
   *
   * @param outcome the result for the acquire
   * @param grants locks that were granted before the withdrawal, which the client must release;
   *     empty unless the outcome is {@link CancelOutcome#GRANTED}
   * @param index log index of the grants; 0 without grants
   * @param held whether all these holds still stand; null where the index is 0
   * @param attempt of the grant, if the acquire named a period; otherwise null
   * @param skip how the acquire had ended, if it named a period; otherwise null
   */
  record WaitCancelled(
      CancelOutcome outcome,
      List<Grant> grants,
      long index,
      @Nullable Boolean held,
      @Nullable Attempt attempt,
      @Nullable Skip skip)
      implements Reply {
    /** The answer for an acquire without a period. */
    public WaitCancelled(
        CancelOutcome outcome, List<Grant> grants, long index, @Nullable Boolean held) {
      this(outcome, grants, index, held, null, null);
    }

    /** An answer that says nothing more of its grants. */
    public WaitCancelled(CancelOutcome outcome, List<Grant> grants) {
      this(outcome, grants, 0, null);
    }

    public WaitCancelled {
      grants = List.copyOf(grants);
    }

    @Override
    public ReplyKind kind() {
      return ReplyKind.WAIT_CANCELLED;
    }
  }

  /** The state of the acquire when its withdrawal arrived. */
  enum CancelOutcome implements WireNamed {
    /** The acquire was waiting. Now it will never be granted. */
    WITHDRAWN,
    /** It had already been granted. */
    GRANTED,
    /** The session neither waits nor holds anything by that request. */
    ENDED
  }

  /** Answers {@link Request.Publish}. */
  record Published(String lock, boolean repeated) implements Reply {
    /** An answer of the first time. */
    public Published(String lock) {
      this(lock, false);
    }

    @Override
    public ReplyKind kind() {
      return ReplyKind.PUBLISHED;
    }
  }

  /**
   * Answers {@link Request.Check}.
   *
   * @param current whether a holder with the asked token exists
   * @param token the newest token ever granted for the lock
   */
  record Checked(boolean current, long token, List<Holder> holders) implements Reply {
    public Checked {
      holders = List.copyOf(holders);
    }

    @Override
    public ReplyKind kind() {
      return ReplyKind.CHECKED;
    }
  }

  /**
   * Answers {@link Request.GetLock}. A lock that was never used reads as free.
   *
   * @param limit permits in all if it is a semaphore, otherwise 0
   * @param token the newest token granted, 0 if none is remembered
   * @param holders at most {@link Limits#HOLDERS_LISTED_MAX} of them
   * @param waiters the head of the queue, at most {@link Limits#HOLDERS_LISTED_MAX} of them
   * @param waiting length of the queue
   * @param value the published value, or null
   * @param index log index the answer is as of
   */
  record LockState(
      String lock,
      int limit,
      long token,
      List<Holder> holders,
      List<Waiter> waiters,
      int waiting,
      @Nullable String value,
      long index)
      implements Reply {
    public LockState {
      holders = List.copyOf(holders);
      waiters = List.copyOf(waiters);
    }

    @Override
    public ReplyKind kind() {
      return ReplyKind.LOCK;
    }
  }

  /**
   * Answers {@link Request.ListLocks}.
   *
   * @param more whether there are more locks than rows
   */
  record LockPage(List<LockRow> locks, boolean more, long index) implements Reply {
    public LockPage {
      locks = List.copyOf(locks);
    }

    @Override
    public ReplyKind kind() {
      return ReplyKind.LOCKS;
    }
  }

  /** A lock that a session holds. */
  record HeldLock(String lock, Holder holder) {}

  /** A lock that a session waits for. */
  record AwaitedLock(String lock, Waiter waiter) {}

  /**
   * Answers {@link Request.GetSession}.
   *
   * @param held its newest holds, at most {@link Limits#HOLDERS_LISTED_MAX}
   * @param awaited what it waits for, the longest wait first, as many at most
   */
  record SessionState(
      SessionRow session, List<HeldLock> held, List<AwaitedLock> awaited, long index)
      implements Reply {
    public SessionState {
      held = List.copyOf(held);
      awaited = List.copyOf(awaited);
    }

    @Override
    public ReplyKind kind() {
      return ReplyKind.SESSION;
    }
  }

  /**
   * Answers {@link Request.ListSessions}.
   *
   * @param more whether there are sessions behind the last row
   */
  record SessionPage(List<SessionRow> sessions, boolean more, long index) implements Reply {
    public SessionPage {
      sessions = List.copyOf(sessions);
    }

    @Override
    public ReplyKind kind() {
      return ReplyKind.SESSIONS;
    }
  }

  /**
   * Answers {@link Request.Watch}.
   *
   * @param watch number of the watch on this connection
   * @param index events follow from behind this log index
   * @param reread whether events before this index are lost, so that the client must read the locks
   *     again
   */
  record Watching(long watch, long index, boolean reread) implements Reply {
    @Override
    public ReplyKind kind() {
      return ReplyKind.WATCHING;
    }
  }

  /** Answers {@link Request.Unwatch}. */
  record Unwatched(long watch) implements Reply {
    @Override
    public ReplyKind kind() {
      return ReplyKind.UNWATCHED;
    }
  }

  /**
   * Answers {@link Request.Cluster}: the cluster as the answering peer sees it.
   *
   * @param peer name of the peer that answers
   * @param leader who leads, or null if no leader is known
   * @param degraded why the answering peer takes no part, or null
   * @param enabledLevel the feature level in force, as far as the peer has applied the log; -1 if
   *     the peer does not say
   */
  record ClusterState(
      String peer,
      @Nullable LeaderHint leader,
      long term,
      long commitIndex,
      long appliedIndex,
      List<PeerRow> peers,
      @Nullable String degraded,
      int enabledLevel)
      implements Reply {
    public ClusterState {
      peers = List.copyOf(peers);
    }

    @Override
    public ReplyKind kind() {
      return ReplyKind.CLUSTER;
    }
  }

  /**
   * Answers {@link Request.Forget}.
   *
   * @param tokenFloor a new lock's first token is above it
   */
  record Forgotten(String lock, long tokenFloor) implements Reply {
    @Override
    public ReplyKind kind() {
      return ReplyKind.FORGOTTEN;
    }
  }

  /**
   * Answers {@link Request.Members} and the requests that change them.
   *
   * @param changing whether a change of voters is under way
   * @param index log index the answer is as of
   */
  record MemberList(List<MemberRow> members, boolean changing, long index) implements Reply {
    public MemberList {
      members = List.copyOf(members);
    }

    @Override
    public ReplyKind kind() {
      return ReplyKind.MEMBERS;
    }
  }

  /**
   * Answers {@link Request.Transfer}: the former leader has stepped down for this peer.
   *
   * @param peer to whom leadership was handed
   */
  record Transferred(String peer) implements Reply {
    @Override
    public ReplyKind kind() {
      return ReplyKind.TRANSFERRED;
    }
  }

  /**
   * Answers {@link Request.ForceRelease}.
   *
   * @param released holds that were taken away
   * @param delayMillis how long at most revoked holds still keep the lock; null below {@link
   *     Feature#REVOCATION_DELAY}, where it is freed at once
   */
  record ForceReleased(String lock, int released, boolean repeated, @Nullable Long delayMillis)
      implements Reply {
    /** What an answer without a delay says. */
    public static final String NO_DELAY =
        "freed at once, although the holder may still be working: the delay needs feature level "
            + Feature.REVOCATION_DELAY.level()
            + ", and a peer of the cluster runs an older version";

    /** An answer below {@link Feature#REVOCATION_DELAY}. */
    public ForceReleased(String lock, int released, boolean repeated) {
      this(lock, released, repeated, null);
    }

    @Override
    public ReplyKind kind() {
      return ReplyKind.FORCE_RELEASED;
    }
  }

  /** Answers {@link Request.Resize}; {@code previousLimit} is 0 if it created the semaphore. */
  record Resized(String lock, int limit, int previousLimit, int cancelledWaits, boolean repeated)
      implements Reply {
    @Override
    public ReplyKind kind() {
      return ReplyKind.RESIZED;
    }
  }

  /**
   * The request was refused, or its outcome is unknown.
   *
   * @param message a sentence for people: what, and what to do about it
   * @param field name of the field at fault, or null
   * @param value the value at fault, shortened, or null
   * @param leader who leads, if the peer knows it and the client can use it, or null
   * @param cycle of {@link ErrorCode#DEADLOCK}: the holders and locks that would wait for each
   *     other, otherwise empty
   * @param cycleWaitMillis of {@link ErrorCode#DEADLOCK}: the shortest time limit of other waits
   *     that ends the cycle; {@link Limits#WAIT_FOR_EVER} if none does; 0 without {@link
   *     Feature#OVERTAKING}
   * @param reason a code that tells causes of the same error apart, or null
   */
  record Failed(
      ErrorCode error,
      String message,
      @Nullable String field,
      @Nullable String value,
      @Nullable LeaderHint leader,
      List<String> cycle,
      long cycleWaitMillis,
      @Nullable String reason)
      implements Reply {
    /** The {@link #reason} of a peer that did not get the leader's response in time. */
    public static final String TIMEOUT = "timeout";

    /** The {@link #reason} of a peer that is waiting for its disk. */
    public static final String DISK_STALLED = "disk-stalled";

    /** The {@link #reason} of a peer that has long been behind the leader. */
    public static final String LAGGING = "lagging";

    public Failed {
      cycle = List.copyOf(cycle);
    }

    /** A failure without a {@link #reason}. */
    public Failed(
        ErrorCode error,
        String message,
        @Nullable String field,
        @Nullable String value,
        @Nullable LeaderHint leader,
        List<String> cycle,
        long cycleWaitMillis) {
      this(error, message, field, value, leader, cycle, cycleWaitMillis, null);
    }

    /** A failure without {@link #cycleWaitMillis}. */
    public Failed(
        ErrorCode error,
        String message,
        @Nullable String field,
        @Nullable String value,
        @Nullable LeaderHint leader,
        List<String> cycle) {
      this(error, message, field, value, leader, cycle, 0);
    }

    /** A failure without a field at fault. */
    public static Failed of(ErrorCode error, String message) {
      return new Failed(error, message, null, null, null, List.of());
    }

    /** A failure with the field at fault. */
    public static Failed of(ErrorCode error, String field, @Nullable String value, String message) {
      return new Failed(error, message, field, value, null, List.of());
    }

    /** The same with the leader. */
    public Failed withLeader(@Nullable LeaderHint hint) {
      return new Failed(error, message, field, value, hint, cycle, cycleWaitMillis, reason);
    }

    /** The same with {@link #cycleWaitMillis}. */
    public Failed withCycleWait(long millis) {
      return new Failed(error, message, field, value, leader, cycle, millis, reason);
    }

    /** The same with a {@link #reason}. */
    public Failed withReason(String code) {
      return new Failed(error, message, field, value, leader, cycle, cycleWaitMillis, code);
    }

    @Override
    public ReplyKind kind() {
      return ReplyKind.FAILED;
    }
  }
}
