package io.holdfast.locks;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.FencingToken;
import io.holdfast.api.Holder;
import io.holdfast.api.LockMode;
import io.holdfast.api.Waiter;
import io.holdfast.locks.command.LockKind;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.view.LockView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The state of one lock. Holders and queue are linked lists, so that leaving them is one step. */
final class LockRecord {
  private static final int LOOKED_THROUGH_MAX = 16;

  /** A try behind more waiters than this does not wait for a recall. */
  private static final int RECALL_QUEUE_MAX = 256;

  final LockName name;

  /** 0 for a read-write lock. */
  int semaphoreLimit;

  /** Whether {@link Resizing} set the limit, rather than the first acquire. */
  boolean resized;

  /** Null until a period is granted. Only {@link JobTable} sets it. */
  @Nullable Job job;

  long lastToken;
  long changedAt;
  @Nullable Hold firstHold;
  @Nullable Hold lastHold;
  int holdCount;
  int cachedCount;

  /** Holds by token, used once there are too many to search. */
  private @Nullable Map<Long, Hold> byToken;

  int permitsOut;
  @Nullable QueueEntry firstWaiter;
  @Nullable QueueEntry lastWaiter;
  int waiterCount;

  /** Neighbours in the list of idle locks, the least recently used first. */
  @Nullable LockRecord previousIdle;

  @Nullable LockRecord nextIdle;
  boolean inIdleList;

  /** Whether the command being applied changed it. */
  boolean changing;

  boolean forgotten;

  /** The latest snapshot view that no longer needs the old state of this lock. */
  int settledForView;

  LockRecord(LockName name, int semaphoreLimit, long lastToken) {
    this.name = name;
    this.semaphoreLimit = semaphoreLimit;
    this.lastToken = lastToken;
  }

  LockKind kind() {
    return semaphoreLimit > 0 ? LockKind.SEMAPHORE : LockKind.READ_WRITE;
  }

  boolean isIdle() {
    return holdCount == 0 && waiterCount == 0;
  }

  /** Whether it may be forgotten to make room. That would undo a resize, or reopen a period. */
  boolean isEvictable() {
    return isIdle() && !resized && job == null;
  }

  /** Whether an acquire may name this limit. */
  boolean acceptsLimitOf(AcquireMode mode) {
    return resized
        ? mode.limit() > 0 && mode.permits() <= semaphoreLimit
        : mode.limit() == semaphoreLimit;
  }

  /** The mode with the limit in force, or with its own permits if it has more than that. */
  AcquireMode inForce(AcquireMode mode) {
    return resized
        ? AcquireMode.semaphore(Math.max(semaphoreLimit, mode.permits()), mode.permits())
        : mode;
  }

  /** Whether the holders leave room, regardless of the queue. */
  boolean fits(AcquireMode wanted) {
    return switch (wanted.lockMode()) {
      case EXCLUSIVE -> firstHold == null;
      case SHARED -> firstHold == null || firstHold.mode.lockMode() == LockMode.SHARED;
      case SEMAPHORE -> wanted.permits() <= semaphoreLimit - permitsOut;
    };
  }

  /**
   * Whether a new request may be granted once the cached holds are released and the tries in the
   * queue have ended. Those tries began earlier, so they end before its own wait for a recall does.
   */
  boolean fitsAfterRecall(AcquireMode wanted, Rules rules) {
    boolean outwaitsTries = rules.looksPastTries();
    boolean fitsNow = outwaitsTries && fits(wanted);
    boolean allCached = cachedCount > 0 && cachedCount == holdCount;
    if (!(fitsNow || allCached) || waiterCount > RECALL_QUEUE_MAX) {
      return false;
    }
    for (QueueEntry entry = firstWaiter; entry != null; entry = entry.next) {
      boolean shares =
          allCached && !wanted.lockMode().isAlone() && !entry.mode.lockMode().isAlone();
      // A try of this lock alone gets it by the very recall that the new request would need.
      boolean mayFail =
          outwaitsTries && entry.wait.trying && (fitsNow || entry.wait.entries.length > 1);
      if (!shares && !mayFail) {
        return false;
      }
    }
    return true;
  }

