package io.holdfast.checker.search;

import io.holdfast.checker.model.Models;
import io.holdfast.checker.search.PartitionSearch.Core;
import io.holdfast.checker.time.Deadline;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Consumer;

/**
 * Finds a smallest set of operations that contradict each other.
 *
 * <p>Leaving the others out completely would prove nothing, because without its write any read is
 * wrong. So an operation outside the set may still take effect while it was under way, or not at
 * all; only pure observations are left out. The operations in the set contradict each other
 * whatever the others did.
 *
 * <p>The operations are put in a row, the most suspicious first. The shortest beginning of the row
 * that contradicts itself ends with an operation that is needed; then the same is asked of the rest
 * of that beginning, until what is needed suffices. So the number of searches grows with the size
 * of the answer and the logarithm of the history.
 *
 * <p>Each doubtful operation multiplies the possible orders. So only the latest changes are
 * doubtful, and earlier ones are certain. If a search still takes too long, fewer operations are
 * doubtful.
 *
 * @param <S> type of the model's states
 */
final class Minimizer<S> {
  private static final int DOUBTED_MAX = 256;
  private static final int FEWER = 8;
  private static final long STEPS_MAX = 50_000;
  private static final long STEPS_PER_OPERATION_MAX = 8;
  private static final long STEPS_PER_RUN = 4096;
  private static final long MEMORY_BYTES_MAX = 64L << 20;

  /** Whether some operations contradict each other. */
  private enum Answer {
    YES,
    NO,
    UNSURE
  }

  private final Operations<S> operations;
  private final Deadline soon;
  private final MemoryBudget budget = new MemoryBudget(MEMORY_BYTES_MAX);
  private final Transitions<S> transitions;

  /** Operations that count as certain although they may not belong to the set. */
  private BitSet settled = new BitSet();

  /** The last order that was found for a whole beginning of the history. */
  private int[] order = new int[0];

  /**
   * Prepares the search for the set.
   *
   * @param soon when to stop and use the best result so far
   */
  Minimizer(Operations<S> operations, Deadline soon) {
    this.operations = operations;
    this.soon = soon;
    transitions = new Transitions<>(operations.model, budget);
  }

  /**
   * Number of the operation at whose return the history becomes contradictory. The beginnings of a
   * linearizable history are linearizable, so halving finds it.
   *
   * @param from number of an operation before whose return there is no contradiction
   */
  int firstToContradict(int from) {
    int[] byReturn = operations.byReturn;
    int consistent = -1;
    while (byReturn[consistent + 1] != from) {
      consistent++;
    }
    int contradictory = byReturn.length - 1;
    int step = 1;
    while (contradictory - consistent > 1) {
      int tried = Math.min(consistent + step, (consistent + contradictory) >>> 1);
      switch (contradiction(operations.returnedAt[byReturn[tried]])) {
        case YES -> {
          contradictory = tried;
          step = byReturn.length;
        }
        case NO -> {
          consistent = tried;
          step *= 2;
        }
        case UNSURE -> {
          return byReturn[contradictory];
        }
      }
    }
    return byReturn[contradictory];
  }

  /** Ids in the last order found; after {@link #firstToContradict} one of what came before it. */
  int[] order() {
    return order;
  }

  /** Whether it is known that the history up to this position contradicts itself. */
  boolean isContradictory(int end) {
    return contradiction(end) == Answer.YES;
  }

  private Answer contradiction(int end) {
    return ask(new Problem<>(operations, i -> true, end), found -> order = found.order());
  }

  /**
   * The smallest set in a history that contradicts itself up to a point.
   *
   * @param accused number of an operation that belongs to it
   * @param suspects numbers of operations that may well do
   * @param end position in the history up to which to look
   */
  Core minimize(int accused, int[] suspects, int end) {
    int doubted = DOUBTED_MAX;
    while (true) {
      int[] row = row(accused, suspects, end, doubted);
      BitSet needed = new BitSet();
      needed.set(accused);
      int left = collect(needed, row, end);
      boolean isLate = soon.hasPassed();
      if (left == 0 || doubted == 0 || isLate) {
        Arrays.stream(row, 0, left).forEach(needed::set);
        return new Core(needed.stream().map(i -> operations.all[i].id()).toArray(), left == 0);
      }
      doubted /= FEWER;
    }
  }

