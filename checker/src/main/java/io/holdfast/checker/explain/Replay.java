package io.holdfast.checker.explain;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.model.Step;
import io.holdfast.checker.time.Deadline;
import io.holdfast.checker.verdict.Evidence.Refusal;
import io.holdfast.checker.verdict.Violation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs a model over operations in a given order: simple enough to be trusted as the judge of orders
 * that faster code found. Not thread-safe.
 *
 * @param <S> type of the model's states
 */
public final class Replay<S> {
  private static final int REFUSALS_MAX = 64;
  private static final int LEGAL_MAX = 3;

  private final Model<S> model;

  /** Whether a verdict depends on it, and not only an explanation. */
  private final boolean isJudging;

  /** The state if there is only one, which is nearly always the case. */
  private S state;

  /** All possible states, if the model allows several; else empty. */
  private Set<S> states = Set.of();

  /** Picks one of the possible states. Their number can grow exponentially if all are followed. */
  public interface Guide {
    /** Picks none, so that all are followed. */
    Guide NONE = (id, state) -> false;

    /** Whether to follow only this state after the operation with this id. */
    boolean picks(int id, Object state);
  }

  /** Ids of operations in an order, and the way through the states that it allows. */
  public static final class Route {
    private final int[] order;
    private final Guide guide;

    /** Keeps the array. */
    public Route(int[] order, Guide guide) {
      this.order = order;
      this.guide = guide;
    }

    /** The ids. */
    public int[] order() {
      return order;
    }

    /** Another order with the same guide. */
    Route with(int[] other) {
      return new Route(other, guide);
    }
  }

  /** Starts at the model's initial state. */
  public Replay(Model<S> model) {
    this(model, true);
  }

  private Replay(Model<S> model, boolean isJudging) {
    this.model = model;
    this.isJudging = isJudging;
    state = model.initial();
  }

  /** The same, but an exception of a user's model counts as a refusal. */
  static <S> Replay<S> explaining(Model<S> model) {
    return new Replay<>(model, false);
  }

  /** The replay of the operations with these ids, in this order. */
  public static <S> Replay<S> of(Model<S> model, History history, int[] order) {
    return of(model, history, new Route(order, Guide.NONE));
  }

  /** The replay of this route. */
  public static <S> Replay<S> of(Model<S> model, History history, Route route) {
    Replay<S> replay = explaining(model);
    for (int id : route.order) {
      replay.apply(history.operation(id), route);
    }
    return replay;
  }

  /** Whether the operation may have had an effect, or has observed something. */
  public static boolean counts(Model<?> model, Operation operation) {
    Deadline.tick();
    return operation.outcome() != Outcome.NOT_DONE
        && model.isRelevant(operation)
        && !(operation.isPending() && model.isReadOnly(operation));
  }

  /** A replay in the same state, which goes on independently. */
  Replay<S> copy() {
    Replay<S> copy = new Replay<>(model, isJudging);
    copy.state = state;
    copy.states = states;
    return copy;
  }

  /**
   * Applies one operation.
   *
   * @return why it does not fit, which leaves the state unchanged; empty if it fits
   */
  public Optional<Step.Refused<S>> apply(Operation operation) {
    if (states.isEmpty()) {
      Deadline.poll();
      Step<S> step = step(state, operation);
      if (step instanceof Step.To<S> to) {
        state = to.state();
        return Optional.empty();
      }
    }
    Set<S> reached = new LinkedHashSet<>();
    Step.Refused<S> refusal = null;
    for (S each : possible()) {
      Deadline.poll();
      Step<S> step = step(each, operation);
      if (step instanceof Step.To<S> to) {
        reached.add(to.state());
      } else if (step instanceof Step.ToAny<S> any) {
        reached.addAll(any.states());
      } else if (step instanceof Step.Refused<S> refused) {
        refusal = refused;
      }
    }
    if (reached.isEmpty()) {
      return Optional.of(
          refusal != null
              ? refusal
              : new Step.Refused<>(
                  Violation.NOT_LINEARIZABLE, () -> "the model has no state after it"));
    }
    state = reached.iterator().next();
    states = reached.size() > 1 ? reached : Set.of();
    return Optional.empty();
  }

  /**
   * An explanation also tries operations where no order of the history has them, which a user's
   * model need not expect.
   */
  private Step<S> step(S from, Operation operation) {
    if (isJudging || Models.isBuiltIn(model)) {
      return model.step(from, operation);
    }
    try {
      Step<S> step = model.step(from, operation);
      return step instanceof Step.Refused<S> refused
          ? Step.refused(refused.violation(), () -> reasonOf(refused))
          : step;
    } catch (Exception | AssertionError thrown) {
      Deadline.poll();
      return Step.refused(() -> "the model throws " + thrown);
    }
  }

