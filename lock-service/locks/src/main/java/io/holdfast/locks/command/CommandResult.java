package io.holdfast.locks.command;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Attempt;
import io.holdfast.api.FencingToken;
import io.holdfast.api.Holder;
import io.holdfast.api.JobRecord;
import io.holdfast.api.RequestId;
import io.holdfast.api.SessionEnd;
import io.holdfast.api.Skip;
import io.holdfast.api.WaitEnd;
import io.holdfast.raft.wire.Numbered;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a command. Every result is definite: a refusal means that the entry changed
 * nothing, except that the refusal is remembered.
 */
public sealed interface CommandResult {
  /** At most this many holders are named in one result; the count includes the others. */
  int HOLDERS_MAX = 16;

  /** At most this many links of a cycle are named. */
  int CYCLE_MAX = 32;

  /** Which result this is, for an exhaustive switch. */
  Kind kind();

  /** The kinds of result, with their numbers in snapshots. */
  enum Kind implements Numbered {
    GRANTED(1),
    RELEASED(2),
    QUEUED(3),
    BUSY(4),
    GRANTED_ALL(5),
    WAIT_CANCELLED(6),
    PUBLISHED(7),
    SESSION_OPENED(8),
    SESSION_CLOSED(9),
    SESSIONS_EXPIRED(10),
    FORCE_RELEASED(11),
    FORGOTTEN(12),
    CONFIGURED(13),
    TOKEN_FLOOR_RAISED(14),
    ACTIVATED(15),
    HOLDS_ENDED(16),
    /** Only an apply returns it; it is in no snapshot. */
    REPEATED(17),
    TIME_RECORDED(18),
    RESIZED(19),
    SKIPPED(20),
    JOB_RESET(21),
    STARTED(24),
    JOB_REPAIRED(25),
    JOBS_RETIRED(26),
    /** A {@link Refusal}, which has a number of its own. */
    REFUSED(0);

    private final int number;

    Kind(int number) {
      this.number = number;
    }

    @Override
    public int number() {
      return number;
    }
  }

  /**
   * The command did nothing, and why. There is one exception at feature level 0: a request that may
   * wait withdraws the same owner's earlier wait for the lock, even if it is then refused itself.
   */
  sealed interface Refusal extends CommandResult {
    @Override
    default Kind kind() {
      return Kind.REFUSED;
    }

    /** Which refusal this is, for an exhaustive switch. */
    Why why();
  }

  /** The kinds of refusal, with their numbers in snapshots. */
  enum Why implements Numbered {
    SESSION_EXPIRED(32),
    UNKNOWN_SESSION(33),
    STALE_TERM(34),
    REQUEST_TOO_OLD(35),
    REQUEST_ID_REUSED(36),
    NO_SUCH_WAIT(37),
    NOT_HOLDER(38),
    LIMIT_EXCEEDED(39),
    LIMIT_MISMATCH(40),
    KIND_MISMATCH(41),
    HELD_OTHERWISE(42),
    PARTLY_HELD(43),
    DEADLOCK(44),
    IN_USE(45),
    MALFORMED(46),
    HAS_JOB(47);

    private final int number;

    Why(int number) {
      this.number = number;
    }

    @Override
    public int number() {
      return number;
    }
  }

  /** The session is open; {@code ttlMillis} is the time to live in force. */
  record SessionOpened(long session, long ttlMillis) implements CommandResult {
    @Override
    public Kind kind() {
      return Kind.SESSION_OPENED;
    }
  }

  /** The session is closed, now or by an earlier entry. */
  record SessionClosed(long session) implements CommandResult {
    @Override
    public Kind kind() {
      return Kind.SESSION_CLOSED;
    }
  }

  /** These sessions ended; ids that named no live session are left out. */
  record SessionsExpired(List<Long> sessions) implements CommandResult {
    public SessionsExpired {
      sessions = List.copyOf(sessions);
    }

    @Override
    public Kind kind() {
      return Kind.SESSIONS_EXPIRED;
    }
  }

  /**
   * The lock is held, granted by the entry at {@code index}.
   *
   * @param attempt null if the request named no period
   */
  record Granted(LockName lock, FencingToken token, long index, @Nullable Attempt attempt)
      implements CommandResult, NamesLock {

    @Override
    public Kind kind() {
      return Kind.GRANTED;
    }
  }

  /** All locks of the request are held; in the order of names. */
  record GrantedAll(List<Granted> grants) implements CommandResult {
    public GrantedAll {
      grants = List.copyOf(grants);
    }

