package io.holdfast.locks;

import io.holdfast.api.Feature;
import io.holdfast.api.FencingToken;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.view.HoldView;
import io.holdfast.locks.view.LockList;
import io.holdfast.locks.view.LockView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads locks, their holders and their queues. */
public final class LockQueries {
  private final ApplyStep step;

  LockQueries(ApplyStep step) {
    this.step = step;
  }

  /** The lock, if it is remembered. */
  public Optional<LockView> find(LockName name) {
    return Optional.ofNullable(step.state().locks.get(name)).map(LockRecord::view);
  }

  /** The answer to the forced release with this nonce, as long as it is remembered. */
  public Optional<CommandResult.ForceReleased> forcedBefore(String nonce) {
    return step.state().adminAnswers.get(nonce) instanceof CommandResult.ForceReleased answer
        ? Optional.of(answer)
        : Optional.empty();
  }

  /**
   * Remembered locks in the order of names.
   *
   * @param prefix what names must begin with; empty for all
   * @param after only names after this one, which need not exist; empty for the beginning
   * @param max 1 to {@link LockList#QUERY_MAX}
   */
  public LockList list(String prefix, String after, int max) {
    LockRanking.requireMax(max);
    return new LockRanking(step.state()).named(prefix, after, max);
  }

  /**
   * Locks with a queue, the longest queue first.
   *
   * @param prefix as in {@link #list}, like {@code max}
   */
  public LockList longestQueues(String prefix, int max) {
    LockRanking.requireMax(max);
    return new LockRanking(step.state()).longestQueues(prefix, max);
  }

  /**
   * The log index of the oldest grant that has waiters behind it. Leaders of elections and runs of
   * periods are left out: they are meant to keep their locks while standbys wait.
   */
  public OptionalLong oldestContendedGrant() {
    return new LockRanking(step.state()).oldestContendedGrant();
  }

  /**
   * Held locks, the oldest hold first.
   *
   * @param prefix as in {@link #list}, like {@code max}
   */
  public LockList longestHeld(String prefix, int max) {
    LockRanking.requireMax(max);
    return new LockRanking(step.state()).longestHeld(prefix, max);
  }

  /** How the client of a kept hold described itself; empty if that is not known. */
  public String keptBy(HoldRef ref) {
    LockRecord lock = step.state().locks.get(ref.lock());
    Hold hold = lock == null ? null : lock.holdOf(ref.token());
    return hold != null && hold.session.isKeeper() ? hold.session.metadata : "";
  }

  /** The longest delay, in full, of the lock's revoked holds; 0 if it has none. */
  public long delayMillis(LockName name) {
    LockRecord lock = step.state().locks.get(name);
    long longest = 0;
    for (Hold hold = lock == null ? null : lock.firstHold; hold != null; hold = hold.nextOfLock) {
      longest = Math.max(longest, hold.revoked ? hold.endsAfterMillis : 0);
    }
    return longest;
  }

  /** Whether the token is that of a current holder of the lock. */
  public boolean isCurrent(LockName name, FencingToken token) {
    LockRecord lock = step.state().locks.get(name);
    Hold hold = lock == null ? null : lock.holdOf(token);
    return hold != null && !hold.session.isKeeper();
  }

  /** Whether this hold exists, is cached and is not recalled. */
  public boolean mayCache(LockName name, FencingToken token) {
    LockRecord lock = step.state().cachedCount == 0 ? null : step.state().locks.get(name);
    Hold hold = lock == null ? null : lock.holdOf(token);
    return hold != null && hold.cached && !hold.isRecalled();
  }

  /** Whether the lock has a cached hold. */
  public boolean isCached(LockName name) {
    LockRecord lock = step.state().cachedCount == 0 ? null : step.state().locks.get(name);
    return lock != null && lock.cachedCount > 0;
  }

  /** The number of cached holds. */
  public int cachedHolds() {
    return step.state().cachedCount;
  }

  /** The cached holds of a lock, if a request waits for it. */
  public List<HoldView> recalled(LockName name) {
    LockRecord lock = step.state().cachedCount == 0 ? null : step.state().locks.get(name);
    return lock == null || lock.cachedCount == 0
        ? List.of()
        : recalled(lock.firstHold, hold -> hold.nextOfLock);
  }

  static List<HoldView> recalled(@Nullable Hold first, Function<Hold, @Nullable Hold> next) {
    List<HoldView> found = new ArrayList<>();
    for (Hold hold = first; hold != null; hold = next.apply(hold)) {
      if (hold.isRecalled()) {
        found.add(new HoldView(hold.lock.name, hold.view()));
      }
    }
    return found;
  }

  /**
   * For an acquire that was refused as a deadlock: the shortest time limit such that the end of all
   * waits with at most this limit lets it proceed. It is 1 if the cycle has ended since, and {@link
   * Command#WAIT_FOR_EVER} if no limit ends it. Without {@link Feature#OVERTAKING} it is 0, because
   * the cycle may be false.
   */
  public long cycleWaitMillis(Command refused) {
    return step.state().rules.overtakesMultiLocks() ? CycleWait.millis(step.state(), refused) : 0;
  }

  /** Whether a new exclusive request would have to wait for the lock. */
  public boolean isTaken(LockName name) {
    LockRecord lock = step.state().locks.get(name);
    return lock != null && !lock.isIdle();
  }
}
