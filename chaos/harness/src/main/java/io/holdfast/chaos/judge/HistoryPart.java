package io.holdfast.chaos.judge;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.Mark;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.ValueSlot;
import io.holdfast.checker.input.HistoryReader;
import io.holdfast.checker.input.ReadOptions;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The operations on some keys of a run's history. It equals what the checker reads from the file
 * that {@link #write} makes, line numbers included.
 */
final class HistoryPart {
  /** Makes the checker count time as the run does, instead of from the first operation. */
  private static final String ORIGIN =
      "{\"process\":\"harness\",\"type\":\"info\",\"f\":\"origin\",\"time\":0}\n";

  private final History whole;
  private final HistoryBuilder builder = new HistoryBuilder();
  private final ValueSlot slot = new ValueSlot();

  /** The numbers of its lines in the whole file, not counting blank ones. */
  private final BitSet lines = new BitSet();

  private final History history;
  private int written = 1;

  /**
   * @param whole read from a file with one event or mark on each line that is not blank
   * @param keys the keys of the part
   */
  HistoryPart(History whole, Predicate<String> keys, Predicate<Mark> keeps) {
    this.whole = whole;
    int last =
        IntStream.range(0, whole.size())
            .map(id -> Math.max(whole.invokedLine(id), whole.returnedLine(id)))
            .max()
            .orElse(0);
    int[] idAtLine = new int[last + 1];
    for (int id = 0; id < whole.size(); id++) {
      idAtLine[whole.invokedLine(id)] = id + 1;
      idAtLine[whole.returnedLine(id)] = id + 1;
    }
    builder.mark("harness", "origin", "", 0);
    int marks = 0;
    int events = 0;
    for (int line = 1; line <= last || marks < whole.marks().size(); line++) {
      int id = line <= last ? idAtLine[line] - 1 : -1;
      if (id >= 0) {
        events++;
        if (keys.test(whole.keys().get(whole.keyId(id)))) {
          keep(events + marks);
          copy(whole.operation(id), line == whole.invokedLine(id));
        }
      } else if (marks < whole.marks().size()
          && (line > last || whole.marks().get(marks).position() <= events)) {
        Mark mark = whole.marks().get(marks++);
        if (keeps.test(mark)) {
          keep(events + marks);
          builder.mark(mark.process(), mark.function(), mark.detail(), mark.timeNanos());
        }
      }
    }
    this.history =
        builder
            .build()
            .withSource(naming -> new HistoryPart(whole.rereadAs(naming), keys, keeps).history);
  }

  private void keep(int line) {
    lines.set(line);
    builder.atLine(++written);
  }

  private void copy(Operation it, boolean invocation) {
    if (invocation) {
      builder.invoke(it.process(), it.function(), it.key(), it.input(), it.invokedNanos());
      return;
    }
    slot.set(it.output());
    int id = builder.complete(it.process(), it.outcome(), -1, slot, it.returnedNanos());
    Optional.ofNullable(whole.error(it.id())).ifPresent(text -> builder.error(id, text));
    Optional.ofNullable(whole.details(it.id())).ifPresent(text -> builder.detail(id, text));
  }

  History history() {
    return history;
  }

  /** Copies its lines from the file of the whole history. */
  void write(Path source, Path target) throws IOException {
    try (BufferedReader in = Files.newBufferedReader(source);
        BufferedWriter out = Files.newBufferedWriter(target)) {
      out.write(ORIGIN);
      Iterator<String> filled = in.lines().filter(line -> !line.isBlank()).iterator();
      for (int number = 1; number < lines.length(); number++) {
        String line = filled.next();
        if (lines.get(number)) {
          out.append(line).append('\n');
        }
      }
    }
  }

  /** Reads a part that was written to a file, which does not name the unit of its TTLs. */
  static History read(Path file) {
    return HistoryReader.readFile(
            file,
            ReadOptions.defaults()
                .withTtlUnit(TimeUnit.MILLISECONDS)
                .withTimeUnit(TimeUnit.NANOSECONDS))
        .history();
  }
}
