package io.holdfast.locks.command;

import io.holdfast.api.FencingToken;
import io.holdfast.api.Holder;
import io.holdfast.api.RequestId;
import io.holdfast.api.SessionEnd;
import io.holdfast.api.Skip;
import io.holdfast.api.WaitEnd;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Something that happened in an apply step; {@code index} is the entry's. Every peer that applies
 * the entry produces the same events in the same order.
 */
public sealed interface LockEvent {
  /** Which event this is, for an exhaustive switch. */
  Kind kind();

  /** The kinds of event. */
  enum Kind {
    SESSION_OPENED,
    SESSION_ENDED,
    GRANTED,
    WAIT_GRANTED,
    QUEUED,
    HOLD_TIMED,
    WAIT_ENDED,
    FREED,
    VALUE_CHANGED,
    LOCK_FORGOTTEN,
    EVENTS_LOST
  }

  /** Index of the entry that caused it. */
  long index();

  /** A session was opened. */
  record SessionOpened(long index, long session, long ttlMillis) implements LockEvent {
    @Override
    public Kind kind() {
      return Kind.SESSION_OPENED;
    }
  }

  /** A session ended. The events for its waits and holds come first. */
  record SessionEnded(long index, long session, SessionEnd reason) implements LockEvent {
    @Override
    public Kind kind() {
      return Kind.SESSION_ENDED;
    }
  }

  /**
   * A lock was granted.
   *
   * @param waited whether the request had been told to wait
   */
  record Granted(
      long index, RequestRef request, Holder holder, LockName lock, boolean waited, Client client)
      implements LockEvent {

    @Override
    public Kind kind() {
      return Kind.GRANTED;
    }
  }

  /**
   * A request that waited has its final answer, a {@link CommandResult.Granted} or {@link
   * CommandResult.GrantedAll}; comes after the {@link Granted} events of its locks.
   */
  record WaitGranted(long index, RequestRef request, CommandResult answer) implements LockEvent {
    @Override
    public Kind kind() {
      return Kind.WAIT_GRANTED;
    }
  }

  /**
   * A request joined the queue of a lock; one event for each of its locks.
   *
   * @param waitMillis how long it may wait, as {@link Command.Acquire#waitMillis} says
   */
  record Queued(
      long index, RequestRef request, String owner, LockName lock, int position, long waitMillis)
      implements LockEvent {
    @Override
    public Kind kind() {
      return Kind.QUEUED;
    }
  }

  /**
   * A wait ended without a grant; {@code locks} in the order of names.
   *
   * @param skip its answer if it named a period, unless it was withdrawn or its session has ended
   */
  record WaitEnded(
      long index,
      RequestRef request,
      String owner,
      List<LockName> locks,
      WaitEnd reason,
      @Nullable Skip skip)
      implements LockEvent {

    public WaitEnded {
      locks = List.copyOf(locks);
    }

    @Override
    public Kind kind() {
      return Kind.WAIT_ENDED;
    }
  }

  /**
   * A holder lost or released a lock. If a revoked hold keeps the lock, a {@link HoldTimed}
   * follows, and a second event of this kind when the delay ends.
   */
  record Freed(long index, LockName lock, Holder holder, FreeCause cause, Client client)
      implements LockEvent {

    @Override
    public Kind kind() {
      return Kind.FREED;
    }
  }

  /**
   * A hold began that ends by itself, or its holder is done and the lock stays taken for a time.
   *
   * @param releasedAtMaxHold whether its client released it because the maximum hold time was over
   */
  record HoldTimed(long index, TimedHold hold, boolean releasedAtMaxHold) implements LockEvent {
    public HoldTimed(long index, TimedHold hold) {
      this(index, hold, false);
    }

    @Override
    public Kind kind() {
      return Kind.HOLD_TIMED;
    }
  }

  /** Why a holder no longer holds. */
  enum FreeCause {
    /** It released the lock, and the time for which the lock was to stay taken, if any, is over. */
    RELEASED,
    /** Its client released the lock because the maximum hold time was over. */
    RELEASED_AT_MAX_HOLD,
    /** It held the lock for as long as its acquire allowed. */
    HOLD_EXPIRED,
    /** Its session expired. */
    EXPIRED,
    /** Its session was closed. */
    CLOSED,
    /** An administrator released the lock. */
    FORCED,
    /**
     * Another client ended its session. Below the level that has delays, that is {@link #CLOSED}.
     */
    SESSION_REVOKED,
    /** It was revoked earlier, by force or with its session, and kept the lock so far. */
    DELAY_ENDED
  }

  /** The value of a lock was set, or ended with the hold that had set it (then empty). */
  record ValueChanged(long index, LockName lock, FencingToken token, Optional<LockValue> value)
      implements LockEvent {
    @Override
    public Kind kind() {
      return Kind.VALUE_CHANGED;
    }
  }

  /** The record of an idle lock was dropped, on request or to make room for another. */
  record LockForgotten(long index, LockName lock, long lastToken) implements LockEvent {
    @Override
    public Kind kind() {
      return Kind.LOCK_FORGOTTEN;
    }
  }

  /**
   * Earlier events were dropped because they were not drained. Readers must read the state again.
   */
  record EventsLost(long index) implements LockEvent {
    @Override
    public Kind kind() {
      return Kind.EVENTS_LOST;
    }
  }

  /**
   * Whose hold it is. The event carries that, because the session may end in the same entry.
   *
   * @param description how the client describes itself
   * @param principal empty if clients need no credentials, and for a kept lock
   * @param address empty if it has a principal, or if that is not known
   */
  record Client(String description, String principal, String address) {
    public static final Client UNKNOWN = new Client("", "", "");
  }

  /** A request of a session. */
  record RequestRef(long session, RequestId id) implements Comparable<RequestRef> {
    @Override
    public int compareTo(RequestRef other) {
      int bySession = Long.compare(session, other.session);
      return bySession != 0 ? bySession : RequestId.compare(id, other.id);
    }
  }
}
