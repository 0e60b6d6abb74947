package io.holdfast.checker;

import io.holdfast.checker.explain.Cause;
import io.holdfast.checker.explain.Causes;
import io.holdfast.checker.explain.Finding;
import io.holdfast.checker.explain.Replay;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Step;
import io.holdfast.checker.search.MemoryBudget;
import io.holdfast.checker.search.PartitionSearch;
import io.holdfast.checker.time.Deadline;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides a history of any model by replaying it, as long as its operations do not overlap. It
 * keeps only the current state. An unanswered operation is taken to have had no effect, so after
 * one the replay can still find a witness, but cannot refute.
 *
 * @param <S> type of the model's states
 */
final class Sequential<S> implements OnePass {
  /** In a longer history a minimal counterexample is looked for among the last operations. */
  private static final int SEARCHED_MAX = 10_000;

  private static final int WINDOW = 256;

  /** More possible states are left to the searches, which obey the limits of time and memory. */
  private static final int STATES_MAX = 1024;

  private final Model<S> model;
  private final History history;
  private final int[] ids;
  private final MemoryBudget budget;

  /** The operations that fit, then the one that does not, if there is one. */
  private int[] order = new int[0];

  private Step.@Nullable Refused<S> refusal;

  private Sequential(Model<S> model, History history, int[] ids, MemoryBudget budget) {
    this.model = model;
    this.history = history;
    this.ids = ids;
    this.budget = budget;
  }

  /** The decision; empty if the operations need a search. */
  static <S> Optional<OnePass> decide(
      Model<S> model, History history, int[] ids, MemoryBudget budget) {
    Sequential<S> sequential = new Sequential<>(model, history, ids, budget);
    return sequential.replay() ? Optional.of(sequential) : Optional.empty();
  }

  private boolean replay() {
    Replay<S> replay = new Replay<>(model);
    int[] placed = new int[ids.length];
    int count = 0;
    int lastReturn = -1;
    boolean unanswered = false;
    for (int id : ids) {
      Operation operation = history.operation(id);
      if (!Replay.counts(model, operation)) {
        continue;
      }
      if (refusal != null) {
        if (operation.invokedAt() < lastReturn) {
          return false;
        }
        break;
      }
      if (operation.isPending()) {
        unanswered = true;
        continue;
      }
      if (operation.invokedAt() < lastReturn) {
        return false;
      }
      lastReturn = operation.returnedAt();
      placed[count++] = id;
      refusal = replay.apply(operation).orElse(null);
      if (replay.stateCount() > STATES_MAX) {
        return false;
      }
    }
    order = Arrays.copyOf(placed, count);
    return refusal == null || !unanswered;
  }

  @Override
  public Conclusion conclusion() {
    return refusal == null ? Conclusion.VALID : Conclusion.INVALID;
  }

  @Override
  public long steps() {
    return order.length;
  }

  @Override
  public int[] order() {
    return order;
  }

  @Override
  public Evidence counterexample(Deadline soon) {
    int[] good = Arrays.copyOf(order, order.length - 1);
    Optional<PartitionSearch<S>> search =
        order.length <= SEARCHED_MAX
            ? Explanations.refuted(model, history, order, budget)
            : amongTheLast();
    if (search.isPresent() && order.length <= SEARCHED_MAX) {
      return search.get().counterexample(model, ids, good, soon);
    }
    Replay.Route route = new Replay.Route(good, Replay.Guide.NONE);
    int accused = order[good.length];
    Cause cause = Causes.after(model, history, ids, route, accused).orElse(Cause.NO_ORDER);
    return search
        .map(last -> last.finding(soon).withCause(cause))
        .orElse(new Finding(cause, accused, order, false))
        .counterexample(model, history, ids, route);
  }

  private Optional<PartitionSearch<S>> amongTheLast() {
    int from = order.length - WINDOW;
    Replay<S> before = Replay.of(model, history, Arrays.copyOf(order, from));
    if (before.stateCount() > 1) {
      return Optional.empty();
    }
    int[] last = Arrays.copyOfRange(order, from, order.length);
    return Explanations.refuted(new Resumed<>(model, before.state()), history, last, budget);
  }

  /** The model, beginning in another state. */
  private record Resumed<S>(Model<S> model, S initial) implements Model<S> {
    @Override
    public String name() {
      return model.name();
    }

    @Override
    public Step<S> step(S state, Operation operation) {
      return model.step(state, operation);
    }

    @Override
    public boolean isReadOnly(Operation operation) {
      return model.isReadOnly(operation);
    }

    @Override
    public boolean isRelevant(Operation operation) {
      return model.isRelevant(operation);
    }

    @Override
    public boolean isPartitionedByKey() {
      return model.isPartitionedByKey();
    }

    @Override
    public Object signature(Operation operation) {
      return model.signature(operation);
    }

    @Override
    public String describe(Operation operation) {
      return model.describe(operation);
    }

    @Override
    public String describeState(S state) {
      return model.describeState(state);
    }
  }
}
