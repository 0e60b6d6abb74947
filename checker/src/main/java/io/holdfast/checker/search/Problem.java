package io.holdfast.checker.search;

import io.holdfast.checker.history.Operation;
import io.holdfast.checker.time.Deadline;
import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * A question for a search. It has two kinds of operations. Required operations are placed before
 * they return; if their effect is in doubt, they may be placed without one. Optional operations may
 * take effect at any time after their invocation, or never.
 *
 * <p>Required operations come first, in the order of their invocations. Each has a slot, and two
 * operations that are open at the same time never share one. So the number of the first operation
 * that is not placed, and the slots of the placed ones, tell exactly which operations are placed.
 * The key of a configuration needs as many bits as operations were ever open at once, however long
 * the history is. Optional operations come last, so that they do not spread these bits.
 *
 * @param <S> type of the model's states
 */
final class Problem<S> {
  final Operations<S> operations;

  /** Number of each operation in {@link #operations}. */
  final int[] source;

  /** How many of them are placed before they return. */
  final int required;

  final int[] invokedAt;

  /** Positions of the completions; those of optional operations are never reached. */
  final int[] returnedAt;

  final boolean[] readOnly;

  /** Whether the operation need not have had an effect. */
  final boolean[] doubtful;

  /** Required operations in the order of their completions. */
  final int[] byReturn;

  /** Certain required operations that have a last chance, the earliest first. */
  final int[] byLastChance;

  final int[] slot;
  final int slots;

  /** All operations, each as its outcome says. */
  Problem(Operations<S> operations) {
    this(operations, i -> true, Operation.NEVER);
  }

  /**
   * The operations up to a point.
   *
   * @param certain whether the answer of the operation with this number counts; any other operation
   *     may have had no effect, and its observation is ignored
   * @param end position in the history: operations invoked later are left out, operations that
   *     returned later are optional
   */
  Problem(Operations<S> plain, IntPredicate certain, int end) {
    operations = plain.informedBy(i -> plain.returnedAt[i] <= end && certain.test(i));
    int[] must = new int[operations.size()];
    int[] may = new int[operations.size()];
    int musts = 0;
    int mays = 0;
    for (int i = 0; i < operations.size() && operations.invokedAt[i] < end; i++) {
      Deadline.tick(i);
      boolean returned = operations.returnedAt[i] <= Math.min(end, Operation.NEVER - 1);
      if (operations.readOnly[i] && !(returned && certain.test(i))) {
        continue;
      }
      if (returned) {
        must[musts++] = i;
      } else {
        may[mays++] = i;
      }
    }
    required = musts;
    source = Arrays.copyOf(must, musts + mays);
    System.arraycopy(may, 0, source, musts, mays);
    int size = source.length;
    invokedAt = new int[size];
    returnedAt = new int[size];
    readOnly = new boolean[size];
    doubtful = new boolean[size];
    for (int i = 0; i < size; i++) {
      invokedAt[i] = operations.invokedAt[source[i]];
      returnedAt[i] = i < required ? operations.returnedAt[source[i]] : Operation.NEVER;
      readOnly[i] = operations.readOnly[source[i]];
      doubtful[i] = i >= required || !certain.test(source[i]);
    }
    byReturn = requiredOf(operations.byReturn, true);
    byLastChance = requiredOf(operations.byLastChance, false);
    slot = new int[required];
    slots = assignSlots();
  }

  Operation told(int operation) {
    return operations.all[source[operation]];
  }

  int kind(int operation) {
    return operations.kind[source[operation]];
  }

  boolean isReset(int operation) {
    return operations.reset[source[operation]];
  }

  boolean leadsBack(int operation) {
    return operations.leadsBack[source[operation]];
  }

  long lastChance(int operation) {
    return operations.lastChances[source[operation]];
  }

  /** The required operations among these, which are given by their numbers in all operations. */
  private int[] requiredOf(int[] some, boolean withDoubtful) {
    int[] place = new int[operations.size()];
    Arrays.fill(place, -1);
    for (int i = 0; i < required; i++) {
      place[source[i]] = i;
    }
    int[] found = new int[required];
    int count = 0;
    for (int operation : some) {
      if (place[operation] >= 0 && (withDoubtful || !doubtful[place[operation]])) {
        found[count++] = place[operation];
      }
    }
    return Arrays.copyOf(found, count);
  }

  private int assignSlots() {
    int[] free = new int[required];
    int freeCount = 0;
    int used = 0;
    int nextReturn = 0;
    for (int i = 0; i < required; i++) {
      while (returnedAt[byReturn[nextReturn]] < invokedAt[i]) {
        free[freeCount++] = slot[byReturn[nextReturn++]];
      }
      slot[i] = freeCount > 0 ? free[--freeCount] : used++;
    }
    return used;
  }
}
