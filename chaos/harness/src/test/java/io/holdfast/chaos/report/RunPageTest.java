package io.holdfast.chaos.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.history.Figures;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.history.Value;
import io.holdfast.chaos.report.RunRecord.Cell;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.checker.history.History;
import io.holdfast.checker.input.Format;
import io.holdfast.checker.input.HistoryReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunPageTest {
  @TempDir Path root;
  private RunFolder folder;

  @BeforeEach
  void makeFolder() throws Exception {
    folder = new RunFolder(Files.createDirectories(root.resolve("run-1")));
    Files.createDirectories(folder.peers().resolve("peer-1"));
    Files.writeString(
        folder.peers().resolve("peer-1/peer.log"),
        "2026-01-02T03:04:11.250Z WARN  <b>odd</b> line\nt INFO  other\n");
    Files.writeString(
        folder.samples(),
        """
        {"atMillis":10,"peer":1,"condition":"RUNNING","role":"leader","term":3}
        {"atMillis":900,"peer":1,"condition":"DOWN"}
        """);
  }

  @Test
  void pageShowsVerdictFaultsAnomaliesLogsAndTheCommandAndLoadsNothing() throws Exception {
    String page = page(record("invalid", true));
    assertThat(page)
        .contains("class=\"badge invalid\"", "Violation found", "commit aaaaaaaa")
        .contains("Holdfast, 1 peer as processes: kill for 2.0 s")
        .contains("nothing is lost, not even a &lt;")
        .contains("killed peer 1 (the leader)")
        .contains("its process is gone")
        .contains("./holdfast chaos run --seed 42")
        .contains("lost update of &lt;9&gt;")
        .contains("  1.250 s WARN  &lt;b&gt;odd&lt;/b&gt;")
        .contains("lane-leader")
        .contains("lane-down")
        .contains("bar-ok")
        .contains("clock")
        .contains("no faketime here");
    assertThat(page).doesNotContain("http://").doesNotContain("https://").doesNotContain("<b>odd");
  }

  @Test
  void expectedFailureIsStillInvalidAndNeverGreen() throws Exception {
    assertThat(page(record("invalid", false)))
        .contains("class=\"badge expected\">invalid as expected", "exit code 1", "lost update of")
        .doesNotContain("class=\"badge valid\"", "class=\"card valid\"");
  }

  @Test
  void plantedBugIsNamedAsCaughtOrMissed() throws Exception {
    assertThat(page(withCommand(record("invalid", true), "holdfast chaos run --bug L15 --seed 1")))
        .contains("class=\"badge expected\">invalid: planted bug L15 caught", "exit code 1");
    RunRecord missed = withCommand(record("valid", true), "holdfast chaos run --bug L16 --seed 1");
    assertThat(page(missed))
        .contains("class=\"badge missed\">valid: planted bug L16 missed", "exit code 0");
    assertThat(IndexPage.page(List.of(new IndexPage.Entry(folder, missed)), ""))
        .contains("valid: planted bug L16 missed");
  }

  @Test
  void failureOfAnUnguardedWorkloadDoesNotCountAsCatchingAPlantedBug() {
    RunRecord record = withCommand(record("invalid", false), "holdfast chaos run --bug L16");

    assertThat(RunStatus.of(record).label()).isEqualTo("invalid: planted bug L16 missed");
  }

  @Test
  void violationOfAWorkloadsOwnCheckIsMarkedAtItsTime() throws Exception {
    Judged fifo =
        new Judged(
            "w",
            "fifo",
            true,
            "invalid",
            3,
            "h",
            null,
            List.of(),
            List.of(),
            List.of(new Finding("w: fifo", 700, 700, null, "out of turn")));
    RunRecord record = record("invalid", true).concluded("invalid", List.of(), List.of(fifo));

    assertThat(page(record))
        .contains("href=\"#violation-1\"><title>w: fifo at 0.7 s", "id=\"violation-1\"")
        .contains("these events: kill at 0.6 s (killed peer 1 (the leader))");
  }

  @Test
  void violationListsAFaultThatEndedBeforeItsLastOperation() throws Exception {
    List<RunRecord.Call> calls =
        List.of(
            new RunRecord.Call("first grant", 650, 700, "1", 1),
            new RunRecord.Call("second grant", 1_500, 1_600, "2", 3));
    List<RunRecord.Violation> reused =
        List.of(new RunRecord.Violation("w/a", "reuse", "", calls, null, List.of()));
    Judged lock = new Judged("w", "lock", true, "invalid", 3, "h", "p", List.of(), reused);

    assertThat(lock.findings()).containsExactly(new Finding("w/a: reuse", 650, 1_600, "2", ""));
    assertThat(page(record("invalid", true).concluded("invalid", List.of(), List.of(lock))))
        .contains("these events: kill at 0.6 s");
  }

  @Test
  void tokenRegressionSpansBothGrantsWhicheverIsAccused() {
    RunRecord.Call high = new RunRecord.Call("token 9", 650, 700, "1", 1);
    RunRecord.Call low = new RunRecord.Call("token 2", 1_500, 1_600, "2", 3);

    assertThat(
            new RunRecord.Violation(
                    "k", "token regression", "", List.of(low, high), null, List.of())
                .finding())
        .isEqualTo(new Finding("k: token regression", 650, 1_600, "2", ""));
    assertThat(
            new RunRecord.Violation(
                    "k", "token regression", "", List.of(high, low), null, List.of())
                .finding())
        .isEqualTo(new Finding("k: token regression", 650, 1_600, "2", ""));
  }

  @Test
  void decisivePairPlacesAViolationWhateverItsTitle(@TempDir Path stored) throws Exception {
    RunRecord.Call first = new RunRecord.Call("token 1", 100, 200, "3", 1);
    RunRecord.Call high = new RunRecord.Call("token 9", 650, 700, "1", 3);
    RunRecord.Call low = new RunRecord.Call("token 2", 1_500, 1_600, "2", 5);
    List<RunRecord.Call> all = List.of(first, high, low);
    Path file = stored.resolve("violation.json");

    RunFolder.writeJson(
        file, new RunRecord.Violation("k", "t", "", all, List.of(high, low), List.of()));
    assertThat(RunFolder.readJson(file, RunRecord.Violation.class).finding())
        .isEqualTo(new Finding("k: t", 650, 1_600, "2", ""));

    RunFolder.writeJson(
        file, new RunRecord.Violation("k", "token regression", "", all, List.of(), List.of()));
    assertThat(RunFolder.readJson(file, RunRecord.Violation.class).finding().fromMillis())
        .isEqualTo(100);

    RunFolder.writeJson(
        file, Map.of("key", "k", "title", "token regression", "summary", "", "operations", all));
    assertThat(RunFolder.readJson(file, RunRecord.Violation.class).finding())
        .as("a record of an earlier version")
        .isEqualTo(new Finding("k: token regression", 650, 1_600, "2", ""));
  }

  @Test
  void problemsOfAnEarlierVersionBecomeFindings() throws Exception {
    RunFolder.writeJson(folder.record(), record("invalid", true));
    Files.writeString(
        folder.record(),
        Files.readString(folder.record())
            .replace("\"findings\"", "\"unknownList\"")
            .replace("\"problems\" : [ ]", "\"problems\" : [\"w: at 1.250 s: stuck\"]"));

    assertThat(folder.read().findings())
        .containsExactly(new Finding("w", 1_250, 1_250, null, "w: at 1.250 s: stuck"));
  }

  @Test
  void eachKindOfFaultIsLabelledOnceInARowOfItsOwnHoweverTheFaultsOverlap() {
    RunRecord one = record("valid", true);
    List<Fault> faults =
        IntStream.range(0, 30)
            .mapToObj(at -> new Fault("kind-" + at % 10, 1, at, 900, "", "seen", null, 0, 0))
            .toList();
    RunRecord many =
        new RunRecord(
            "id",
            "t",
            "c",
            "valid",
            List.of(),
            List.of(),
            one.settings(),
            one.outcome(),
            faults,
            List.of(),
            null,
            null,
            List.of(),
            List.of(),
            List.of(),
            null);

    List<Integer> baselines =
        Pattern.compile("class=\"label\" x=\"4\" y=\"(\\d+)\"")
            .matcher(new Chart(many, List.of()).faults())
            .results()
            .map(label -> Integer.parseInt(label.group(1)))
            .toList();

    assertThat(baselines).hasSize(10);
    for (int at = 1; at < baselines.size(); at++) {
      assertThat(baselines.get(at) - baselines.get(at - 1)).isGreaterThan(12);
    }
  }

  @Test
  void pageLinksOnlyFilesThatExist() throws Exception {
    assertThat(page(record("valid", true)))
        .contains("href=\"samples.jsonl\"")
        .doesNotContain("href=\"schedule.json\"");
  }

  @Test
  void outageOfAPeerLastsUntilItRespondsAgain() throws Exception {
    Files.writeString(
        folder.samples(),
        """
        {"atMillis":1200,"peer":1,"condition":"RUNNING"}
        {"atMillis":1700,"peer":1,"condition":"RUNNING","role":"follower","term":4}
        """,
        StandardOpenOption.APPEND);

    assertThat(folder.longestOutageMillis(2_000)).isEqualTo(800);
  }

  @Test
  void trendsCompareOnlyRunsWithTheSameOptionsAndNameTheirCommits() {
    RunRecord first = withCommand(record("valid", true, "a"), "./holdfast chaos run --seed 1");
    RunRecord second = withCommand(record("invalid", true, "b"), "holdfast chaos run --seed 2");
    RunRecord unlike = withCommand(record("valid", true, "c"), "holdfast chaos run --peers 5");

    assertThat(Trends.section(List.of(first, unlike))).isEmpty();
    assertThat(Trends.section(List.of(first, first, unlike, second)))
        .containsSubsequence("run valid", "aaaaaaaa", "2 of 2", "run invalid", "bbbbbbbb", "0 of 1")
        .doesNotContain("cccccccc");
  }

  @Test
  void lineNumbersOfACounterexampleComeWithTheirFile() {
    RunRecord.Call call = new RunRecord.Call("acquire", 1, 2, null, 7);
    List<RunRecord.Violation> found =
        List.of(new RunRecord.Violation("k", "t", "s", List.of(call), null, List.of()));
    Judged judged =
        new Judged("w", "set", true, "invalid", 3, "judged/w.jsonl", null, List.of(), found);
    RunRecord valid = record("valid", true);

    assertThat(Captions.lineNumbers(valid.concluded("invalid", List.of(), List.of(judged)), root))
        .contains("Line numbers refer to " + root.resolve("judged/w.jsonl"));
    assertThat(Captions.lineNumbers(valid, root)).isEmpty();
  }

  @Test
  void indexListsARunWithoutAVerdictWithItsCauseAndLog() throws Exception {
    new FailedRun("2026-01-02T03:04:05Z", "toy", "crash", "run", "no <image>", "run-1/run.log")
        .write(folder.path());

    assertThat(IndexPage.of(root, "/", List.of()))
        .contains("1 run:", "crash: toy", "no &lt;image&gt;", "href=\"/run-1/run.log\"");
  }

  private static RunRecord withCommand(RunRecord record, String command) {
    return new RunRecord(
        record.id(),
        record.startedAt(),
        command,
        record.conclusion(),
        record.reasons(),
        record.problems(),
        record.settings(),
        record.outcome(),
        record.faults(),
        record.judged(),
        null,
        null,
        List.of(),
        List.of(),
        List.of(),
        null);
  }

  private String page(RunRecord record) throws Exception {
    RunPage.write(folder, record, history(), Map.of("w", "nothing is lost, not even a <"));
    return Files.readString(folder.report());
  }

  @Test
  void indexShowsThatAPromiseWasBrokenAlthoughALaterRunKeptIt() throws Exception {
    page(record("valid", true));
    List<IndexPage.Entry> runs =
        List.of(
            withCell("b", new Cell("leases", "kill", Cell.BROKEN, "of an old commit", null, null)),
            withCell(
                "a",
                new Cell("tokens", "kill", Cell.BROKEN, "reuse", "report.html#violation-1", null)),
            withCell(
                "a", new Cell("tokens", "kill", Cell.HELD, "increased", "judged/w.html", null)));

    assertThat(IndexPage.page(runs, "runs/"))
        .contains("From 2 runs", ">broken<", "runs/run-1/report.html#violation-1")
        .doesNotContain(">held<", "of an old commit");
  }

  private IndexPage.Entry withCell(String commitDigit, Cell cell) {
    return new IndexPage.Entry(
        folder, record("valid", true, commitDigit).withPromises(List.of(cell)));
  }

  @Test
  void recordSurvivesBeingWrittenAndRead() throws Exception {
    RunRecord record = record("valid", true);
    RunFolder.writeJson(folder.record(), record);

    assertThat(folder.read()).isEqualTo(record);
  }

  @Test
  void indexCountsARunThatWasToBeCaughtAndWasAsWhatWasHopedFor() throws Exception {
    RunFolder.writeJson(folder.record(), record("invalid", false));
    assertThat(IndexPage.page(IndexPage.entries(root), "")).doesNotContain("run-1/report");
    page(folder.read());
    List<IndexPage.Entry> entries = IndexPage.entries(root);

    assertThat(IndexPage.page(entries, ""))
        .contains("invalid as expected")
        .contains("run-1/report");
    assertThat(ResultsPage.of(entries))
        .contains("| invalid as expected | 42 |")
        .contains("Total: 1 run, 0.0 minutes, 1 fault, 3 operations: 1 invalid as expected")
        .contains("| kill | 1 | 5 ms | 6 ms |")
        .contains("- **fault clock**: no faketime here")
        .contains("- **seed 42, invalid as expected**: w is invalid by set: lost update");
  }

  @Test
  void recordWithoutTheNewerFieldsOrWithUnknownOnesStillOpens() throws Exception {
    RunFolder.writeJson(folder.record(), record("valid", true));
    String earlier =
        Files.readString(folder.record())
            .replace("\"violations\"", "\"unknownList\"")
            .replace("\"longestOutageMillis\"", "\"unknownNumber\"")
            .replace("\"processes\"", "\"simulation\"");
    Files.writeString(folder.record(), earlier);

    assertThat(page(folder.read())).contains("<b>–</b><span>leaders observed");
  }

  @Test
  void realViolationIsNeverCalledExpected() throws Exception {
    RunFolder.writeJson(folder.record(), record("invalid", true));

    assertThat(IndexPage.page(IndexPage.entries(root), "")).doesNotContain("as expected");
  }

  @Test
  void figuresFindTheLongestTimeWithoutAGrantAndTheNextOneAfterAHeal() throws Exception {
    Figures figures = new Figures(history());

    assertThat(figures.grants()).isEqualTo(2);
    assertThat(figures.longestGap(0, 2_000)).isEqualTo(new Figures.Gap(600, 1_600));
    assertThat(figures.gapMillis(500, 900)).as("runs to the next grant").isEqualTo(1_000);
    assertThat(figures.untilGrantMillis(700)).isEqualTo(900);
    assertThat(figures.untilGrantMillis(1_700)).isEqualTo(-1);
  }

  /** Grants at 600 and 1,600 ms. */
  private History history() throws Exception {
    StringWriter text = new StringWriter();
    AtomicLong millis = new AtomicLong();
    Recorder recorder = new Recorder(text, () -> millis.get() * 1_000_000);
    millis.set(500);
    var first = recorder.invoke(1, "acquire", "w/a", null);
    millis.set(600);
    first.ok(Value.token(1));
    recorder.mark("nemesis", "kill-start", null);
    var second = recorder.invoke(2, "acquire", "w/a", null);
    millis.set(1_600);
    second.ok(Value.token(2));
    recorder.invoke(3, "acquire", "w/a", null).info("gone");
    Path file = root.resolve("history.jsonl");
    Files.writeString(file, text.toString());
    return HistoryReader.read(file, Optional.of(Format.JSON_LINES)).history();
  }

  private static RunRecord record(String conclusion, boolean mustHold) {
    return record(conclusion, mustHold, "a");
  }

  private static RunRecord record(String conclusion, boolean mustHold, String commitDigit) {
    String why = "w is invalid by set: lost update of <9>";
    return new RunRecord(
        "run-1",
        "2026-01-02T03:04:05Z",
        "./holdfast chaos run --seed 42",
        conclusion,
        List.of(mustHold ? why : why + " This is expected: no check."),
        List.of(),
        new RunRecord.Settings(
            "processes",
            1,
            List.of("w"),
            List.of("kill"),
            List.of(new Fact("clock", "no faketime here")),
            42,
            2_000,
            50,
            5,
            3_000,
            List.of(
                new Fact(RunRecord.COMMIT, commitDigit.repeat(40)),
                new Fact(RunRecord.TIME_ZERO, "2026-01-02T03:04:10Z"))),
        new RunRecord.Outcome(
            300, 1_500, 2_000, 3, 2, 0, 1, 2, 1_000, 100, List.of(), "digests are equal", 1_100L),
        List.of(
            new Fault(
                "kill",
                1,
                600,
                900,
                "killed peer 1 (the leader)",
                "its process is gone",
                null,
                5,
                6)),
        List.of(
            new Judged("w", "set", mustHold, conclusion, 3, "judged/w.jsonl", null, List.of(why))),
        null,
        null,
        List.of(),
        List.of(),
        List.of(),
        null);
  }
}
