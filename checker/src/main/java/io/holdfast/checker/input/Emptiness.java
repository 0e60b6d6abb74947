package io.holdfast.checker.input;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.meaning.Refusals;
import io.holdfast.checker.model.BuiltIn;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.vocabulary.Meaning;
import io.holdfast.checker.vocabulary.Observed;
import io.holdfast.checker.vocabulary.Returns;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds out whether a reviewed history has an order only because it shows nothing. */
record Emptiness(History history, Model<?> model) {
  private static final Set<Returns> READS =
      EnumSet.of(Returns.READ, Returns.ELEMENT, Returns.MEMBERSHIP);

  /** Those that succeed in any state. */
  private static final Set<Returns> UPDATES =
      EnumSet.of(
          Returns.NOTHING, Returns.REPLACED, Returns.REMOVED, Returns.ANY_COUNT, Returns.CHANGED);

  Optional<String> noSuccessWhy() {
    return ids().anyMatch(this::hasSucceeded)
        ? Optional.empty()
        : Optional.of(
            "no operation succeeded, so the history shows nothing about the service"
                + firstError(ids()));
  }

  /**
   * Updates without results fit any order, and so do reads of a lock that nobody gets.
   *
   * @param columns the unknown ones, if the records have no output
   */
  Optional<String> noObservationWhy(List<String> columns) {
    if (!(model instanceof BuiltIn<?> builtIn)) {
      return Optional.empty();
    }
    if (builtIn.vocabulary().isOfLock()) {
      return ids().anyMatch(this::showsHold)
          ? Optional.empty()
          : Optional.of(
              "no lock was granted, so the history shows nothing about exclusion"
                  + firstError(ids()));
    }
    if (ids().anyMatch(this::showsState)) {
      return Optional.empty();
    }
    int[] reads = ids().filter(id -> READS.contains(returns(id))).toArray();
    if (reads.length > 1) {
      return Optional.of(
          "all %s reads failed, so the history shows nothing about the updates%s"
              .formatted(reads.length, firstError(Arrays.stream(reads))));
    }
    return columns.stream()
        .findFirst()
        .map(
            name ->
                "no operation has a result, and the unknown column %s may be one; rename it to output, or pass %s"
                    .formatted(Values.shown(name), Omissions.ignoring(name)));
  }

  /** The refusal of a missing key is a read of nil, but no success. */
  private boolean hasSucceeded(int id) {
    String error = history.error(id);
    return history.outcome(id) == Outcome.OK
        && (error == null || !Refusals.isNamed(function(id), error));
  }

  private boolean showsHold(int id) {
    return history.outcome(id) == Outcome.OK
        && (returns(id) != Returns.READ || history.outputToken(id) != 0);
  }

  private boolean showsState(int id) {
    Operation operation = history.operation(id);
    if (operation.outcome() != Outcome.OK) {
      return operation.outcome() == Outcome.FAIL && model.isRelevant(operation);
    }
    return !UPDATES.contains(returns(id))
        || (returns(id) == Returns.CHANGED && Observed.answer(operation) != null)
        || (operation.output() instanceof Observed result && result.meaning() != Meaning.IGNORED);
  }

  private String firstError(IntStream ids) {
    return ids.filter(id -> history.error(id) != null)
        .mapToObj(
            id ->
                "; the first error is that of "
                    + history.recordedFunction(id)
                    + ": "
                    + Values.shown(history.error(id)))
        .findFirst()
        .orElse("");
  }

  private IntStream ids() {
    return IntStream.range(0, history.size());
  }

  private String function(int id) {
    return history.functions().get(history.functionId(id));
  }

  private @Nullable Returns returns(int id) {
    return ((BuiltIn<?>) model).vocabulary().returns(function(id));
  }
}
