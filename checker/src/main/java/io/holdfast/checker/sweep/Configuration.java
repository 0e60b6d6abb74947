package io.holdfast.checker.sweep;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Where one order of the operations so far has led. Open operations are known by their slots.
 *
 * @param changes slots of the open grants and ends that are placed, as bits
 * @param observations the same of the open read-only operations
 * @param cost a heuristic measure of what was spent
 * @param trail the order; null if it is empty or not recorded
 */
record Configuration<S>(
    S state, long changes, long observations, Spent spent, int cost, @Nullable Trail trail) {
  /** An order of operations, by their ids, from its end. */
  static final class Trail {
    private final int id;

    /** The state after it, if it could have ended one of several holds. */
    private final @Nullable Object chosen;

    private final @Nullable Trail before;

    Trail(int id, @Nullable Object chosen, @Nullable Trail before) {
      this.id = id;
      this.chosen = chosen;
      this.before = before;
    }
  }

  boolean has(int slot) {
    return ((changes | observations) & 1L << slot) != 0;
  }

  /** Whether it can do all that another one with the same state and changes can. */
  boolean dominates(Configuration<S> other) {
    return (other.observations & ~observations) == 0 && spent.isSubsetOf(other.spent);
  }

  /** One that dominates both, although no order may lead to it. */
  Configuration<S> merge(Configuration<S> other) {
    return new Configuration<>(
        state,
        changes,
        observations | other.observations,
        spent.intersection(other.spent),
        Math.min(cost, other.cost),
        null);
  }

  /** The same after the operation in this slot has returned. */
  Configuration<S> without(int slot) {
    long kept = ~(1L << slot);
    return new Configuration<>(state, changes & kept, observations & kept, spent, cost, trail);
  }

  /** By id, the state after each operation that could have ended one of several holds. */
  Map<Integer, Object> choices() {
    Map<Integer, Object> choices = new HashMap<>();
    for (Trail at = trail; at != null; at = at.before) {
      if (at.chosen != null) {
        choices.put(at.id, at.chosen);
      }
    }
    return choices;
  }

  int[] order() {
    int length = 0;
    for (Trail at = trail; at != null; at = at.before) {
      length++;
    }
    int[] order = new int[length];
    for (Trail at = trail; at != null; at = at.before) {
      order[--length] = at.id;
    }
    return order;
  }
}