    @Override
    public Kind kind() {
      return Kind.GRANTED_ALL;
    }
  }

  /**
   * The request waits.
   *
   * @param position the number of requests before it; of several queues the longest
   */
  record Queued(int position) implements CommandResult {
    /** Means this many requests before it, or more. */
    public static final int POSITION_MAX = 1_000;

    @Override
    public Kind kind() {
      return Kind.QUEUED;
    }
  }

  /**
   * The lock is not free and the request did not want to wait.
   *
   * @param lock the first lock that was not free
   * @param holders the first {@link #HOLDERS_MAX} of them
   * @param waiterCount the number of requests that wait before it
   */
  record Busy(LockName lock, List<Holder> holders, int holderCount, int waiterCount)
      implements CommandResult, NamesLock {
    public Busy {
      holders = List.copyOf(holders);
    }

    @Override
    public Kind kind() {
      return Kind.BUSY;
    }
  }

  /** The request named a period, and was not granted it. */
  record Skipped(LockName lock, Skip skip) implements CommandResult, NamesLock {
    @Override
    public Kind kind() {
      return Kind.SKIPPED;
    }
  }

  /** The lock has no record of periods any more; {@code removed} is null if it had none. */
  record JobReset(LockName lock, @Nullable JobRecord removed) implements CommandResult {
    @Override
    public Kind kind() {
      return Kind.JOB_RESET;
    }
  }

  /** The hold's attempt counts, and its work may begin. */
  record Started(LockName lock) implements CommandResult {

    @Override
    public Kind kind() {
      return Kind.STARTED;
    }
  }

  /** The period or gap that begins at this instant is repaired; 0 if there was none to repair. */
  record JobRepaired(LockName lock, long periodMillis) implements CommandResult {

    @Override
    public Kind kind() {
      return Kind.JOB_REPAIRED;
    }
  }

  /** As {@link io.holdfast.api.Reply.JobsRetired}. */
  record JobsRetired(int retired, int running, String after) implements CommandResult {

    @Override
    public Kind kind() {
      return Kind.JOBS_RETIRED;
    }
  }

  /** The request ran before, and this is the answer that it got then. */
  record Repeated(CommandResult answer) implements CommandResult {
    @Override
    public Kind kind() {
      return Kind.REPEATED;
    }
  }

  /** The latest {@link Command.RecordTime} that took effect is the entry with this index. */
  record TimeRecorded(long index) implements CommandResult {
    @Override
    public Kind kind() {
      return Kind.TIME_RECORDED;
    }
  }

  /** This feature level is in force. */
  record Activated(int level) implements CommandResult {
    @Override
    public Kind kind() {
      return Kind.ACTIVATED;
    }
  }

  /**
   * This many holds ended because their time was over. Holds that had ended before are not counted.
   */
  record HoldsEnded(int count) implements CommandResult {
    @Override
    public Kind kind() {
      return Kind.HOLDS_ENDED;
    }
  }

  /** The lock was released. */
  record Released(LockName lock, FencingToken token) implements CommandResult, NamesLock {
    @Override
    public Kind kind() {
      return Kind.RELEASED;
    }
  }

  /** The waiting request was withdrawn. */
  record WaitCancelled(RequestId request, WaitEnd reason) implements CommandResult {
    @Override
    public Kind kind() {
      return Kind.WAIT_CANCELLED;
    }
  }

  /** The value is set. */
  record Published(LockName lock, FencingToken token) implements CommandResult, NamesLock {
    @Override
    public Kind kind() {
      return Kind.PUBLISHED;
    }
  }

  /** The lock was taken from this number of holders; 0 if it had none. */
  record ForceReleased(LockName lock, int holders) implements CommandResult {
    @Override
    public Kind kind() {
      return Kind.FORCE_RELEASED;
    }
  }

  /**
   * The semaphore has this limit.
   *
   * @param previousLimit 0 if the semaphore was created
   * @param cancelledWaits waits that could never be granted under the new limit
   */
  record Resized(LockName lock, int limit, int previousLimit, int cancelledWaits)
      implements CommandResult {
    @Override
    public Kind kind() {
      return Kind.RESIZED;
    }
  }

  /** The record of the lock is gone, or there was none. */
  record Forgotten(LockName lock, long tokenFloor) implements CommandResult {
    @Override
    public Kind kind() {
      return Kind.FORGOTTEN;
    }
  }

  /** The limits in force from now on. */
  record Configured(LimitsInForce limits) implements CommandResult {
    @Override
    public Kind kind() {
      return Kind.CONFIGURED;
    }
  }

