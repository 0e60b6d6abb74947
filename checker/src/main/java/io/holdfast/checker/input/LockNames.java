package io.holdfast.checker.input;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.PlainValues;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A part of the arguments that may name the locks of a history without keys: every operation has
 * it, it varies, it is not the client's own name, and only what was requested is released.
 *
 * @param field its field in the arguments; {@code null} for the whole argument
 */
record LockNames(@Nullable Object field) {
  /** Only the first of these that an argument has counts: a name beside a lock is its owner's. */
  private static final List<String> FIELDS =
      List.of(
          "lock",
          "lockname",
          "lockkey",
          "lockpath",
          "resource",
          "resourcename",
          "resourceid",
          "object",
          "key",
          "lockid", // may identify one acquisition
          "name",
          "path");

  /**
   * Looks for them.
   *
   * @param draft with the model's names for its operations
   * @param recorded has the clients of the same operations
   */
  static Optional<LockNames> in(Draft draft, History recorded) {
    if (draft.size() == 0 || !draft.keys().equals(List.of(""))) {
      return Optional.empty();
    }
    if (!(draft.input(0) instanceof Map<?, ?> first)) {
      return in(draft, recorded, null);
    }
    return FIELDS.stream()
        .<Object>flatMap(name -> first.keySet().stream().filter(it -> letters(it).equals(name)))
        .findFirst()
        .flatMap(it -> in(draft, recorded, it));
  }

  private static String letters(@Nullable Object field) {
    return String.valueOf(field).toLowerCase(Locale.ROOT).replaceAll("[_-]", "");
  }

  private static Optional<LockNames> in(Draft draft, History recorded, @Nullable Object field) {
    Set<String> requested = new HashSet<>();
    Set<String> released = new HashSet<>();
    boolean namesClients = true;
    for (int id = 0; id < draft.size(); id++) {
      String name = nameIn(draft.input(id), field);
      if (name == null) {
        return Optional.empty();
      }
      namesClients &= name.equals(recorded.processName(recorded.process(id)));
      String function = draft.function(id);
      if (function.equals("acquire") || function.equals("tryAcquire")) {
        requested.add(name);
      } else if (function.equals("release") && draft.outcome(id) == Outcome.OK) {
        released.add(name);
      }
    }
    boolean namesModes = Set.of("shared", "exclusive").containsAll(requested);
    return requested.size() > 1 && requested.containsAll(released) && !namesClients && !namesModes
        ? Optional.of(new LockNames(field))
        : Optional.empty();
  }

  private static @Nullable String nameIn(@Nullable Object input, @Nullable Object field) {
    Object part = field == null ? input : input instanceof Map<?, ?> map ? map.get(field) : null;
    return part == null || part instanceof List || part instanceof Map || part instanceof LockValue
        ? null
        : String.valueOf(PlainValues.of(part));
  }

  /** Whether they may as well be the names of owners, as all may but a field called lock. */
  boolean mayBeOwners() {
    return !letters(field).startsWith("lock");
  }

  /** The claim that they are the locks' names, for a message. */
  String claim() {
    return field == null
        ? "the arguments name the locks"
        : "the field " + field + " names the locks";
  }

  /** Makes the names keys. A bare one is then neither an argument nor a result. */
  void split(Draft draft) {
    draft.setKeys(id -> Objects.requireNonNull(nameIn(draft.input(id), field)));
    for (int id = 0; field == null && id < draft.size(); id++) {
      if (Objects.equals(draft.input(id), draft.output(id))) {
        draft.setOutput(id, null);
      }
      draft.setInput(id, null);
    }
  }
}
