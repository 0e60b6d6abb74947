package io.holdfast.checker.search;

import io.holdfast.checker.model.Overwriting.Write;
import io.holdfast.checker.search.Footprints.Access;
import io.holdfast.checker.search.Footprints.Cell;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Which operations of a problem can observe, hide or depend on which others. A write is
 * <i>unnamed</i> if no operation that might see it mentions its value. {@code
 * checker/proofs/registers.md} proves what the search concludes from this.
 *
 * @param <S> type of the model's states
 */
final class Overwrites<S> {
  private final Problem<S> problem;
  private final Footprints<S> footprints;
  private final Transitions<S> transitions;

  /** For each of all operations, its number in the problem; -1 if it is absent. */
  private final int[] numbers;

  /** For each operation that was asked about, whether each of its writes is unnamed. */
  private final boolean[] @Nullable [] unnamed;

  /** The latest return of an operation that fits unnamed values; -1 for none. */
  private final int lastExclusion;

  /** The last invocation in the problem. The history may go on for much longer. */
  private final int horizon;

  Overwrites(Problem<S> problem, Footprints<S> footprints, Transitions<S> transitions) {
    this.problem = problem;
    this.footprints = footprints;
    this.transitions = transitions;
    numbers = new int[problem.operations.size()];
    Arrays.fill(numbers, -1);
    unnamed = new boolean[problem.source.length][];
    int last = -1;
    int lastInvocation = -1;
    for (int i = 0; i < problem.source.length; i++) {
      numbers[problem.source[i]] = i;
      last = access(i).footprint.excludes() ? Math.max(last, problem.returnedAt[i]) : last;
      lastInvocation = Math.max(lastInvocation, problem.invokedAt[i]);
    }
    lastExclusion = last;
    horizon = lastInvocation;
  }

  private Access access(int operation) {
    return footprints.of(problem.source[operation]);
  }

  private boolean isCertain(int source) {
    return numbers[source] >= 0 && !problem.doubtful[numbers[source]];
  }

  private boolean[] unnamed(int operation) {
    boolean[] known = unnamed[operation];
    if (known == null) {
      known = new boolean[access(operation).written.length];
      for (int place = 0; place < known.length; place++) {
        known[place] =
            footprints.isNeverNamed(problem.source[operation], place) || !isNamed(operation, place);
      }
      unnamed[operation] = known;
    }
    return known;
  }

  private boolean isNamed(int operation, int place) {
    Cell cell = access(operation).written[place];
    Write write = access(operation).write(place);
    return footprints.anyReader(
        cell,
        problem.invokedAt[operation],
        footprints.overwrittenBy(cell, problem.returnedAt[operation], horizon, this::isCertain),
        reader -> numbers[reader] >= 0 && footprints.of(reader).footprint.names().test(write));
  }

  private boolean isUnnamed(int operation) {
    for (boolean each : unnamed(operation)) {
      if (!each) {
        return false;
      }
    }
    return true;
  }

  /** Whether no operation can depend on its effect. */
  boolean isUseless(int operation) {
    return lastExclusion < problem.invokedAt[operation] && isUnnamed(operation);
  }

  /** The state that the operation leads to, without unnamed values; or a refusal. */
  int apply(int state, int operation) {
    int target = transitions.apply(state, problem.operations, problem.source[operation]);
    if (target != Transitions.REFUSED) {
      boolean[] forgets = unnamed(operation);
      for (int place = 0; place < forgets.length; place++) {
        if (forgets[place]) {
          target =
              transitions.forget(footprints.model, target, access(operation).write(place).cell());
        }
      }
    }
    return target;
  }

  /** Whether the first operation, directly after the second, leaves no trace of it. */
  boolean hides(int later, int earlier) {
    Access hider = access(later);
    Access hidden = access(earlier);
    if (hidden.read.length > 0) {
      return false;
    }
    for (Cell cell : hidden.written) {
      int place = hider.placeOf(cell);
      if (place < 0
          || footprints.reads(hider, cell)
          || (hider.write(place).appends() && !unnamed(later)[place])) {
        return false;
      }
    }
    return true;
  }

  /**
   * Whether the operation fits the state, and nobody could notice if it took effect now.
   *
   * @param position no operation that is still to be placed returns before it
   */
  boolean isInvisible(int operation, int state, int position) {
    if (!isUnnamed(operation)) {
      return false;
    }
    Access access = access(operation);
    for (int place = 0; place < access.written.length; place++) {
      if (!footprints.model.isForgotten(transitions.single(state), access.write(place).cell())
          && isStillRead(access.written[place], position)) {
        return false;
      }
    }
    return access.read.length == 0 || apply(state, operation) != Transitions.REFUSED;
  }

  /**
   * The state after the operation was left out. Its cells are forgotten if nobody reads them, so
   * that the state is the same as if it had taken effect.
   */
  int leaveOut(int state, int operation) {
    Access access = access(operation);
    int target = state;
    for (int place = 0; place < access.written.length; place++) {
      if (!isStillRead(access.written[place], problem.returnedAt[operation])) {
        target = transitions.forget(footprints.model, target, access.write(place).cell());
      }
    }
    return target;
  }

  private boolean isStillRead(Cell cell, int position) {
    int overwritten = footprints.overwrittenBy(cell, position, horizon, this::isCertain);
    return footprints.anyReader(cell, position, overwritten, reader -> numbers[reader] >= 0);
  }

  /** Whether an order may need the update before the other operation, and not after it. */
  boolean mayNeedBefore(int update, int other) {
    Access first = access(update);
    Access second = access(other);
    boolean conflicts = false;
    for (int place = 0; place < first.written.length; place++) {
      Cell cell = first.written[place];
      if (footprints.reads(second, cell)) {
        if (second.footprint.excludes() || second.footprint.names().test(first.write(place))) {
          return true;
        }
      } else if (!conflicts) {
        int same = second.placeOf(cell);
        conflicts = same >= 0 && !hides(other, update) && !commute(update, place, other, same);
      }
    }
    for (Cell cell : second.written) {
      conflicts |= footprints.reads(first, cell);
    }
    return conflicts;
  }

  /** Whether two writes of one cell leave it unnamed in either order. */
  private boolean commute(int first, int place, int second, int same) {
    return unnamed(first)[place] && (unnamed(second)[same] || access(second).write(same).appends());
  }

  /** Whether the reader mentions a value that the update writes. */
  boolean names(int reader, int update) {
    return access(update).footprint.writes().stream().anyMatch(access(reader).footprint.names());
  }
}
