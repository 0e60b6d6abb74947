package io.holdfast.checker.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.model.Step;
import io.holdfast.checker.truth.Faults;
import io.holdfast.checker.truth.Recording;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Changing one recorded field of a success changes what the model does with the operation, or a
 * note names the field. The test observes steps, so a declaration that claims a field which no step
 * reads fails.
 */
class EveryFieldTest {
  private static final int RUNS = Integer.getInteger("holdfast.runs", 20);
  private static final List<String> FIELDS =
      Stream.concat(LockValue.FIELDS.stream(), Stream.of("color")).toList();

  private final List<String> silent = new ArrayList<>();
  private int tried;

  static List<String> models() {
    return Recording.MODELS;
  }

  @ParameterizedTest
  @MethodSource("models")
  void aChangedFieldIsUsedOrNamed(String name) {
    Model<?> model = Models.named(name);
    boolean isLock = name.matches(".*(mutex|lock)|semaphore.*");
    for (long seed = 0; seed < RUNS; seed++) {
      Random random = new Random(seed);
      List<Map<String, @Nullable Object>> events = new Recording(name, seed).events();
      if (isLock && seed % 2 == 0) {
        events.addAll(0, otherOperations(name));
      }
      if (name.endsWith("-lock")
          && events.stream().anyMatch(it -> Objects.equals(it.get("value"), 0L))) {
        continue; // The model refuses a grant without a token.
      }
      HistoryReader.Reading before = read(model, events);
      List<Faults.Pair> operations = Faults.operations(events);
      for (int id = 0; id < operations.size(); id++) {
        for (int place : List.of(operations.get(id).call(), operations.get(id).completion())) {
          // A semaphore's or lock's other operations come first, and get every field.
          boolean getsAll = seed == 0 && "other".equals(events.get(place).get("key"));
          for (String field :
              !isLock
                  ? List.of("")
                  : getsAll ? FIELDS : List.of(FIELDS.get(random.nextInt(FIELDS.size())))) {
            compare(
                model,
                before,
                id,
                field,
                changed(events, operations.get(id).call(), place, field, random));
          }
        }
      }
    }
    assertThat(silent.stream().findFirst()).as("of %d changes", silent.size()).isEmpty();
    assertThat(tried).isGreaterThan(2 * RUNS);
  }

  /** A hold with the operations that generated runs do not have. */
  private static List<Map<String, @Nullable Object>> otherOperations(String model) {
    List<String> functions =
        model.endsWith("-lock")
            ? List.of("acquire", "keepAlive", "read", "expire")
            : model.endsWith("mutex")
                ? List.of("acquire", "expire")
                : List.of("acquire", "resize", "expire");
    List<Map<String, @Nullable Object>> events = new ArrayList<>();
    for (String function : functions) {
      for (String type : List.of("invoke", "ok")) {
        Map<String, @Nullable Object> event =
            new LinkedHashMap<>(
                Map.of(
                    "process",
                    50L,
                    "type",
                    type,
                    "f",
                    function,
                    "key",
                    "other",
                    "time",
                    (long) events.size()));
        if (type.equals("ok") && model.endsWith("-lock") && function.matches("acquire|read")) {
          event.put("value", Map.of("token", 1L));
        } else if (type.equals("invoke") && function.equals("resize")) {
          event.put("value", Map.of("limit", 5L));
        }
        events.add(event);
      }
    }
    return events;
  }

  private static List<Map<String, @Nullable Object>> changed(
      List<Map<String, @Nullable Object>> events,
      int call,
      int place,
      String field,
      Random random) {
    Map<String, @Nullable Object> event = new LinkedHashMap<>(events.get(place));
    Object value = event.get("value");
    if (field.isEmpty() || (value != null && !(value instanceof Map))) {
      event.put("value", Faults.changed(value, random));
    } else {
      Map<Object, @Nullable Object> fields =
          new LinkedHashMap<>(value instanceof Map<?, ?> map ? map : Map.of());
      // A result that repeats its request says nothing new.
      Object mode =
          Map.of("mode", "shared").equals(events.get(call).get("value")) ? "exclusive" : "shared";
      fields.put(field, field.equals("mode") ? mode : (Object) 4040L);
      event.put("value", fields);
    }
    List<Map<String, @Nullable Object>> copy = new ArrayList<>(events);
    copy.set(place, event);
    return copy;
  }

  private <S> void compare(
      Model<S> model,
      HistoryReader.Reading before,
      int id,
      String field,
      List<Map<String, @Nullable Object>> events) {
    HistoryReader.Reading after;
    try {
      after = read(model, events);
    } catch (InputException named) {
      return;
    }
    Operation old = before.history().operation(id);
    Operation changed = after.history().operation(id);
    if (model.problem(changed) != null
        || old.outcome() != changed.outcome()
        || old.outcome() != Outcome.OK) {
      return;
    }
    Set<S> states = states(model, before);
    if (model.name().equals("set") && changed.input() != null) {
      // Only a set that has the element can tell it from another one.
      Operation add = new Operation(0, 0, "add", "", changed.input(), null, Outcome.OK, 0, 1, 0, 1);
      states.add(((Step.To<S>) model.step(model.initial(), add)).state());
    }
    List<Object> steps = steps(model, states, old);
    if (steps.stream().allMatch(Boolean.FALSE::equals)) {
      return; // An operation that is impossible anyway shows nothing.
    }
    tried++;
    boolean isUsed = !steps.equals(steps(model, states, changed));
    String names =
        "(?s).*(4040|zz|request of "
            + old.function()
            + "|argument of "
            + old.function()
            + (field.isEmpty() ? "" : "|" + field)
            + ").*";
    if (!isUsed
        && after.notes().stream()
            .noneMatch(note -> note.kind() == Note.Kind.UNCHECKED || note.text().matches(names))) {
      silent.add(changed + "\n" + Recording.text(events) + after.notes());
    }
  }

  /** The states through which the operations of each key lead, skipping those that do not fit. */
  private static <S> Set<S> states(Model<S> model, HistoryReader.Reading reading) {
    Set<S> states = new LinkedHashSet<>(List.of(model.initial()));
    Map<String, S> byKey = new LinkedHashMap<>();
    for (Operation operation : reading.history().operations()) {
      if (operation.outcome() == Outcome.OK
          && model.step(byKey.getOrDefault(operation.key(), model.initial()), operation)
              instanceof Step.To<S> next) {
        byKey.put(operation.key(), next.state());
        states.add(next.state());
      }
    }
    return states;
  }

  private static <S> List<Object> steps(Model<S> model, Set<S> states, Operation operation) {
    return states.stream()
        .map(state -> model.step(state, operation))
        .<Object>map(step -> step instanceof Step.Refused ? false : step)
        .toList();
  }

  private static HistoryReader.Reading read(
      Model<?> model, List<Map<String, @Nullable Object>> events) {
    ReadOptions options =
        ReadOptions.defaults()
            .withFormat(Format.JSON_LINES)
            .withIndependent(false)
            .withTtlUnit(TimeUnit.MILLISECONDS);
    return HistoryReader.readStream(
        "h",
        new ByteArrayInputStream(Recording.text(events).getBytes(UTF_8)),
        options,
        Optional.of(model));
  }
}
