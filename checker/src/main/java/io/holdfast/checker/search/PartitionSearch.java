package io.holdfast.checker.search;

import io.holdfast.checker.explain.Narrator;
import io.holdfast.checker.explain.Replay;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.Divisible;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Step;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence.Counterexample;
import io.holdfast.checker.verdict.Evidence.GoodPrefix;
import io.holdfast.checker.verdict.Evidence.Refusal;
import io.holdfast.checker.verdict.Violation;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The search over one partition, in small pieces. Used by one thread at a time.
 *
 * @param <S> type of the model's states
 */
public final class PartitionSearch<S> {
  private static final int PARTS_MAX = 8;
  private static final long STEPS_PER_PART_MAX = 100_000;

  private final Model<S> model;
  private final History history;
  private final int[] ids;
  private final MemoryBudget budget;
  private final boolean usesCells;
  private @Nullable Running<S> running;
  private @Nullable Conclusion conclusion;
  private long steps;
  private long stepsBeforeParts;
  private int[] order = new int[0];
  private int accused = -1;

  private record Running<S>(Search<S> search, Transitions<S> transitions) {}

  /** A search for an order of these operations. */
  public PartitionSearch(Model<S> model, History history, int[] ids, MemoryBudget budget) {
    this(model, history, ids, budget, true);
  }

  /** Without {@code usesCells}, it also tries the writes that no open operation needs. */
  public PartitionSearch(
      Model<S> model, History history, int[] ids, MemoryBudget budget, boolean usesCells) {
    this.usesCells = usesCells;
    this.model = model;
    this.history = history;
    this.ids = ids;
    this.budget = budget;
  }

  /**
   * Goes on for about this many steps.
   *
   * @return the conclusion; {@link Conclusion#UNKNOWN} when the memory budget is exhausted; empty
   *     when there is more to do
   */
  public Optional<Conclusion> run(long stepsMax) {
    if (conclusion != null) {
      return Optional.of(conclusion);
    }
    try {
      if (running == null) {
        Operations<S> operations = new Operations<>(model, history, ids);
        Transitions<S> transitions = new Transitions<>(model, budget);
        Search<S> search = new Search<>(new Problem<>(operations), transitions, budget, usesCells);
        running = new Running<>(search, transitions);
      }
      conclude(running.search(), running.search().run(stepsMax));
      if (conclusion == null && steps >= stepsBeforeParts && running.search().hasDeadEnd()) {
        stepsBeforeParts = 2 * steps;
        refuteByParts(running.search());
      }
    } catch (MemoryBudget.Exhausted e) {
      abandon();
      conclusion = Conclusion.UNKNOWN;
    }
    return Optional.ofNullable(conclusion);
  }

  private void conclude(Search<S> search, Search.Progress progress) {
    steps = search.steps();
    switch (progress) {
      case FOUND -> {
        conclusion = Conclusion.VALID;
        order = search.order();
        abandon();
      }
      case REFUTED -> {
        conclusion = Conclusion.INVALID;
        order = search.bestOrder();
        accused = search.accused();
        abandon();
      }
      case UNFINISHED -> {}
    }
  }

  /** What contradicts a part of the object is often found long before all orders were tried. */
  private void refuteByParts(Search<S> search) {
    if (!(model instanceof Divisible<S> divisible)) {
      return;
    }
    int stuck = search.accused();
    Replay<S> replay = replay(search.bestOrder());
    for (Model<S> part : parts(divisible, replay.state(), history.operation(stuck))) {
      PartitionSearch<S> inPart = new PartitionSearch<>(part, history, ids, budget);
      Optional<Conclusion> found = inPart.run(STEPS_PER_PART_MAX);
      inPart.abandon();
      if (found.equals(Optional.of(Conclusion.INVALID))) {
        conclude(search, Search.Progress.REFUTED);
        return;
      }
    }
  }

  private static <S> List<Model<S>> parts(Divisible<S> model, S state, Operation stuck) {
    List<Model<S>> parts = model.disputed(state, stuck);
    return parts.subList(0, Math.min(PARTS_MAX, parts.size()));
  }

  /** Steps done so far. */
  public long steps() {
    return steps;
  }

  /** Gives back all memory; the search cannot go on after that. */
  public void abandon() {
    if (running != null) {
      running.search().releaseMemory();
      running.transitions().releaseMemory();
      running = null;
    }
  }

  /** After a valid conclusion: ids of the operations in the order that was found. */
  public int[] order() {
    return order;
  }

