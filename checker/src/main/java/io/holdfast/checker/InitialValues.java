package io.holdfast.checker;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.PlainValues;
import io.holdfast.checker.history.ValueSlot;
import io.holdfast.checker.input.Note;
import io.holdfast.checker.model.BuiltIn;
import io.holdfast.checker.model.Counter;
import io.holdfast.checker.model.Nil;
import io.holdfast.checker.model.Register;
import io.holdfast.checker.model.SetModel;
import io.holdfast.checker.vocabulary.Returns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds values that were observed before anybody had tried to write them, and may be initial ones.
 */
final class InitialValues {
  /** No client has this number, nor the service. */
  private static final long SETUP = Long.MIN_VALUE + 1;

  private final BuiltIn<?> model;
  private final History history;

  /** By key, or by key and register, the first observation if no update had returned by then. */
  private final Map<List<@Nullable Object>, Seen> first = new LinkedHashMap<>();

  /** By value, the position at which an operation first tried to write it. */
  private final Map<@Nullable Object, Integer> tried = new HashMap<>();

  private record Seen(Operation operation, @Nullable Object register, @Nullable Object value) {}

  InitialValues(BuiltIn<?> model, History history) {
    this.model = model;
    this.history = history;
    if (model.vocabulary().isOfLock() || model.vocabulary().find("dequeue") != null) {
      return;
    }
    Map<List<@Nullable Object>, Integer> updated = new HashMap<>();
    for (Operation it : history.operations()) {
      boolean ok = it.outcome() == Outcome.OK;
      for (Seen read : ok ? reads(it) : List.<Seen>of()) {
        if (it.invokedAt() < updated.getOrDefault(cell(read), Integer.MAX_VALUE)) {
          first.merge(cell(read), read, this::earlier);
        }
      }
      for (Seen write : writes(it)) {
        tried.putIfAbsent(write.value(), it.invokedAt());
        if (ok) {
          updated.merge(cell(write), it.returnedAt(), Math::min);
        }
      }
    }
  }

  private static List<@Nullable Object> cell(Seen seen) {
    return Arrays.asList(seen.operation().key(), seen.register());
  }

  /** Of concurrent updates of a counter, the first has found the count that is nearest to 0. */
  private Seen earlier(Seen one, Seen other) {
    return model instanceof Counter
            && one.value() instanceof Long count
            && other.value() instanceof Long rival
            && Math.abs(rival) < Math.abs(count)
        ? other
        : one;
  }

  private List<Seen> reads(Operation it) {
    if (model instanceof Counter && Counter.found(it) != null) {
      return List.of(new Seen(it, null, Counter.found(it)));
    }
    if (model.vocabulary().returns(it.function()) == Returns.STEPS) {
      return steps(it, it.output(), "r");
    }
    if (it.function().equals("cas") && it.input() instanceof List<?> pair) {
      return List.of(new Seen(it, null, pair.get(0)));
    }
    return model.vocabulary().returns(it.function()) == Returns.READ
        ? List.of(new Seen(it, null, it.output()))
        : List.of();
  }

  private List<Seen> writes(Operation it) {
    Returns returns = model.vocabulary().returns(it.function());
    if (returns == Returns.STEPS) {
      return steps(it, it.input(), "w");
    }
    if (returns == Returns.READ || returns == Returns.MEMBERSHIP) {
      return List.of();
    }
    return List.of(
        new Seen(
            it,
            null,
            returns == Returns.COMPARED && it.input() instanceof List<?> pair && pair.size() == 2
                ? pair.get(1)
                : it.input()));
  }

  private static List<Seen> steps(Operation it, @Nullable Object transaction, String kind) {
    List<Seen> found = new ArrayList<>();
    for (Object item : transaction instanceof List<?> items ? items : List.of()) {
      if (item instanceof List<?> step
          && step.size() == 3
          && String.valueOf(step.get(0)).startsWith(kind)) {
        found.add(new Seen(it, step.get(1), step.get(2) == Nil.OBSERVED ? null : step.get(2)));
      }
    }
    return found;
  }

  private List<Seen> unwritten() {
    return first.values().stream()
        .filter(
            it ->
                it.value() != null
                    && !Set.of("", List.of()).contains(it.value())
                    && !(model instanceof Counter && it.value().equals(0L))
                    && ((model instanceof Counter && !model.isReadOnly(it.operation()))
                        || tried.getOrDefault(it.value(), Integer.MAX_VALUE)
                            > it.operation().returnedAt()))
        .toList();
  }

