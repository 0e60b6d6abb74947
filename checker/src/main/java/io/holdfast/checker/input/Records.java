package io.holdfast.checker.input;

import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.ValueSlot;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.input.format.Field;
import io.holdfast.checker.input.format.Row;
import io.holdfast.checker.model.Functions;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Adds rows that are records: whole operations with a call and a return time, in any order.
 *
 * <p>As in Porcupine, intervals are closed: an operation that returns at the time of another's call
 * is concurrent with it, because a coarse clock does not tell which came first.
 */
final class Records {
  private static final Comparator<Entry> BY_RETURN =
      (one, other) ->
          one.returned == null || other.returned == null
              ? Boolean.compare(one.returned == null, other.returned == null)
              : one.returned.compareTo(other.returned);

  private final HistoryBuilder builder;
  private final Recording recording;
  private final Notes notes;
  private final boolean byKey;
  private final Fields fields;
  private final Row flat = new Row();
  private final RecordTimes times = new RecordTimes();
  private final ValueSlot slot = new ValueSlot();
  private final List<Entry> entries = new ArrayList<>();
  private final Map<String, String> texts = new HashMap<>();
  private final Map<Object, Long> clientNumbers = new HashMap<>();
  private final Map<String, String> usualNames = new HashMap<>();
  private boolean hasReturns;
  private boolean isOfLock;

  /** One record, until all are read and can be sorted. */
  private static final class Entry {
    private int line;
    private int id;
    private int flags;
    private Map<String, Object> lockFields = Map.of();
    private @Nullable Object process;
    private String function = "";
    private String key = "";
    private Outcome outcome = Outcome.UNKNOWN;
    private @Nullable Object input;
    private @Nullable Object output;
    private @Nullable Object thirdValue;
    private @Nullable String error;
    private @Nullable String details;
    private BigDecimal call = BigDecimal.ZERO;
    private @Nullable BigDecimal returned;

    /** The client's previous operation, if it returned at the time of this call. */
    private @Nullable Entry tied;

    private boolean ended;
  }

  Records(HistoryBuilder builder, Recording recording, boolean byKey) {
    this.builder = builder;
    this.recording = recording;
    this.byKey = byKey;
    notes = recording.notes;
    fields =
        new Fields(
            name -> recording.options.ignores(name) ? Optional.empty() : Field.ofRecord(name));
  }

  /** Whether the row is a record. Events begin with an invocation or a mark, and have no call. */
  boolean recognizes(Row row) {
    Object type = row.get("type");
    if ("invoke".equals(type) || (row.get("process") instanceof String && "info".equals(type))) {
      return false;
    }
    return Arrays.stream(row.names, 0, row.size)
        .anyMatch(name -> fields.match(name).filter(it -> it.field() == Field.CALL).isPresent());
  }

  void add(Row row) {
    fields.load(row);
    if (!fields.has(Field.FUNCTION) && fields.get(Field.INPUT) instanceof Map) {
      fields.load(flatten(row));
      if (Boolean.FALSE.equals(fields.get(Field.OUTCOME))
          && Arrays.stream(row.names, 0, row.size).noneMatch(fields.name(Field.OUTCOME)::equals)
          && Values.error(fields.get(Field.ERROR)) == null
          && Set.of("read", "get").contains(Functions.usual(function()))) {
        throw fields.unexpected(
            Field.OUTCOME,
            "true and no value if the key was missing, or an error if the read failed");
      }
    }
    Entry entry = new Entry();
    entry.line = row.line;
    entry.function = shared(function());
    isOfLock =
        isOfLock
            || Functions.OF_LOCKS.contains(
                usualNames.computeIfAbsent(entry.function, Functions::usual));
    entry.details = fields.further(notes, name -> isOfLock && recording.namesLockField(name));
    if (entry.details != null) {
      entry.lockFields = recording.lockFieldsOf(fields);
      fields.forEachFurther((name, value) -> recording.unknownColumns.putIfAbsent(name, row.line));
    }
    entry.key = shared(Objects.toString(fields.get(Field.KEY), ""));
    entry.process = process();
    String error = Values.error(fields.get(Field.ERROR));
    entry.error = error == null ? null : shared(error);
    readValues(entry);
    readTimes(entry);
    entry.outcome = settle(entry, outcome());
    recording.hasKeyField |= fields.has(Field.KEY);
    recording.hasOutputField |= fields.has(Field.OUTPUT);
    recording.hasResultField |=
        fields.has(Field.OUTPUT)
            || fields.has(Field.OUTCOME)
            || (fields.has(Field.FUNCTION) && Values.outcomeNamed(fields.get(Field.TYPE)) != null);
    entries.add(entry);
  }

