package io.holdfast.chaos.report;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.history.Figures;
import io.holdfast.chaos.report.RunRecord.Call;
import io.holdfast.chaos.report.RunRecord.Event;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.checker.history.History;
import io.holdfast.pages.Html;
import io.holdfast.pages.Html.Column;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** The page of one run: a single file that loads nothing. All times are on the run's clock. */
public final class RunPage {
  private static final int OPEN_PROMISES_MAX = 4;
  private static final int OPEN_FAULTS_MAX = 40;
  private static final int OPEN_VIOLATIONS_MAX = 3;
  private static final String NOT_RECORDED = "–";

  private final RunFolder folder;
  private final RunRecord record;
  private final Map<String, String> promises;
  private final RunStatus status;
  private final List<Marker> markers;
  private final StringBuilder body = new StringBuilder();

  private RunPage(RunFolder folder, RunRecord record, Map<String, String> promises) {
    this.folder = folder;
    this.record = record;
    this.promises = promises;
    this.status = RunStatus.of(record);
    this.markers = Marker.of(record);
  }

  /**
   * Writes the page into the folder.
   *
   * @param promises what each workload puts to the test, in a sentence, by its name
   */
  public static void write(
      RunFolder folder, RunRecord record, History history, Map<String, String> promises)
      throws IOException {
    String page = new RunPage(folder, record, promises).page(history);
    Files.writeString(folder.report(), page, StandardCharsets.UTF_8);
  }

  /** The link from a run's folder to a violation on its page, which shows only the first ones. */
  public static Optional<String> linkTo(RunRecord record, Finding finding) {
    return Marker.of(record).stream()
        .filter(marker -> marker.finding().equals(finding))
        .findFirst()
        .map(marker -> PromiseTable.PAGE + "#violation-" + marker.number());
  }

  private String page(History history) throws IOException {
    head();
    body.append("<main>\n");
    body.append(PromiseTable.ofRun(record));
    result();
    body.append(notTested(record.notTested()));
    tiles();
    charts(history);
    violations(history);
    verdicts();
    faults(new Figures(history));
    body.append(FailoverTable.section(record));
    failures();
    settings();
    body.append(PeerLogs.section(folder, record)).append("</main>\n");
    return framed("Chaos run " + record.id(), body.toString());
  }

  /** A page in the style of the harness. */
  static String framed(String title, String body) {
    return Html.page(title, Html.resource(RunPage.class, "page.css"), body);
  }

  private void head() {
    String title =
        "%s: %s for %s"
            .formatted(
                Captions.cluster(record),
                Captions.faults(record),
                Html.seconds(record.settings().timeLimitMillis()));
    String subtitle =
        String.join(
            " · ",
            Captions.workloads(record),
            Captions.started(record),
            Captions.revision(record),
            "seed " + record.settings().seed(),
            "exit code " + RunStatus.exitCode(status.conclusion()));
    body.append("<header><div class=\"badge ").append(status.style()).append("\">");
    body.append(Html.text(status.label())).append("</div><div><h1>").append(Html.text(title));
    body.append("</h1><p>").append(Html.text(subtitle)).append("</p></div></header>\n");
  }

  private void result() {
    String heading =
        switch (status.conclusion()) {
          case "valid" -> "No violation found";
          case "invalid" -> "Violation found";
          default -> "The run is inconclusive";
        };
    body.append("<section class=\"card ").append(status.style()).append("\"><h2>");
    body.append(heading).append("</h2>\n");
    if (!status.explanation().isEmpty()) {
      body.append("<p>").append(Html.text(status.explanation())).append("</p>\n");
    }
    list("ul", record.reasons());
    List<String> workloads = record.settings().workloads();
    body.append("<details").append(workloads.size() > OPEN_PROMISES_MAX ? "" : " open");
    body.append("><summary>What the workloads check</summary><dl>\n");
    for (String workload : workloads) {
      body.append("<dt>").append(Html.text(workload)).append("</dt><dd>");
      body.append(Html.text(promises.getOrDefault(workload, ""))).append("</dd>\n");
    }
    body.append("</dl></details></section>\n");
  }