  private static String reasonOf(Step.Refused<?> refused) {
    try {
      return refused.reason();
    } catch (Exception | AssertionError thrown) {
      return "the model refuses it, and its reason throws " + thrown;
    }
  }

  /** The same, and then follows the route's guide. */
  Optional<Step.Refused<S>> apply(Operation operation, Route route) {
    Optional<Step.Refused<S>> refusal = apply(operation);
    follow(route.guide, operation.id());
    return refusal;
  }

  private void follow(Guide guide, int id) {
    for (S each : states) {
      if (guide.picks(id, each)) {
        state = each;
        states = Set.of();
        return;
      }
    }
  }

  private Set<S> possible() {
    return states.isEmpty() ? Collections.singleton(state) : states;
  }

  /** Why the operation would not fit now; empty when it would. The state stays as it is. */
  public Optional<Step.Refused<S>> refusal(Operation operation) {
    S before = state;
    Set<S> allBefore = states;
    Optional<Step.Refused<S>> refusal = apply(operation);
    state = before;
    states = allBefore;
    return refusal;
  }

  /** One of the states the object may be in. */
  public S state() {
    return state;
  }

  /** How many states the object may be in. */
  public int stateCount() {
    return Math.max(1, states.size());
  }

  /**
   * Why no operation that was invoked before this position can come next.
   *
   * @param ids the partition's operations, ascending
   * @param order those that were replayed
   */
  public List<Refusal> refusals(History history, int[] ids, int[] order, int position) {
    boolean[] placed = new boolean[ids.length];
    for (int id : order) {
      placed[placeOf(id, ids)] = true;
    }
    return refusals(
        IntStream.range(0, ids.length)
            .takeWhile(place -> history.invokedAt(ids[place]) <= position)
            .filter(place -> !placed[place])
            .mapToObj(place -> history.operation(ids[place]))
            .filter(operation -> counts(model, operation))
            .toList());
  }

  /** Why none of these operations can come next: the illegal ones, and then a few legal ones. */
  public List<Refusal> refusals(List<Operation> candidates) {
    List<Refusal> illegal = new ArrayList<>();
    List<Refusal> legal = new ArrayList<>();
    for (int i = 0; i < candidates.size() && illegal.size() < REFUSALS_MAX; i++) {
      int id = candidates.get(i).id();
      refusal(candidates.get(i))
          .ifPresentOrElse(
              why -> illegal.add(new Refusal(id, why.reason())),
              () ->
                  legal.add(
                      new Refusal(
                          id, "it is legal here, but a later operation would then be illegal")));
    }
    return Stream.concat(illegal.stream(), legal.stream().limit(LEGAL_MAX)).toList();
  }

  /** The state in words, or several if the model allows them. */
  public String describe() {
    return possible().stream()
        .map(model::describeState)
        .sorted()
        .collect(Collectors.joining(", or "));
  }

  /**
   * Judges a witness: each relevant operation of known outcome is in it once, none comes after one
   * that was invoked only when it had returned, and the model allows each step.
   *
   * @param ids the partition's operations, ascending
   * @throws IllegalStateException when the order is no witness, which is a bug in the search
   */
  public static <S> void verify(Model<S> model, History history, int[] ids, int[] order) {
    verify(model, history, ids, new Route(order, Guide.NONE));
  }

  /** The same, along a route. A wrong guide cannot make an order pass. */
  public static <S> void verify(Model<S> model, History history, int[] ids, Route route) {
    boolean[] seen = new boolean[ids.length];
    Replay<S> replay = new Replay<>(model);
    int latestInvocation = -1;
    for (int id : route.order) {
      int place = placeOf(id, ids);
      if (place < 0 || seen[place]) {
        throw noWitness("operation " + id + (place < 0 ? " of another object" : " twice"));
      }
      seen[place] = true;
      if (history.returnedAt(id) <= latestInvocation) {
        throw noWitness("operation " + id + " out of real-time order");
      }
      latestInvocation = Math.max(latestInvocation, history.invokedAt(id));
      if (replay.apply(history.operation(id), route).isPresent()) {
        throw noWitness("operation " + id + " where the model rejects it");
      }
    }
    for (int place = 0; place < ids.length; place++) {
      int id = ids[place];
      if (!seen[place]
          && history.returnedAt(id) != Operation.NEVER
          && history.outcome(id) != Outcome.NOT_DONE
          && model.isRelevant(history.operation(id))) {
        throw noWitness("no operation " + id);
      }
    }
  }

  /** Negative if the id is absent. In a history of one key, each id is its own place. */
  private static int placeOf(int id, int[] ids) {
    return id < ids.length && ids[id] == id ? id : Arrays.binarySearch(ids, id);
  }

  private static IllegalStateException noWitness(String found) {
    return new IllegalStateException("the witness order has " + found);
  }
}