  /**
   * After an invalid conclusion: why.
   *
   * @param deadlineNanos when to accept a sub-history that is not minimal
   */
  public Counterexample counterexample(long deadlineNanos) {
    if (accused < 0) {
      throw new IllegalStateException("no operation is accused before a refutation");
    }
    Operations<S> operations = new Operations<>(model, history, ids);
    Minimizer<S> minimizer = new Minimizer<>(operations, deadlineNanos);
    Optional<Counterexample> inPart = inPart(deadlineNanos);
    if (inPart.isEmpty() && (operations.lookahead != null || operations.hindsight != null)) {
      // A search that looks ahead turns back long before the operation that it cannot reach.
      int blamed = minimizer.firstToContradict(operations.indexOf(accused));
      accused = operations.all[blamed].id();
      order = minimizer.order().length == 0 ? order : minimizer.order();
      inPart = inPart(deadlineNanos);
    }
    if (inPart.isPresent()) {
      return inPart.get();
    }
    int blamed = operations.indexOf(accused);
    Operation last = operations.all[blamed];
    Replay<S> prefix = replay(order);
    GoodPrefix good = new GoodPrefix(order, prefix.describe());
    List<Refusal> refusals = refusals(prefix, last.returnedAt());
    Core core = minimizer.minimize(blamed, new int[0], operations.returnedAt[blamed]);
    int[] before = minimizer.orderBefore(core, blamed).orElse(order);
    Optional<Step.Refused<S>> refused = replay(before).refusal(last);
    String reason =
        refused.map(Step.Refused::reason).orElse("no order of the other operations allows it");
    int decisive = Replay.lastChange(model, history, before);
    Narrator narrator = new Narrator(model, history);
    return new Counterexample(
        refused.map(Step.Refused::violation).orElse(Violation.NOT_LINEARIZABLE),
        narrator.summary(last.id(), reason, decisive),
        narrator.steps(story(core, last.id(), decisive), last.id(), reason, decisive),
        decisive,
        core.ids(),
        core.proven(),
        good,
        refusals);
  }

  /** The shortest explanation by a part of the object, if the contradiction shows in one. */
  private Optional<Counterexample> inPart(long deadlineNanos) {
    if (!(model instanceof Divisible<S> divisible)) {
      return Optional.empty();
    }
    Operation last = history.operation(accused);
    Replay<S> prefix = replay(order);
    @Nullable Counterexample shortest = null;
    for (Model<S> part : parts(divisible, prefix.state(), last)) {
      PartitionSearch<S> search = new PartitionSearch<>(part, history, ids, budget);
      Optional<Conclusion> found = search.run(STEPS_PER_PART_MAX);
      search.abandon();
      if (found.equals(Optional.of(Conclusion.INVALID))) {
        Counterexample why = search.counterexample(deadlineNanos);
        boolean isShorter = shortest == null || why.minimal().length < shortest.minimal().length;
        shortest = isShorter ? why : shortest;
      }
      if (System.nanoTime() - deadlineNanos > 0) {
        break;
      }
    }
    return Optional.ofNullable(shortest)
        .map(
            why ->
                why.after(
                    new GoodPrefix(order, prefix.describe()), refusals(prefix, last.returnedAt())));
  }

  private Replay<S> replay(int[] ids) {
    return Replay.of(model, history, ids);
  }

  /** What to tell of: the core, unless time ran out before it was small, and the decisive one. */
  private static int[] story(Core core, int accused, int decisive) {
    IntStream known = core.proven() ? Arrays.stream(core.ids()) : IntStream.of(accused);
    IntStream all = decisive < 0 ? known : IntStream.concat(known, IntStream.of(decisive));
    return all.sorted().distinct().toArray();
  }

  /**
   * A minimal failing sub-history.
   *
   * @param ids the operations kept, ascending
   * @param proven whether each of them was shown to be needed
   */
  public record Core(int[] ids, boolean proven) {}

  /**
   * The core of a contradiction among these operations, at the earliest of some points that has
   * one.
   *
   * @param suspects ids of the operations to try first: if they contradict each other, the core is
   *     among them. The last one is kept in any case
   * @param deadlineNanos when to accept the best result so far, by {@link System#nanoTime}
   * @param ends positions in the history up to which to look, ascending
   */
  public static <S> Core minimize(
      Model<S> model, History history, int[] ids, int[] suspects, long deadlineNanos, int... ends) {
    Operations<S> operations = new Operations<>(model, history, ids);
    Minimizer<S> minimizer = new Minimizer<>(operations, deadlineNanos);
    int[] numbers =
        Arrays.stream(suspects).map(operations::indexOf).filter(number -> number >= 0).toArray();
    for (int end : ends) {
      if (minimizer.isContradictory(end)) {
        return minimizer.minimize(numbers[numbers.length - 1], numbers, end);
      }
    }
    return new Core(ids, false);
  }

  /**
   * Whether the core, which may have been found among fewer operations, turns out to be possible
   * among these, up to all of the same points.
   */
  public static <S> boolean isPossible(
      Model<S> model, History history, int[] ids, Core core, long deadlineNanos, int... ends) {
    Operations<S> operations = new Operations<>(model, history, ids);
    Minimizer<S> minimizer = new Minimizer<>(operations, deadlineNanos);
    BitSet needed = new BitSet();
    Arrays.stream(core.ids()).map(operations::indexOf).forEach(needed::set);
    return Arrays.stream(ends).allMatch(end -> minimizer.isPossible(needed, end));
  }

  private List<Refusal> refusals(Replay<S> prefix, int returnedAt) {
    return prefix.refusals(history, ids, order, returnedAt);
  }
}