  /** A section of a page; empty if everything was tested. */
  static String notTested(List<Fact> untested) {
    String items =
        untested.stream()
            .map(it -> Html.format("<li><b>%s</b>: %s</li>\n", it.name(), it.value()))
            .collect(Collectors.joining());
    return items.isEmpty()
        ? ""
        : "<section class=\"card unknown\"><h2>Not tested</h2><ul>\n" + items + "</ul></section>\n";
  }

  private void list(String tag, List<String> items) {
    if (!items.isEmpty()) {
      body.append('<').append(tag).append(">\n");
      items.forEach(
          item ->
              body.append("<li>").append(Html.text(item).replace("\n", "<br>")).append("</li>\n"));
      body.append("</").append(tag).append(">\n");
    }
  }

  private void tiles() {
    RunRecord.Outcome outcome = record.outcome();
    long counted = Captions.counted(record);
    long outage = Objects.requireNonNullElse(outcome.longestOutageMillis(), -1L);
    body.append("<div class=\"tiles run\">\n");
    body.append(Html.tile(Html.count(outcome.operations()), "operations"));
    body.append(Html.tile(Html.count(outcome.grants()), "locks granted"));
    body.append(Html.tile(Html.count(outcome.unknown()), "unknown outcomes"));
    body.append(Html.tile(ifRecorded(counted + " of " + record.faults().size()), "faults count"));
    int leaders = outcome.leaderChanges().size();
    body.append(Html.tile(leaders == 0 ? NOT_RECORDED : Html.count(leaders), "leaders observed"));
    body.append(
        Html.tile(Html.seconds(outcome.longestGapMillis()), "longest time without a grant"));
    body.append(
        Html.tile(
            ifRecorded(Html.seconds(outcome.worstRecoveryMillis())),
            "slowest grant after a fault"));
    body.append(Html.tile(Html.seconds(outage), "longest outage of one peer"));
    body.append("</div>\n");
  }

  private String ifRecorded(String figure) {
    return record.recordsFaults() ? figure : NOT_RECORDED;
  }

  private void charts(History history) throws IOException {
    Slices slices = new Slices(history, record.outcome().endMillis());
    Chart chart = new Chart(record, markers);
    body.append("<section class=\"card\"><h2>Timeline</h2>\n<p class=\"legend\">");
    body.append("All times count from the start of the workloads. Dashed lines: end of the");
    body.append(" warm-up and of the faults. Shaded: a fault is active.");
    body.append(markers.isEmpty() ? "" : " Red lines: violations.").append("</p>\n");
    if (!record.faults().isEmpty()) {
      legend("Faults");
      body.append(chart.faults());
    }
    List<PeerLane> lanes = PeerLane.read(folder.samples(), record.outcome().endMillis());
    if (!lanes.isEmpty()) {
      legend(
          "Peers",
          lanes.stream()
              .flatMap(lane -> lane.segments().stream())
              .map(PeerLane.Segment::state)
              .distinct()
              .sorted()
              .map(it -> Html.swatch("lane-" + it, it.equals("silent") ? "not responding" : it))
              .toArray(String[]::new));
      body.append(chart.lanes(lanes));
    }
    legend(
        "Operations per second",
        Html.swatch("bar-ok", "ok"),
        Html.swatch("bar-fail", "refused"),
        Html.swatch("bar-unknown", "unknown"));
    body.append(chart.rates(slices));
    legend(
        "Latency, including lock waits",
        Html.swatch("swatch p50", "p50"),
        Html.swatch("swatch p99", "p99"),
        Html.swatch("swatch max", "peak"));
    body.append(chart.latencies(slices)).append("</section>\n");
  }

  private void legend(String title, String... swatches) {
    body.append("<p class=\"legend chart\"><b>").append(title).append("</b> ");
    body.append(String.join("", swatches)).append("</p>\n");
  }

