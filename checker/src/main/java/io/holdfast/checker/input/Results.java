package io.holdfast.checker.input;

import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Register;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds records in which the result of a read may be a status rather than the value that was read.
 * That needs a result that nobody wrote, and a sign that it is no value: it is a word such as
 * {@code not_found}, it has a shape that no write has, or reads have their values in another field.
 */
final class Results {
  private static final Pattern ABSENCE =
      Pattern.compile(
          "(?i)\\W*(err(or)?.?)?((key.?)?(not.?found|does.?not.?exist|not.?exists?)|no.?(such.?)?key"
              + "|missing|absent|empty|miss|nil|null|none|undefined|enoent)\\W*");

  private static final Set<String> UPDATES = Set.of("write", "put", "enqueue", "cas", "delete");

  /** What programs put into a field that they do not use. */
  private static final Set<Object> UNUSED = Set.of("", 0L, false);

  private final Set<@Nullable Object> written = new HashSet<>();
  private final Set<Shape> shapes = new HashSet<>();
  private final List<Read> reads = new ArrayList<>();

  /** Whether every update replaces or adds a whole value, so that reads return one of those. */
  private boolean wholeValues = true;

  private boolean statusSeen;

  private enum Shape {
    LIST,
    MAP,
    BOOLEAN,
    OTHER;

    static Shape of(Object value) {
      if (value instanceof List) {
        return LIST;
      }
      return value instanceof Map ? MAP : value instanceof Boolean ? BOOLEAN : OTHER;
    }
  }

  /**
   * A read whose result was not written when its record was read.
   *
   * @param field where the result was found
   * @param beside the content of its field for the value, if that is another one
   */
  private record Read(int line, String field, Object result, @Nullable Object beside) {}

  /** Initial values count as written: the empty text of {@code kv}, and that of a register. */
  Results(Optional<Model<?>> model) {
    written.add("");
    if (model.isPresent() && model.get() instanceof Register register) {
      written.add(register.initial().value());
    }
  }

  /** Takes the values of the record that the fields hold. */
  void add(
      String function, @Nullable Object input, @Nullable Object output, Fields fields, int line) {
    if (!Records.OBSERVERS.contains(function)) {
      wholeValues &= UPDATES.contains(function);
      write(
          function.equals("cas") && input instanceof List<?> pair && pair.size() == 2
              ? pair.get(1)
              : input);
      return;
    }
    Object result = fields.get(Field.OUTPUT);
    boolean inResult = result != null && result.equals(output);
    statusSeen |= !inResult && Records.outcomeNamed(result) == Outcome.OK;
    if (output != null && wholeValues && !written.contains(output)) {
      String field = fields.name(inResult || !fields.has(Field.VALUE) ? Field.OUTPUT : Field.VALUE);
      Object value = fields.get(Field.VALUE);
      reads.add(
          new Read(
              line,
              field,
              output,
              inResult && !output.equals(value) ? Objects.requireNonNullElse(value, "") : null));
    }
  }

  private void write(@Nullable Object value) {
    if (value != null && wholeValues) {
      written.add(value);
      shapes.add(Shape.of(value));
    }
  }

  /** Notes the first doubtful result, once all writes are known. */
  void review(Notes notes) {
    reads.removeIf(read -> !wholeValues || written.contains(read.result()));
    boolean valuesBeside =
        statusSeen
            || reads.stream()
                .map(Read::beside)
                .anyMatch(
                    value -> value != null && !UNUSED.contains(value) && written.contains(value));
    for (Read read : reads) {
      Object result = read.result();
      if ((valuesBeside && read.beside() != null)
          || (result instanceof String word && ABSENCE.matcher(word).matches())
          || (Shape.of(result) != Shape.OTHER
              && !shapes.isEmpty()
              && !shapes.contains(Shape.of(result)))) {
        notes.add(
            Note.Kind.DOUBTFUL_RESULTS,
            read.line(),
            Values.shown(read.field()) + " is " + Values.shown(result));
        return;
      }
    }
  }
}