  /** Porcupine's own form has function, key and value in the input, and a value in the output. */
  private Row flatten(Row row) {
    flat.begin(row.line, row.column);
    for (int place = 0; place < row.size; place++) {
      String name = row.names[place];
      Field field = fields.match(name).map(Field.Match::field).orElse(null);
      Object value = row.values[place];
      if ((field == Field.INPUT || field == Field.OUTPUT) && value instanceof Map<?, ?> parts) {
        parts.forEach((part, its) -> flat.put(flatName(name, field, String.valueOf(part)), its));
      } else {
        flat.put(name, value);
      }
    }
    return flat;
  }

  private String flatName(String outer, @Nullable Field field, String part) {
    Field inner = fields.match(part).map(Field.Match::field).orElse(null);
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
    boolean inType =
        !fields.has(Field.FUNCTION) && Values.outcomeNamed(fields.get(Field.TYPE)) == null;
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

  private @Nullable Object process() {
    Object process = fields.get(Field.PROCESS);
    if (process instanceof String name) {
      long number = Values.integer(name);
      return number == LockValue.NONE ? shared(name) : (Object) number;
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
      // Beside an error, false may only say that there was one.
      boolean error = Values.error(fields.get(Field.ERROR)) != null;
      return success ? Outcome.OK : error ? null : Outcome.FAIL;
    }
    Outcome outcome = Values.outcomeNamed(value);
    if (outcome == null && value != null) {
      throw fields.unexpected(field, "ok, fail, or info for an unknown outcome");
    }
    return outcome;
  }

  /** A field {@code value} stands for whichever of input and result the record lacks. */
  private void readValues(Entry entry) {
    boolean hasInput = fields.has(Field.INPUT);
    boolean hasResult = fields.has(Field.OUTPUT);
    entry.input = fields.recorded(hasInput ? Field.INPUT : Field.VALUE);
    entry.output = fields.recorded(hasResult ? Field.OUTPUT : Field.VALUE);
    entry.thirdValue = hasInput && hasResult ? fields.recorded(Field.VALUE) : null;
    entry.flags =
        (hasInput ? 0 : Recording.VALUE_IS_INPUT)
            | (hasResult ? 0 : Recording.VALUE_IS_OUTPUT)
            | (fields.has(Field.VALUE) ? Recording.HAS_VALUE : 0)
            | (entry.process == null ? Recording.NO_CLIENT : 0);
    recording.hasResults |= hasResult || fields.has(Field.VALUE);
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

  private Outcome settle(Entry entry, @Nullable Outcome stated) {
    Outcome told = stated;
    if (told == null
        && (entry.error != null || entry.returned == null)
        && !Objects.equals(entry.output, entry.input)
        && !(fields.get(Field.OUTCOME) instanceof Boolean)) {
      // Beside an error or without a return, a word such as "timeout" is no value.
      told = Values.outcomeNamed(fields.get(Field.OUTPUT));
      entry.output = told == null ? entry.output : fields.recorded(Field.VALUE);
    }
    if (told == Outcome.FAIL && entry.error != null) {
      entry.returned = Objects.requireNonNullElse(entry.returned, entry.call);
    } else if (entry.returned == null) {
      boolean silent = told == null && fields.get(Field.RETURN) == null && entry.error == null;
      boolean result = entry.output != null && !entry.output.equals(entry.input);
      if (told == null ? silent && result : told != Outcome.UNKNOWN) {
        throw new HistoryException(withoutReturn(notes));
      }
      entry.flags |= silent ? Recording.NO_RETURN : 0;
      return Outcome.UNKNOWN;
    } else if (told == null) {
      entry.flags |= Recording.UNSTATED;
      return Outcome.OK;
    } else if (told == Outcome.OK && entry.error != null) {
      notes.add(Note.Kind.OK_WITH_ERROR, entry.line);
    }
    return told;
  }

  static String withoutReturn(Notes notes) {
    return "an operation with a result but no return time; expected \"return\", or the outcome info"
        + notes.unknownFields();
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
    times.settle(recording);
    times.zero().ifPresent(builder::countFrom);
    entries.sort(Comparator.<Entry, BigDecimal>comparing(it -> it.call).thenComparing(BY_RETURN));
    numberClients();
    PriorityQueue<Entry> open = new PriorityQueue<>(BY_RETURN.thenComparingInt(entry -> entry.id));
    Map<Object, Entry> lastOfClient = new HashMap<>();
    for (int from = 0, to = 0; from < entries.size(); from = to) {
      BigDecimal now = entries.get(from).call;
      while (!open.isEmpty() && returnOf(open.element()).compareTo(now) < 0) {
        end(open.remove());
      }
      List<Entry> ordered = new ArrayList<>();
      Map<String, Object> orderedClients = new HashMap<>();
      for (; to < entries.size() && entries.get(to).call.compareTo(now) == 0; to++) {
        Entry entry = entries.get(to);
        if ("nemesis".equals(entry.process)) {
          String detail = Objects.toString(entry.input, "");
          builder.mark("nemesis", entry.function, detail, times.nanos(now, entry.line));
          notes.add(Note.Kind.MARKS, entry.line, "nemesis");
        } else if (isTied(entry, lastOfClient) && ordersTie(entry, orderedClients)) {
          ordered.add(entry);
        } else {
          begin(entry, to, open);
        }
      }
      for (Entry entry : ordered) {
        end(Objects.requireNonNull(predecessor(entry)));
        begin(entry, to, open);
      }
    }
    while (!open.isEmpty()) {
      end(open.remove());
    }
    entries.clear();
  }

  /** Whether the client's previous operation on the object returned at the time of this call. */
  private boolean isTied(Entry entry, Map<Object, Entry> lastOfClient) {
    Entry last = entry.process == null ? null : lastOfClient.put(entry.process, entry);
    boolean touches =
        last != null && last.returned != null && last.returned.compareTo(entry.call) == 0;
    entry.tied = touches ? last : null;
    Entry before = predecessor(entry);
    return before != null && before.outcome != Outcome.UNKNOWN;
  }

  private @Nullable Entry predecessor(Entry entry) {
    Entry before = entry.tied;
    while (byKey && before != null && !before.key.equals(entry.key)) {
      before = before.call.compareTo(entry.call) == 0 ? before.tied : null;
    }
    return before;
  }

  /**
   * Of the clients that have a tie on one object at one time, only the first is ordered. Ordering
   * two would put a return of one before a call of the other, which the file does not show.
   */
  private boolean ordersTie(Entry entry, Map<String, Object> orderedClients) {
    Object client = Objects.requireNonNull(entry.process);
    boolean asked = recording.options.clientOrder();
    if (asked
        && orderedClients.computeIfAbsent(byKey ? entry.key : "", it -> client).equals(client)) {
      return true;
    }
    notes.add(
        Note.Kind.CLIENT_TIES,
        entry.line,
        asked
            ? "--client-order orders only one client for each key and time, so use a finer clock"
            : "--client-order puts it after that one");
    return false;
  }

  /** Clients keep their numbers, and those with names get the lowest unused ones. */
  private void numberClients() {
    for (Entry entry : entries) {
      if (entry.process instanceof Long number) {
        clientNumbers.put(number, number);
      }
    }
    long next = 0;
    for (Entry entry : entries) {
      if (entry.process instanceof String name && !clientNumbers.containsKey(name)) {
        while (clientNumbers.containsKey(next)) {
          next++;
        }
        builder.nameProcess(next, name);
        clientNumbers.put(name, next++);
      }
    }
  }

  /** Adds the call. An operation without a client gets its position as its process. */
  private void begin(Entry entry, long position, PriorityQueue<Entry> open) {
    builder.atLine(entry.line);
    slot.setParsed(entry.input);
    entry.id =
        builder.begin(
            clientNumbers.getOrDefault(entry.process, position),
            builder.functionId(entry.function),
            builder.keyId(entry.key),
            slot,
            times.nanos(entry.call, entry.line));
    recording.flag(entry.id, entry.flags);
    recording.keepLockFields(entry.id, entry.lockFields);
    if (entry.thirdValue != null) {
      recording.thirdValues.put(entry.id, entry.thirdValue);
    }
    if (entry.process instanceof String name) {
      builder.detail(entry.id, "client " + name);
    }
    if (entry.details != null) {
      builder.detail(entry.id, entry.details);
    }
    if (entry.error != null) {
      builder.error(entry.id, entry.error);
    }
    if (entry.returned != null) {
      open.add(entry);
    }
  }

  private void end(Entry entry) {
    if (!entry.ended) {
      entry.ended = true;
      builder.atLine(entry.line);
      slot.setParsed(entry.output);
      builder.end(entry.id, entry.outcome, slot, times.nanos(returnOf(entry), entry.line));
    }
  }

  private static BigDecimal returnOf(Entry entry) {
    return Objects.requireNonNull(entry.returned);
  }
}