  private void violations(History history) {
    if (markers.isEmpty()) {
      return;
    }
    body.append("<section class=\"card\"><h2>Violations</h2>\n");
    for (Marker marker : markers) {
      body.append("<details id=\"violation-").append(marker.number()).append('"');
      body.append(marker.number() <= OPEN_VIOLATIONS_MAX ? " open" : "").append("><summary><b>");
      body.append(marker.number()).append(". ").append(Html.text(marker.title()));
      body.append("</b> at ").append(Html.time(marker.atMillis())).append("</summary><p>");
      // Further lines quote a log.
      String[] text = marker.finding().text().split("\n", 2);
      body.append(Html.text(text[0])).append("</p>\n");
      body.append(text.length == 1 ? "" : Html.format("<pre>%s</pre>\n", text[1]));
      if (!marker.operations().isEmpty()) {
        body.append(
            Html.table(
                List.of(
                    Column.number("Invoked"),
                    Column.number("Returned"),
                    Column.of("Operation"),
                    Column.nowrap("Served by"),
                    Column.number("Line")),
                marker.operations().stream().map(RunPage::row).toList()));
      }
      if (!marker.marks().isEmpty()) {
        body.append("<p>Also on this lock, and not judged by the model:</p>\n");
        list("ul", marker.marks().stream().map(RunPage::item).toList());
      }
      body.append(LockCalls.around(marker, history));
      if (record.recordsFaults()) {
        body.append("<p class=\"quiet\">Faults during these events: ");
        body.append(Html.text(faultsDuring(marker.finding()))).append(".</p>");
      }
      body.append("</details>\n");
    }
    record.judged().stream()
        .flatMap(judged -> judged.sentences().stream())
        .filter(sentence -> sentence.startsWith(Judged.NOT_CHECKED))
        .forEach(sentence -> body.append(Html.format("<p>%s</p>\n", sentence)));
    body.append("<p class=\"quiet\">Line numbers refer to the workload&#39;s history, linked");
    body.append(" under Checks.</p></section>\n");
  }

  private String faultsDuring(Finding finding) {
    String active =
        record.faultsDuring(finding).stream()
            .map(
                fault ->
                    "%s at %s (%s)"
                        .formatted(
                            fault.nemesis(), Html.time(fault.startMillis()), fault.description()))
            .collect(Collectors.joining("; "));
    return active.isEmpty() ? "none" : active;
  }

  private static List<String> row(Call call) {
    String peer = call.peer();
    return List.of(
        precisely(call.invokedMillis()),
        call.returnedMillis() < 0 ? "never" : precisely(call.returnedMillis()),
        Html.text(call.description()),
        peer == null ? NOT_RECORDED : "peer " + Html.text(peer),
        Integer.toString(call.line()));
  }

  private static String item(Event mark) {
    return "At " + precisely(mark.atMillis()) + ", " + mark.description() + ".";
  }

  static String precisely(double millis) {
    return String.format(Locale.ROOT, "%.3f s", millis / 1000);
  }

  private void verdicts() {
    body.append("<section class=\"card\"><h2>Checks</h2>");
    body.append(
        Html.table(
            List.of(
                Column.of("Workload"),
                Column.of("Model or check"),
                Column.of("Verdict"),
                Column.number("Operations"),
                Column.of("Evidence")),
            record.judged().stream().map(this::verdictRow).toList()));
    for (Judged judged : record.judged()) {
      if (!judged.sentences().isEmpty()) {
        body.append("<details").append(markers.isEmpty() ? " open" : "").append("><summary>");
        body.append(Html.text("Messages of " + judged.workload() + " (" + judged.rule() + ")"));
        body.append("</summary>");
        list("ul", judged.sentences());
        body.append("</details>\n");
      }
    }
    body.append("<p class=\"quiet\">Replicas: ").append(Html.text(record.outcome().digest()));
    body.append(".</p></section>\n");
  }

  private List<String> verdictRow(Judged judged) {
    String shown = record.shown(judged);
    String page = judged.page();
    return List.of(
        Html.text(judged.workload())
            + (judged.mustHold() ? "" : " <span class=\"quiet\">expected to fail</span>"),
        Html.text(judged.rule()),
        Html.word(shown.equals(judged.conclusion()) ? shown : "unknown", shown),
        judged.workload().equals("cluster")
            ? Captions.count(judged.operations(), "term")
            : Html.count(judged.operations()),
        (page == null ? "" : Html.link(page, "timeline") + ", ")
            + Html.link(judged.history(), "history"));
  }

