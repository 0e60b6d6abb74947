package io.holdfast.checker.input;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.PlainValues;
import io.holdfast.checker.model.KeyValue;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Register;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The values that an object can hold, as evidence of whether a result is one of them. */
final class WrittenValues {
  private static final int ABSENCE_LENGTH_MAX = 40;
  private static final Pattern ABSENCE =
      Pattern.compile(
          "(?i)\\W*(err(or)?.?)?((key.?)?(not.?found|does.?not.?exist|not.?exists?)|no.?(such.?)?key"
              + "|missing|absent|empty|miss|nil|null|none|undefined|enoent)\\W*");
  private static final Set<String> WRITES = Set.of("write", "put", "enqueue", "cas", "append");

  /** What programs put into a field that they do not use. */
  private static final Set<Object> UNUSED = Set.of("", 0L, false);

  private final Draft draft;
  private final History shaped;
  private final Recording recording;
  private final boolean texts;
  private final @Nullable Object initial;
  private final Set<@Nullable Object> values = new HashSet<>();
  private final Set<@Nullable Object> repeated = new HashSet<>();
  private final Set<Class<?>> shapes = new HashSet<>();
  private boolean collected;

  /** Whether some read has its value in one field and a status in another. */
  private boolean valuesBeside;

  /**
   * Makes it for one review.
   *
   * @param shaped the operations of the draft, before {@code kv} made texts of their values
   */
  WrittenValues(Draft draft, History shaped, Recording recording, Model<?> model) {
    this.draft = draft;
    this.shaped = shaped;
    this.recording = recording;
    texts = model instanceof KeyValue;
    initial = model.initial() instanceof Register.Value first ? first.value() : null;
  }

  /** Whether some operation writes the value, or the object holds it at first. */
  boolean contains(@Nullable Object value) {
    collect();
    return isInitial(value) || values.contains(value);
  }

  /** Whether several operations write the value. */
  boolean isRepeated(@Nullable Object value) {
    collect();
    return repeated.contains(value);
  }

  boolean isInitial(@Nullable Object value) {
    return areSame(value, initial);
  }

  /** Whether some operation writes what {@code kv} cannot tell from an absent key. */
  boolean hasEmptyText() {
    collect();
    return values.contains("") || values.contains(null);
  }

  boolean areSame(@Nullable Object one, @Nullable Object other) {
    return texts
        ? Objects.toString(one, "").equals(Objects.toString(other, ""))
        : Objects.equals(one, other);
  }

  private void collect() {
    if (collected) {
      return;
    }
    collected = true;
    for (int id = 0; id < draft.size(); id++) {
      if (WRITES.contains(draft.function(id))) {
        if (!values.add(operand(id, draft.input(id)))) {
          repeated.add(operand(id, draft.input(id)));
        }
        Object value = operand(id, shaped.operation(id).input());
        shapes.add(value == null ? Object.class : shape(value));
      }
    }
    for (int id = 0; recording.records && id < draft.size(); id++) {
      if (Conventions.OBSERVERS.contains(draft.function(id))
          && recording.is(id, Recording.HAS_VALUE)) {
        Object result = recording.history.operation(id).output();
        Object beside = valueBeside(id);
        valuesBeside |=
            Values.outcomeNamed(result) == Outcome.OK
                || (beside != null
                    && isInResultField(id)
                    && !UNUSED.contains(beside)
                    && contains(beside)
                    && !contains(draft.output(id)));
      }
    }
  }

  private @Nullable Object operand(int id, @Nullable Object input) {
    List<?> operands = draft.function(id).equals("cas") ? Values.pair(input) : null;
    return operands == null ? input : operands.get(1);
  }

  private static Class<?> shape(Object recorded) {
    Object value = PlainValues.of(recorded);
    if (value instanceof List) {
      return List.class;
    }
    return value instanceof Map
        ? Map.class
        : value instanceof Boolean ? Boolean.class : Object.class;
  }

  /** Whether the output of this record is what its field for the result holds. */
  boolean isInResultField(int id) {
    if (!recording.records || recording.is(id, Recording.VALUE_IS_OUTPUT)) {
      return false;
    }
    Object result = recording.history.operation(id).output();
    return result != null && result.equals(shaped.operation(id).output());
  }

  /** What the record has in its field {@code value}. */
  @Nullable Object valueBeside(int id) {
    Object value = recording.value(id, recording.history.operation(id).input());
    return texts && value != null ? value.toString() : PlainValues.of(value);
  }

  static boolean namesAbsence(@Nullable Object result) {
    return result instanceof String word
        && word.length() <= ABSENCE_LENGTH_MAX
        && ABSENCE.matcher(word).matches();
  }

  /**
   * Whether the result of a read may be a status. It may if it is a word for an outcome in a record
   * that states none. Otherwise nobody must have written it, and it must be such a word or one like
   * {@code not_found}, have a shape that no write has, or stand beside the value.
   *
   * @param told whether the options say that the results hold statuses
   */
  boolean mayBeStatus(int id, boolean told) {
    Object result = draft.output(id);
    if (result == null || (!recording.records && !(result instanceof String))) {
      return false;
    }
    boolean outcome = Values.outcomeNamed(result) != null;
    // As a status, "ok" would have the value beside it.
    boolean complete =
        Values.outcomeNamed(result) != Outcome.OK || recording.is(id, Recording.HAS_VALUE);
    if (outcome
        && (told || (complete && recording.is(id, Recording.UNSTATED) && isInResultField(id)))) {
      return true;
    }
    if (contains(result)) {
      return false;
    }
    if (outcome || namesAbsence(result)) {
      return true;
    }
    if (!recording.records || values.isEmpty() || draft.functions().contains("append")) {
      return false;
    }
    Class<?> shape = shape(Objects.requireNonNullElse(shaped.operation(id).output(), result));
    return (shape != Object.class && !shapes.contains(shape))
        || (valuesBeside && isInResultField(id) && !result.equals(valueBeside(id)));
  }
}
