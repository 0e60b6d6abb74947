package io.holdfast.chaos.sim;

import io.holdfast.chaos.sim.Ledger.Asked;
import io.holdfast.chaos.sim.Ledger.Entry;
import io.holdfast.chaos.sim.Ledger.Stake;
import io.holdfast.locks.CommandResult;
import io.holdfast.locks.LockName;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The log refuses a request as a deadlock only if its wait would close a cycle. */
final class DeadlockCheck implements Ledger.Listener {
  private final SimWorld world;
  private final LockTruth truth;

  DeadlockCheck(SimWorld world, LockTruth truth) {
    this.world = world;
    this.truth = truth;
  }

  @Override
  public void applied(Entry entry) {
    if (entry.result() instanceof CommandResult.Deadlock refusal) {
      Asked asked = Asked.by(entry.command()).orElseThrow();
      if (truth.follows(asked.items().get(0).lock())) {
        world.coverage().mark("deadlock: refused by the log");
        if (!closesCycle(asked) && !closesCycleByUsing(asked)) {
          world.violate("deadlock", entry.command() + " closes no cycle, and gets " + refusal);
        }
      }
    }
  }

  /** Follows all that the request would wait for, until it comes to its own thread. */
  private boolean closesCycle(Asked asked) {
    List<Stake> reached = new ArrayList<>();
    asked.items().forEach(item -> addAhead(item.lock(), Long.MAX_VALUE, reached));
    return reaches(reached, blocker -> mayBelongTo(blocker, asked));
  }

  /**
   * A request also claims the cached holds in its {@code using} for its thread. That closes a cycle
   * if another wait of the thread depends on one of them.
   */
  private boolean closesCycleByUsing(Asked asked) {
    List<Stake> reached = new ArrayList<>();
    for (Stake wait : truth.ledger().open()) {
      if (!wait.isHold() && isSameThread(wait.asked, asked)) {
        addAhead(wait.lock, wait.index, reached);
      }
    }
    return reaches(reached, blocker -> isUsedBy(blocker, asked));
  }

  private static boolean isUsedBy(Stake stake, Asked asked) {
    return stake.cached
        && stake.session.id() == asked.session()
        && asked.using().stream()
            .anyMatch(it -> it.lock().equals(stake.lock) && it.token().value() == stake.token);
  }

  private boolean reaches(List<Stake> reached, Predicate<Stake> goal) {
    for (int at = 0; at < reached.size(); at++) {
      Stake blocker = reached.get(at);
      if (goal.test(blocker)) {
        return true;
      }
      for (Stake wait : truth.ledger().open()) {
        if (!wait.isHold() && mayBelongTo(blocker, wait.asked)) {
          addAhead(wait.lock, wait.index, reached);
        }
      }
    }
    return false;
  }

  /** A kept lock waits for no thread. */
  private void addAhead(LockName lock, long queuedAt, List<Stake> reached) {
    for (Stake stake : truth.ledger().open()) {
      boolean ahead = stake.isHold() ? !stake.isKept() : stake.index < queuedAt;
      if (ahead && stake.lock.equals(lock) && !reached.contains(stake)) {
        reached.add(stake);
      }
    }
  }

  /** Any thread of its session may be using a cached hold. */
  private static boolean mayBelongTo(Stake stake, Asked thread) {
    return stake.cached
        ? stake.session.id() == thread.session()
        : isSameThread(stake.asked, thread);
  }

  private static boolean isSameThread(Asked one, Asked other) {
    String actor = one.actor();
    return one.session() == other.session()
        && (actor == null ? one.id().equals(other.id()) : actor.equals(other.actor()));
  }
}
