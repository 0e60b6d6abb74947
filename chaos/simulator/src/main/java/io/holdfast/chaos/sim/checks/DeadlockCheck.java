package io.holdfast.chaos.sim.checks;

import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.Ledger.Asked;
import io.holdfast.chaos.sim.cluster.Ledger.Entry;
import io.holdfast.chaos.sim.cluster.Ledger.Stake;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.LockName;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The log refuses a request as a deadlock only if its wait would close a cycle, and never contains
 * a cycle that is certain. The first half counts every doubtful dependency, the second none.
 */
final class DeadlockCheck implements Ledger.Listener {
  private final SimWorld world;
  private final Ledger ledger;

  /**
   * Waits whose thread was granted another wait, in a race between a multi-lock and its overtakers.
   */
  private final Set<Stake> unsearched = new HashSet<>();

  private boolean changed;

  DeadlockCheck(SimWorld world, Ledger ledger) {
    this.world = world;
    this.ledger = ledger;
  }

  @Override
  public void began(Stake stake, Entry entry) {
    changed = true;
    if (stake.isHold()
        && (stake.asked.isMultiLock() || entry.command() instanceof Command.Overtake)) {
      ledger.open().stream()
          .filter(it -> blocks(it) && isSameThread(it.asked, stake.asked))
          .forEach(unsearched::add);
    }
  }

  @Override
  public void applied(Entry entry) {
    if (changed) {
      changed = false;
      checkNoCycle(entry);
    }
    // A cancellation repeats the response to its acquire.
    if (entry.result() instanceof CommandResult.Deadlock
        && !(entry.command() instanceof Command.CancelWait)) {
      Asked asked = Asked.by(entry.command()).orElseThrow();
      if (ledger.follows(asked.items().get(0).lock())) {
        world.coverage().mark("deadlock: refused by the log");
        if (!closesCycle(asked) && !closesCycleByUsing(asked)) {
          judgeWithoutNewCycle(asked, entry);
        }
      }
    }
  }

  /** A thread that already is on a cycle that the search had missed may be told now. */
  private void judgeWithoutNewCycle(Asked asked, Entry entry) {
    List<Stake> reached = new ArrayList<>();
    for (Stake wait : ledger.open()) {
      if (blocks(wait) && isSameThread(wait.asked, asked)) {
        addAhead(wait.lock, wait.index, reached);
      }
    }
    if (ledger.open().stream().anyMatch(unsearched::contains)
        && reaches(reached, blocker -> mayBelongTo(blocker, asked))) {
      world.coverage().exempt("deadlock: reported to a later request of the thread");
    } else {
      world.violate("deadlock", entry.command() + " closes no cycle, and gets " + entry.result());
    }
  }

  /** A try is queued only for a recall, and holds up nothing. */
  private static boolean blocks(Stake stake) {
    return !stake.isHold() && stake.asked.waitMillis() != Command.NO_WAIT;
  }

  private boolean canBeOvertaken(Stake wait) {
    return blocks(wait) && wait.asked.isMultiLock();
  }

  private void checkNoCycle(Entry entry) {
    List<Stake> stuck = new ArrayList<>(ledger.open());
    stuck.removeIf(it -> !blocks(it));
    keepStuck(stuck);
    if (stuck.isEmpty()) {
      return;
    }
    stuck.removeAll(unsearched);
    keepStuck(stuck);
    if (stuck.isEmpty()) {
      world.coverage().exempt("deadlock: cycle closed by a grant");
    } else {
      world.violate("deadlock", "after " + entry.command() + ", a cycle is queued: " + stuck);
    }
  }

  /** Removes the waits that depend on none of the others, until all that remain do. */
  private void keepStuck(List<Stake> waits) {
    boolean freed = true;
    while (freed) {
      List<Stake> before = List.copyOf(waits);
      freed = waits.removeIf(wait -> before.stream().noneMatch(other -> dependsOn(wait, other)));
    }
  }

  /** Whether the wait is not granted before the other one has ended. */
  private boolean dependsOn(Stake wait, Stake other) {
    for (Stake between : ledger.open()) {
      boolean ahead =
          blocks(between)
              && !canBeOvertaken(between)
              && between.lock.equals(wait.lock)
              && between.index < wait.index;
      if (ahead
          ? between.index == other.index
          : excludes(between, wait) && outlasts(between, other)) {
        return true;
      }
    }
    return false;
  }

  private static boolean excludes(Stake hold, Stake wait) {
    return hold.isHold()
        && !hold.isKept()
        && hold.lock.equals(wait.lock)
        && (hold.mode.lockMode().isAlone() || wait.mode.lockMode().isAlone());
  }

  /** Whether the hold is not released before the wait ends. */
  private static boolean outlasts(Stake hold, Stake wait) {
    return blocks(wait)
        && (hold.cached
            ? isUsedBy(hold, wait.asked)
            : hold.asked.actor() != null && isSameThread(hold.asked, wait.asked));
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
    for (Stake wait : ledger.open()) {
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
      for (Stake wait : ledger.open()) {
        if (!wait.isHold() && mayBelongTo(blocker, wait.asked)) {
          addAhead(wait.lock, wait.index, reached);
        }
      }
    }
    return false;
  }

  /** A kept lock waits for no thread. */
  private void addAhead(LockName lock, long queuedAt, List<Stake> reached) {
    for (Stake stake : ledger.open()) {
      boolean ahead =
          stake.isHold() ? !stake.isKept() : stake.index < queuedAt && !canBeOvertaken(stake);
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
