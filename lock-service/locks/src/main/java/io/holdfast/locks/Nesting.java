package io.holdfast.locks;

import io.holdfast.api.CandidateWaiter;
import io.holdfast.api.JobWaiter;
import io.holdfast.locks.command.LockName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Searches one state for the multi-locks that wait for the sender of a request. */
final class Nesting {
  /** Bounds all searches together. A request whose nesting they miss counts as undeclared. */
  private static final int STEPS_MAX = 200_000;

  private final LockStateMachine machine;
  private final Map<SessionRecord, List<Hold>> relevantHolds = new LinkedHashMap<>();
  long steps;

  Nesting(LockStateMachine machine) {
    this.machine = machine;
  }

  /**
   * Whether the request, or a multi-lock that waits for it, was queued at this place or earlier.
   *
   * @param assumed whether a lock is nested in another of its session, if either has no waiter
   */
  boolean mayPass(Wait request, long place, BiPredicate<LockName, LockName> assumed) {
    if (request.queuedAt <= place) {
      return true;
    }
    Deque<QueueEntry> waiting = new ArrayDeque<>(List.of(request.entries[0]));
    Set<LockRecord> searched = new LinkedHashSet<>();
    for (QueueEntry it = waiting.poll(); it != null && steps++ < STEPS_MAX; it = waiting.poll()) {
      if (it.wait.canBeOvertaken() && it.wait.queuedAt <= place) {
        return true;
      }
      for (Hold hold : enclosingHolds(it.wait, assumed)) {
        if (hold.lock.firstWaiter != null && searched.add(hold.lock)) {
          waiting.add(hold.lock.firstWaiter);
        }
      }
      if (it.next != null && !(it.wait == request && request.canBeOvertaken())) {
        waiting.add(it.next);
      }
    }
    return false;
  }

  private List<Hold> enclosingHolds(Wait wait, BiPredicate<LockName, LockName> assumed) {
    List<Hold> enclosing = new ArrayList<>();
    String waiter = threadOf(wait.requester.actor());
    long outer = JobWaiter.enclosingSession(waiter);
    for (SessionRecord session = wait.requester.session(); session != null; ) {
      for (Hold hold : relevantHolds.computeIfAbsent(session, this::awaitedOrOfJob)) {
        steps++;
        if (JobWaiter.isJob(hold.actor)) {
          outer = JobWaiter.enclosingSession(hold.actor);
          enclosing.add(hold);
        } else if (session != wait.requester.session()
            || wait.using.contains(hold.ref())
            || ((waiter == null || threadOf(hold.actor) == null)
                ? assumed.test(wait.entries[0].lock.name, hold.lock.name)
                : waiter.equals(hold.actor))) {
          enclosing.add(hold);
        }
      }
      session = outer < session.id ? machine.sessionRecord(outer) : null;
    }
    return enclosing;
  }

  private static @Nullable String threadOf(@Nullable String actor) {
    return CandidateWaiter.isCandidate(actor) ? null : actor;
  }

  private List<Hold> awaitedOrOfJob(SessionRecord session) {
    steps += session.holdCount;
    List<Hold> holds = new ArrayList<>();
    for (Hold hold = session.firstHold; hold != null; hold = hold.nextOfSession) {
      if (hold.lock.waiterCount > 0 || JobWaiter.isJob(hold.actor)) {
        holds.add(hold);
      }
    }
    return holds;
  }
}
