package io.holdfast.locks.command;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Feature;
import io.holdfast.api.FencingToken;
import io.holdfast.api.Limits;
import io.holdfast.api.LockMode;
import io.holdfast.api.Names;
import io.holdfast.api.RequestId;
import io.holdfast.api.RunOutcome;
import io.holdfast.raft.wire.Numbered;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command in the log for the state machine. The constructors refuse values that can never be
 * valid with an {@link IllegalArgumentException}. If validity depends on the state, configured
 * limits included, the state machine refuses the command with a {@link CommandResult}.
 */
public sealed interface Command {
  /** Which command this is, for an exhaustive switch. */
  Kind kind();

  /** The kinds of command, with their numbers in the log. */
  enum Kind implements Numbered {
    OPEN_SESSION(1),
    CLOSE_SESSION(2),
    EXPIRE_SESSIONS(3),
    ACQUIRE(4),
    ACQUIRE_ALL(5),
    RELEASE(6),
    CANCEL_WAIT(7),
    PUBLISH(8),
    FORCE_RELEASE(9),
    FORGET(10),
    CONFIGURE(11),
    RAISE_TOKEN_FLOOR(12),
    END_HOLDS(13),
    ACTIVATE(14),
    RECORD_TIME(15),
    RESIZE(16),
    OVERTAKE(17),
    RESET_JOB(18),
    START(19),
    REPAIR_JOB(20),
    RETIRE_JOBS(21);

    private final int number;

    Kind(int number) {
      this.number = number;
    }

    @Override
    public int number() {
      return number;
    }
  }

  /** Bytes of a nonce at most. */
  int NONCE_BYTES_MAX = 64;

  /** The {@code waitMillis} of a request that is to be answered at once. */
  long NO_WAIT = 0;

  /** The {@code waitMillis} of a request that waits until it is granted or withdrawn. */
  long WAIT_FOR_EVER = -1;

  /** The longest bounded wait: 365 days. */
  long WAIT_MILLIS_MAX = 31_536_000_000L;

  /** The longest bound of a hold: 365 days. */
  long HOLD_MILLIS_MAX = 31_536_000_000L;

  /** Bytes of a principal at most. */
  int PRINCIPAL_BYTES_MAX = 256;

  /** Bytes of a client's address at most. */
  int ADDRESS_BYTES_MAX = 64;

  /**
   * Opens a session; its id is the index of this entry. The same nonce from the same principal
   * returns the session it opened before, with the TTL in force, as long as that session lives;
   * after its end, and within the window of ended sessions, the answer is {@link
   * CommandResult.SessionExpired}.
   *
   * @param nonce 1 to 64 bytes, unique to this opening
   * @param ttlMillis 1 or more; brought between the configured floor and ceiling
   * @param metadata who the owner is, for people; may be empty
   * @param principal the authenticated principal; empty if there is none
   * @param address where the client is, if there is no principal; empty if that is not known
   */
  record OpenSession(
      String nonce, long ttlMillis, String metadata, String principal, String address)
      implements Command {

    public OpenSession {
      Names.requireText("nonce", nonce, 1, NONCE_BYTES_MAX);
      if (ttlMillis < 1) {
        throw new IllegalArgumentException("ttlMillis is " + ttlMillis + "; it must be at least 1");
      }
      Names.requireText("metadata", metadata, 0, (int) Limit.METADATA_BYTES.max());
      Names.requireText("principal", principal, 0, PRINCIPAL_BYTES_MAX);
      Names.requireText("address", address, 0, principal.isEmpty() ? ADDRESS_BYTES_MAX : 0);
    }

    @Override
    public Kind kind() {
      return Kind.OPEN_SESSION;
    }
  }

  /** Who ends a session, which decides when its locks are free. */
  enum Closing {
    /** Its own client: at once. */
    OWN,
    /** Another client: as after a delayed {@link ForceRelease}. */
    DELAYED,
    /** Another client, who also ends the delays of the session's revoked holds. */
    NOW
  }

  /** Ends a session: its holds end and its waits are withdrawn in this step. */
  record CloseSession(long session, Closing closing) implements Command {
    public CloseSession(long session) {
      this(session, Closing.OWN);
    }

    public CloseSession {
      requireSession(session);
    }

    @Override
    public Kind kind() {
      return Kind.CLOSE_SESSION;
    }
  }

