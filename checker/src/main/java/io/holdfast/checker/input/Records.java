package io.holdfast.checker.input;

import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.ValueSlot;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Adds rows that are records: whole operations with a call and a return time, in any order.
 *
 * <p>As in Porcupine, intervals are closed: an operation that returns at the time of another's call
 * is concurrent with it, because a coarse clock does not tell which came first.
 */
final class Records {
  static final Set<String> OBSERVERS = Set.of("read", "get", "dequeue");

  private final HistoryBuilder builder;
  private final Notes notes;
  private final LockValues lockValues;
  private final Outputs outputs;
  private final Failures failures;
  private final Fields fields = new Fields(Field::ofRecord);
  private final UnaryOperator<String> naming;
  private final Results results;
  private final Row flat = new Row();
  private final RecordTimes times = new RecordTimes();
  private final ValueSlot slot = new ValueSlot();
  private final List<Entry> entries = new ArrayList<>();
  private final Map<String, String> texts = new HashMap<>();
  private boolean hasReturns;
  private boolean hasOutputs;

  /** One record, until all are read and can be sorted. */
  private static final class Entry {
    private int line;
    private int id;
    private long tokenBeside;
    private @Nullable Object process;
    private String function = "";
    private String key = "";
    private Outcome outcome = Outcome.UNKNOWN;
    private @Nullable Object input;
    private @Nullable Object output;
    private @Nullable String error;
    private @Nullable String details;
    private BigDecimal call = BigDecimal.ZERO;
    private @Nullable BigDecimal returned;
  }

  Records(
      HistoryBuilder builder,
      Notes notes,
      LockValues lockValues,
      Outputs outputs,
      Failures failures,
      UnaryOperator<String> naming,
      Results results) {
    this.naming = naming;
    this.results = results;
    this.builder = builder;
    this.notes = notes;
    this.lockValues = lockValues;
    this.outputs = outputs;
    this.failures = failures;
  }

  /** Whether the row is a record. Events begin with an invocation or a mark, and have no call. */
  boolean recognizes(Row row) {
    Object type = row.get("type");
    if ("invoke".equals(type) || (row.get("process") instanceof String && "info".equals(type))) {
      return false;
    }
    return row.names.stream()
        .anyMatch(name -> Field.ofRecord(name).filter(it -> it.field() == Field.CALL).isPresent());
  }

  void add(Row row) {
    fields.load(row);
    if (!fields.has(Field.FUNCTION) && fields.get(Field.INPUT) instanceof Map) {
      fields.load(flatten(row));
    }
    Entry entry = new Entry();
    entry.line = row.line;
    entry.function = shared(naming.apply(function()));
    String further = fields.further(notes);
    entry.tokenBeside = lockValues.readBeside(entry.function, fields, row.line);
    entry.key = shared(Objects.toString(fields.get(Field.KEY), ""));
    entry.process = process(entry.function);
    String error = Values.error(fields.get(Field.ERROR));
    entry.error = error == null ? null : shared(error);
    Outcome told = readValues(entry, outcome());
    readTimes(entry);
    entry.outcome = settle(entry, told);
    results.add(
        entry.function,
        entry.input,
        entry.outcome == Outcome.OK ? entry.output : null,
        fields,
        row.line);
    entry.input = lockValues.early(entry.function, entry.input);
    entry.output =
        entry.outcome == Outcome.OK ? lockValues.early(entry.function, entry.output) : null;
    String inValues = lockValues.takeDetails();
    String details =
        inValues == null || further == null
            ? Objects.requireNonNullElse(further, Objects.toString(inValues, ""))
            : further + ", " + inValues;
    entry.details = details.isEmpty() ? null : details;
    entries.add(entry);
  }

  /** Porcupine's own form has function, key and value in the input, and a value in the output. */
  private Row flatten(Row row) {
    flat.begin(row.line, row.column);
    for (int place = 0; place < row.names.size(); place++) {
      String name = row.names.get(place);
      Field field = Field.ofRecord(name).map(Field.Match::field).orElse(null);
      Object value = row.values.get(place);
      if ((field == Field.INPUT || field == Field.OUTPUT) && value instanceof Map<?, ?> parts) {
        parts.forEach((part, its) -> flat.put(flatName(name, field, String.valueOf(part)), its));
      } else {
        flat.put(name, value);
      }
    }
    return flat;
  }

  private static String flatName(String outer, @Nullable Field field, String part) {
    Field inner = Field.ofRecord(part).map(Field.Match::field).orElse(null);
    if (inner == Field.VALUE) {
      return outer;
    }
    if (inner == null && field == Field.OUTPUT) {
      // It may say that the outcome is unknown or the value absent.
      throw new HistoryException(
          "the output has the field " + Values.shown(part) + "; expected value, ok and error only");
    }
    return part;
  }

