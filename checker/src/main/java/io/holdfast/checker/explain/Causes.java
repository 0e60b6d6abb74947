package io.holdfast.checker.explain;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Overwriting;
import io.holdfast.checker.model.Overwriting.Footprint;
import io.holdfast.checker.model.Overwriting.Write;
import io.holdfast.checker.model.Step;
import io.holdfast.checker.time.Deadline;
import io.holdfast.checker.verdict.Violation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds out why an operation cannot follow an order. An explanation may state only a state that the
 * real history can have reached: one after an order of <i>all</i> operations that returned before
 * the accused one was invoked. The state after a minimal counterexample alone is not such a state.
 *
 * @param <S> type of the model's states
 */
public final class Causes<S> {
  /** In a model without cells, the decisive operation is looked for among the last so many. */
  private static final int RECENT_MAX = 256;

  private final Model<S> model;
  private final History history;
  private final int[] ids;
  private final Operation accused;

  /** The operations of the order that the model takes into account. */
  private final int[] order;

  private Causes(Model<S> model, History history, int[] ids, int[] prefix, int accused) {
    this.model = model;
    this.history = history;
    this.ids = ids;
    this.accused = history.operation(accused);
    order = Arrays.stream(prefix).filter(this::counts).toArray();
  }

  /**
   * Why the operation cannot follow the prefix; empty if it can, or if the prefix lacks an
   * operation that precedes it.
   *
   * @param model of the object, or of a part of it
   * @param ids all operations of the partition
   */
  public static <S> Optional<Cause> after(
      Model<S> model, History history, int[] ids, Replay.Route prefix, int accused) {
    Causes<S> causes = new Causes<>(model, history, ids, prefix.order(), accused);
    return causes.isComplete() ? causes.find(prefix) : Optional.empty();
  }

  private boolean counts(int id) {
    return Replay.counts(model, history.operation(id));
  }

  private boolean isComplete() {
    BitSet placed = new BitSet();
    Arrays.stream(order).forEach(placed::set);
    return !placed.get(accused.id())
        && Arrays.stream(ids)
            .noneMatch(
                id ->
                    history.returnedAt(id) < accused.invokedAt() && !placed.get(id) && counts(id));
  }

  private Optional<Cause> find(Replay.Route prefix) {
    Replay<S> replay = Replay.explaining(model);
    List<Replay<S>> recent = new ArrayList<>();
    for (int place = 0; place < order.length; place++) {
      if (order.length - place <= RECENT_MAX) {
        recent.add(replay.copy());
      }
      replay.apply(history.operation(order[place]), prefix);
    }
    return replay.refusal(accused).map(refused -> cause(refused, replay.state(), recent));
  }

  private Cause cause(Step.Refused<S> refused, S state, List<Replay<S>> recent) {
    String reason = refused.reason();
    if (model instanceof Overwriting<S> cells) {
      List<?> disputed = cells.disputedCells(state, accused);
      int decisive = lastWrite(cells, disputed);
      int source = source(cells, disputed);
      boolean unwritten =
          source < 0 && refused.violation() == Violation.STALE_READ && needsAWrite(cells, disputed);
      return new Cause(
          unwritten ? Violation.READ_OF_NOTHING : refused.violation(), reason, decisive, source);
    }
    return new Cause(refused.violation(), reason, lastToChange(reason, recent), -1);
  }

  /**
   * Whether the accused operation is a read that saw something else than the cells' initial values.
   */
  private boolean needsAWrite(Overwriting<S> cells, List<?> disputed) {
    return accused.outcome() == Outcome.OK
        && model.isReadOnly(accused)
        && !cells.footprint(accused).excludes()
        && model.step(model.initial(), accused) instanceof Step.Refused
        && cells.disputedCells(model.initial(), accused).equals(disputed);
  }

  /** The last operation before which the accused one would have fitted, or had another reason. */
  private int lastToChange(String reason, List<Replay<S>> recent) {
    for (int back = 1; back <= recent.size(); back++) {
      Replay<S> before = recent.get(recent.size() - back);
      if (before.refusal(accused).filter(other -> other.reason().equals(reason)).isEmpty()) {
        return order[order.length - back];
      }
    }
    return -1;
  }

  private int lastWrite(Overwriting<S> cells, List<?> disputed) {
    for (int place = order.length - 1; place >= 0; place--) {
      if (!writes(cells, history.operation(order[place]), disputed).isEmpty()) {
        return order[place];
      }
    }
    return -1;
  }

  /**
   * A write of a value that the accused operation read. One that failed or came too late, if no
   * other write can have provided its value; otherwise the latest.
   */
  private int source(Overwriting<S> cells, List<?> disputed) {
    Footprint read = cells.footprint(accused);
    if (read.excludes()) {
      return -1;
    }
    Set<@Nullable Object> provided = new HashSet<>();
    List<Operation> ineffective = new ArrayList<>();
    int latest = -1;
    for (int id : ids) {
      Operation operation = history.operation(id);
      boolean failed =
          operation.outcome() == Outcome.FAIL || operation.outcome() == Outcome.NOT_DONE;
      Operation attempt = failed ? operation.withOutcome(Outcome.UNKNOWN) : operation;
      if (id == accused.id() || model.problem(attempt) != null || !Replay.counts(model, attempt)) {
        continue;
      }
      List<Write> named = writes(cells, attempt, disputed);
      named.removeIf(read.names().negate());
      if (!named.isEmpty() && (failed || operation.invokedAt() > accused.returnedAt())) {
        ineffective.add(attempt);
      } else if (!named.isEmpty()) {
        named.forEach(write -> provided.add(write.value()));
        latest = id;
      }
    }
    for (Operation attempt : ineffective) {
      if (!writes(cells, attempt, disputed).stream()
          .filter(read.names())
          .allMatch(write -> provided.contains(write.value()))) {
        return attempt.id();
      }
    }
    return latest;
  }

  private List<Write> writes(Overwriting<S> cells, Operation operation, List<?> disputed) {
    Deadline.tick();
    List<Write> writes = new ArrayList<>();
    if (!model.isReadOnly(operation)) {
      for (Write write : cells.footprint(operation).writes()) {
        for (Object cell : disputed) {
          if (Overwriting.WHOLE.equals(cell) || Objects.equals(cell, write.cell())) {
            writes.add(write);
            break;
          }
        }
      }
    }
    return writes;
  }
}