  private void faults(Figures figures) {
    body.append("<section class=\"card\"><h2>Faults</h2>\n");
    if (record.faults().isEmpty()) {
      body.append(
          record.recordsFaults()
              ? "<p>No fault was injected.</p>\n"
              : "<p>The version that ran this simulation recorded only its planned faults, which"
                  + " are listed below.</p>\n");
    } else {
      ShapeCounts.line(record).ifPresent(line -> body.append(Html.format("<p>%s</p>\n", line)));
      body.append("<details").append(record.faults().size() > OPEN_FAULTS_MAX ? "" : " open");
      body.append("><summary>").append(Captions.count(record.faults().size(), "fault"));
      body.append("</summary>");
      body.append(
          Html.table(
              List.of(
                  Column.number("From"),
                  Column.number("To"),
                  Column.nowrap("Fault"),
                  Column.of("Action"),
                  Column.of("Verification"),
                  Column.of("Counts"),
                  Column.number("No grant for"),
                  Column.number("Grant after")),
              record.faults().stream().map(fault -> row(fault, figures)).toList()));
      body.append("<p class=\"quiet\">Grant after: from the end of the fault to the next grant,");
      body.append(" unless another fault was still active.</p></details>\n");
    }
    body.append("</section>\n");
  }

  /**
   * The gap comes from the history, since earlier versions stored it cut off at the fault's end.
   */
  private List<String> row(Fault fault, Figures figures) {
    Optional<String> untestedWhy =
        Captions.untestedWhy(record, fault).filter(any -> fault.counts());
    String note = untestedWhy.orElse(fault.note());
    String verified = Objects.requireNonNullElse(fault.verified(), "");
    return List.of(
        Html.time(fault.startMillis()),
        Html.time(fault.stopMillis()),
        Html.text(fault.nemesis() + (fault.shape() == null ? "" : ", " + fault.shape())),
        Html.text(fault.description()),
        Html.text(fault.error() == null ? verified : "failed: " + fault.error()),
        (fault.counts() && untestedWhy.isEmpty() ? "yes" : "<b>no</b>")
            + (note == null ? "" : Html.text(": " + note)),
        Html.seconds(figures.gapMillis(fault.startMillis(), fault.stopMillis())),
        Html.seconds(fault.recoveryMillis()));
  }

  private void failures() {
    if (record.failures().isEmpty()) {
      return;
    }
    body.append("<section class=\"card\"><h2>Failed operations</h2>");
    body.append(
        Html.table(
            List.of(
                Column.nowrap("Error"), Column.number("Operations"), Column.of("Sample message")),
            record.failures().stream()
                .map(
                    it ->
                        List.of(
                            Html.text(it.error()), Html.count(it.count()), Html.text(it.message())))
                .toList()));
    body.append("</section>\n");
  }

  private void settings() {
    RunRecord.Settings settings = record.settings();
    body.append(
        "<section class=\"card\"><h2>Settings and versions</h2><p><code class=\"command\">");
    body.append(Html.text(record.command())).append("</code></p>\n<p class=\"quiet\">");
    body.append(
        settings.on().equals("simulation")
            ? "At the same commit, the seed reproduces a simulation exactly."
            : "The seed determines the faults and the clients&#39; choices. Timing differs from"
                + " run to run.");
    body.append("</p>\n<table class=\"facts\">\n");
    fact("Rate limit", Math.round(settings.rate()) + " operations per second per workload");
    fact("Clients", settings.clients() + " per workload");
    fact("Session TTL", settings.sessionTtlMillis() + " ms");
    settings.facts().forEach(fact -> fact(fact.name(), fact.value()));
    if (!record.outcome().leaderChanges().isEmpty()) {
      fact(
          "Leaders observed",
          record.outcome().leaderChanges().stream()
              .map(
                  it ->
                      "peer %s at %s".formatted(it.peer(), Html.time(it.atMillis()))
                          + (it.term() > 0 ? " (term " + it.term() + ")" : ""))
              .collect(Collectors.joining(", ")));
    }
    body.append("</table>\n<p>Files: ");
    for (String file :
        List.of(
            "history.jsonl",
            "schedule.json",
            "samples.jsonl",
            "healthy-clients.json",
            "run.json",
            "peers/",
            "clients/")) {
      if (Files.exists(folder.path().resolve(file))) {
        body.append(Html.link(file, file)).append(' ');
      }
    }
    body.append("</p></section>\n");
  }

  private void fact(String name, String value) {
    body.append(Html.fact(name, value));
  }
}
