package io.holdfast.checker.input;

import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.input.Note.Kind;
import io.holdfast.checker.input.format.Field;
import io.holdfast.checker.input.format.Row;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes one recording of the files of one run. Each file keeps its own header, and has clients of
 * its own. Events are merged by their times.
 */
final class JoinedFiles {
  private final ReadOptions options;
  private final List<Part> parts = new ArrayList<>();

  private static final class Part {
    private final String file;
    private final Assembler reader;
    private final List<Row> rows = new ArrayList<>();

    /** The lines of the files before it. */
    private int linesBefore;

    private Part(String file, Assembler reader) {
      this.file = file;
      this.reader = reader;
    }

    private boolean hasRecords() {
      return rows.stream().anyMatch(reader::isRecord);
    }
  }

  /** The next event of a file. */
  private record Next(Part part, int place, long time, boolean completes) {}

  JoinedFiles(ReadOptions options) {
    this.options = options;
  }

  /** The assembler that collects the rows of a further file. */
  Assembler begin(String file, Format format) {
    Part part = new Part(file, new Assembler(file, format, options, true));
    part.reader.divertTo(row -> part.rows.add(row.copy()));
    parts.add(part);
    return part.reader;
  }

  /** Adds the rows of all files to one recording. */
  Recording finish(String name, boolean byKey) {
    parts.removeIf(part -> part.rows.isEmpty());
    if (parts.isEmpty()) {
      throw InputException.withoutOperations(name, "no operations in any of the files");
    }
    Part first = parts.get(0);
    boolean records = first.hasRecords();
    Assembler whole = new Assembler(name, first.reader.format(), options, byKey);
    int lines = 0;
    List<String> ranges = new ArrayList<>();
    for (Part part : parts) {
      if (part.reader.format() != first.reader.format() || part.hasRecords() != records) {
        throw new InputException(
            part.file,
            0,
            0,
            "another format than " + first.file + "; expected one format in files that are joined");
      }
      part.linesBefore = lines;
      part.rows.forEach(row -> row.line += part.linesBefore);
      ranges.add(part.file + " from " + (lines + 1));
      lines = part.rows.get(part.rows.size() - 1).line;
    }
    whole
        .notes()
        .add(
            Kind.JOINED_FILES,
            0,
            "lines are counted through the joined files: " + String.join(", ", ranges));
    for (Part part : parts) {
      if (part.reader.groupedTimesLine() > 0) {
        whole.groupedTimes(part.linesBefore + part.reader.groupedTimesLine());
      }
      for (Note note : part.reader.notes().all()) {
        whole.notes().advise(Kind.JOINED_FILES, "in " + part.file + ", " + note.text());
      }
    }
    separateClients(new Fields(records ? Field::ofRecord : Field::ofEvent), whole.notes());
    if (records) {
      parts.forEach(part -> part.rows.forEach(whole::addOrThrow));
    } else {
      mergeEvents(whole);
    }
    return whole.finish();
  }

  /** The error at a line that was counted through all files. */
  InputException problem(String name, int line, String text) {
    for (int i = parts.size() - 1; i >= 0; i--) {
      if (line > parts.get(i).linesBefore) {
        return new InputException(parts.get(i).file, line - parts.get(i).linesBefore, 0, text);
      }
    }
    return new InputException(name, 0, 0, text);
  }

  /** A client that an earlier file has too, or that a file does not name, gets an unused number. */
  private void separateClients(Fields fields, Notes notes) {
    long unused = 0;
    for (Part part : parts) {
      for (Row row : part.rows) {
        if (client(fields, row) instanceof Long number) {
          unused = Math.max(unused, number + 1);
        }
      }
    }
    Set<Object> taken = new HashSet<>();
    for (Part part : parts) {
      Map<Object, Object> own = new HashMap<>();
      for (Row row : part.rows) {
        Object client = client(fields, row);
        if (client == null) {
          continue;
        }
        if (!own.containsKey(client)) {
          boolean keeps = !client.equals("") && taken.add(client);
          own.put(client, keeps ? client : (Object) unused++);
          if (!keeps) {
            String who = client.equals("") ? "the client" : "client " + client;
            notes.advise(
                Kind.JOINED_FILES, who + " of " + part.file + " is process " + own.get(client));
          }
        }
        row.set(
            fields.has(Field.PROCESS) ? fields.name(Field.PROCESS) : "process", own.get(client));
      }
    }
  }

  /** Its number or name; empty if the row has none, and {@code null} for the service or a mark. */
  private @Nullable Object client(Fields fields, Row row) {
    load(fields, row);
    Object client = fields.get(Field.PROCESS);
    if (client instanceof String name) {
      boolean isMark = name.equals("nemesis") || !parts.get(0).reader.isRecord(row);
      return isMark
          ? null
          : Values.integer(name) == LockValue.NONE ? name : (Object) Values.integer(name);
    }
    return client == null ? "" : client instanceof Long number && number >= 0 ? client : null;
  }

  /** Each file keeps its order. At equal times calls come first, so that the operations overlap. */
  private void mergeEvents(Assembler whole) {
    Fields fields = new Fields(Field::ofEvent);
    PriorityQueue<Next> heads =
        new PriorityQueue<>(
            Comparator.comparingLong(Next::time)
                .thenComparing(Next::completes)
                .thenComparingInt(next -> next.part().linesBefore));
    parts.forEach(part -> heads.add(next(fields, part, 0)));
    while (!heads.isEmpty()) {
      Next head = heads.remove();
      whole.addOrThrow(head.part().rows.get(head.place()));
      if (head.place() + 1 < head.part().rows.size()) {
        heads.add(next(fields, head.part(), head.place() + 1));
      }
    }
  }

  private Next next(Fields fields, Part part, int place) {
    Row row = part.rows.get(place);
    load(fields, row);
    long time;
    try {
      time = Events.nanos(fields, options, true);
    } catch (HistoryException e) {
      throw new HistoryException(String.valueOf(e.getMessage()), row.line);
    }
    if (time == LockValue.NONE) {
      throw new HistoryException(
          "an event without a time; expected \"time\" from one clock, by which joined files are merged",
          row.line);
    }
    if (fields.has(Field.INDEX)) {
      // It counts the events of one file.
      row.set(fields.name(Field.INDEX), null);
    }
    return new Next(part, place, time, !"invoke".equals(fields.get(Field.TYPE)));
  }

  private static void load(Fields fields, Row row) {
    try {
      fields.load(row);
    } catch (HistoryException e) {
      throw new HistoryException(String.valueOf(e.getMessage()), row.line);
    }
  }
}
