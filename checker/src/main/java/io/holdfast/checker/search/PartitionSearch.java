package io.holdfast.checker.search;

import io.holdfast.checker.explain.Cause;
import io.holdfast.checker.explain.Causes;
import io.holdfast.checker.explain.Finding;
import io.holdfast.checker.explain.Replay;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.Divisible;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.time.Deadline;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence.Counterexample;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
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
  private List<S> latestStates = List.of();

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
      latestStates = running.transitions().latest();
      running.search().releaseMemory();
      running.transitions().releaseMemory();
      running = null;
    }
  }

  /** After {@link #abandon}: a sample of the states that the search has reached. */
  public List<S> latestStates() {
    return latestStates;
  }

  /** The longest order of a beginning of the operations that about this many steps find. */
  public int[] longestOrder(long stepsMax) {
    if (run(stepsMax).isEmpty() && running != null) {
      order = running.search().hasDeadEnd() ? running.search().bestOrder() : order;
    }
    abandon();
    return order;
  }

  /** After a valid conclusion: ids of the operations in the order that was found. */
  public int[] order() {
    return order;
  }

  /**
   * After an invalid conclusion: why.
   *
   * @param soon when to accept a sub-history that is not minimal
   */
  public Counterexample counterexample(Deadline soon) {
    Refutation<S> found = refutation(soon);
    return found.finding().counterexample(model, found.part(), history, ids, route());
  }

  /**
   * The same, after a search among some of an object's operations, or of a part of the object.
   *
   * @param all the operations of the object
   * @param prefix an order of a beginning of all of them
   */
  public Counterexample counterexample(Model<S> whole, int[] all, int[] prefix, Deadline soon) {
    Refutation<S> found = refutation(soon);
    Replay.Route route = new Replay.Route(prefix, Replay.Guide.NONE);
    return restated(found, all, route).counterexample(whole, found.part(), history, all, route);
  }

  /** The same before it is put into words. */
  public Finding finding(Deadline soon) {
    return refutation(soon).finding();
  }

  /** A finding, and the model that shows it: this search's, or that of a part. */
  private record Refutation<S>(Model<S> part, Finding finding) {}

  private Refutation<S> refutation(Deadline soon) {
    if (accused < 0) {
      throw new IllegalStateException("no operation is accused before a refutation");
    }
    Operations<S> operations = new Operations<>(model, history, ids);
    Minimizer<S> minimizer = new Minimizer<>(operations, soon);
    Optional<Refutation<S>> inPart = inPart(soon);
    if (inPart.isEmpty() && (operations.lookahead != null || operations.hindsight != null)) {
      // A search that looks ahead turns back long before the operation that it cannot reach.
      int blamed = minimizer.firstToContradict(operations.indexOf(accused));
      accused = operations.all[blamed].id();
      order = minimizer.order().length == 0 ? order : minimizer.order();
      inPart = inPart(soon);
    }
    if (inPart.isPresent()) {
      return new Refutation<>(inPart.get().part(), restated(inPart.get(), ids, route()));
    }
    Cause cause = Causes.after(model, history, ids, route(), accused).orElse(Cause.NO_ORDER);
    int blamed = operations.indexOf(accused);
    Core core = minimizer.minimize(blamed, new int[0], operations.returnedAt[blamed]);
    return new Refutation<>(model, new Finding(cause, accused, core.ids(), core.proven()));
  }

  /**
   * The finding with its cause after a prefix of all operations. If that prefix ends too early, the
   * finding keeps its own cause, unless its search has left out operations.
   */
  private Finding restated(Refutation<S> found, int[] all, Replay.Route prefix) {
    Finding finding = found.finding();
    return Causes.after(found.part(), history, all, prefix, finding.accused())
        .map(finding::withCause)
        .orElse(all.length == ids.length ? finding : finding.withCause(Cause.NO_ORDER));
  }

  /** The shortest explanation by a part of the object, if the contradiction shows in one. */
  private Optional<Refutation<S>> inPart(Deadline soon) {
    if (!(model instanceof Divisible<S> divisible)) {
      return Optional.empty();
    }
    @Nullable Refutation<S> shortest = null;
    for (Model<S> part : parts(divisible, replay(order).state(), history.operation(accused))) {
      PartitionSearch<S> search = new PartitionSearch<>(part, history, ids, budget);
      Optional<Conclusion> found = search.run(STEPS_PER_PART_MAX);
      search.abandon();
      if (found.equals(Optional.of(Conclusion.INVALID))) {
        Refutation<S> why = search.refutation(soon);
        boolean isShorter = shortest == null || why.finding().size() < shortest.finding().size();
        shortest = isShorter ? why : shortest;
      }
      if (soon.hasPassed()) {
        break;
      }
    }
    return Optional.ofNullable(shortest);
  }

  private Replay<S> replay(int[] ids) {
    return Replay.of(model, history, ids);
  }

  private Replay.Route route() {
    return new Replay.Route(order, Replay.Guide.NONE);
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
   * @param soon when to accept the best result so far
   * @param ends positions in the history up to which to look, ascending
   */
  public static <S> Core minimize(
      Model<S> model, History history, int[] ids, int[] suspects, Deadline soon, int... ends) {
    Operations<S> operations = new Operations<>(model, history, ids);
    Minimizer<S> minimizer = new Minimizer<>(operations, soon);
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
      Model<S> model, History history, int[] ids, Core core, Deadline soon, int... ends) {
    Operations<S> operations = new Operations<>(model, history, ids);
    Minimizer<S> minimizer = new Minimizer<>(operations, soon);
    BitSet needed = new BitSet();
    Arrays.stream(core.ids()).map(operations::indexOf).forEach(needed::set);
    return Arrays.stream(ends).allMatch(end -> minimizer.isPossible(needed, end));
  }
}
