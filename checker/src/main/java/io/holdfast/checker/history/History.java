package io.holdfast.checker.history;

import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.RandomAccess;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The operations of one system's clients and their results, in the order of recording.
 *
 * <p>Operations are numbered from 0 in the order of their invocations. They are kept in columns, so
 * that a million of them take some 70 MB; {@link #operation} makes the object when one is wanted.
 * Immutable and safe for use by many threads once built.
 */
public final class History {
  /** A builder that nobody else has, and that never changes. */
  private final HistoryBuilder columns;

  private final List<String> functions;
  private final List<String> keys;
  private final List<Mark> marks;
  private final @Nullable Function<UnaryOperator<String>, History> source;
  private volatile int @Nullable [][] operationsByKey;

  History(HistoryBuilder from, @Nullable Function<UnaryOperator<String>, History> source) {
    this.source = source;
    columns = new HistoryBuilder(from);
    functions = List.copyOf(from.functions.names());
    keys = List.copyOf(from.keys.names());
    marks = List.copyOf(from.marks);
  }

  /**
   * A draft of this history with its values in {@linkplain PlainValues#of normal form}. Changing it
   * leaves this history as it is.
   */
  public Draft normalized() {
    HistoryBuilder copy = new HistoryBuilder(columns);
    copy.inputs = columns.inputs.normalized();
    copy.outputs = columns.outputs.normalized();
    return copy.draft();
  }

  /** A draft of this history with its values as they are. Changing it leaves this history so. */
  public Draft draft() {
    return new HistoryBuilder(columns).draft();
  }

  /**
   * What the same file means under other names for its operations, such as {@code enqueue} for
   * {@code offer}, which may change outcomes and values. It is this history if no name changes or
   * if it has no {@linkplain #withSource source}.
   *
   * @throws HistoryException if the file has no such meaning
   */
  public History rereadAs(UnaryOperator<String> naming) {
    return source == null || functions.stream().allMatch(name -> naming.apply(name).equals(name))
        ? this
        : source.apply(naming);
  }

  /** This history, with the function that reads its file again for {@link #rereadAs}. */
  public History withSource(Function<UnaryOperator<String>, History> reader) {
    return new History(columns, reader);
  }

  /** What {@link #withSource} was given; {@code null} if the history has no source. */
  public @Nullable Function<UnaryOperator<String>, History> source() {
    return source;
  }

  /** This time as an ISO 8601 date; empty unless the history was recorded with dates. */
  public Optional<String> dateOf(long nanos) {
    return Optional.ofNullable(columns.timeZero)
        .map(zero -> DateTimeFormatter.ISO_DATE_TIME.format(zero.plus(nanos, ChronoUnit.NANOS)));
  }

  /** Whether a completion may repeat the value of its invocation, as in Jepsen. */
  public boolean hasEchoes() {
    return columns.hasEchoes;
  }

  /** Whether every value is a {@link LockValue} or {@code null}. */
  public boolean hasOnlyLockValues() {
    return columns.inputs.hasOnlyLockValues() && columns.outputs.hasOnlyLockValues();
  }

  /** How many operations there are. */
  public int size() {
    return columns.size;
  }

  /** How many invocations and completions were recorded. */
  public int events() {
    return columns.events;
  }

  /** Whether the events carry times; otherwise an event's time is its position. */
  public boolean isTimed() {
    return columns.timed;
  }

  /** Whether some times ran backwards as they were recorded, so that no duration is exact. */
  public boolean isDisordered() {
    return columns.disordered;
  }

  /** The operation with this id, from 0 to {@code size() - 1}. */
  public Operation operation(int id) {
    return new Operation(
        id,
        columns.processes[id],
        functions.get(columns.functionIds[id]),
        keys.get(columns.keyIds[id]),
        columns.inputs.get(id),
        columns.outputs.get(id),
        outcome(id),
        columns.invokedAt[id],
        columns.returnedAt[id],
        columns.invokedNanos[id],
        columns.returnedNanos[id],
        error(id));
  }

  /** All operations, made as they are asked for. */
  public List<Operation> operations() {
    return new Operations();
  }

  /** The distinct functions, in the order of their first appearance. */
  public List<String> functions() {
    return functions;
  }

  /** The same as they were recorded, before a model gave them its own names. */
  public List<String> recordedFunctions() {
    Names recorded = columns.recordedFunctions;
    return recorded == null ? functions : List.copyOf(recorded.names());
  }

  /** The function of the operation as it was recorded. */
  public String recordedFunction(int id) {
    return columns.recordedFunction(id);
  }

  /** A model's words about the operation, with the recorded name in place of the model's. */
  public String withRecordedName(int id, String text) {
    String name = functions.get(functionId(id));
    String recorded = recordedFunction(id);
    int at = recorded.equals(name) ? -1 : text.indexOf(name);
    return at < 0 ? text : text.substring(0, at) + recorded + text.substring(at + name.length());
  }

  /**
   * A model's description of the operation, with its recorded name. If it has only the request, a
   * result of {@code null} is added.
   */
  public String described(int id, String text) {
    boolean lacksNull = false;
    if (columns.nullResults.get(id) && outcome(id) == Outcome.OK) {
      Object input = columns.inputs.get(id);
      String name = functions.get(functionId(id));
      lacksNull = text.equals(input == null ? name : name + " " + PlainValues.shown(input));
    }
    return withRecordedName(id, text) + (lacksNull ? " returned null" : "");
  }

  /** The distinct keys, in the order of their first appearance. */
  public List<String> keys() {
    return keys;
  }

  /** The events that are no operations, in the order of recording. */
  public List<Mark> marks() {
    return marks;
  }

  /**
   * The time from which explanations and reports count: that of the first mark named {@code
   * origin}, otherwise that of the first invocation.
   */
  public long originNanos() {
    long first = columns.size == 0 ? 0 : columns.invokedNanos[0];
    return marks.stream()
        .filter(
            mark -> columns.timed && mark.function().equals("origin") && mark.timeNanos() <= first)
        .mapToLong(Mark::timeNanos)
        .findFirst()
        .orElse(first);
  }

  /** The recorded error of the operation, if there was one. */
  public @Nullable String error(int id) {
    return columns.errors.isEmpty() ? null : columns.errors.get(id);
  }

  /** The further fields recorded with the operation, as text; {@code null} if there were none. */
  public @Nullable String details(int id) {
    return columns.details.get(id);
  }

  /** The process of the operation. */
  public long process(int id) {
    return columns.processes[id];
  }

  /** The recorded name of the process, or else its number. */
  public String processName(long process) {
    String name = columns.processNames.get(process);
    return name == null ? Long.toString(process) : name;
  }

  /** Whether a process was recorded with a name instead of a number. */
  public boolean hasProcessNames() {
    return !columns.processNames.isEmpty();
  }

  /** Index of the operation's function in {@link #functions}. */
  public int functionId(int id) {
    return columns.functionIds[id];
  }

  /** Index of the operation's key in {@link #keys}. */
  public int keyId(int id) {
    return columns.keyIds[id];
  }

  /** The outcome of the operation. */
  public Outcome outcome(int id) {
    return HistoryBuilder.OUTCOMES[columns.outcomes[id]];
  }

  /** Position of the operation's invocation among the events. */
  public int invokedAt(int id) {
    return columns.invokedAt[id];
  }

  /** Position of its completion among the events, {@link Operation#NEVER} while pending. */
  public int returnedAt(int id) {
    return columns.returnedAt[id];
  }

  /** Time of its invocation in nanoseconds. */
  public long invokedNanos(int id) {
    return columns.invokedNanos[id];
  }

  /** Time of its completion in nanoseconds, {@link Long#MAX_VALUE} when there was none. */
  public long returnedNanos(int id) {
    return columns.returnedNanos[id];
  }

  /** Line of the invocation in the file it was read from; 0 when it was not read from a file. */
  public int invokedLine(int id) {
    return columns.invokedLines[id];
  }

  /** Line of the completion in the file; 0 when there is none. */
  public int returnedLine(int id) {
    return columns.returnedLines[id];
  }

  /** Whether the invocation has a value. */
  public boolean hasInput(int id) {
    return !columns.inputs.isNull(id);
  }

  /** Token in the invocation's value, {@link LockValue#NONE} when there is none. */
  public long inputToken(int id) {
    return columns.inputs.token(id);
  }

  /** Token in the completion's value, {@link LockValue#NONE} when there is none. */
  public long outputToken(int id) {
    return columns.outputs.token(id);
  }

  /** Owner in the completion's value, {@link LockValue#NONE} when there is none. */
  public long outputOwner(int id) {
    return columns.outputs.owner(id);
  }

  /** TTL in milliseconds in the completion's value, {@link LockValue#NONE} when there is none. */
  public long outputTtlMillis(int id) {
    return columns.outputs.ttlMillis(id);
  }

  /** Whether the invocation's value has no more than token, owner or ttl; a quick look. */
  public boolean inputsPlainLock(int id) {
    return columns.inputs.isPlain(id);
  }

  /** The same of the completion's value. */
  public boolean outputsPlainLock(int id) {
    return columns.outputs.isPlain(id);
  }

  /** Ids of the operations of one key, ascending. The array is a copy. */
  public int[] operationsOfKey(int keyId) {
    int[][] index = operationsByKey;
    if (index == null) {
      index = indexKeys();
      operationsByKey = index;
    }
    return index[keyId].clone();
  }

  private int[][] indexKeys() {
    int[] counts = new int[keys.size()];
    for (int id = 0; id < columns.size; id++) {
      counts[columns.keyIds[id]]++;
    }
    int[][] index = new int[keys.size()][];
    for (int key = 0; key < index.length; key++) {
      index[key] = new int[counts[key]];
    }
    Arrays.fill(counts, 0);
    for (int id = 0; id < columns.size; id++) {
      int key = columns.keyIds[id];
      index[key][counts[key]++] = id;
    }
    return index;
  }

  private final class Operations extends AbstractList<Operation> implements RandomAccess {
    @Override
    public Operation get(int id) {
      return operation(id);
    }

    @Override
    public int size() {
      return columns.size;
    }
  }
}
