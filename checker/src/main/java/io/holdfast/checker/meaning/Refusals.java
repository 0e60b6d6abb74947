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
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The errors that are an answer of the service, such as Maelstrom's. Other errors observe nothing.
 */
public final class Refusals {

  private static final Map<String, Set<String>> BY_FUNCTION =
      Map.of(
          "dequeue", Set.of("empty", "exhausted"),
          "tryAcquire", Set.of("busy"),
          "cas", Set.of("mismatch", "precondition-failed"));

  private static final Set<String> NEED_KEY = Set.of("read", "get", "cas", "delete");

  /** An error begins with its name, which a colon or the rest of a list may follow. */
  private static final Pattern NAME =
      Pattern.compile("(?s)\\[[:\"]?([\\w-]+)[\\s,\"\\]].*|:?([\\w -]+)(?::.*)?");

  /** Maelstrom's errors as its protocol has them. Two of JavaScript have the same codes. */
  private static final Pattern CODE =
      Pattern.compile(
          "(?s)(?!.*(?:AbortError|QuotaExceededError))\\{(?:.*[\\s,])?[:\"]?code\"?[\\s=:]+(20|22)\\b.*");

  private Refusals() {}

  /** Whether the error is an answer to the operation with this usual name. */
  public static boolean isNamed(String function, String error) {
    String name = nameOf(error);
    return BY_FUNCTION.getOrDefault(function, Set.of()).contains(name)
        || (NEED_KEY.contains(function) && Written.isWordForAbsence(name));
  }

  private static String nameOf(String error) {
    Matcher code = CODE.matcher(error.strip());
    if (code.matches()) {
      return code.group(1).equals("20") ? "key-does-not-exist" : "precondition-failed";
    }
    Matcher name = NAME.matcher(error.strip());
    return name.matches()
        ? Objects.requireNonNullElse(name.group(1), name.group(2))
            .toLowerCase(Locale.ROOT)
            .replaceAll("[_ ]", "-")
        : "";
  }

  /** Turns each such failure, which counts as not done so far, into what it observed. */
  static void observe(Draft draft, History recorded, BuiltIn<?> model) {
    for (int id = 0; id < draft.size(); id++) {
      String error = draft.outcome(id) == Outcome.NOT_DONE ? recorded.error(id) : null;
      if (error == null || !isNamed(draft.function(id), error)) {
        continue;
      }
      Returns returns = model.vocabulary().returns(draft.function(id));
      if (returns == Returns.ELEMENT || !Written.isWordForAbsence(nameOf(error))) {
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
