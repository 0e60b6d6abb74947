package io.holdfast.checker.search;

import io.holdfast.checker.history.Operation;
import io.holdfast.checker.time.Deadline;
import io.holdfast.checker.time.Watch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The optional operations that are interchangeable. A search tries only the earliest open one of
 * each group, so n equal requests without an answer give n + 1 choices instead of 2^n.
 *
 * <p>Equal signatures declare twins. For a user's model, equal requests are also <i>presumed</i> to
 * be twins. An order that is found does not rest on that, because each of its steps was taken with
 * the operation itself. A refutation counts only once the presumption is confirmed: in each state
 * in which a presumed twin was tried, all that had been invoked must do the same as the first of
 * their group. Then any legal order passes through the same states when its k-th member of a group
 * is replaced by the group's k-th earliest, and the search has covered that order. Otherwise the
 * groups are split, and the search must restart.
 *
 * <p>A step that did not ask when its operation happened also holds for the twins that differ in
 * nothing else, so these need no steps of their own.
 *
 * @param <S> type of the model's states
 */
final class Twins<S> {
  private static final long BYTES_PER_STATE = 32;

  private final Problem<S> problem;
  private final Transitions<S> transitions;
  private final LongConsumer reserve;

  /** For each optional operation, the previous one of its group, or -1. */
  private final int[] before;

  /**
   * A number that twins share only if they differ in nothing but their ids, positions and times.
   */
  private final int[] content;

  /** By the first operation of a presumed group, how many contents the others have. */
  private final int[] contents;

  /**
   * The presumed groups. Each has the earliest operations of at least two signatures, ascending.
   */
  private List<List<Integer>> groups = List.of();

  /** By state, the position before which twins must agree, and that before which they do. */
  private int[] needed = {};

  private int[] confirmed = {};
  private final Deque<Integer> unconfirmed = new ArrayDeque<>();
  private final BitSet presumedKinds = new BitSet();
  private long comparisons;

  /**
   * Without {@code presumes}, only signatures count. {@code reserve} is given the bytes it takes.
   */
  Twins(Problem<S> problem, Transitions<S> transitions, boolean presumes, LongConsumer reserve) {
    this.problem = problem;
    this.transitions = transitions;
    this.reserve = reserve;
    before = new int[problem.source.length];
    content = new int[presumes ? before.length : 0];
    contents = new int[content.length];
    if (presumes) {
      groups = groupedBy(firstOfEachKind(), this::request);
      groups.forEach(this::numberContents);
    }
    link();
  }

  private void numberContents(List<Integer> group) {
    Map<Object, Integer> numbers = new HashMap<>();
    for (int member : group) {
      Operation told = problem.told(member);
      Object key =
          isSimple(told.input()) && isSimple(told.output())
              ? Arrays.asList(told.process(), told.error(), told.isPending())
              : (Object) member;
      content[member] = numbers.computeIfAbsent(key, first -> numbers.size());
    }
  }

  /** Other values can be equal and still differ, as sets do in their order. */
  private static boolean isSimple(@Nullable Object value) {
    return value == null
        || value instanceof String
        || value instanceof Long
        || value instanceof Integer
        || value instanceof Boolean
        || value instanceof Enum;
  }

  private List<Integer> firstOfEachKind() {
    BitSet seen = new BitSet();
    List<Integer> firsts = new ArrayList<>();
    for (int i = problem.required; i < before.length; i++) {
      boolean hasLastChance =
          problem.operations.hindsight != null && problem.lastChance(i) != Long.MAX_VALUE;
      if (!seen.get(problem.kind(i)) && !hasLastChance) {
        firsts.add(i);
      }
      seen.set(problem.kind(i));
    }
    return firsts;
  }

  /** The request, and what the search knows about the operation besides its steps. */
  private Object request(int operation) {
    Operation told = problem.told(operation);
    boolean looksAhead = problem.operations.lookahead != null;
    return Arrays.asList(
        told.function(),
        told.key(),
        told.input(),
        told.output(),
        told.outcome(),
        looksAhead && problem.isReset(operation),
        looksAhead && problem.leadsBack(operation));
  }