  /**
   * Whether an order is soon found that has all of these operations, up to a point. A set that
   * contradicts itself has none.
   */
  boolean isPossible(BitSet needed, int end) {
    int[] suspects = needed.stream().toArray();
    row(suspects[0], suspects, end, DOUBTED_MAX);
    BitSet certain = (BitSet) needed.clone();
    certain.or(settled);
    Problem<S> problem = new Problem<>(operations, certain::get, end);
    return ask(problem, STEPS_PER_RUN, found -> {}) == Answer.NO;
  }

  /**
   * The doubtful operations: the suspects first, then changes of the object, then observations,
   * each with the latest return first. A write explains more than a read that saw it. All other
   * operations that returned by then are certain.
   */
  private int[] row(int accused, int[] suspects, int end, int doubted) {
    int[] row = new int[operations.byReturn.length];
    BitSet used = new BitSet();
    used.set(accused);
    int count = 0;
    for (int suspect : suspects) {
      if (!used.get(suspect) && operations.returnedAt[suspect] <= end) {
        row[count++] = suspect;
        used.set(suspect);
      }
    }
    int[] observers = new int[row.length];
    int observed = 0;
    int changes = 0;
    settled = new BitSet();
    for (int i = operations.byReturn.length - 1; i >= 0; i--) {
      int operation = operations.byReturn[i];
      if (used.get(operation) || operations.returnedAt[operation] > end) {
        continue;
      }
      if (changes == doubted) {
        settled.set(operation);
      } else if (operations.readOnly[operation]) {
        observers[observed++] = operation;
      } else {
        row[count++] = operation;
        changes++;
      }
    }
    System.arraycopy(observers, 0, row, count, observed);
    return Arrays.copyOf(row, count + observed);
  }

  /**
   * Adds to the needed operations until they contradict each other.
   *
   * @return how many of the row may be needed besides, because an answer took too long
   */
  private int collect(BitSet needed, int[] row, int end) {
    int enough = row.length;
    while (enough > 0) {
      int tooFew = -1;
      int step = 1;
      while (enough - tooFew > 1) {
        int tried = Math.min(tooFew + step, (tooFew + enough) >>> 1);
        switch (contradict(needed, row, tried, end)) {
          case YES -> {
            enough = tried;
            step = row.length;
          }
          case NO -> {
            tooFew = tried;
            step *= 2;
          }
          case UNSURE -> {
            return enough;
          }
        }
      }
      if (enough > 0) {
        enough--;
        needed.set(row[enough]);
      }
    }
    return 0;
  }

  private Answer contradict(BitSet needed, int[] row, int length, int end) {
    BitSet certain = (BitSet) needed.clone();
    certain.or(settled);
    for (int i = 0; i < length; i++) {
      certain.set(row[i]);
    }
    return ask(new Problem<>(operations, certain::get, end), found -> {});
  }

  private Answer ask(Problem<S> problem, Consumer<Search<S>> ifFound) {
    return ask(problem, STEPS_MAX + STEPS_PER_OPERATION_MAX * operations.size(), ifFound);
  }

  private Answer ask(Problem<S> problem, long stepsMax, Consumer<Search<S>> ifFound) {
    try {
      Search<S> search = new Search<>(problem, transitions, budget);
      Search.Progress progress =
          soon.run(() -> run(search, stepsMax)).orElse(Search.Progress.UNFINISHED);
      if (progress == Search.Progress.FOUND) {
        ifFound.accept(search);
      }
      search.releaseMemory();
      return switch (progress) {
        case FOUND -> Answer.NO;
        case REFUTED -> Answer.YES;
        case UNFINISHED -> Answer.UNSURE;
      };
    } catch (MemoryBudget.Exhausted e) {
      return Answer.UNSURE;
    }
  }

  private Search.Progress run(Search<S> search, long stepsMax) {
    Search.Progress progress = Search.Progress.UNFINISHED;
    try {
      while (progress == Search.Progress.UNFINISHED && search.steps() < stepsMax) {
        Deadline.poll();
        progress = search.run(STEPS_PER_RUN);
      }
    } catch (Exception | AssertionError thrown) {
      // With operations left out, a user's model meets states that the history never reaches.
      if (thrown instanceof MemoryBudget.Exhausted || Models.isBuiltIn(operations.model)) {
        throw thrown;
      }
    }
    return progress;
  }
}
