package io.holdfast.checker;

import io.holdfast.checker.StateContents.Snapshot;
import io.holdfast.checker.history.History;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.time.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Examines a user's model after a check has failed. The search relies on the model's contract, so a
 * model that breaks it can convict correct code. Safe for use by many threads.
 *
 * @param <S> type of the model's states
 */
final class ModelAudit<S> {
  /** For all keys of a check together. */
  private static final Duration TIME_MAX = Duration.ofSeconds(3);

  private final Model<S> model;
  private final History history;
  private final boolean isActive;

  /** Noted before the search, which may change a state that every call of initial returns. */
  private final Optional<Snapshot> initial;

  private @Nullable Deadline deadline;

  /** Without {@code isWanted}, it finds nothing and never calls the model. */
  ModelAudit(Model<S> model, History history, boolean isWanted) {
    isActive = isWanted && !Models.isBuiltIn(model);
    this.model = model;
    this.history = history;
    initial = examine(() -> Optional.of(StateContents.snapshot(model.initial())));
  }

  /** A sentence that shows how the model breaks its contract; empty without such a witness. */
  Optional<String> fault(Partition<S> partition, Deadline ofCheck) {
    return examine(this::changeOfInitial)
        .or(() -> examine(() -> new ContractSearch<>(partition).run(within(ofCheck))));
  }

  /** Only a state that is returned twice can have changed. A new one may have the time in it. */
  @SuppressWarnings("ReferenceEquality")
  private Optional<String> changeOfInitial() {
    S state = model.initial();
    Snapshot now = StateContents.snapshot(state);
    return initial
        .filter(before -> before.hasChangedTo(now) && model.initial() == state)
        .map(before -> ContractSearch.modified("a step", before, now));
  }

  private synchronized Deadline within(Deadline ofCheck) {
    if (deadline == null) {
      deadline = ofCheck.sooner(TIME_MAX.toNanos());
    }
    return deadline;
  }

  /**
   * The changes to the model that would shorten its search, each in a sentence after a space.
   *
   * @param states some that the search has reached
   */
  String advice(int[] ids, List<?> states) {
    return examine(() -> adviceOnEquals(states)).orElse("")
        + examine(() -> adviceOnReads(ids)).orElse("");
  }

  private static Optional<String> adviceOnEquals(List<?> states) {
    return states.stream()
        .flatMap(state -> StateContents.incomparable(state).stream())
        .findFirst()
        .map(
            type ->
                (" The model's states contain the class %s, which lacks equals or hashCode, so the search"
                        + " cannot recognize a copy; use records and lists.")
                    .formatted(type.getTypeName()));
  }

  private Optional<String> adviceOnReads(int[] ids) {
    return IntStream.of(ids).mapToObj(history::operation).anyMatch(model::isReadOnly)
        ? Optional.empty()
        : Optional.of(
            " If some operations only read, declare them with Model.of(initial, reads, step) or"
                + " isReadOnly.");
  }

  /** What the model's code throws here must not replace the verdict. */
  private <T> Optional<T> examine(Supplier<Optional<T>> examination) {
    try {
      return isActive ? examination.get() : Optional.empty();
    } catch (Exception | Error e) {
      return Optional.empty();
    }
  }
}