  private String function() {
    boolean inType = !fields.has(Field.FUNCTION) && outcomeNamed(fields.get(Field.TYPE)) == null;
    Field field = inType ? Field.TYPE : Field.FUNCTION;
    if (fields.get(field) == null) {
      throw new HistoryException(
          "an operation without a function (found "
              + fields.names()
              + "); expected its name in \"f\" or \"op\"");
    }
    if (!(fields.get(field) instanceof String name)) {
      throw fields.unexpected(field, "the function's name, such as \"read\"");
    }
    return name;
  }

  private @Nullable Object process(String function) {
    Object process = fields.get(Field.PROCESS);
    if (process == null && LockValues.FUNCTIONS.contains(function) && !function.equals("expire")) {
      throw new HistoryException(
          function
              + " without a client; expected \"process\" or \"client\", since locks have owners"
              + notes.unknownFields());
    }
    if (process instanceof String name) {
      return name.matches("-?\\d{1,18}") ? (Object) Long.valueOf(name) : shared(name);
    }
    if (process != null && !(process instanceof Long)) {
      throw fields.unexpected(Field.PROCESS, "an integer or a name");
    }
    return process;
  }

  /** The outcome that the record states; {@code null} if it states none. */
  private @Nullable Outcome outcome() {
    Field field =
        fields.get(Field.OUTCOME) == null && fields.has(Field.FUNCTION)
            ? Field.TYPE
            : Field.OUTCOME;
    Object value = fields.get(field);
    if (value instanceof Boolean success) {
      boolean error = Values.error(fields.get(Field.ERROR)) != null;
      return success ? Outcome.OK : error ? Outcome.UNKNOWN : Outcome.FAIL;
    }
    Outcome outcome = outcomeNamed(value);
    if (outcome == null && value != null) {
      throw fields.unexpected(field, "ok, fail, or info for an unknown outcome");
    }
    return outcome;
  }

  static @Nullable Outcome outcomeNamed(@Nullable Object value) {
    return switch (value instanceof String word ? word.toLowerCase(Locale.ROOT) : "") {
      case "ok", "success" -> Outcome.OK;
      case "fail", "failed" -> Outcome.FAIL;
      case "info", "unknown", "timeout", "error" -> Outcome.UNKNOWN;
      default -> null;
    };
  }

  /** Sets input and output; the stated outcome, which an output such as "timeout" may be. */
  private @Nullable Outcome readValues(Entry entry, @Nullable Outcome stated) {
    boolean observer = OBSERVERS.contains(entry.function);
    Object value = fields.get(Field.VALUE);
    Object output = fields.get(Field.OUTPUT);
    Outcome inOutput = stated == null ? outcomeNamed(output) : null;
    if (inOutput != null && observer && !fields.has(Field.VALUE)) {
      throw fields.unexpected(
          Field.OUTPUT, "an \"outcome\" field that says whether this is the value that was read");
    }
    boolean hasOutput = fields.has(Field.OUTPUT) && inOutput == null;
    hasOutputs |= hasOutput || fields.has(Field.VALUE);
    if (fields.has(Field.INPUT)) {
      entry.input = fields.get(Field.INPUT);
      entry.output = hasOutput ? output : value;
    } else if (observer) {
      entry.input = hasOutput && output != null ? value : null;
      entry.output = hasOutput && output != null ? output : value;
    } else {
      entry.input = value;
      entry.output = hasOutput ? output : value;
    }
    return stated == null ? inOutput : stated;
  }

  private void readTimes(Entry entry) {
    BigDecimal call = times.read(fields, Field.CALL);
    if (call == null) {
      throw new HistoryException(
          "an operation without a call time; expected \"call\", as on the first operation"
              + notes.unknownFields());
    }
    hasReturns |= fields.has(Field.RETURN);
    entry.call = call;
    boolean marked = Objects.equals(fields.get(Field.RETURN), -1L) && call.signum() >= 0;
    entry.returned = marked ? null : times.read(fields, Field.RETURN);
    if (entry.returned != null && entry.returned.compareTo(call) < 0) {
      throw fields.unexpected(
          Field.RETURN, "a time at or after the call, or none if it never returned");
    }
  }

  private Outcome settle(Entry entry, @Nullable Outcome told) {
    if (told == Outcome.FAIL && entry.error != null) {
      entry.returned = Objects.requireNonNullElse(entry.returned, entry.call);
      return failures.withError(entry.function, entry.error);
    }
    if (entry.returned == null) {
      boolean answered =
          told == null
              ? fields.get(Field.RETURN) == null
                  && entry.error == null
                  && entry.output != null
                  && !entry.output.equals(entry.input)
              : told != Outcome.UNKNOWN;
      if (answered) {
        throw new HistoryException(
            "an operation with a result but no return time; expected \"return\", or the outcome"
                + " info"
                + notes.unknownFields());
      }
      return Outcome.UNKNOWN;
    }
    if (entry.error != null && told == Outcome.OK) {
      notes.add(Note.Kind.OK_WITH_ERROR, entry.line);
    } else if (entry.error != null
        && (told == null || fields.get(Field.OUTCOME) instanceof Boolean)) {
      if (failures.isRefusal(entry.function, entry.error)) {
        return Outcome.FAIL;
      }
      notes.add(Note.Kind.ERRORS, entry.line, Values.shown(entry.error));
      return Outcome.UNKNOWN;
    }
    if (told == null) {
      return outputs.outcome(entry.function, entry.input, entry.output, entry.line);
    }
    if (Boolean.FALSE.equals(fields.get(Field.OUTCOME))) {
      notes.add(
          Note.Kind.FALSE_OUTCOMES,
          entry.line,
          entry.function + " with \"" + fields.name(Field.OUTCOME) + "\" false");
    } else if (told == Outcome.OK && Outputs.isRefusal(entry.function, entry.output)) {
      notes.add(
          Note.Kind.FALSE_OUTCOMES, entry.line, Outputs.returned(entry.function, entry.output));
      return Outcome.FAIL;
    }
    return told;
  }

