package io.holdfast.chaos.report;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.pages.Html;
import io.holdfast.pages.Html.Column;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The page over all runs of a folder, with verdicts and the trend of their figures. */
public final class IndexPage {
  /** Older runs are listed only if they are not valid. */
  private static final int RECENT_MAX = 200;

  private IndexPage() {}

  /** A run and where it is kept. */
  public record Entry(RunFolder folder, RunRecord record) {}

  /** Reads the runs below a folder, oldest first; records that cannot be read are left out. */
  public static List<Entry> entries(Path root) throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (RunFolder folder : RunFolder.below(root)) {
      try {
        entries.add(new Entry(folder, folder.read()));
      } catch (JsonProcessingException notARecord) {
        // The run is still being written, or has another version. Show the others.
      }
    }
    // A folder may have any name.
    entries.sort(Comparator.comparing(entry -> entry.record().startedAt()));
    return entries;
  }

  /**
   * The page over the runs below a folder.
   *
   * @param link the beginning of links to the folders
   * @param untested what the latest night did not test
   */
  public static String of(Path root, String link, List<Fact> untested) throws IOException {
    return page(entries(root), FailedRun.below(root), link, untested, List.of());
  }

  /** The page over the runs below a folder, in which a night has written its own. */
  public static String of(Path root, Night night) throws IOException {
    return page(entries(root), FailedRun.below(root), "", night.skipped(), night.alerts());
  }

  /** The page over these runs, which are oldest first. */
  static String page(List<Entry> entries, String link) {
    return page(entries, List.of(), link, List.of(), List.of());
  }

  private static String page(
      List<Entry> entries,
      List<FailedRun> failed,
      String link,
      List<Fact> untested,
      List<String> alerts) {
    Map<String, Integer> counts = new TreeMap<>();
    long operations = 0;
    long millis = 0;
    int faults = 0;
    for (Entry entry : entries) {
      counts.merge(RunStatus.of(entry.record()).label(), 1, Integer::sum);
      operations += entry.record().outcome().operations();
      millis += entry.record().outcome().endMillis();
      faults += entry.record().faults().size();
    }
    if (!failed.isEmpty()) {
      counts.put("without a verdict", failed.size());
    }
    long simulated =
        entries.stream().filter(it -> it.record().settings().on().equals("simulation")).count();
    StringBuilder body = new StringBuilder("<header><div><h1>Chaos runs</h1><p>");
    body.append(Captions.count(entries.size() + failed.size(), "run")).append(": ");
    body.append(entries.size() - simulated).append(" on real peers, ").append(simulated);
    body.append(" in simulation");
    body.append(failed.isEmpty() ? "" : ", " + failed.size() + " without a verdict");
    body.append("</p></div></header>\n<main>\n");
    alerts.forEach(
        why ->
            body.append(
                Html.format("<section class=\"card unknown\"><h2>%s</h2></section>\n", why)));
    body.append("<div class=\"tiles run\">\n");
    counts.forEach((label, count) -> body.append(Html.tile(Html.count(count), label)));
    body.append(Html.tile(Html.count(operations), "operations checked"));
    body.append(Html.tile(Html.count(faults), "faults"));
    String minutes = String.format(Locale.ROOT, "%.0f min", millis / 60_000.0);
    body.append(Html.tile(minutes, "total run time")).append("</div>\n");
    body.append(failures(failed, link));
    body.append(PromiseTable.ofIndex(entries, link));
    body.append(RunPage.notTested(untested));
    body.append(Trends.section(entries.stream().map(Entry::record).toList()));
    body.append(table(entries, link)).append("</main>\n");
    return RunPage.framed("Chaos runs", body.toString());
  }

  private static String failures(List<FailedRun> failed, String link) {
    if (failed.isEmpty()) {
      return "";
    }
    List<List<String>> rows = new ArrayList<>();
    for (FailedRun run : failed.subList(Math.max(0, failed.size() - RECENT_MAX), failed.size())) {
      rows.add(
          0,
          List.of(
              started(run.startedAt()),
              titled(run.command(), run.group() + ": " + run.system()),
              Html.text(run.cause()).replace("\n", "<br>"),
              Html.link(link + run.log(), Html.text(run.log()))));
    }
    return "<section class=\"card\"><h2>Runs without a verdict</h2>"
        + Html.table(
            List.of(
                Column.nowrap("Started (UTC)"),
                Column.nowrap("Run"),
                Column.of("Cause"),
                Column.of("Log")),
            rows)
        + "</section>\n";
  }

  private static String started(String time) {
    return Html.text(time.replace("Z", "")).replace("T", "<br>");
  }

  private static String titled(String title, String text) {
    return "<span title=\"" + Html.text(title) + "\">" + Html.text(text) + "</span>";
  }

  private static String table(List<Entry> entries, String link) {
    List<Entry> newest = new ArrayList<>(entries);
    Collections.reverse(newest);
    List<List<String>> rows = new ArrayList<>();
    for (int at = 0; at < newest.size(); at++) {
      if (at < RECENT_MAX || newest.get(at).record().verdict() != Conclusion.VALID) {
        rows.add(row(newest.get(at), link));
      }
    }
    int omitted = entries.size() - rows.size();
    return "<section class=\"card\"><h2>Runs</h2>"
        + Html.table(
            List.of(
                new Column("Verdict", "verdict"),
                Column.nowrap("Started (UTC)"),
                Column.nowrap(
                    Captions.versionHeading(entries.stream().map(Entry::record).toList())),
                Column.of("Run"),
                Column.number("Operations"),
                Column.number("No grant for"),
                Column.number("Grant after fault")),
            rows)
        + (omitted == 0
            ? ""
            : "<p class=\"quiet\">Not listed: "
                + Captions.count(omitted, "older valid run")
                + ".</p>")
        + "</section>\n";
  }

  private static List<String> row(Entry entry, String link) {
    RunRecord record = entry.record();
    RunStatus status = RunStatus.of(record);
    String verdict = Html.word(status.style(), status.label());
    String target = link + entry.folder().path().getFileName() + "/report.html";
    String reason = Captions.firstReason(record);
    return List.of(
        // Of earlier nights an index may keep the records only.
        Files.exists(entry.folder().report()) ? Html.link(target, verdict) : verdict,
        started(record.startedAt()),
        Html.text(Captions.version(record)),
        titled(record.command(), Captions.configuration(record))
            + (reason.isEmpty() ? "" : "<div class=\"quiet\">" + Html.text(reason) + "</div>"),
        Html.count(record.outcome().operations()),
        Html.seconds(record.outcome().longestGapMillis()),
        Html.seconds(record.recordsFaults() ? record.outcome().worstRecoveryMillis() : -1));
  }
}
