package io.holdfast.checker.search;

import java.util.Arrays;

/**
 * Keeps a search from branching on writes that nobody observes. An update is tried only when it
 * returns or an open operation may need it. An open update becomes <i>covered</i> as soon as it
 * could take effect unnoticed; it can then still be placed, but need not be.
 *
 * <p>An operation is open if it is not placed and was invoked before the {@code bound}, the next
 * return.
 *
 * @param <S> type of the model's states
 */
final class Covering<S> {
  private final Problem<S> problem;
  private final Overwrites<S> overwrites;

  /** The search's two rings of operations that are not placed; only read here. */
  private final int[] next;

  private final int requiredEnd;
  private final int optionalEnd;

  /** When each operation was covered; {@link Trail#NO_EFFECT} if it is not. */
  private final int[] moments;

  /** The covered operations, the latest last. */
  private final int[] covered;

  private int count;

  Covering(Problem<S> problem, Overwrites<S> overwrites, int[] next) {
    this.problem = problem;
    this.overwrites = overwrites;
    this.next = next;
    requiredEnd = problem.source.length;
    optionalEnd = requiredEnd + 1;
    moments = new int[problem.source.length];
    Arrays.fill(moments, Trail.NO_EFFECT);
    covered = new int[problem.required];
  }

  /** How many operations were covered so far. */
  int count() {
    return count;
  }

  /** The operation that was covered after so many others. */
  int covered(int place) {
    return covered[place];
  }

  int moment(int operation) {
    return moments[operation];
  }

  /** Uncovers all but the first so many. */
  void restore(int kept) {
    while (count > kept) {
      moments[covered[--count]] = Trail.NO_EFFECT;
    }
  }

  /** Whether the operation must still take effect. */
  boolean isOwed(int operation) {
    return !problem.doubtful[operation] && moments[operation] == Trail.NO_EFFECT;
  }

  /** Whether there is a reason to place the operation now. Without one it can be placed later. */
  boolean isNeeded(int update, int returning, int bound) {
    if (problem.readOnly[update] || isSuperfluous(update)) {
      return false;
    }
    return update == returning
        || anyOpenNeeds(requiredEnd, update, bound)
        || anyOpenNeeds(optionalEnd, update, bound);
  }

  private boolean isSuperfluous(int update) {
    return !isOwed(update) && overwrites.isUseless(update);
  }

  private boolean isOpen(int operation, int bound) {
    return operation < requiredEnd && problem.invokedAt[operation] < bound;
  }

  private boolean anyOpenNeeds(int end, int update, int bound) {
    for (int open = next[end]; isOpen(open, bound); open = next[open]) {
      if (open != update && overwrites.mayNeedBefore(update, open)) {
        return true;
      }
    }
    return false;
  }

  /** Whether an open operation that returns earlier overwrites the same cells to the same state. */
  boolean hasEarlierTwin(int update, int state, int target, int bound) {
    for (int open = next[requiredEnd]; isOpen(open, bound); open = next[open]) {
      if (problem.returnedAt[open] < problem.returnedAt[update]
          && areTwins(open, update, state, target)) {
        return true;
      }
    }
    for (int open = next[optionalEnd]; open < update; open = next[open]) {
      if (areTwins(open, update, state, target)) {
        return true;
      }
    }
    return false;
  }

  private boolean areTwins(int open, int update, int state, int target) {
    return overwrites.hides(open, update)
        && overwrites.hides(update, open)
        && !isSuperfluous(open)
        && overwrites.apply(state, open) == target;
  }

  /** Covers the open operations that this one is about to hide. */
  void coverHiddenBy(int update, int bound, int moment) {
    for (int open = next[requiredEnd]; isOpen(open, bound); open = next[open]) {
      if (open != update && isOwedUpdate(open) && overwrites.hides(update, open)) {
        cover(open, moment);
      }
    }
  }

  /** Covers the open operations whose effect on this state nobody could notice. */
  void coverInvisible(int state, int bound, int moment) {
    for (int open = next[requiredEnd]; isOpen(open, bound); open = next[open]) {
      if (isOwedUpdate(open) && overwrites.isInvisible(open, state, bound)) {
        cover(open, moment);
      }
    }
  }

  private boolean isOwedUpdate(int operation) {
    return !problem.readOnly[operation] && isOwed(operation);
  }

  private void cover(int operation, int moment) {
    moments[operation] = moment;
    covered[count++] = operation;
  }
}
