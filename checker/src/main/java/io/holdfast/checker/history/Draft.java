package io.holdfast.checker.history;

import io.holdfast.checker.history.HistoryBuilder.Column;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The operations of a {@link HistoryBuilder} by their ids, rewritten in place. Readers use it for
 * what only a whole file shows, such as keys inside the values. Not thread-safe.
 */
public final class Draft {
  private final HistoryBuilder builder;
  private final ValueSlot slot = new ValueSlot();

  Draft(HistoryBuilder builder) {
    this.builder = builder;
  }

  /** How many operations there are. */
  public int size() {
    return builder.size;
  }

  /** The distinct functions. */
  public List<String> functions() {
    return List.copyOf(builder.functions.names());
  }

  /** The distinct keys. */
  public List<String> keys() {
    return List.copyOf(builder.keys.names());
  }

  /** The function of the operation. */
  public String function(int id) {
    return builder.functions.name(builder.functionIds[id]);
  }

  /** The function of the operation before any renaming. */
  public String recordedFunction(int id) {
    return builder.recordedFunction(id);
  }

  /** The key of the operation. */
  public String key(int id) {
    return builder.keys.name(builder.keyIds[id]);
  }

  /** The outcome of the operation. */
  public Outcome outcome(int id) {
    return HistoryBuilder.OUTCOMES[builder.outcomes[id]];
  }

  /** The value of its invocation. */
  public @Nullable Object input(int id) {
    return builder.inputs.get(id);
  }

  /** The value of its completion. */
  public @Nullable Object output(int id) {
    return builder.outputs.get(id);
  }

  /** The line of its invocation. */
  public int invokedLine(int id) {
    return builder.invokedLines[id];
  }

  /** The line of its completion; 0 if there is none. */
  public int returnedLine(int id) {
    return builder.returnedLines[id];
  }

  /** Replaces the value of its invocation. */
  public void setInput(int id, @Nullable Object value) {
    builder.own(Column.INPUTS);
    slot.set(value);
    builder.inputs.set(id, slot);
  }

  /** Replaces the value of its completion. */
  public void setOutput(int id, @Nullable Object value) {
    builder.own(Column.OUTPUTS);
    slot.set(value);
    builder.outputs.set(id, slot);
  }

  /** Makes a completed operation a failure without an output. */
  public void refuse(int id) {
    setOutcome(id, Outcome.FAIL);
    if (output(id) != null) {
      setOutput(id, null);
    }
  }

  /** Changes the outcome of a completed operation. If it becomes unknown, the output is removed. */
  public void setOutcome(int id, Outcome outcome) {
    builder.own(Column.OUTCOMES);
    builder.outcomes[id] = HistoryBuilder.code(outcome);
    if (outcome == Outcome.UNKNOWN) {
      builder.returnedAt[id] = Operation.NEVER;
      setOutput(id, null);
    }
  }

  /** Attributes the operation to another process. */
  public void setProcess(int id, long process) {
    builder.own(Column.PROCESSES);
    builder.processes[id] = process;
  }

  /** Replaces every time, by a function that keeps their order. */
  public void convertTimes(LongUnaryOperator conversion) {
    builder.invokedNanos = Arrays.stream(builder.invokedNanos).map(conversion).toArray();
    builder.returnedNanos =
        Arrays.stream(builder.returnedNanos)
            .map(it -> it == Long.MAX_VALUE ? it : conversion.applyAsLong(it))
            .toArray();
    builder.marks.replaceAll(
        it ->
            new Mark(
                conversion.applyAsLong(it.timeNanos()),
                it.position(),
                it.process(),
                it.function(),
                it.detail()));
  }

  /** Adds to what a report shows about the operation. */
  public void detail(int id, String text) {
    builder.detail(id, text);
  }

  /** Renames the functions; several may get the same name. */
  public void renameFunctions(UnaryOperator<String> renaming) {
    List<String> renamed = functions().stream().map(renaming).toList();
    if (renamed.equals(functions())) {
      return;
    }
    if (builder.recordedFunctions == null) {
      builder.recordedFunctions = builder.functions;
      builder.recordedFunctionIds = builder.functionIds;
      builder.borrowed.add(Column.FUNCTIONS);
    }
    builder.own(Column.FUNCTIONS);
    Names names = new Names();
    int[] ids = renamed.stream().mapToInt(names::id).toArray();
    for (int id = 0; id < builder.size; id++) {
      builder.functionIds[id] = ids[builder.functionIds[id]];
    }
    builder.functions = names;
  }

  /** The history as it is now. Do not use the draft or its builder afterwards. */
  public History build() {
    return builder.build();
  }

  /** Replaces the key of every operation by the one that the function gives for its id. */
  public void setKeys(IntFunction<String> keyOf) {
    builder.own(Column.KEYS);
    Names keys = new Names();
    for (int id = 0; id < builder.size; id++) {
      builder.keyIds[id] = keys.id(keyOf.apply(id));
    }
    builder.keys = keys;
  }
}
