package io.holdfast.chaos.report;

import io.holdfast.chaos.history.StoredNames;
import io.holdfast.chaos.report.IndexPage.Entry;
import io.holdfast.chaos.report.RunRecord.Cell;
import io.holdfast.pages.Html;
import io.holdfast.pages.Html.Column;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Presents the table of promises by faults. */
public final class PromiseTable {
  /** The page of a run, in its folder. */
  static final String PAGE = "report.html";

  private static final List<String> WEAKEST_FIRST =
      List.of(Cell.NOT_TESTED, Cell.HELD, Cell.BROKEN);

  private static final String ABSENT =
      "This run has no table of promises, because an earlier version recorded it.";

  private static final Map<String, String> MEANINGS =
      Map.of(
          "exclusion", "A lock has at most one holder.",
          "tokens", "Each grant has a higher fencing token than all earlier ones of its lock.",
          "leases",
              "No other client gets a lock before its lease ends, and the lock is freed afterwards. A client may still lose its lease when a fault keeps it from renewing.",
          "connections", "A hold ends with its connection, and its client notices that.",
          "reads", "A read of the holder is never stale.",
          "fairness", "Waiters are served in the order of their arrival.",
          "shared", "A shared hold never overlaps an exclusive one.",
          "semaphores", "No more permits are held than the limit allows.",
          "periods", "A period that has succeeded is not granted again.",
          "other checks", "Violations that belong to no promise, such as replicas that differ.");

  private PromiseTable() {}

  /** For the terminal: one line for each promise, and one with the lengths of the faults. */
  public static List<String> lines(RunRecord record) {
    if (record.promises().isEmpty()) {
      return List.of(ABSENT);
    }
    List<String> lines = new ArrayList<>();
    grouped(record.promises(), Cell::promise)
        .forEach(
            (promise, cells) ->
                lines.add(
                    "%-13s %s"
                        .formatted(
                            promise + ":",
                            Stream.of(Cell.BROKEN, Cell.HELD, Cell.NOT_TESTED)
                                .map(result -> under(result, cells))
                                .filter(part -> !part.isEmpty())
                                .collect(Collectors.joining("; ")))));
    List<String> lengths = new ArrayList<>();
    grouped(record.promises(), Cell::fault)
        .forEach(
            (fault, cells) -> {
              if (longestMillis(cells) >= 0) {
                lengths.add(fault + " " + Html.seconds(longestMillis(cells)));
              }
            });
    if (!lengths.isEmpty()) {
      lines.add("longest faults: " + String.join(", ", lengths));
    }
    losses(record).ifPresent(lines::add);
    return lines;
  }

  private static Optional<String> losses(RunRecord record) {
    return record.judged().stream()
        .filter(it -> it.workload().equals(StoredNames.LOST_CONNECTIONS))
        .flatMap(it -> it.sentences().stream())
        .reduce((earlier, last) -> last);
  }

  private static String under(String result, List<Cell> cells) {
    List<String> faults =
        cells.stream()
            .filter(it -> it.result().equals(result))
            .map(it -> it.fault().equals(Cell.NO_FAULT) ? "outside faults" : it.fault())
            .toList();
    if (faults.isEmpty()) {
      return "";
    }
    return faults.size() == cells.size() && !result.equals(Cell.BROKEN) && cells.size() > 1
        ? result + (result.equals(Cell.HELD) ? " throughout" : "")
        : result + " (" + String.join(", ", faults) + ")";
  }

  /** The section of a run's page. */
  static String ofRun(RunRecord record) {
    if (record.promises().isEmpty()) {
      return section("Promises by faults", "<p>" + ABSENT + "</p>");
    }
    List<Cell> cells =
        record.promises().stream()
            .map(
                it ->
                    linked(it, it.evidence() == null ? null : target(it).replace(PAGE + "#", "#")))
            .toList();
    String rule = record.fact(RunRecord.COUNTING).orElse("");
    return section(
        "Promises by faults",
        table(cells)
            + losses(record).map(it -> Html.format("<p>%s</p>", it)).orElse("")
            + Html.format("<p class=\"quiet\">%s</p>", rule));
  }

  /**
   * The sections of an index: one for each service, from its runs on real peers at its latest
   * version. Runs with a planted bug say nothing about the service.
   *
   * @param entries oldest first
   * @param link the beginning of links to the folders
   */
  static String ofIndex(List<Entry> entries, String link) {
    List<Entry> real =
        entries.stream()
            .filter(it -> !it.record().promises().isEmpty() && !it.record().simulated())
            .filter(it -> !it.record().setup().options().containsKey("--bug"))
            .toList();
    StringBuilder html = new StringBuilder();
    grouped(real, it -> Captions.system(it.record()))
        .forEach(
            (system, runs) -> {
              String revision = Captions.revision(runs.get(runs.size() - 1).record());
              List<Entry> latest =
                  runs.stream()
                      .filter(it -> Captions.revision(it.record()).equals(revision))
                      .toList();
              String about =
                  Html.format(
                      "<p class=\"quiet\">From %s at %s. A cell is broken if it was in any of them, and links to that run.</p>",
                      Captions.count(latest.size(), "run"), revision);
              html.append(
                  section("Promises by faults: " + system, table(merged(latest, link)) + about));
            });
    return html.toString();
  }