  /**
   * Ends sessions that were silent for their TTL. Ignores sessions that ended meanwhile.
   *
   * @param term the leader's term when it judged; without effect in an entry of another term, so
   *     that the decision of a deposed leader cannot take effect in a later term
   * @param sessions strictly ascending
   */
  record ExpireSessions(long term, List<Long> sessions) implements Command {
    /** Sessions of one command at most. */
    public static final int SESSIONS_MAX = 10_000;

    public ExpireSessions {
      sessions = List.copyOf(sessions);
      if (term < 0 || sessions.isEmpty() || sessions.size() > SESSIONS_MAX) {
        throw new IllegalArgumentException(
            "sessions has "
                + sessions.size()
                + " ids, term is "
                + term
                + "; expected 1 to "
                + SESSIONS_MAX);
      }
      long previous = 0;
      for (long session : sessions) {
        if (session <= previous) {
          throw new IllegalArgumentException("session " + session + " is not above " + previous);
        }
        previous = session;
      }
    }

    @Override
    public Kind kind() {
      return Kind.EXPIRE_SESSIONS;
    }
  }

  /**
   * Asks for one lock.
   *
   * @param owner a name for people. Peers of the first release use it as a key: see {@link
   *     #former()}
   * @param waitMillis how long the request may stand in the queue when the lock is not free: {@link
   *     #NO_WAIT} answers {@link CommandResult.Busy}, {@link #WAIT_FOR_EVER} has no end. The state
   *     only remembers it: the leader watches the time, and a new leader must know how long
   * @param holdMillis the longest hold; 0 without end
   * @param actor a name for the thread that stands still until the answer comes, if there is one:
   *     the search for deadlocks joins its holds and its waits
   * @param cached whether the hold is to be marked as cached, which it is only if no request waits
   *     behind it when it is granted
   * @param using the session's cached holds that count as holds of the actor while this request
   *     waits
   * @param period null if it names none
   */
  record Acquire(
      Request request,
      LockName lock,
      String owner,
      AcquireMode mode,
      long waitMillis,
      long holdMillis,
      @Nullable String actor,
      boolean cached,
      List<HoldRef> using,
      @Nullable PeriodClaim period)
      implements Command {
    public Acquire {
      requireOwner(owner);
      requireWait(waitMillis);
      requireHold(holdMillis);
      requireActor(actor);
      using = checkedUsing(using);
      if (cached && (holdMillis != 0 || mode.lockMode() == LockMode.SEMAPHORE)) {
        throw new IllegalArgumentException(
            "cached cannot be combined with holdMillis or a semaphore");
      }
      if (period != null && (cached || !mode.lockMode().isAlone())) {
        throw new IllegalArgumentException("period needs an exclusive hold that is not cached");
      }
    }

    public Acquire(
        Request request, LockName lock, String owner, AcquireMode mode, long waitMillis) {
      this(request, lock, owner, mode, waitMillis, 0, null, false, List.of(), null);
    }

    /** The same command as the first release writes it, as far as it can. */
    public Acquire former() {
      return new Acquire(request, lock, ownOwner(owner, request.id()), mode, waitMillis);
    }

    /** Whether to join the queue when the lock is not free. */
    public boolean mayWait() {
      return waitMillis != NO_WAIT;
    }

    @Override
    public Kind kind() {
      return Kind.ACQUIRE;
    }
  }

  /**
   * Asks for several locks, all or nothing. A request that waits stands in every queue from one
   * position of the log on and holds nothing; it is granted when it is the first of all of them and
   * all are free for it.
   *
   * @param items at least one, no lock twice; sorted by name when constructed
   * @param waitMillis as in {@link Acquire}, like the parameters that follow
   */
  record AcquireAll(
      Request request,
      String owner,
      List<Item> items,
      long waitMillis,
      long holdMillis,
      @Nullable String actor,
      List<HoldRef> using)
      implements Command {
    public AcquireAll {
      using = checkedUsing(using);
      requireOwner(owner);
      items = sorted(items);
      requireWait(waitMillis);
      requireHold(holdMillis);
      requireActor(actor);
    }

    public AcquireAll(Request request, String owner, List<Item> items, long waitMillis) {
      this(request, owner, items, waitMillis, 0, null, List.of());
    }

    /** The same command as the first release writes it, as far as it can. */
    public AcquireAll former() {
      return new AcquireAll(request, ownOwner(owner, request.id()), items, waitMillis);
    }

    /** Whether to join the queues when not all locks are free. */
    public boolean mayWait() {
      return waitMillis != NO_WAIT;
    }

    private static List<Item> sorted(List<Item> items) {
      if (items.isEmpty() || items.size() > Limit.LOCKS_PER_REQUEST.max()) {
        throw new IllegalArgumentException(
            "locks has " + items.size() + " names; expected 1 to " + Limit.LOCKS_PER_REQUEST.max());
      }
      List<Item> sorted = new ArrayList<>(items);
      sorted.sort((left, right) -> left.lock().compareTo(right.lock()));
      for (int at = 1; at < sorted.size(); at++) {
        if (sorted.get(at).lock().equals(sorted.get(at - 1).lock())) {
          throw new IllegalArgumentException("lock " + sorted.get(at).lock() + " appears twice");
        }
      }
      return Collections.unmodifiableList(sorted);
    }

    @Override
    public Kind kind() {
      return Kind.ACQUIRE_ALL;
    }
  }

