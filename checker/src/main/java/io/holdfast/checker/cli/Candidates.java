package io.holdfast.checker.cli;

import static io.holdfast.checker.history.Outcome.OK;
import static io.holdfast.checker.history.Outcome.UNKNOWN;

import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.Judgement;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.input.Note;
import io.holdfast.checker.input.Review;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.verdict.Conclusion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Checks a history by the models that its names admit. The verdict is that of the first model that
 * understands its values. Another model can only withdraw an invalid one, which is then ambiguous.
 */
final class Candidates {
  /** A hard search by a less likely model must not hold up a verdict for the whole time limit. */
  private static final Duration RIVAL_TIME_MAX = Duration.ofSeconds(10);

  private final CheckOptions options;
  private final History history;
  private final long beganNanos = System.nanoTime();
  private final List<Note> notes = new ArrayList<>();

  /** The model whose verdict is shown, and what the choice assumes. */
  record Outcome(Model<?> model, Judgement judgement, List<Note> notes) {}

  Candidates(CheckOptions options, History history) {
    this.options = options;
    this.history = history;
  }

  /**
   * Judges by these models, the likeliest first.
   *
   * @throws HistoryException that of the first model, if none understands the history
   */
  Outcome judge(List<Model<?>> models, List<Note> ofGuess, boolean isInferred) {
    notes.addAll(ofGuess);
    List<HistoryException> objections = new ArrayList<>();
    for (int i = 0; i < models.size(); i++) {
      Judgement judgement;
      try {
        judgement = new LinearizabilityChecker(options).judge(models.get(i), history);
      } catch (HistoryException badInput) {
        objections.add(badInput);
        continue;
      }
      if (models.size() > 1) {
        String names = models.stream().map(Model::name).collect(Collectors.joining(", "));
        note("the names of the operations admit the models " + names + "; --model selects one");
      }
      Outcome outcome = new Outcome(models.get(i), judgement, notes);
      Optional<String> ignored =
          isInferred && is(judgement, Conclusion.INVALID)
              ? judgement.review().ignoredLockField()
              : Optional.empty();
      if (ignored.isEmpty()) {
        return compare(outcome, models.subList(i + 1, models.size()));
      }
      if (objections.isEmpty()) {
        return withdrawn(outcome, ignored.get());
      }
      // The likelier model reads that field, and has said what it lacks.
      break;
    }
    throw objections.get(0);
  }

  /** A model that nobody named blames no history whose fields it ignores. */
  private Outcome withdrawn(Outcome invalid, String field) {
    String text =
        "not linearizable if the model is %1$s (--model %1$s), which ignores the recorded %2$s; if that counts, pass --model %3$s"
            .formatted(
                invalid.model().name(), field, field.equals("ttl") ? "leased-lock" : "semaphore");
    return new Outcome(invalid.model(), invalid.judgement().ambiguous(text), notes);
  }

  private Outcome compare(Outcome first, List<Model<?>> rivals) {
    Judgement own = first.judgement();
    if (!own.stands() || !is(own, Conclusion.INVALID)) {
      return first;
    }
    for (Model<?> rival : rivals) {
      if (rival.name().equals("mutex") && releasesOwnGrants(Review.of(first.model(), history))) {
        continue;
      }
      Judgement other;
      try {
        other = new LinearizabilityChecker(forRival()).judge(rival, history);
      } catch (HistoryException notOfThisModel) {
        continue;
      }

      if (is(other, Conclusion.UNKNOWN)) {
        note("the model " + rival.name() + " reached no verdict in time; --model selects it");
      } else if (is(other, Conclusion.VALID) || other.ambiguity().isPresent()) {
        String text =
            "linearizable %sif the model is %2$s (--model %2$s), but not linearizable if the model is %3$s (--model %3$s)"
                .formatted(
                    other.ambiguity().isPresent() ? "in some reading " : "",
                    rival.name(),
                    first.model().name());
        return new Outcome(first.model(), own.ambiguous(text), notes);
      }
    }
    return first;
  }

  /** If each release follows a grant to its process, it does not matter who may release. */
  static boolean releasesOwnGrants(Review review) {
    History history = review.history();
    Map<List<Object>, Integer> grants = new HashMap<>();
    for (Operation operation : history.operations()) {
      boolean succeeded = operation.outcome() == OK;
      if (!succeeded && operation.outcome() != UNKNOWN) {
        continue;
      }
      List<Object> holder = List.of(history.keyId(operation.id()), operation.process());
      if (operation.function().equals("expire")) {
        return false;
      } else if (operation.function().equals("release")) {
        Integer grantedAt = grants.remove(holder);
        if (grantedAt == null || grantedAt > operation.invokedAt()) {
          return false;
        }
      } else if (succeeded) {
        grants.put(holder, operation.returnedAt());
      }
    }
    return !review.leavesPairsOpen();
  }

  private CheckOptions forRival() {
    Duration left = options.timeLimit().minusNanos(System.nanoTime() - beganNanos);
    long millis = Math.max(1, Math.min(left.toMillis(), RIVAL_TIME_MAX.toMillis()));
    return options.withTimeLimit(Duration.ofMillis(millis)).withExplanationLimit(Duration.ZERO);
  }

  private static boolean is(Judgement judgement, Conclusion conclusion) {
    return judgement.verdict().conclusion() == conclusion;
  }

  private void note(String text) {
    notes.add(new Note(Note.Kind.CANDIDATES, 1, text));
  }
}
