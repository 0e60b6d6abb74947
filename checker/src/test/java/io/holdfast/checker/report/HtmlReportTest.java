package io.holdfast.checker.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.microsoft.playwright.Locator;
import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.model.Step;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence;
import io.holdfast.checker.verdict.Method;
import io.holdfast.checker.verdict.PartitionVerdict;
import io.holdfast.checker.verdict.Verdict;
import io.holdfast.checker.verdict.Violation;
import io.holdfast.fixtures.Browser;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class HtmlReportTest {
  private static final Model<Boolean> MODEL =
      new Model<>() {
        @Override
        public String name() {
          return "fenced-lock";
        }

        @Override
        public Boolean initial() {
          return false;
        }

        @Override
        public Step<Boolean> step(Boolean held, Operation operation) {
          throw new UnsupportedOperationException("a report takes no steps");
        }
      };

  @TempDir private Path folder;
  private Browser shared;

  @Test
  void textFromTheHistoryCannotEndTheScript() throws IOException {
    HistoryBuilder builder = new HistoryBuilder();
    builder.invoke(1, "acquire", "</script><script>alert(1)</script>", null, 10);
    builder.ok(1, LockValue.token(1), 20);
    Path file = write(builder.build(), valid("</script>", 0));
    String page = Files.readString(file);
    assertThat(page).doesNotContain("alert(1)</script>").contains("\\u003c/script>");
  }

  @Test
  void reportOfAHugeHistoryStaysBelowItsBound() throws IOException {
    HistoryBuilder builder = new HistoryBuilder();
    String key = "k".repeat(400);
    for (int i = 0; i < 60_000; i++) {
      builder.invoke(i % 50, "acquire", key + i % 5_000, "v".repeat(300), 10L * i);
      builder.ok(i % 50, "w".repeat(300), 10L * i + 5);
    }
    List<PartitionVerdict> partitions = new ArrayList<>();
    for (int i = 0; i < 5_000; i++) {
      partitions.add(
          partition(
              key + i, Conclusion.VALID, new Evidence.Witness(IntStream.range(0, 40).toArray())));
    }
    Verdict verdict =
        new Verdict(Conclusion.VALID, "fenced-lock", partitions, Duration.ofMillis(3));
    Path file = write(builder.build(), verdict);
    assertThat(Files.size(file)).isLessThan(HtmlReport.BYTES_MAX);
  }

  @Test
  void emptyHistoryHasAReportToo() throws IOException {
    Verdict verdict = new Verdict(Conclusion.VALID, "fenced-lock", List.of(), Duration.ZERO);
    assertThat(Files.readString(write(new HistoryBuilder().build(), verdict)))
        .contains("\"conclusion\":\"valid\"");
  }

  @TestFactory
  List<DynamicTest> inARealBrowser() {
    return Browser.ifInstalled(
        dynamicTest("the contradiction is readable at once", this::contradictionIsReadable),
        dynamicTest("the order is a line through the bars", this::orderIsALine),
        dynamicTest("keyboard, wheel and search move the timeline", this::timelineIsUsable),
        dynamicTest("every bar of a sparse run has its label", this::sparseRunIsLabelled),
        dynamicTest("close times differ, also since 1970", this::closeTimesDiffer),
        dynamicTest("the timeline marks what the page leaves out", this::cutIsMarked),
        dynamicTest("a phone shows the evidence of any key", this::evidenceOnAPhone),
        dynamicTest("no size of window makes the page scroll sideways", this::everySizeFits));
  }

  private void contradictionIsReadable() throws Exception {
    Browser browser = browse();
    assertThat(browser.evaluate("document.getElementById('badge').textContent"))
        .isEqualTo("invalid");
    String why = browser.evaluate("document.getElementById('why').innerText");
    assertThat(why).contains("double grant", "orders/42", "process 1", "process 2");
    assertThat(browser.evaluate("document.querySelectorAll('#why .bar').length")).isEqualTo("2");
    assertThat(browser.evaluate("document.querySelectorAll('#partitions tr.row').length"))
        .isEqualTo("2");
    assertThat(browser.evaluate("document.getElementById('evidence').innerText"))
        .contains("Minimal counterexample", "Longest linearizable prefix", "held by process 1");
    assertThat(browser.evaluate("timeline.contradicting.size")).isEqualTo("2");
    assertThat(browser.evaluate("timeline.bands.map((b) => b.name).join()")).contains("partition");
    assertThat(browser.complaints()).isEmpty();
  }

  private void orderIsALine() throws Exception {
    Browser browser = browse();
    assertThat(browser.evaluate("timeline.points.slice(-3).map((point) => point.o.id).join()"))
        .isEqualTo("37,40,41");
    HistoryBuilder builder = new HistoryBuilder();
    for (int process = 0; process < 4; process++) {
      builder.invoke(process, "write", "", process, 1_000 * process);
    }
    for (int process = 0; process < 3; process++) {
      builder.ok(process, null, 4_000 + 1_000 * process);
    }
    browser.visit(write(builder.build(), valid("", 2, 0, 3, 1)).toUri(), 1280, 900);
    for (int axis = 0; axis < 2; axis++) {
      assertThat(browser.evaluate("timeline.points.map((point) => point.o.id).join()"))
          .isEqualTo("2,0,3,1");
      String insideAndAscending =
          """
          timeline.points.every(({x, box}, i, all) =>
            box.x < x && x < box.end && (i === 0 || all[i - 1].x < x))""";
      assertThat(browser.evaluate(insideAndAscending)).isEqualTo("true");
      browser.evaluate("document.getElementById('true-time').click()");
    }
    assertThat(browser.complaints()).isEmpty();
  }

  private void timelineIsUsable() throws Exception {
    Browser browser = browse();
    double before = span(browser);
    browser.press("+");
    assertThat(span(browser)).isLessThan(before);
    browser.press("f");
    double all = span(browser);
    assertThat(all).isGreaterThan(before);
    String from = browser.evaluate("timeline.from");
    browser.press("ArrowRight");
    assertThat(Double.parseDouble(browser.evaluate("timeline.from")))
        .isGreaterThan(Double.parseDouble(from));
    browser.press("0");
    assertThat(span(browser)).isLessThan(all);
    browser.press("n");
    assertThat(browser.evaluate("document.getElementById('details').innerText")).contains("#0");
    browser.press("/");
    for (char letter : "release".toCharArray()) {
      browser.press(String.valueOf(letter));
    }
    assertThat(browser.evaluate("document.getElementById('search-count').textContent"))
        .isEqualTo("11 found");
    browser.evaluate("timeline.canvas.scrollIntoView({block: 'center'})");
    String box = browser.evaluate("JSON.stringify(timeline.canvas.getBoundingClientRect())");
    double x = number(box, "left") + number(box, "width") / 2;
    double y = number(box, "top") + number(box, "height") / 2;
    double wheelBefore = span(browser);
    browser.page().mouse().move(x, y);
    browser.page().mouse().wheel(0, -240);
    browser.await("timeline.to - timeline.from < " + wheelBefore);
    assertThat(browser.complaints()).isEmpty();
  }

  private void sparseRunIsLabelled() throws Exception {
    HistoryBuilder builder = new HistoryBuilder();
    for (int i = 0; i < 60; i++) {
      builder.invoke(i / 5, "write", "", i, 1_000_000_000L * (i / 3));
      builder.ok(i / 5, null, 1_000_000_000L * (i / 3) + i % 3 / 2 * 10_000);
    }
    Browser browser = browse();
    browser.visit(write(builder.build(), valid("", 0)).toUri(), 1280, 900);
    String unlabelled =
        """
        timeline.drawn.filter((bar) => bar.end - bar.x
          < timeline.canvas.getContext('2d').measureText(bar.o.text).width).length""";
    String emptyLanes =
        "timeline.lanes.size - new Set(timeline.drawn.map((bar) => bar.o.process)).size";
    assertThat(browser.evaluate("timeline.drawn.length > 10 && timeline.lanes.size < 12"))
        .isEqualTo("true");
    assertThat(browser.evaluate(unlabelled)).isEqualTo("0");
    String covered =
        "timeline.drawn.filter((bar, i, all) => i > 0 && bar.x < all[i - 1].end).length";
    assertThat(browser.evaluate(covered)).isEqualTo("0");
    assertThat(browser.evaluate(emptyLanes)).isEqualTo("0");
    browser.evaluate("document.getElementById('true-time').click()");
    assertThat(browser.evaluate(unlabelled)).isNotEqualTo("0");
    assertThat(browser.complaints()).isEmpty();
  }

  private void closeTimesDiffer() throws Exception {
    long epoch = 1_700_000_000_000_000_000L;
    HistoryBuilder builder = new HistoryBuilder();
    builder.mark("harness", "origin", "", epoch);
    builder.invoke(0, "write", "", 1, epoch + 11_538_000_010L);
    builder.ok(0, null, epoch + 11_538_000_020L);
    Browser browser = browse();
    browser.visit(write(builder.build(), valid("", 0)).toUri(), 1280, 900);
    assertThat(browser.evaluate("operationTable([0]).textContent"))
        .contains("11.538000010 s", "11.538000020 s");
  }

  private void cutIsMarked() throws Exception {
    HistoryBuilder builder = new HistoryBuilder();
    for (int i = 0; i < 30_000; i++) {
      builder.invoke(0, "write", "", i, 10L * i);
      builder.ok(0, null, 10L * i + 5);
    }
    builder.invoke(0, "read", "", null, 300_000);
    builder.ok(0, 7, 300_005);
    History history = builder.build();
    Model<?> register = Models.named("register");
    Verdict verdict = new LinearizabilityChecker(CheckOptions.defaults()).check(register, history);
    Path file = folder.resolve("cut.html");
    HtmlReport.write(file, history, verdict, register, new ReportContext("cut", "", List.of()));
    Browser browser = browse();
    assertThat(browser.evaluate("document.getElementById('cut').hidden")).isEqualTo("true");
    browser.visit(file.toUri(), 1280, 900);
    assertThat(browser.evaluate("document.getElementById('cut').innerText"))
        .contains("only 12,000 of the history's 30,001");
    assertThat(browser.evaluate("timeline.bands.map((band) => band.name).join()"))
        .contains("18,001 operations left out");
    assertThat(browser.complaints()).isEmpty();
  }

  /** Ids have five digits and times nine decimals. Legal writes are pending at each violation. */
  private void evidenceOnAPhone() throws Exception {
    HistoryBuilder builder = new HistoryBuilder();
    builder.mark("harness", "origin", "", 0);
    long time = 11_538_000_000L;
    for (int i = 0; i < 10_000; i++) {
      builder.invoke(0, "write", "calm", i, time++);
      builder.ok(0, null, time++);
    }
    for (String key : List.of("first", "second")) {
      builder.invoke(0, "write", key, 0, time++);
      builder.ok(0, null, time++);
      for (int process = 1; process <= 6; process++) {
        builder.invoke(process, "write", key, process, time++);
      }
      builder.invoke(0, "read", key, null, time++);
      builder.ok(0, 99, time++);
      for (int process = 1; process <= 6; process++) {
        builder.ok(process, null, time++);
      }
    }
    History history = builder.build();
    Model<?> register = Models.named("register");
    Verdict verdict =
        new LinearizabilityChecker(CheckOptions.defaults().withFailFast(false))
            .check(register, history);
    Path file = folder.resolve("keys.html");
    HtmlReport.write(file, history, verdict, register, new ReportContext("keys", "", List.of()));
    Browser browser = browse();
    browser.visit(file.toUri(), 390, 800);
    browser.screenshot(Path.of("target", "report-evidence.png"));
    Locator tables = browser.page().locator("#evidence table");
    assertThat(tables.locator("th:nth-child(3)").all())
        .isNotEmpty()
        .allSatisfy(operation -> assertThat(operation.boundingBox().width).isGreaterThan(70));
    List<String> reasons = tables.last().locator("td:last-child").allInnerTexts();
    assertThat(reasons.get(0)).doesNotContain("legal here");
    assertThat(reasons).filteredOn(it -> it.contains("legal here")).hasSize(3);

    String brokenWords =
        """
        [...document.querySelectorAll('#partitions .row td:nth-child(-n+2)')].filter((cell) => {
          const words = new Range();
          words.selectNodeContents(cell.firstElementChild ?? cell);
          return words.getClientRects().length > 1;
        }).map((cell) => cell.innerText)""";
    assertThat(browser.evaluate(brokenWords)).isEmpty();

    Locator why = browser.page().locator("#why");
    browser.page().locator("#partitions tr.row").nth(1).click();
    assertThat(why.innerText()).contains("on second");
    assertThat(why.boundingBox().y).isBetween(0.0, 400.0);
    browser.visit(URI.create(file.toUri() + "#key=first&run"), 390, 800);
    browser.await("document.getElementById('why').innerText.includes('on first')");
    assertThat(browser.page().getByText("Back to the run").boundingBox().y).isBetween(0.0, 400.0);
  }

  private void everySizeFits() throws Exception {
    Browser browser = browse();
    for (int[] size : new int[][] {{360, 740}, {820, 1180}, {1280, 900}, {2560, 1300}}) {
      browser.resize(size[0], size[1]);
      browser.await("innerWidth === " + size[0]);
      assertThat(browser.evaluate("document.documentElement.scrollWidth <= innerWidth"))
          .as("width %d", size[0])
          .isEqualTo("true");
      Path picture = Path.of("target", "report-" + size[0] + ".png");
      browser.screenshot(picture);
      assertThat(Files.size(picture)).isGreaterThan(10_000);
    }
    assertThat(browser.complaints()).isEmpty();
  }

  /** One browser for all tests, each with a freshly loaded page. */
  private Browser browse() throws Exception {
    if (shared == null) {
      shared = Browser.start();
    }
    shared.visit(write(doubleGrant(), doubleGrantVerdict()).toUri(), 1280, 900);
    return shared;
  }

  @AfterEach
  void closeBrowser() {
    if (shared != null) {
      shared.close();
    }
  }

  private static double span(Browser browser) throws Exception {
    return Double.parseDouble(browser.evaluate("timeline.to - timeline.from"));
  }

  private static double number(String json, String field) throws IOException {
    return new com.fasterxml.jackson.databind.ObjectMapper().readTree(json).path(field).asDouble();
  }

  private Path write(History history, Verdict verdict) throws IOException {
    Path file = Files.createTempFile(folder, "report", ".html");
    HtmlReport.write(
        file,
        history,
        verdict,
        MODEL,
        new ReportContext(
            "history.jsonl",
            "holdfast check --model fenced-lock history.jsonl",
            List.of(new ReportContext.Fact("seed", "42"))));
    return file;
  }

  /** Ten clean rounds, then two processes hold the lock at once during a partition. */
  private static History doubleGrant() {
    HistoryBuilder builder = new HistoryBuilder();
    long time = 1_000_000;
    for (int round = 0; round < 20; round++) {
      long process = round % 4;
      String key = round % 2 == 0 ? "orders/42" : "orders/7";
      time = operation(builder, process, "acquire", key, round / 2 + 1, time);
      time = operation(builder, process, "release", key, round / 2 + 1, time);
    }
    builder.mark("nemesis", "partition-start", "isolate peer 1", time);
    builder.invoke(1, "acquire", "orders/42", null, time + 1_000_000);
    builder.ok(1, LockValue.token(11), time + 2_000_000);
    builder.invoke(2, "acquire", "orders/42", null, time + 3_000_000);
    builder.ok(2, LockValue.token(11), time + 5_000_000);
    builder.invoke(3, "release", "orders/42", LockValue.token(11), time + 6_000_000);
    builder.info(3, time + 9_000_000);
    builder.mark("nemesis", "partition-stop", "", time + 9_500_000);
    return builder.build();
  }

  private static long operation(
      HistoryBuilder builder, long process, String function, String key, long token, long time) {
    boolean release = function.equals("release");
    builder.invoke(process, function, key, release ? LockValue.token(token) : null, time);
    builder.ok(process, release ? null : LockValue.token(token), time + 400_000);
    return time + 700_000;
  }

  private static Verdict doubleGrantVerdict() {
    Evidence.Counterexample why =
        new Evidence.Counterexample(
            Violation.DOUBLE_GRANT,
            "orders/42 was granted to process 2 while process 1 held it with the same token.",
            List.of(
                new Evidence.Moment(
                    40,
                    "acquire got token 11",
                    "Process 1 was granted token 11 and never released it."),
                new Evidence.Moment(
                    41,
                    "the lock is held",
                    "Process 2 was granted token 11, which is impossible.")),
            40,
            new int[] {40, 41},
            true,
            new Evidence.GoodPrefix(
                IntStream.range(0, 41).filter(id -> id % 4 < 2 || id == 40).toArray(),
                "held by process 1 with token 11"),
            List.of(new Evidence.Refusal(41, "the lock is held by process 1 with token 11")),
            -1);
    return new Verdict(
        Conclusion.INVALID,
        "fenced-lock",
        List.of(
            partition("orders/42", Conclusion.INVALID, why),
            partition(
                "orders/7",
                Conclusion.VALID,
                new Evidence.Witness(IntStream.range(0, 40).filter(id -> id % 4 >= 2).toArray()))),
        Duration.ofMillis(2));
  }

  private static Verdict valid(String key, int... order) {
    return new Verdict(
        Conclusion.VALID,
        "fenced-lock",
        List.of(partition(key, Conclusion.VALID, new Evidence.Witness(order))),
        Duration.ofMillis(1));
  }

  private static PartitionVerdict partition(String key, Conclusion conclusion, Evidence evidence) {
    return new PartitionVerdict(
        key, conclusion, 20, Method.FORCED_ORDER, 60, Duration.ofNanos(180_000), evidence);
  }
}