  /** One lock of an {@link AcquireAll}. */
  record Item(LockName lock, AcquireMode mode) {}

  /**
   * Releases the session's hold with this token.
   *
   * @param owner that of the hold, which peers of the first release compare
   * @param keepMillis how long the lock stays taken after its holder is done, even if the session
   *     ends; 0 frees it now. At most {@link Limits#KEEP_MILLIS_MAX}; below {@link
   *     Feature#RECORDED_TIMERS}, at most the configured ceiling of a TTL
   * @param outcome of the run, if the hold has a period; null counts as a failure
   * @param workEnded whether it ends the delay, if the hold was revoked
   * @param maxHold whether the client ended the hold at its maximum hold time; only events show it
   */
  record Release(
      Request request,
      LockName lock,
      String owner,
      FencingToken token,
      long keepMillis,
      @Nullable RunOutcome outcome,
      @Nullable Integer exitCode,
      boolean workEnded,
      boolean maxHold)
      implements Command {
    public Release {
      requireOwner(owner);
      if (keepMillis < 0) {
        throw new IllegalArgumentException(
            "keepMillis is " + keepMillis + "; it must not be negative");
      }
      if (outcome != null && !outcome.isReported()) {
        throw new IllegalArgumentException("outcome is " + outcome + ", which no release reports");
      }
      if (exitCode != null && outcome == null) {
        throw new IllegalArgumentException("exitCode needs an outcome");
      }
    }

    @Override
    public Kind kind() {
      return Kind.RELEASE;
    }
  }

  /**
   * Ends holds whose time is over, and locks that stayed taken after their holder was done. Ignores
   * holds that ended meanwhile.
   *
   * @param term the leader's term when it judged, as in {@link ExpireSessions}
   * @param sparesKept whether it is the longest hold that is over. A lock that was released with
   *     {@code keepMillis} meanwhile then stays taken
   */
  record EndHolds(long term, List<HoldRef> holds, boolean sparesKept) implements Command {
    /** Holds of one command at most. */
    public static final int HOLDS_MAX = 256;

    public EndHolds(long term, List<HoldRef> holds) {
      this(term, holds, false);
    }

    public EndHolds {
      holds = List.copyOf(holds);
      if (term < 0 || holds.isEmpty() || holds.size() > HOLDS_MAX) {
        throw new IllegalArgumentException(
            "holds has "
                + holds.size()
                + " names, term is "
                + term
                + "; expected 1 to "
                + HOLDS_MAX);
      }
    }

    @Override
    public Kind kind() {
      return Kind.END_HOLDS;
    }
  }

  /**
   * Records time that the leader measured, so that a peer which restarts or installs a snapshot
   * knows how long timed holds and bounded waits have run. Both durations are lower bounds.
   *
   * @param previous the index of the record before, or 0; without effect unless that is the latest
   * @param commitMillis from proposing that record to applying it; 0 if another leader proposed it
   * @param millis from applying that record to proposing this one
   */
  record RecordTime(long previous, long commitMillis, long millis) implements Command {
    public RecordTime {
      if (previous < 0
          || Math.min(commitMillis, millis) < 0
          || Math.max(commitMillis, millis) > HOLD_MILLIS_MAX) {
        throw new IllegalArgumentException(
            "millis are "
                + commitMillis
                + " and "
                + millis
                + " after entry "
                + previous
                + "; the allowed range is 0 to "
                + HOLD_MILLIS_MAX);
      }
    }

