package io.holdfast.checker.search;

import io.holdfast.checker.time.Deadline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Bounds how far any order can get, by letting each optional operation take effect any number of
 * times. That only adds orders, and needs no record of which ones are spent. So it refutes
 * histories in which a search would try every subset of the unanswered requests, as when a model
 * tells them apart by their times. It gives up if repeated effects lead to too many states.
 *
 * @param <S> type of the model's states
 */
final class Relaxation<S> {
  private static final int CONFIGURATIONS_MAX = 1 << 14;

  /** A state, and the slots of the open operations that are placed. */
  private record Configuration(int state, BitSet placed) {
    Configuration flipping(int slot, int target) {
      BitSet other = (BitSet) placed.clone();
      other.flip(slot);
      return new Configuration(target, other);
    }
  }

  private final Problem<S> problem;
  private final Transitions<S> transitions;
  private final List<Integer> open = new ArrayList<>();
  private final Set<Configuration> seen = new HashSet<>();
  private final Deque<Configuration> waiting = new ArrayDeque<>();

  /** The configurations after the current return. */
  private final Set<Configuration> beyond = new HashSet<>();

  /** Place of the current return in {@link Problem#byReturn}. */
  private int current;

  private int invoked;
  private boolean gaveUp;

  Relaxation(Problem<S> problem, Transitions<S> transitions) {
    this.problem = problem;
    this.transitions = transitions;
    visit(new Configuration(0, new BitSet()));
  }

  /** Goes on for about so many steps; whether no order can pass the return at this place. */
  boolean blocks(int place, long stepsMax) {
    long steps = 0;
    while (!gaveUp && current <= place && steps < stepsMax) {
      if (!waiting.isEmpty()) {
        try {
          steps += expand(waiting.remove());
          gaveUp = seen.size() > CONFIGURATIONS_MAX;
        } catch (RuntimeException | AssertionError e) {
          // Unless the time is up, the budget is spent or the model objects to a repeated effect.
          Deadline.poll();
          gaveUp = true;
        }
      } else if (beyond.isEmpty()) {
        return true;
      } else {
        open.remove(Integer.valueOf(problem.byReturn[current++]));
        seen.clear();
        beyond.forEach(this::visit);
        beyond.clear();
      }
    }
    if (gaveUp) {
      seen.clear();
      waiting.clear();
      beyond.clear();
    }
    return false;
  }

  /** Visits what can follow the configuration; the number of steps. */
  private int expand(Configuration from) {
    int returning = problem.byReturn[current];
    int bound = problem.returnedAt[returning];
    while (invoked < problem.required && problem.invokedAt[invoked] < bound) {
      open.add(invoked++);
    }
    if (from.placed().get(problem.slot[returning])) {
      beyond.add(from.flipping(problem.slot[returning], from.state()));
      return 1;
    }
    if (problem.doubtful[returning]) {
      beyond.add(from);
    }
    for (int operation : open) {
      if (!from.placed().get(problem.slot[operation])) {
        visit(from.flipping(problem.slot[operation], apply(from, operation)));
      }
    }
    int optional = problem.required;
    for (; optional < problem.source.length && problem.invokedAt[optional] < bound; optional++) {
      visit(new Configuration(apply(from, optional), from.placed()));
    }
    return open.size() + optional - problem.required;
  }

  private int apply(Configuration from, int operation) {
    return transitions.apply(from.state(), problem.operations, problem.source[operation]);
  }

  private void visit(Configuration configuration) {
    if (configuration.state() != Transitions.REFUSED && seen.add(configuration)) {
      waiting.add(configuration);
    }
  }
}