  private String shared(String text) {
    return texts.computeIfAbsent(text, same -> same);
  }

  /** Adds the calls and returns of all records in the order of their times. */
  void finish() {
    if (!hasReturns) {
      throw new HistoryException(
          "no operation has a return time; expected a field \"return\"" + notes.unknownFields());
    }
    if (!hasOutputs && entries.stream().anyMatch(entry -> OBSERVERS.contains(entry.function))) {
      throw new HistoryException(
          "no operation has a result; expected a field \"output\" or \"value\""
              + notes.unknownFields());
    }
    outputs.checkNumbers();
    results.review(notes);
    times.note(notes);
    Comparator<Entry> byReturn =
        Comparator.comparing(entry -> entry.returned, Comparator.nullsLast(BigDecimal::compareTo));
    entries.sort(
        Comparator.<Entry, BigDecimal>comparing(entry -> entry.call).thenComparing(byReturn));
    Map<Object, Long> numbers = numberClients();
    Map<Long, Entry> lastOfClient = new HashMap<>();
    PriorityQueue<Entry> open = new PriorityQueue<>(byReturn.thenComparingInt(entry -> entry.id));
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      while (!open.isEmpty() && returnOf(open.element()).compareTo(entry.call) < 0) {
        end(open.remove());
      }
      if ("nemesis".equals(entry.process)) {
        String detail = Objects.toString(entry.input, "");
        builder.mark("nemesis", entry.function, detail, times.nanos(entry.call, entry.line));
        notes.add(Note.Kind.MARKS, entry.line, "nemesis");
        continue;
      }
      long nameless = entry.function.equals("expire") ? -1 : i;
      long process = numbers.getOrDefault(entry.process, nameless);
      checkSequential(process, entry, lastOfClient);
      begin(process, entry);
      if (entry.returned != null) {
        open.add(entry);
      }
    }
    while (!open.isEmpty()) {
      end(open.remove());
    }
    entries.clear();
  }

  /** Clients keep their numbers, and those with names get the lowest unused ones. */
  private Map<Object, Long> numberClients() {
    Map<Object, Long> numbers = new HashMap<>();
    for (Entry entry : entries) {
      if (entry.process instanceof Long number) {
        numbers.put(number, number);
      }
    }
    long next = 0;
    for (Entry entry : entries) {
      if (entry.process instanceof String name && !numbers.containsKey(name)) {
        while (numbers.containsKey(next)) {
          next++;
        }
        numbers.put(name, next++);
      }
    }
    return numbers;
  }

  /** Lock models take a client for the owner, so it must not stand for several threads. */
  private static void checkSequential(long process, Entry entry, Map<Long, Entry> lastOfClient) {
    if (process < 0 || !LockValues.FUNCTIONS.contains(entry.function)) {
      return;
    }
    Entry last = lastOfClient.put(process, entry);
    if (last != null
        && last.outcome != Outcome.UNKNOWN
        && returnOf(last).compareTo(entry.call) > 0) {
      throw new HistoryException(
          "client %s calls %s before its %s of line %s has returned; expected one client for each thread"
              .formatted(entry.process, entry.function, last.function, last.line),
          entry.line);
    }
  }

  private void begin(long process, Entry entry) {
    builder.atLine(entry.line);
    slot.set(entry.input);
    entry.id =
        builder.begin(
            process,
            builder.functionId(entry.function),
            builder.keyId(entry.key),
            slot,
            times.nanos(entry.call, entry.line));
    lockValues.keepBeside(entry.id, entry.tokenBeside);
    if (entry.process instanceof String name) {
      builder.detail(entry.id, "client " + name);
    }
    if (entry.details != null) {
      builder.detail(entry.id, entry.details);
    }
    if (entry.error != null) {
      builder.error(entry.id, entry.error);
    }
  }

  private void end(Entry entry) {
    builder.atLine(entry.line);
    slot.set(outputs.normalized(entry.function, entry.output));
    builder.end(entry.id, entry.outcome, slot, times.nanos(returnOf(entry), entry.line));
  }

  private static BigDecimal returnOf(Entry entry) {
    return Objects.requireNonNull(entry.returned);
  }
}
