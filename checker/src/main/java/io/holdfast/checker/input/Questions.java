package io.holdfast.checker.input;

import io.holdfast.checker.vocabulary.Meaning;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects what one review leaves open. The review goes on with the first reading. Only the first
 * question is kept, since a review under one of its readings raises the later ones again.
 */
final class Questions {
  final ReadOptions options;

  /** Whether only the evidence of keys counts that release 55f86a66 accepted. */
  boolean asReleased;

  /** Whether the model was written for the forms of a release, and may understand no others. */
  boolean ofReleasedModel;

  private @Nullable Question first;

  Questions(ReadOptions options) {
    this.options = options;
  }

  @Nullable Question first() {
    return first;
  }

  void askAboutPairs() {
    first =
        new Question(
            Question.Kind.OPEN,
            List.of(
                new Question.Reading(
                    "pairs are values of one object",
                    "--no-independent",
                    options.withIndependent(false)),
                new Question.Reading(
                    "pairs are [key value]", "--independent", options.withIndependent(true))));
  }

  /** The first of the meanings that the results of this function may have. */
  Meaning ask(String function, Question.Kind kind, List<Meaning> meanings) {
    if (first == null && meanings.size() > 1) {
      List<Question.Reading> readings = new ArrayList<>();
      for (Meaning meaning : meanings) {
        readings.add(
            new Question.Reading(
                function + " returns " + meaning.phrase(),
                "--result " + function + "=" + meaning.title(),
                options.withResult(function, meaning.title())));
      }
      first = new Question(kind, readings);
    }
    return meanings.get(0);
  }
}
