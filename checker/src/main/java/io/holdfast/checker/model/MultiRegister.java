package io.holdfast.checker.model;

import static io.holdfast.checker.history.PlainValues.shown;
import static io.holdfast.checker.vocabulary.Declaration.operation;

import io.holdfast.checker.history.Operation;
import io.holdfast.checker.verdict.Violation;
import io.holdfast.checker.vocabulary.Form;
import io.holdfast.checker.vocabulary.Returns;
import io.holdfast.checker.vocabulary.Vocabulary;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Registers that are read and written in atomic transactions, as in Knossos' {@code
 * multi-register}. A transaction is a list of {@code [read, register, value]} and {@code [write,
 * register, value]}. A read of {@code null} matches any value, and one of {@link Nil} only {@code
 * null}.
 */
final class MultiRegister extends BuiltIn<Table> implements Overwriting<Table> {
  private static final Form NO_APPENDS =
      new Form(
          "reads and writes of registers; check list-append transactions with Elle",
          it -> !appends(it));
  private static final Form STEPS =
      new Form("a list of [\"read\" or \"write\", register, value]", MultiRegister::isTransaction);
  private static final Form RESULT =
      new Form(STEPS.expected(), it -> it == null || isTransaction(it));
  private static final Vocabulary VOCABULARY =
      new Vocabulary(
          operation("txn", Returns.STEPS).taking(NO_APPENDS, STEPS).giving(RESULT),
          operation("read", Returns.STEPS, "get").taking(NO_APPENDS, STEPS).giving(RESULT),
          operation("write", Returns.STEPS, "put").taking(NO_APPENDS, STEPS).giving(RESULT));

  private static final Set<String> ACCESSES = Set.of("read", "r", "write", "w");
  private static final int SHOWN_MAX = 10;
  private static final Object FORGOTTEN = new Object();

  private final @Nullable Object initial;
  private final boolean statesInitial;

  MultiRegister(@Nullable Object initial) {
    super("multi-register", VOCABULARY);
    statesInitial = initial != null;
    this.initial = initial == Nil.OBSERVED ? null : initial;
  }

  @Override
  public boolean statesInitialValue() {
    return statesInitial;
  }

  @Override
  public Table initial() {
    return Table.EMPTY;
  }

  @Override
  public Step<Table> step(Table state, Operation operation) {
    Table registers = state;
    for (Object item : transaction(operation)) {
      List<?> access = (List<?>) item;
      Object register = access.get(1);
      Object value = access.get(2);
      if (isWrite(access)) {
        registers =
            Objects.equals(value, initial)
                ? registers.without(register)
                : registers.with(register, value);
        continue;
      }
      Table.Entry entry = registers.find(register);
      Object held = entry == null ? initial : entry.value();
      if (value != null && !value.equals(asRead(held))) {
        return Step.refused(
            Violation.STALE_READ,
            () ->
                "it read "
                    + Texts.unlike(value, held)
                    + " while register "
                    + shown(register)
                    + " holds "
                    + Texts.unlike(held, value));
      }
    }
    return Step.to(registers);
  }

  /** What a read that is checked returns for this value. */
  private static Object asRead(@Nullable Object value) {
    return value == null ? Nil.OBSERVED : value;
  }

  @Override
  public Footprint footprint(Operation operation) {
    Map<@Nullable Object, @Nullable Object> found = new LinkedHashMap<>();
    Map<@Nullable Object, Write> writes = new LinkedHashMap<>();
    for (Object item : transaction(operation)) {
      List<?> access = (List<?>) item;
      Object register = access.get(1);
      Object value = access.get(2);
      Write own = writes.get(register);
      if (isWrite(access)) {
        writes.put(register, new Write(register, asRead(value), false));
      } else if (value != null && (own == null || !value.equals(own.value()))) {
        found.put(register, value);
      }
    }
    return new Footprint(
        new ArrayList<>(found.keySet()),
        write -> Objects.equals(write.value(), found.get(write.cell())),
        false,
        List.copyOf(writes.values()));
  }

  @Override
  public List<?> disputedCells(Table state, Operation operation) {
    Table own = Table.EMPTY;
    for (Object item : transaction(operation)) {
      List<?> access = (List<?>) item;
      Object register = access.get(1);
      Object value = access.get(2);
      Table.Entry written = own.find(register);
      Table.Entry entry = written == null ? state.find(register) : written;
      if (isWrite(access)) {
        own = own.with(register, value);
      } else if (value != null && !value.equals(asRead(entry == null ? initial : entry.value()))) {
        // No other transaction explains a misread of its own write.
        return written == null ? Collections.singletonList(register) : List.of();
      }
    }
    return List.of();
  }

  @Override
  public Table forget(Table state, @Nullable Object register) {
    return state.with(register, FORGOTTEN);
  }

  @Override
  public boolean isForgotten(Table state, @Nullable Object register) {
    Table.Entry entry = state.find(register);
    return entry != null && FORGOTTEN.equals(entry.value());
  }

  /** The completion repeats the transaction with the values that were read. */
  private static List<?> transaction(Operation operation) {
    return operation.output() instanceof List<?> completed
        ? completed
        : (List<?>) Objects.requireNonNull(operation.input());
  }

  private static boolean isWrite(List<?> access) {
    return "write".equals(access.get(0)) || "w".equals(access.get(0));
  }

  @Override
  public boolean isReadOnly(Operation operation) {
    return transaction(operation).stream().noneMatch(access -> isWrite((List<?>) access));
  }

  @Override
  public Object signature(Operation operation) {
    return transaction(operation);
  }

  @Override
  public boolean ignoresOutput(Operation operation) {
    return transaction(operation).stream()
        .map(item -> (List<?>) item)
        .anyMatch(access -> !isWrite(access) && access.get(2) == null);
  }

  private static boolean appends(@Nullable Object value) {
    return value instanceof List<?> items
        && items.stream()
            .anyMatch(
                it ->
                    it instanceof List<?> step && !step.isEmpty() && "append".equals(step.get(0)));
  }

  private static boolean isTransaction(@Nullable Object value) {
    return value instanceof List<?> items
        && items.stream()
            .allMatch(
                item ->
                    item instanceof List<?> access
                        && access.size() == 3
                        && access.get(0) instanceof String name
                        && ACCESSES.contains(name));
  }

  @Override
  public String describe(Operation operation) {
    return operation.function() + " " + shown(transaction(operation)) + Texts.ending(operation);
  }

  @Override
  public String describeState(Table state) {
    if (state.size() == 0) {
      return "every register holds " + shown(initial);
    }
    return state.size() > SHOWN_MAX
        ? state.size() + " registers were written"
        : state.entries().stream()
            .map(entry -> "register " + shown(entry.key()) + " holds " + shown(entry.value()))
            .sorted()
            .collect(Collectors.joining(", "));
  }

  @Override
  public long estimatedBytes(Table state) {
    return 512;
  }
}
