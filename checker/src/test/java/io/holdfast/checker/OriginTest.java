package io.holdfast.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.explain.Narrator;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.report.HtmlReport;
import io.holdfast.checker.report.ReportContext;
import io.holdfast.checker.verdict.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OriginTest {
  private static final long SECOND = 1_000_000_000;

  @TempDir private Path folder;

  @Test
  void explanationAndChartsCountFromAMarkNamedOrigin() throws IOException {
    assertThat(reportAfterMark("origin"))
        .contains("5.000000 s to 6.000000 s", "\"origin\":" + SECOND + ",");
  }

  @Test
  void otherMarksLeaveTheFirstOperationAsTheOrigin() throws IOException {
    assertThat(reportAfterMark("kill-start"))
        .contains("2.000000 s to 3.000000 s", "\"origin\":" + 4 * SECOND + ",");
  }

  @Test
  void anOperationShorterThanAMicrosecondIsToldInNanoseconds() {
    HistoryBuilder builder = new HistoryBuilder();
    builder.invoke(1, "write", "a", 1, 0);
    builder.ok(1, null, 80);
    builder.invoke(1, "read", "a", null, SECOND);
    builder.ok(1, 1, SECOND + 2_000);
    Narrator narrator = new Narrator(Models.named("register"), builder.build());
    assertThat(narrator.returned(0)).isEqualTo("0.000000080 s");
    assertThat(narrator.returned(1)).isEqualTo("1.000002 s");
  }

  /** A mark at 1 s, then two grants of one mutex, requested at 4 s and 6 s. */
  private String reportAfterMark(String name) throws IOException {
    HistoryBuilder builder = new HistoryBuilder();
    builder.mark("harness", name, "", SECOND);
    builder.invoke(1, "acquire", "a", null, 4 * SECOND);
    builder.ok(1, null, 5 * SECOND);
    builder.invoke(2, "acquire", "a", null, 6 * SECOND);
    builder.ok(2, null, 7 * SECOND);
    History history = builder.build();
    Model<?> model = Models.named("mutex");
    Verdict verdict = new LinearizabilityChecker(CheckOptions.defaults()).check(model, history);
    Path file = folder.resolve("report.html");
    HtmlReport.write(file, history, verdict, model, new ReportContext("t", "c", List.of()));
    return Files.readString(file);
  }
}