    @Override
    public Kind kind() {
      return Kind.RECORD_TIME;
    }
  }

  /**
   * Puts a feature level in force: from here on commands and snapshots may say what only peers that
   * know the level understand. A lower level than that in force changes nothing.
   */
  record Activate(int level) implements Command {
    public Activate {
      if (level < 1) {
        throw new IllegalArgumentException("level is " + level + "; it must be at least 1");
      }
    }

    @Override
    public Kind kind() {
      return Kind.ACTIVATE;
    }
  }

  /**
   * Withdraws a waiting request from its queues. If it was already granted, the answer is that
   * grant, and the client must release it.
   */
  record CancelWait(long session, RequestId waiting, CancelReason reason) implements Command {
    public CancelWait {
      requireSession(session);
    }

    @Override
    public Kind kind() {
      return Kind.CANCEL_WAIT;
    }
  }

  /**
   * Grants a waiting request out of turn, if its locks are free for it and only multi-locks are
   * ahead of it. They keep their places. The answer is the grant, or says why there is none.
   */
  record Overtake(long session, RequestId waiting) implements Command {
    public Overtake {
      requireSession(session);
    }

    @Override
    public Kind kind() {
      return Kind.OVERTAKE;
    }
  }

  /** Why a wait is withdrawn. */
  enum CancelReason {
    /** The client no longer wants it. */
    CANCELLED,
    /** It waited as long as the client allowed. */
    TIMEOUT
  }

  /** Sets the value of a lock held exclusively; the value ends with the hold. */
  record Publish(Request request, LockName lock, String owner, FencingToken token, LockValue value)
      implements Command {
    public Publish {
      requireOwner(owner);
      requireValue(value);
    }

    private static void requireValue(LockValue value) {
      if (value.size() > Limit.VALUE_BYTES.max()) {
        throw new IllegalArgumentException(
            "value has " + value.size() + " bytes; the maximum is " + Limit.VALUE_BYTES.max());
      }
    }

    @Override
    public Kind kind() {
      return Kind.PUBLISH;
    }
  }

  /**
   * Takes a lock from its holders.
   *
   * @param nonce 1 to 64 bytes: the same nonce takes effect once
   * @param token of the only hold to take; null for all
   * @param delayed whether each revoked hold keeps the lock for the TTL of its session. Otherwise
   *     the next waiters are granted in the same step, and earlier delays end
   */
  record ForceRelease(String nonce, LockName lock, @Nullable FencingToken token, boolean delayed)
      implements Command {
    /** Frees the lock at once. */
    public ForceRelease(String nonce, LockName lock) {
      this(nonce, lock, null, false);
    }

    public ForceRelease {
      Names.requireText("nonce", nonce, 1, NONCE_BYTES_MAX);
    }

    @Override
    public Kind kind() {
      return Kind.FORCE_RELEASE;
    }
  }

  /** Sets the limit of a semaphore. The same nonce takes effect once. */
  record Resize(String nonce, LockName lock, int limit) implements Command {
    public Resize {
      Names.requireText("nonce", nonce, 1, NONCE_BYTES_MAX);
      if (limit < 1) {
        throw new IllegalArgumentException("limit is " + limit + "; it must be at least 1");
      }
    }

    @Override
    public Kind kind() {
      return Kind.RESIZE;
    }
  }

  /** Drops the record of an idle lock, its kind and limit included; the token floor remembers. */
  record Forget(LockName lock) implements Command {
    @Override
    public Kind kind() {
      return Kind.FORGET;
    }
  }

  /** Removes a lock's record of periods, unless one runs. The same nonce takes effect once. */
  record ResetJob(String nonce, LockName lock) implements Command {
    public ResetJob {
      Names.requireText("nonce", nonce, 1, NONCE_BYTES_MAX);
    }

    @Override
    public Kind kind() {
      return Kind.RESET_JOB;
    }
  }

  /** Confirms that the work of this hold's attempt begins. Repeating it changes nothing. */
  record Start(long session, LockName lock, FencingToken token) implements Command {

    @Override
    public Kind kind() {
      return Kind.START;
    }
  }