  /** Every later grant has a token above the floor. */
  record TokenFloorRaised(long tokenFloor) implements CommandResult {
    @Override
    public Kind kind() {
      return Kind.TOKEN_FLOOR_RAISED;
    }
  }

  /** The session ended, and all its holds with it. */
  record SessionExpired(long session, SessionEnd reason) implements Refusal {
    @Override
    public Why why() {
      return Why.SESSION_EXPIRED;
    }
  }

  /** No such session is open, and none of this id is remembered to have ended. */
  record UnknownSession(long session) implements Refusal {
    @Override
    public Why why() {
      return Why.UNKNOWN_SESSION;
    }
  }

  /** The leader decided this in another term than that of the entry. */
  record StaleTerm(long judgedIn, long entryTerm) implements Refusal {
    @Override
    public Why why() {
      return Why.STALE_TERM;
    }
  }

  /** The session no longer remembers this request, and will not run it a second time. */
  record RequestTooOld(RequestId request, long acknowledgedBelow) implements Refusal {
    @Override
    public Why why() {
      return Why.REQUEST_TOO_OLD;
    }
  }

  /** The id belongs to an earlier and different request of the session. */
  record RequestIdReused(RequestId request) implements Refusal {
    @Override
    public Why why() {
      return Why.REQUEST_ID_REUSED;
    }
  }

  /** No request of this id waits, and no answer to it is remembered. */
  record NoSuchWait(RequestId request) implements Refusal {
    @Override
    public Why why() {
      return Why.NO_SUCH_WAIT;
    }
  }

  /**
   * This session does not hold the lock with this token; says who does.
   *
   * @param token the token in the request
   * @param holders the first {@link #HOLDERS_MAX} of them
   */
  record NotHolder(LockName lock, FencingToken token, List<Holder> holders, int holderCount)
      implements Refusal, NamesLock {
    public NotHolder {
      holders = List.copyOf(holders);
    }

    @Override
    public Why why() {
      return Why.NOT_HOLDER;
    }
  }

  /** A bound would be passed; {@code field} is a {@link Limit#field()} or {@link #JOBS}. */
  record LimitExceeded(String field, long value, long limit) implements Refusal {
    /** The field if a new job would reach into the reserve. */
    public static final String JOBS = "jobs";

    @Override
    public Why why() {
      return Why.LIMIT_EXCEEDED;
    }
  }

  /** The semaphore has another limit than the request says. */
  record LimitMismatch(LockName lock, int limitInForce, int limitAsked)
      implements Refusal, NamesLock {
    @Override
    public Why why() {
      return Why.LIMIT_MISMATCH;
    }
  }

  /** The lock is of the other kind. */
  record KindMismatch(LockName lock, LockKind kindInForce) implements Refusal, NamesLock {
    @Override
    public Why why() {
      return Why.KIND_MISMATCH;
    }
  }

  /**
   * The owner holds the lock already in another way than it asks for or needs; it must release it
   * first.
   */
  record HeldOtherwise(LockName lock, FencingToken token, AcquireMode held)
      implements Refusal, NamesLock {
    @Override
    public Why why() {
      return Why.HELD_OTHERWISE;
    }
  }

  /** The owner already holds some of the locks, but not all; this is one of them. */
  record PartlyHeld(LockName lock, FencingToken token) implements Refusal {
    @Override
    public Why why() {
      return Why.PARTLY_HELD;
    }
  }

  /**
   * Waiting would close a cycle in which each waits for the next for ever. The first link is the
   * request itself.
   *
   * @param cycle the first {@link #CYCLE_MAX} links
   */
  record Deadlock(List<WaitLink> cycle) implements Refusal {
    public Deadlock {
      cycle = List.copyOf(cycle);
    }

    @Override
    public Why why() {
      return Why.DEADLOCK;
    }
  }

  /** {@code owner} of {@code session} waits for the next of the cycle because of {@code lock}. */
  record WaitLink(long session, String owner, LockName lock) {}

  /** The lock cannot be forgotten while it is held or waited for, nor reset while a period runs. */
  record InUse(LockName lock, int holders, int waiters) implements Refusal {
    @Override
    public Why why() {
      return Why.IN_USE;
    }
  }

  /** The lock cannot be forgotten while it has a record of periods. */
  record HasJob(LockName lock) implements Refusal {
    @Override
    public Why why() {
      return Why.HAS_JOB;
    }
  }

  /** The bytes are no command this version knows; {@code problem} says where and why. */
  record Malformed(String problem) implements Refusal {
    @Override
    public Why why() {
      return Why.MALFORMED;
    }
  }
}