  private static List<Cell> merged(List<Entry> runs, String link) {
    Map<List<String>, Cell> cells = new LinkedHashMap<>();
    for (Entry run : runs) {
      // Of earlier nights an index may keep the records only.
      boolean kept = Files.exists(run.folder().report());
      String folder = link + run.folder().path().getFileName() + "/";
      for (Cell cell : run.record().promises()) {
        String target = kept && cell.evidence() != null ? folder + target(cell) : null;
        cells.merge(
            List.of(cell.promise(), cell.fault()), linked(cell, target), PromiseTable::stronger);
      }
    }
    return List.copyOf(cells.values());
  }

  /** Of two cells for the same place, the one that says more, or else the later. */
  private static Cell stronger(Cell earlier, Cell later) {
    Comparator<Cell> strength =
        Comparator.comparingInt((Cell it) -> WEAKEST_FIRST.indexOf(it.result()))
            .thenComparingLong(it -> it.result().equals(Cell.HELD) ? millis(it) : 0);
    return strength.compare(earlier, later) > 0 ? earlier : later;
  }

  private static long millis(Cell cell) {
    return Objects.requireNonNullElse(cell.longestFaultMillis(), -1L);
  }

  private static long longestMillis(List<Cell> cells) {
    return cells.stream().mapToLong(PromiseTable::millis).max().orElse(-1);
  }

  /** The checker's page opens at the lock in its fragment, and then links back to the run. */
  private static String target(Cell cell) {
    String file = Objects.requireNonNull(cell.evidence());
    return cell.lock() == null || !file.endsWith(".html")
        ? file
        : file + "#key=" + URLEncoder.encode(cell.lock(), StandardCharsets.UTF_8) + "&run";
  }

  private static Cell linked(Cell cell, @Nullable String target) {
    return new Cell(
        cell.promise(), cell.fault(), cell.result(), cell.why(), target, cell.longestFaultMillis());
  }

  private static String section(String title, String html) {
    return Html.format("<section class=\"card promises\"><h2>%s</h2>\n", title)
        + html
        + "</section>\n";
  }

  /** Faults are the rows, because a run may have dozens. */
  private static String table(List<Cell> cells) {
    List<String> promises = cells.stream().map(Cell::promise).distinct().toList();
    List<String> notes = new ArrayList<>();
    List<List<String>> rows = new ArrayList<>();
    grouped(cells, Cell::fault)
        .forEach(
            (fault, own) -> {
              long longest = longestMillis(own);
              String length =
                  longest < 0
                      ? ""
                      : Html.format(
                          " <small class=\"quiet\">up to %s</small>", Html.seconds(longest));
              List<String> row = new ArrayList<>(List.of(Html.text(fault) + length));
              for (String promise : promises) {
                row.add(
                    own.stream()
                        .filter(it -> it.promise().equals(promise))
                        .findFirst()
                        .map(it -> cell(it, longest, notes))
                        .orElse(""));
              }
              rows.add(row);
            });
    List<Column> columns =
        Stream.concat(Stream.of("Fault"), promises.stream()).map(Column::nowrap).toList();
    String list =
        notes.stream().map(it -> Html.format("<li>%s</li>\n", it)).collect(Collectors.joining());
    return Html.table(columns, rows)
        + (list.isEmpty() ? "" : "<ol>\n" + list + "</ol>\n")
        + legend(promises);
  }

  private static String legend(List<String> promises) {
    return promises.stream()
        .filter(MEANINGS::containsKey)
        .map(it -> Html.format("<dt>%s</dt><dd>%s</dd>\n", it, MEANINGS.getOrDefault(it, "")))
        .collect(Collectors.joining("", "<dl class=\"quiet\">\n", "</dl>\n"));
  }

  /**
   * The row names its longest fault, so a promise that held only across a shorter one gets a note.
   */
  private static String cell(Cell cell, long rowMillis, List<String> notes) {
    String style =
        switch (cell.result()) {
          case Cell.HELD -> "valid";
          case Cell.BROKEN -> "invalid";
          default -> "untested";
        };
    String word = Html.word(style, cell.result());
    String html = cell.evidence() == null ? word : Html.link(cell.evidence(), word);
    boolean isHeld = cell.result().equals(Cell.HELD);
    String length = Html.seconds(millis(cell));
    if (!isHeld || (millis(cell) >= 0 && !length.equals(Html.seconds(rowMillis)))) {
      String note =
          isHeld
              ? "tested only under a %s of up to %s".formatted(cell.fault(), length)
              : cell.why();
      if (!notes.contains(note)) {
        notes.add(note);
      }
      html += "<sup>" + (notes.indexOf(note) + 1) + "</sup>";
    }
    return Html.format("<span title=\"%s\">", cell.why()) + html + "</span>";
  }

  private static <T> Map<String, List<T>> grouped(List<T> items, Function<T, String> key) {
    return items.stream()
        .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
  }
}