  /**
   * Marks a failed or missed period, or a gap, as done.
   *
   * @param periodMillis when it begins
   * @param through its last period. Null if the leader found nothing to repair; the command then
   *     only fetches the answer of an earlier try
   */
  record RepairJob(String nonce, LockName lock, long periodMillis, @Nullable PeriodClaim through)
      implements Command {
    public RepairJob {
      Names.requireText("nonce", nonce, 1, NONCE_BYTES_MAX);
      if (periodMillis < 0 || (through != null && through.periodMillis() < periodMillis)) {
        throw new IllegalArgumentException("period must not be after the last repaired one");
      }
    }

    @Override
    public Kind kind() {
      return Kind.REPAIR_JOB;
    }
  }

  /** Resets the jobs with this prefix whose names come after another, unless they are running. */
  record RetireJobs(String nonce, String prefix, String after) implements Command {
    /** Jobs that one command looks at. */
    public static final int JOBS_MAX = 1_000;

    public RetireJobs {
      Names.requireText("nonce", nonce, 1, NONCE_BYTES_MAX);
      Names.requireText("prefix", prefix, 1, Limits.LOCK_NAME_BYTES_MAX);
      Names.requireText("after", after, 0, Limits.LOCK_NAME_BYTES_MAX);
    }

    @Override
    public Kind kind() {
      return Kind.RETIRE_JOBS;
    }
  }

  /** Changes limits, all or none. */
  record Configure(List<Setting> settings) implements Command {
    public Configure {
      settings = List.copyOf(settings);
      if (settings.isEmpty()) {
        throw new IllegalArgumentException("settings is empty; specify at least one limit");
      }
      for (int at = 0; at < settings.size(); at++) {
        if (at > 0 && settings.get(at).limit().number() <= settings.get(at - 1).limit().number()) {
          throw new IllegalArgumentException(
              "settings are not in the order of the limits at " + settings.get(at).limit().field());
        }
      }
    }

    @Override
    public Kind kind() {
      return Kind.CONFIGURE;
    }
  }

  /** The new value of one limit. */
  record Setting(Limit limit, long value) {
    public Setting {
      LimitsInForce.DEFAULTS.with(limit, value);
    }
  }

  /**
   * Puts the token of every later grant, of remembered locks too, above all tokens granted so far
   * plus {@code by}. For a state restored from a backup: tokens granted after the backup was taken
   * are unknown to it.
   *
   * @param by 1 to 2^48
   */
  record RaiseTokenFloor(long by) implements Command {
    public static final long BY_MAX = 1L << 48;

    public RaiseTokenFloor {
      if (by < 1 || by > BY_MAX) {
        throw new IllegalArgumentException("by is " + by + "; the allowed range is 1 to " + BY_MAX);
      }
    }

    @Override
    public Kind kind() {
      return Kind.RAISE_TOKEN_FLOOR;
    }
  }

  private static void requireSession(long session) {
    if (session < 1) {
      throw new IllegalArgumentException("session is " + session + "; sessions start at 1");
    }
  }

  private static void requireWait(long waitMillis) {
    if (waitMillis < WAIT_FOR_EVER || waitMillis > WAIT_MILLIS_MAX) {
      throw new IllegalArgumentException(
          "waitMillis is "
              + waitMillis
              + "; use 0 to try once, -1 to wait forever, or 1 to "
              + WAIT_MILLIS_MAX
              + " ms");
    }
  }

  private static void requireHold(long holdMillis) {
    if (holdMillis < 0 || holdMillis > HOLD_MILLIS_MAX) {
      throw new IllegalArgumentException(
          "holdMillis is " + holdMillis + "; the allowed range is 0 to " + HOLD_MILLIS_MAX);
    }
  }

  private static List<HoldRef> checkedUsing(List<HoldRef> using) {
    if (using.size() > Limits.USING_MAX) {
      throw new IllegalArgumentException(
          "using has " + using.size() + " holds; the maximum is " + Limits.USING_MAX);
    }
    return List.copyOf(using);
  }

  private static void requireActor(@Nullable String actor) {
    if (actor != null) {
      Names.requireText("waiter", actor, 1, (int) Limit.OWNER_BYTES.max());
    }
  }

  /** An owner name that is unique in the session. Long names are cut to leave room. */
  private static String ownOwner(String owner, RequestId request) {
    int end = Math.min(owner.length(), 48);
    boolean splits = end < owner.length() && Character.isHighSurrogate(owner.charAt(end - 1));
    return owner.substring(0, splits ? end - 1 : end) + " #" + request;
  }

  private static void requireOwner(String owner) {
    Names.requireText("owner", owner, 1, (int) Limit.OWNER_BYTES.max());
  }
}