  void addHold(Hold hold) {
    hold.previousOfLock = lastHold;
    if (lastHold == null) {
      firstHold = hold;
    } else {
      lastHold.nextOfLock = hold;
    }
    lastHold = hold;
    holdCount++;
    if (byToken != null) {
      byToken.put(hold.token, hold);
    } else if (holdCount > LOOKED_THROUGH_MAX) {
      byToken = new LinkedHashMap<>();
      for (Hold each = firstHold; each != null; each = each.nextOfLock) {
        byToken.put(each.token, each);
      }
    }
    permitsOut += hold.mode.permits();
  }

  void removeHold(Hold hold) {
    if (hold.previousOfLock == null) {
      firstHold = hold.nextOfLock;
    } else {
      hold.previousOfLock.nextOfLock = hold.nextOfLock;
    }
    if (hold.nextOfLock == null) {
      lastHold = hold.previousOfLock;
    } else {
      hold.nextOfLock.previousOfLock = hold.previousOfLock;
    }
    hold.previousOfLock = null;
    hold.nextOfLock = null;
    holdCount--;
    if (byToken != null) {
      byToken.remove(hold.token);
      byToken = holdCount == 0 ? null : byToken;
    }
    permitsOut -= hold.mode.permits();
  }

  void addWaiter(QueueEntry entry) {
    entry.previous = lastWaiter;
    if (lastWaiter == null) {
      firstWaiter = entry;
    } else {
      lastWaiter.next = entry;
    }
    lastWaiter = entry;
    waiterCount++;
  }

  void removeWaiter(QueueEntry entry) {
    if (entry.previous == null) {
      firstWaiter = entry.next;
    } else {
      entry.previous.next = entry.next;
    }
    if (entry.next == null) {
      lastWaiter = entry.previous;
    } else {
      entry.next.previous = entry.previous;
    }
    entry.previous = null;
    entry.next = null;
    waiterCount--;
  }

  @Nullable Hold holdOf(FencingToken token) {
    if (byToken != null) {
      return byToken.get(token.value());
    }
    Hold hold = firstHold;
    while (hold != null && hold.token != token.value()) {
      hold = hold.nextOfLock;
    }
    return hold;
  }

  /** The hold of (session, owner), looked for in the shorter of the two lists it is in. */
  @Nullable Hold holdOf(Requester requester) {
    if (requester.session().actor(requester.actor()) == null) {
      return null;
    }
    if (holdCount <= requester.session().holdCount) {
      for (Hold hold = firstHold; hold != null; hold = hold.nextOfLock) {
        if (hold.isOf(requester.session(), requester.owner())) {
          return hold;
        }
      }
      return null;
    }
    for (Hold hold = requester.session().firstHold; hold != null; hold = hold.nextOfSession) {
      if (hold.lock == this && hold.owner.equals(requester.owner())) {
        return hold;
      }
    }
    return null;
  }

  List<Holder> holders(int max) {
    List<Holder> holders = new ArrayList<>(Math.min(max, holdCount));
    for (Hold hold = firstHold; hold != null && holders.size() < max; hold = hold.nextOfLock) {
      holders.add(hold.view());
    }
    return holders;
  }

  LockView view() {
    return view(LockView.LISTED_MAX);
  }

  /** With at most so many holders and as many waiters. */
  LockView view(int listed) {
    List<Waiter> waiters = new ArrayList<>(Math.min(listed, waiterCount));
    for (QueueEntry entry = firstWaiter;
        entry != null && waiters.size() < listed;
        entry = entry.next) {
      waiters.add(entry.view());
    }
    return new LockView(
        name,
        kind(),
        semaphoreLimit,
        lastToken,
        holders(listed),
        holdCount,
        waiters,
        waiterCount,
        firstHold == null ? Optional.empty() : Optional.ofNullable(firstHold.value),
        changedAt);
  }
}