  private static List<List<Integer>> groupedBy(
      List<Integer> operations, Function<Integer, Object> key) {
    Map<Object, List<Integer>> byKey = new LinkedHashMap<>();
    for (int operation : operations) {
      Deadline.tick();
      byKey.computeIfAbsent(key.apply(operation), first -> new ArrayList<>()).add(operation);
    }
    return byKey.values().stream().filter(group -> group.size() > 1).toList();
  }

  private void link() {
    int[] firstKind = new int[problem.operations.kinds];
    presumedKinds.clear();
    for (List<Integer> group : groups) {
      contents[group.get(0)] = (int) group.stream().skip(1).map(i -> content[i]).distinct().count();
      for (int member : group) {
        firstKind[problem.kind(member)] = problem.kind(group.get(0));
        presumedKinds.set(problem.kind(member));
      }
    }
    int[] last = new int[firstKind.length];
    Arrays.fill(last, -1);
    for (int i = problem.required; i < before.length; i++) {
      int kind = problem.kind(i);
      int group = presumedKinds.get(kind) ? firstKind[kind] : kind;
      before[i] = last[group];
      last[group] = i;
    }
  }

  /** The twin that must be placed before this optional operation, or -1. */
  int before(int operation) {
    return before[operation];
  }

  /**
   * Notes that the operation is tried in this state, for all its twins invoked before the bound.
   */
  void tried(int operation, int state, int bound) {
    if (!presumedKinds.get(problem.kind(operation))) {
      return;
    }
    if (state >= needed.length) {
      int length = 2 * state + 1;
      reserve.accept(BYTES_PER_STATE * (length - needed.length));
      needed = Arrays.copyOf(needed, length);
      confirmed = Arrays.copyOf(confirmed, length);
    }
    if (bound > needed[state]) {
      if (needed[state] == confirmed[state]) {
        unconfirmed.add(state);
      }
      needed[state] = bound;
    }
  }

  /**
   * Compares presumed twins, until all are confirmed or so many comparisons were made in total.
   *
   * @return whether a group was split
   */
  boolean splitIfUnlike(long comparisonsMax) {
    boolean split = false;
    while (comparisons < comparisonsMax && !unconfirmed.isEmpty()) {
      int state = unconfirmed.remove();
      if (!groups.stream().allMatch(group -> agrees(group, state))) {
        groups = groups.stream().flatMap(group -> parts(group, state).stream()).toList();
        link();
        split = true;
      }
      confirmed[state] = needed[state];
    }
    return split;
  }

  private boolean agrees(List<Integer> group, int state) {
    Object ofFirst = null;
    BitSet settled = new BitSet();
    int unsettled = contents[group.get(0)];
    for (int at = 1; at < group.size() && unsettled > 0; at++) {
      int member = group.get(at);
      if (problem.invokedAt[member] >= needed[state]) {
        break;
      }
      if (problem.invokedAt[member] < confirmed[state]) {
        continue;
      }
      comparisons++;
      if (!settled.get(content[member])) {
        ofFirst = ofFirst == null ? effect(state, group.get(0)) : ofFirst;
        Operation told = problem.told(member);
        Watch watch = new Watch(told.output());
        if (!ofFirst.equals(transitions.effect(state, watched(told, watch)))) {
          return false;
        }
        if (!watch.wasRead()) {
          settled.set(content[member]);
          unsettled--;
        }
      }
    }
    return true;
  }

  private static Operation watched(Operation told, Watch watch) {
    return new Operation(
        told.id(),
        told.process(),
        told.function(),
        told.key(),
        told.input(),
        watch,
        told.outcome(),
        told.invokedAt(),
        told.returnedAt(),
        told.invokedNanos(),
        told.returnedNanos(),
        told.error());
  }

  /** Also splits by process, because a model with owners would cost one restart for each. */
  private List<List<Integer>> parts(List<Integer> group, int state) {
    List<List<Integer>> alike = groupedBy(group, member -> effect(state, member));
    return alike.equals(List.of(group))
        ? alike
        : alike.stream()
            .flatMap(part -> groupedBy(part, member -> problem.told(member).process()).stream())
            .toList();
  }

  private Object effect(int state, int operation) {
    return transitions.effect(state, problem.told(operation));
  }
}
