package io.holdfast.checker.search;

import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.BuiltIn;
import io.holdfast.checker.model.Hindsight;
import io.holdfast.checker.model.Lookahead;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Overwriting;
import io.holdfast.checker.model.Step;
import io.holdfast.checker.time.Deadline;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The model as a table: states are small numbers, and the model's answer is cached for each pair of
 * a state and a class of operations, even if many searches share the table.
 *
 * <p>A non-deterministic model is followed by its power set: its number stands for all states the
 * object may be in.
 *
 * @param <S> type of the model's states
 */
final class Transitions<S> {
  /** The operation does not fit the state. */
  static final int REFUSED = -1;

  /** One step can multiply the possible states before any budget or deadline is checked. */
  private static final int POSSIBLE_MAX = 1 << 16;

  /** Without signatures, few answers are needed twice. They must not take the search's memory. */
  private static final int USER_ANSWERS_MAX = 1 << 18;

  private static final int VACANT = -2;
  private static final long BYTES_PER_STATE = 96;

  /** States a non-deterministic object may be in, at least two. */
  private record Possible<S>(Set<S> states) {}

  private final Model<S> model;
  private final MemoryBudget budget;
  private final Map<Object, Integer> numbers = new HashMap<>();
  private final List<Object> states = new ArrayList<>();
  private long[] keys;
  private int[] targets;
  private int filled;
  private long reservedBytes;

  Transitions(Model<S> model, MemoryBudget budget) {
    this.model = model;
    this.budget = budget;
    int capacity = 64;
    reserve(12L * capacity);
    keys = new long[capacity];
    targets = new int[capacity];
    Arrays.fill(targets, VACANT);
    number(model.initial());
  }

  /** Number of the state that the operation leads to, or {@link #REFUSED}. */
  int apply(int state, Operations<S> operations, int operation) {
    long key = ((long) state << 32) | operations.kind[operation];
    int mask = keys.length - 1;
    int place = hash(key) & mask;
    while (targets[place] != VACANT) {
      if (keys[place] == key) {
        return targets[place];
      }
      place = (place + 1) & mask;
    }
    int target = ask(state, operations.all[operation]);
    insert(key, target);
    return target;
  }

  /** A value that is equal only for operations that do the same in this state. Stores nothing. */
  Object effect(int state, Operation operation) {
    Object from = states.get(state);
    return from instanceof Possible
        ? members(from).stream().map(member -> effectOn(member, operation)).toList()
        : effectOn(single(from), operation);
  }

  private Object effectOn(S state, Operation operation) {
    Deadline.poll();
    try {
      Step<S> step = model.step(state, operation);
      return step instanceof Step.To || step instanceof Step.ToAny ? step : (Object) REFUSED;
    } catch (Exception | AssertionError e) {
      // No order may have the operation here. If one does, the search meets the exception itself.
      return new Object();
    }
  }

  /** Whether operations that are no resets might lead to a state in which this one fits. */
  boolean isWithinReach(Lookahead<S> lookahead, int state, Operation operation) {
    for (S member : members(states.get(state))) {
      Deadline.tick();
      if (lookahead.isWithinReach(member, operation)) {
        return true;
      }
    }
    return false;
  }

  /** Whether the operation may fit although its last chance is over. */
  boolean mayFitLate(Hindsight<S> hindsight, int state, Operation operation) {
    for (S member : members(states.get(state))) {
      if (hindsight.mayFitLate(member, operation)) {
        return true;
      }
    }
    return false;
  }

  /** How far the object has come in this state, at least. */
  long progress(Hindsight<S> hindsight, int state) {
    long least = Long.MAX_VALUE;
    for (S member : members(states.get(state))) {
      least = Math.min(least, hindsight.progress(member));
    }
    return least;
  }

  /** Number of the state without the value of this cell. */
  int forget(Overwriting<S> cells, int state, @Nullable Object cell) {
    return number(cells.forget(single(state), cell));
  }

  /** The state with this number, in a deterministic model. */
  S single(int state) {
    return single(states.get(state));
  }

  /** One of the states that were reached last, in a list because it may be null. */
  List<S> latest() {
    return members(states.get(states.size() - 1)).stream().limit(1).toList();
  }

  void releaseMemory() {
    budget.release(reservedBytes);
    reservedBytes = 0;
  }

  private int ask(int state, Operation operation) {
    Deadline.poll();
    Object from = states.get(state);
    if (!(from instanceof Possible)) {
      return number(model.step(single(from), operation));
    }
    Set<S> reached = new HashSet<>();
    for (S member : members(from)) {
      Deadline.poll();
      Step<S> step = model.step(member, operation);
      if (step instanceof Step.To<S> to) {
        reached.add(to.state());
      } else if (step instanceof Step.ToAny<S> any) {
        reached.addAll(any.states());
      }
      if (reached.size() > POSSIBLE_MAX) {
        throw new MemoryBudget.Exhausted();
      }
    }
    return number(reached);
  }

  private int number(Step<S> step) {
    if (step instanceof Step.To<S> to) {
      return number(to.state());
    }
    return step instanceof Step.ToAny<S> any ? number(new HashSet<>(any.states())) : REFUSED;
  }

  private int number(Set<S> reached) {
    if (reached.isEmpty()) {
      return REFUSED;
    }
    return reached.size() == 1
        ? number(reached.iterator().next())
        : intern(new Possible<>(reached), reached);
  }

  private int number(S state) {
    Integer known = numbers.get(state);
    return known != null ? known : intern(state, Collections.singleton(state));
  }

  private int intern(Object state, Set<S> members) {
    Integer known = numbers.get(state);
    if (known != null) {
      return known;
    }
    long bytes = BYTES_PER_STATE;
    for (S member : members) {
      bytes += model.estimatedBytes(member);
    }
    reserve(bytes);
    int number = states.size();
    states.add(state);
    numbers.put(state, number);
    return number;
  }

  @SuppressWarnings("unchecked")
  private S single(Object state) {
    return (S) state;
  }

  @SuppressWarnings("unchecked")
  private Set<S> members(Object state) {
    return state instanceof Possible<?> possible
        ? (Set<S>) possible.states()
        : Collections.singleton((S) state);
  }

  private void insert(long key, int target) {
    if (filled == USER_ANSWERS_MAX && !(model instanceof BuiltIn)) {
      Arrays.fill(targets, VACANT);
      filled = 0;
    }
    if (2 * (filled + 1) > keys.length) {
      grow();
    }
    place(key, target);
    filled++;
  }

  private void place(long key, int target) {
    int mask = keys.length - 1;
    int place = hash(key) & mask;
    while (targets[place] != VACANT) {
      place = (place + 1) & mask;
    }
    keys[place] = key;
    targets[place] = target;
  }

  private void grow() {
    long[] oldKeys = keys;
    int[] oldTargets = targets;
    reserve(24L * oldKeys.length);
    keys = new long[2 * oldKeys.length];
    targets = new int[2 * oldKeys.length];
    Arrays.fill(targets, VACANT);
    for (int i = 0; i < oldKeys.length; i++) {
      if (oldTargets[i] != VACANT) {
        place(oldKeys[i], oldTargets[i]);
      }
    }
    budget.release(12L * oldKeys.length);
    reservedBytes -= 12L * oldKeys.length;
  }

  private void reserve(long bytes) {
    budget.reserve(bytes);
    reservedBytes += bytes;
  }

  private static int hash(long key) {
    long mixed = key * 0x9E3779B97F4A7C15L;
    return (int) (mixed >>> 32) ^ (int) (mixed >>> 47);
  }
}
