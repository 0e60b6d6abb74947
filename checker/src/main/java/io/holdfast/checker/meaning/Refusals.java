package io.holdfast.checker.meaning;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.BuiltIn;
import io.holdfast.checker.model.Counter;
import io.holdfast.checker.model.SetModel;
import io.holdfast.checker.vocabulary.Meaning;
import io.holdfast.checker.vocabulary.Observed;
import io.holdfast.checker.vocabulary.Returns;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The errors that are an answer of the service, such as Maelstrom's. Other errors observe nothing.
 */
public final class Refusals {

  private static final Map<String, Set<String>> BY_FUNCTION =
      Map.of(
          "dequeue", Set.of("empty", "exhausted"),
          "tryAcquire", Set.of("busy"),
          "cas", Set.of("mismatch", "preconditionfailed"));

  private static final Set<String> NEED_KEY = Set.of("read", "get", "cas", "delete");

  /** An error begins with its name, which a colon or the rest of a list may follow. */
  private static final Pattern NAME =
      Pattern.compile("(?s)\\[[:\"]?([\\w-]+)[\\s,\"\\]].*|:?([\\w -]+)(?::.*)?");

  /** A field that names the error in a map, as EDN, JSON or Java writes it. */
  private static final Pattern FIELD =
      Pattern.compile(
          "[{\\s,](?::(?:code|name|type)\\s|\"?(?:code|name|type)\"?\\s?[=:])\\s*[:\"]?([\\w.-]+)");

  /** A map inside the error, such as its cause. */
  private static final Pattern NESTED = Pattern.compile("(?<!^)\\{[^{}]*}");

  /** Two errors of JavaScript have the same codes as those of Maelstrom. */
  private static final Pattern OF_JAVASCRIPT = Pattern.compile("(?i)abort|quota");

  private static final Map<String, String> OF_MAELSTROM =
      Map.of("20", "key-does-not-exist", "22", "precondition-failed");

  /** A field without a value says nothing about the key. */
  private static final Set<String> UNSET = Set.of("nil", "null", "None", "none", "undefined");

  private Refusals() {}

  /** Whether the error is an answer to the operation with this usual name. */
  public static boolean isNamed(String function, String error) {
    return answerIn(function, error).isPresent();
  }

  private static Optional<String> answerIn(String function, String error) {
    return namesIn(error.strip())
        .map(name -> OF_MAELSTROM.getOrDefault(name, name))
        .map(name -> name.toLowerCase(Locale.ROOT).replaceAll("[-_ ]", ""))
        .filter(
            name ->
                BY_FUNCTION.getOrDefault(function, Set.of()).contains(name)
                    || (NEED_KEY.contains(function) && Written.isWordForAbsence(name)))
        .findFirst();
  }

  private static Stream<String> namesIn(String error) {
    if (error.startsWith("{")) {
      return OF_JAVASCRIPT.matcher(error).find()
          ? Stream.empty()
          : FIELD
              .matcher(NESTED.matcher(error).replaceAll(""))
              .results()
              .map(field -> field.group(1))
              .filter(name -> !UNSET.contains(name));
    }
    Matcher name = NAME.matcher(error);
    return name.matches()
        ? Stream.of(Objects.requireNonNullElse(name.group(1), name.group(2)))
        : Stream.empty();
  }

  /** Turns each such failure, which counts as not done so far, into what it observed. */
  static void observe(Draft draft, History recorded, BuiltIn<?> model) {
    for (int id = 0; id < draft.size(); id++) {
      String error = draft.outcome(id) == Outcome.NOT_DONE ? recorded.error(id) : null;
      String answer = error == null ? null : answerIn(draft.function(id), error).orElse(null);
      if (answer == null) {
        continue;
      }
      Returns returns = model.vocabulary().returns(draft.function(id));
      if (returns == Returns.ELEMENT || !Written.isWordForAbsence(answer)) {
        draft.refuse(id);
      } else if (returns == Returns.REMOVED) {
        draft.setOutcome(id, Outcome.OK);
        draft.setOutput(id, new Observed(Meaning.PREVIOUS, null, error));
      } else if (returns == Returns.READ && !model.vocabulary().isOfLock()) {
        draft.setOutcome(id, Outcome.OK);
        draft.setOutput(
            id,
            model instanceof Counter ? (Object) 0L : model instanceof SetModel ? List.of() : null);
      } else if (returns == Returns.COMPARED
          && draft.input(id) instanceof List<?> pair
          && !pair.isEmpty()
          && pair.get(0) != null
          && !pair.get(0).equals("")) {
        draft.setOutcome(id, Outcome.FAIL);
        draft.setOutput(id, new Observed(Meaning.PREVIOUS, null));
      }
    }
  }
}
