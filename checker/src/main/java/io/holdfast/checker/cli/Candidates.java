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
import io.holdfast.checker.vocabulary.Meaning;
import io.holdfast.checker.vocabulary.Observed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Checks a history by the models that its names admit. The verdict is that of the first model that
 * understands its values, with two exceptions that are ambiguous: it is invalid and another model
 * finds it valid, or it is valid and another model rejects results that the first one ignores.
 *
 * <p>If a process acquires a lock that it holds, the reentrant model is admitted too; it comes
 * first with Hazelcast's {@code fence}. With tokens, a {@code ttl} that is only in requests also
 * admits {@code fenced-lock}. One of 0 or less there does not suggest a lease, nor does any {@code
 * ttl} in a history that has {@code expire} but neither tokens nor {@code keepAlive}.
 */
final class Candidates {
  /** A hard search by a less likely model must not hold up a verdict for the whole time limit. */
  private static final Duration RIVAL_TIME_MAX = Duration.ofSeconds(10);

  /** They come last. If only they accept a history, it is invalid at face value. */
  private static final List<String> WEAKER_FORMS = List.of("unordered-queue", "mutex");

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
  Outcome judge(List<Model<?>> models, List<Note> ofGuess) {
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
      return compare(
          new Outcome(models.get(i), judgement, notes), models.subList(i + 1, models.size()));
    }
    throw objections.get(0);
  }

  private Outcome compare(Outcome first, List<Model<?>> rivals) {
    Judgement own = first.judgement();
    boolean valid = is(own, Conclusion.VALID);
    if (valid
        ? !own.review().hasUncheckedResults()
        : !(own.stands() && is(own, Conclusion.INVALID))) {
      return first;
    }
    for (Model<?> rival : rivals) {
      if (rival.name().equals("mutex") && releasesOwnGrants(Review.of(first.model(), history))) {
        continue;
      }
      Judgement other;
      try {
        other = new LinearizabilityChecker(forRival(valid)).judge(rival, history);
      } catch (HistoryException notOfThisModel) {
        continue;
      }
      Outcome second = new Outcome(rival, other, notes);
      if (is(other, Conclusion.UNKNOWN)) {
        note("the model " + rival.name() + " reached no verdict in time; --model selects it");
      } else if (!valid && isCounterOfInserts(first, second)) {
        return second;
      } else if (!valid
          && (is(other, Conclusion.VALID)
              || (other.ambiguity().isPresent() && own.ambiguity().isEmpty()))) {
        return ambiguous(second, first);
      } else if (valid && is(other, Conclusion.INVALID) && checksMore(second, first)) {
        return ambiguous(first, second);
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
    return review.alternatives().isEmpty();
  }

  private CheckOptions forRival(boolean explains) {
    Duration left = options.timeLimit().minusNanos(System.nanoTime() - beganNanos);
    long millis = Math.max(1, Math.min(left.toMillis(), RIVAL_TIME_MAX.toMillis()));
    CheckOptions limited = options.withTimeLimit(Duration.ofMillis(millis));
    return explains ? limited : limited.withExplanationLimit(Duration.ZERO);
  }

  /** Reads that return the sum of what was inserted are no fault of a map. */
  private static boolean isCounterOfInserts(Outcome first, Outcome second) {
    return first.model().name().equals("kv")
        && second.model().name().equals("counter")
        && is(second.judgement(), Conclusion.VALID)
        && !second.judgement().review().hasUncheckedResults();
  }

  /** Whether one model checks a result that the other ignores, such as a grant without a TTL. */
  private static boolean checksMore(Outcome one, Outcome other) {
    if (other.judgement().review().notes().stream()
        .anyMatch(note -> note.kind() == Note.Kind.MISSING_TTLS)) {
      return true;
    }
    History ignoring = other.judgement().review().history();
    for (Operation operation : one.judgement().review().history().operations()) {
      if (operation.output() instanceof Observed result
          && result.meaning() != Meaning.IGNORED
          && other.model().ignoresOutput(ignoring.operation(operation.id()))) {
        return true;
      }
    }
    return false;
  }

  private Outcome ambiguous(Outcome valid, Outcome invalid) {
    String text =
        "linearizable " + described(valid) + ", but not linearizable " + described(invalid);
    boolean stands = WEAKER_FORMS.contains(valid.model().name()) && invalid.judgement().stands();
    Judgement shown = invalid.judgement();
    return new Outcome(
        invalid.model(),
        new Judgement(shown.verdict(), shown.review(), Optional.of(text), stands),
        notes);
  }

  private static String described(Outcome outcome) {
    return "%sif the model is %2$s (--model %2$s)"
        .formatted(
            outcome.judgement().ambiguity().isPresent() ? "in some reading " : "",
            outcome.model().name());
  }

  private static boolean is(Judgement judgement, Conclusion conclusion) {
    return judgement.verdict().conclusion() == conclusion;
  }

  private void note(String text) {
    notes.add(new Note(Note.Kind.CANDIDATES, 1, text));
  }
}
