package io.holdfast.checker.history;

import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Collects events, in the order of their recording, into a {@link History}.
 *
 * <p>Every method that takes an event throws {@link HistoryException} when the event cannot follow
 * what came before: a second invocation while the first is open, a completion without invocation,
 * time that runs backwards. Not thread-safe.
 *
 * <p>Values may be of any class. Each is copied into {@linkplain PlainValues#of normal form} when
 * it is added, and the built-in models compare that copy.
 */
public final class HistoryBuilder {
  /** The outcomes, each at the place that is its code in the column. */
  static final Outcome[] OUTCOMES = {Outcome.UNKNOWN, Outcome.OK, Outcome.FAIL, Outcome.NOT_DONE};

  private static final byte UNKNOWN = 0;
  private static final byte OK = 1;
  private static final byte FAIL = 2;
  private static final byte NOT_DONE = 3;

  /** Processes from 0 to this are looked up in an array, others in a map. */
  private static final int DENSE_PROCESSES = 1 << 16;

  int size;
  int events;
  long[] processes = {};
  int[] functionIds = {};
  int[] keyIds = {};
  byte[] outcomes = {};
  int[] invokedAt = {};
  int[] returnedAt = {};
  long[] invokedNanos = {};
  long[] returnedNanos = {};
  int[] invokedLines = {};
  int[] returnedLines = {};
  ValueColumn inputs = new ValueColumn();
  ValueColumn outputs = new ValueColumn();
  Names functions = new Names();
  Names keys = new Names();

  /** The columns of the functions before they were first renamed; null if they never were. */
  @Nullable Names recordedFunctions;

  int[] recordedFunctionIds = {};
  final List<Mark> marks = new ArrayList<>();
  Map<Integer, String> errors = new HashMap<>();
  Map<Long, String> processNames = new HashMap<>();
  Details details = new Details();
  BitSet nullResults = new BitSet();
  boolean timed;

  /** Whether some events had earlier times than those recorded before them. */
  boolean disordered;

  boolean hasEchoes = true;
  @Nullable Temporal timeZero;

  /** The columns that still belong to a history. */
  final Set<Column> borrowed = EnumSet.noneOf(Column.class);

  /** Whether it was made from a history, and so gets no further events. */
  boolean derived;

  private boolean toleratesDisorder;
  private int[] openOfDense = {};
  private final Map<Long, Integer> openOfOther = new HashMap<>();
  private final ValueSlot scratch = new ValueSlot();
  private long lastNanos = Long.MIN_VALUE;
  private int line;

  /** Makes an empty builder. */
  public HistoryBuilder() {}

  /** Makes one that borrows the columns of another. */
  HistoryBuilder(HistoryBuilder from) {
    derived = true;
    borrowed.addAll(EnumSet.allOf(Column.class));
    size = from.size;
    events = from.events;
    processes = from.processes;
    functionIds = from.functionIds;
    keyIds = from.keyIds;
    outcomes = from.outcomes;
    invokedAt = from.invokedAt;
    returnedAt = from.returnedAt;
    invokedNanos = from.invokedNanos;
    returnedNanos = from.returnedNanos;
    invokedLines = from.invokedLines;
    returnedLines = from.returnedLines;
    inputs = from.inputs;
    outputs = from.outputs;
    details = from.details;
    nullResults = from.derived ? from.nullResults : (BitSet) from.nullResults.clone();
    timed = from.timed;
    disordered = from.disordered;
    hasEchoes = from.hasEchoes;
    timeZero = from.timeZero;
    functions = from.functions;
    recordedFunctions = from.recordedFunctions;
    recordedFunctionIds = from.recordedFunctionIds;
    keys = from.keys;
    errors = from.derived ? from.errors : new HashMap<>(from.errors);
    processNames = from.derived ? from.processNames : new HashMap<>(from.processNames);
    marks.addAll(from.marks);
  }

  /**
   * Lets times run backwards, for recorders that stamp an event before they append it: such an
   * event counts as of the latest time before.
   */
  public void tolerateDisorder() {
    toleratesDisorder = true;
  }

  /**
   * States that results are what calls returned, so that one that equals its request is no echo.
   */
  public void withoutEchoes() {
    hasEchoes = false;
  }

  /**
   * Makes explanations show dates instead of seconds.
   *
   * @param zero the date and time for which the time 0 stands, with or without an offset
   */
  public void countFrom(Temporal zero) {
    timeZero = zero;
  }

  /** The columns that a draft rewrites. */
  enum Column {
    PROCESSES,
    FUNCTIONS,
    KEYS,
    OUTCOMES,
    INPUTS,
    OUTPUTS,
    DETAILS
  }

  String recordedFunction(int id) {
    return recordedFunctions == null
        ? functions.name(functionIds[id])
        : recordedFunctions.name(recordedFunctionIds[id]);
  }

  /** Copies the column if it is borrowed, before a change. */
  void own(Column column) {
    if (!borrowed.remove(column)) {
      return;
    }
    switch (column) {
      case PROCESSES -> processes = processes.clone();
      case FUNCTIONS -> functionIds = functionIds.clone();
      case KEYS -> keyIds = keyIds.clone();
      case OUTCOMES -> {
        outcomes = outcomes.clone();
        returnedAt = returnedAt.clone();
      }
      case INPUTS -> inputs = inputs.copy();
      case OUTPUTS -> outputs = outputs.copy();
      case DETAILS -> details = details.copy();
    }
  }

  /** Sets the line of the next event in its file, counted from 1. */
  public void atLine(int number) {
    line = number;
  }

  /** A small number for a function's name, for {@link #invoke(long, int, int, ValueSlot, long)}. */
  public int functionId(String name) {
    return functions.id(name);
  }

  /** A small number for a key; the empty key stands for the only object of a history. */
  public int keyId(String key) {
    return keys.id(key);
  }

  /** Adds an invocation that has a time. */
  public int invoke(
      long process, String function, String key, @Nullable Object input, long timeNanos) {
    scratch.set(input);
    return invoke(process, functions.id(function), keys.id(key), scratch, timeNanos);
  }

  /**
   * Adds an invocation.
   *
   * @param timeNanos its time, or {@link LockValue#NONE} when the history has no times
   * @return the id of the new operation
   */
  public int invoke(long process, int functionId, int keyId, ValueSlot input, long timeNanos) {
    int open = open(process);
    if (open >= 0) {
      throw new HistoryException(
          ("process %s invokes %s while its %s is still open; expected the completion (ok, fail or"
                  + " info) of that one first")
              .formatted(process, functions.name(functionId), named(open)));
    }
    int id = begin(process, functionId, keyId, input, timeNanos);
    setOpen(process, id);
    return id;
  }

  /**
   * Adds an invocation that is completed by its id, with {@link #end}. Its process may have other
   * open operations.
   *
   * @return the id of the new operation
   */
  public int begin(long process, int functionId, int keyId, ValueSlot input, long timeNanos) {
    if (size == processes.length) {
      resize(Math.max(64, size * 2));
    }
    int id = size;
    invokedNanos[id] = time(timeNanos);
    processes[id] = process;
    functionIds[id] = functionId;
    keyIds[id] = keyId;
    outcomes[id] = UNKNOWN;
    invokedAt[id] = events++;
    returnedAt[id] = Operation.NEVER;
    returnedNanos[id] = Long.MAX_VALUE;
    invokedLines[id] = line;
    inputs.set(id, input);
    size++;
    return id;
  }

  /** Completes the open operation of the process: it took effect and returned this. */
  public void ok(long process, @Nullable Object output, long timeNanos) {
    scratch.set(output);
    complete(process, Outcome.OK, -1, scratch, timeNanos);
  }

  /** Completes the open operation of the process: it had no effect. */
  public void fail(long process, @Nullable Object output, long timeNanos) {
    scratch.set(output);
    complete(process, Outcome.FAIL, -1, scratch, timeNanos);
  }

  /** Completes the open operation of the process: it did not happen, and observed nothing. */
  public void notDone(long process, long timeNanos) {
    scratch.clear();
    complete(process, Outcome.NOT_DONE, -1, scratch, timeNanos);
  }

  /** Gives the open operation of the process up: its outcome stays unknown. */
  public void info(long process, long timeNanos) {
    scratch.clear();
    complete(process, Outcome.UNKNOWN, -1, scratch, timeNanos);
  }

  /**
   * Completes the open operation of the process.
   *
   * @param functionId function the completion names, or -1 when it names none
   * @return the id of the operation
   */
  public int complete(
      long process, Outcome outcome, int functionId, ValueSlot output, long timeNanos) {
    int id = open(process);
    if (id < 0) {
      throw new HistoryException(
          "a completion of process "
              + process
              + ", which has no open operation; expected an invocation of it first");
    }
    if (functionId >= 0 && functionId != functionIds[id]) {
      throw new HistoryException(
          "process %s completes %s, but its open operation is %s"
              .formatted(process, functions.name(functionId), named(id)));
    }
    end(id, outcome, output, timeNanos);
    setOpen(process, -1);
    return id;
  }

  /** Completes an operation that was added with {@link #begin}. */
  public void end(int id, Outcome outcome, ValueSlot output, long timeNanos) {
    returnedNanos[id] = time(timeNanos);
    returnedLines[id] = line;
    int position = events++;
    if (outcome != Outcome.UNKNOWN) {
      returnedAt[id] = position;
      outcomes[id] = code(outcome);
      outputs.set(id, output);
    }
  }

  static byte code(Outcome outcome) {
    return switch (outcome) {
      case UNKNOWN -> UNKNOWN;
      case OK -> OK;
      case FAIL -> FAIL;
      case NOT_DONE -> NOT_DONE;
    };
  }

  /** Sets the name by which explanations and reports call the process. */
  public void nameProcess(long process, String name) {
    processNames.put(process, name);
  }

  /** Records that the operation's result is {@code null}, rather than that it has none. */
  public void returnedNull(int id) {
    nullResults.set(id);
  }

  /** Records the error that the client saw. */
  public void error(int id, String text) {
    errors.put(id, text);
  }

  /**
   * Adds to what a report shows about the operation besides its values, such as the peer that
   * answered. It has no effect on the verdict.
   */
  public void detail(int id, String text) {
    own(Column.DETAILS);
    details.add(id, text);
  }

  /** The operations added so far, to be inspected and rewritten before {@link #build}. */
  public Draft draft() {
    return new Draft(this);
  }

  /** Adds an event that is no operation. */
  public void mark(String process, String function, String detail, long timeNanos) {
    long nanos = timeNanos == LockValue.NONE ? events : timeNanos;
    marks.add(new Mark(nanos, events, process, function, detail));
  }

  /** The function of the process's open operation; {@code null} when it has none. */
  public @Nullable String openFunction(long process) {
    int id = open(process);
    return id < 0 ? null : functions.name(functionIds[id]);
  }

  /** The key of the process's open operation; {@code null} when it has none. */
  public @Nullable String openKey(long process) {
    int id = open(process);
    return id < 0 ? null : keys.name(keyIds[id]);
  }

  /** A key by its number. */
  public String key(int keyId) {
    return keys.name(keyId);
  }

  /**
   * Makes the history; operations still open are of unknown outcome. Do not use the builder
   * afterwards.
   */
  public History build() {
    // Trimming copies every column, which pays only if it frees enough.
    if (!derived && processes.length - size > Math.max(64, size / 8)) {
      resize(size);
    }
    return new History(this, null);
  }

  private long time(long timeNanos) {
    if (timeNanos == LockValue.NONE) {
      if (timed) {
        throw new HistoryException(
            "an event without time; expected \"time\" in nanoseconds, as on earlier events");
      }
      return events;
    }
    if (!timed && events > 0) {
      throw new HistoryException(
          "an event with a time after events without; expected \"time\" on all events or on none");
    }
    timed = true;
    if (timeNanos < lastNanos && toleratesDisorder) {
      disordered = true;
      return lastNanos;
    }
    if (timeNanos < lastNanos) {
      throw new HistoryException(
          "time %s runs backwards; expected at least %s, the time of the previous event"
              .formatted(timeNanos, lastNanos));
    }
    lastNanos = timeNanos;
    return timeNanos;
  }

  private String named(int id) {
    String line = invokedLines[id] > 0 ? " of line " + invokedLines[id] : "";
    return functions.name(functionIds[id]) + line;
  }

  private int open(long process) {
    if (process >= 0 && process < DENSE_PROCESSES) {
      return process < openOfDense.length ? openOfDense[(int) process] - 1 : -1;
    }
    return openOfOther.getOrDefault(process, -1);
  }

  private void setOpen(long process, int id) {
    if (process < 0 || process >= DENSE_PROCESSES) {
      if (id < 0) {
        openOfOther.remove(process);
      } else {
        openOfOther.put(process, id);
      }
      return;
    }
    if (process >= openOfDense.length) {
      openOfDense =
          Arrays.copyOf(
              openOfDense,
              Math.min(DENSE_PROCESSES, Math.max((int) process + 1, 2 * openOfDense.length)));
    }
    openOfDense[(int) process] = id + 1;
  }

  private void resize(int capacity) {
    processes = Arrays.copyOf(processes, capacity);
    functionIds = Arrays.copyOf(functionIds, capacity);
    keyIds = Arrays.copyOf(keyIds, capacity);
    outcomes = Arrays.copyOf(outcomes, capacity);
    invokedAt = Arrays.copyOf(invokedAt, capacity);
    returnedAt = Arrays.copyOf(returnedAt, capacity);
    invokedNanos = Arrays.copyOf(invokedNanos, capacity);
    returnedNanos = Arrays.copyOf(returnedNanos, capacity);
    invokedLines = Arrays.copyOf(invokedLines, capacity);
    returnedLines = Arrays.copyOf(returnedLines, capacity);
    inputs.resize(capacity);
    outputs.resize(capacity);
  }
}