  /** The history after updates that store these values; empty if there is none to assume. */
  Optional<History> assumed() {
    List<Seen> unwritten = unwritten();
    if (model.statesInitialValue() || unwritten.isEmpty()) {
      return Optional.empty();
    }
    HistoryBuilder builder = new HistoryBuilder();
    if (isRegister() && isCommon(unwritten)) {
      // The parameter of a register's model holds for all keys.
      Set<List<@Nullable Object>> cells = new HashSet<>();
      for (Operation it : history.operations()) {
        Stream.concat(reads(it).stream(), writes(it).stream())
            .filter(seen -> cells.add(cell(seen)))
            .forEach(
                seen -> store(builder, new Seen(it, seen.register(), unwritten.get(0).value())));
      }
    } else {
      unwritten.forEach(seen -> store(builder, seen));
    }
    appendHistory(builder);
    return Optional.of(builder.build());
  }

  private boolean isRegister() {
    return model.name().endsWith("register");
  }

  /** Whether no key began with nil, and one value can follow the name of the model. */
  private boolean isCommon(List<Seen> unwritten) {
    Object value = unwritten.get(0).value();
    return unwritten.stream().allMatch(it -> Objects.equals(it.value(), value))
        && first.values().stream().allMatch(it -> it.value() != null)
        && (value instanceof Long
            || (value instanceof String text && text.matches("(?!nil$|null$)[A-Za-z][\\w.-]*")));
  }

  private void store(HistoryBuilder builder, Seen seen) {
    boolean inSteps = model.vocabulary().find("txn") != null;
    String function =
        inSteps
            ? "txn"
            : model.vocabulary().find("add") != null ? "add" : model.vocabulary().name("put");
    List<?> inputs =
        model instanceof SetModel && seen.value() instanceof List<?> elements
            ? elements
            : Collections.singletonList(
                inSteps
                    ? List.of(Arrays.asList("w", seen.register(), seen.value()))
                    : seen.value());
    for (Object input : inputs.stream().filter(Objects::nonNull).toList()) {
      builder.invoke(SETUP, function, seen.operation().key(), input, LockValue.NONE);
      builder.ok(SETUP, null, LockValue.NONE);
    }
  }

  private void appendHistory(HistoryBuilder builder) {
    ValueSlot slot = new ValueSlot();
    int shift = builder.draft().size();
    int[] byPosition = new int[history.events()];
    Arrays.fill(byPosition, -1);
    for (int id = 0; id < history.size(); id++) {
      byPosition[history.invokedAt(id)] = id;
      if (history.returnedAt(id) != Operation.NEVER) {
        byPosition[history.returnedAt(id)] = id;
      }
    }
    for (int position = 0; position < byPosition.length; position++) {
      if (byPosition[position] < 0) {
        continue;
      }
      Operation it = history.operation(byPosition[position]);
      if (position == it.invokedAt()) {
        slot.set(it.input());
        builder.begin(
            it.process(),
            builder.functionId(it.function()),
            builder.keyId(it.key()),
            slot,
            LockValue.NONE);
      } else {
        slot.set(it.output());
        builder.end(shift + it.id(), it.outcome(), slot, LockValue.NONE);
      }
    }
  }

  /** What to state if the history is valid with the {@link #assumed} values. */
  String advice() {
    List<Seen> unwritten = unwritten();
    Seen seen = unwritten.get(0);
    String stated =
        isRegister() && isCommon(unwritten)
            ? "pass --model " + model.name() + ":" + seen.value()
            : "record it as a first update";
    return "%s%s is observed before anybody wrote it, and the history is linearizable if it is the initial value. If so, %s%s"
        .formatted(
            PlainValues.shown(seen.value()),
            at(seen),
            stated,
            isRegister() ? "; otherwise pass --model " + model.name() + ":nil" : "");
  }

  /** A note if a first read of nil contradicts the stated initial value. */
  List<Note> notes() {
    boolean startsEmpty =
        !model.statesInitialValue()
            || (model.initial() instanceof Register.Value initial && initial.value() == null);
    return first.values().stream()
        .filter(it -> it.value() == null && !startsEmpty)
        .limit(1)
        .map(
            it ->
                new Note(
                    Note.Kind.INITIAL_VALUE,
                    1,
                    "nil is observed%s before any update has returned; if the object begins empty, pass --model %s"
                        .formatted(at(it), model.name())))
        .toList();
  }

  private String at(Seen seen) {
    int line = history.returnedLine(seen.operation().id());
    return line > 0 ? " (line " + line + ")" : "";
  }
}
