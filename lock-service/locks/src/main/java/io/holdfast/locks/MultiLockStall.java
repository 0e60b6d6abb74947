package io.holdfast.locks;

import io.holdfast.locks.command.LockName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A request for an available lock that is queued behind a multi-lock, while the multi-lock waits
 * for another lock of the request's own session. If the request is nested in that hold, nothing
 * moves until the {@link OvertakingPolicy} lets it pass.
 *
 * @param queuedAt the index at which the request was queued
 */
public record MultiLockStall(long session, LockName wanted, LockName held, long queuedAt) {
  /** Bounds the queue entries and holds that one search visits. */
  private static final int STEPS_MAX = 20_000;

  /** The stall that began first, among those that a bounded search finds. */
  public static Optional<MultiLockStall> oldestIn(LockStateMachine machine) {
    Search search = new Search();
    Set<LockRecord> searched = new LinkedHashSet<>();
    for (Wait multi : machine.multiLocks().values()) {
      for (QueueEntry entry : multi.entries) {
        if (search.steps++ >= STEPS_MAX) {
          return search.oldest();
        }
        if (entry.next != null && searched.add(entry.lock)) {
          search.queueOf(entry.lock);
        }
      }
    }
    return search.oldest();
  }

  private static final class Search {
    final List<MultiLockStall> found = new ArrayList<>();
    int steps;

    void queueOf(LockRecord lock) {
      Map<SessionRecord, LockName> awaited = new LinkedHashMap<>();
      for (QueueEntry it = lock.firstWaiter; it != null && steps < STEPS_MAX; it = it.next) {
        Wait wait = it.wait;
        steps += wait.entries.length;
        LockName held = awaited.get(wait.requester.session());
        if (held != null && List.of(wait.entries).stream().allMatch(e -> e.lock.fits(e.mode))) {
          found.add(
              new MultiLockStall(wait.requester.session().id, lock.name, held, wait.queuedAt));
          return;
        }
        if (wait.canBeOvertaken()) {
          addHolders(wait, lock, awaited);
        } else if (!lock.fits(it.mode)) {
          return; // The rest would wait without any multi-lock, too.
        }
      }
    }

    private void addHolders(Wait multi, LockRecord except, Map<SessionRecord, LockName> awaited) {
      for (QueueEntry entry : multi.entries) {
        if (entry.lock != except && !entry.lock.fits(entry.mode)) {
          for (Hold hold = entry.lock.firstHold; hold != null; hold = hold.nextOfLock) {
            steps++;
            awaited.putIfAbsent(hold.session, entry.lock.name);
          }
        }
      }
    }

    Optional<MultiLockStall> oldest() {
      return found.stream().min(Comparator.comparingLong(MultiLockStall::queuedAt));
    }
  }
}
