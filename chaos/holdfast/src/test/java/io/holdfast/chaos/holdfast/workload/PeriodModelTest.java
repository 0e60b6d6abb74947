package io.holdfast.chaos.holdfast.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.history.OpenOperation;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.holdfast.workload.PeriodModel.Run;
import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.history.History;
import io.holdfast.checker.input.Format;
import io.holdfast.checker.input.HistoryReader;
import io.holdfast.checker.verdict.Conclusion;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A history is calls, one after the other. A start is {@code PERIOD[/LIMIT] ANSWER RUN} and an end
 * {@code ok|unknown|refused RUN}, with a run as {@code PERIOD.ATTEMPT.TOKEN.OUTCOME}.
 */
class PeriodModelTest {
  private static final String FIRST = "5 granted 5.1.1.running; ";

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          VALID   | ok 5.1.1.succeeded; 5 done 5.1.1.succeeded; 6 granted 6.1.2.running
          INVALID | ok 5.1.1.succeeded; 5 granted 5.2.2.running
          INVALID | ok 5.1.1.succeeded; 5 granted 5.1.9.running
          INVALID | ok 5.1.1.succeeded; 5 superseded 6.1.2.running
          INVALID | ok 5.1.1.succeeded; 6 done 5.1.1.succeeded
          INVALID | ok 5.1.1.failed; 5 done 5.1.1.succeeded
          VALID   | unknown 5.1.1.succeeded; 5 done 5.1.1.succeeded
          VALID   | unknown 5.1.1.succeeded; 5 granted 5.2.2.running
          INVALID | unknown 5.1.1.succeeded; 5 done 5.1.1.succeeded; 5 granted 5.2.2.running
          INVALID | refused 5.1.1.succeeded; 5 done 5.1.1.succeeded
          VALID   | 5 granted 5.2.2.running; ok 5.2.2.succeeded
          INVALID | 5 granted 5.2.2.running; ok 5.1.1.succeeded
          INVALID | 6 granted 6.1.2.running; ok 5.1.1.failed
          INVALID | 4 granted 4.1.2.running
          INVALID | 6 granted 7.1.2.running
          INVALID | 6 granted 6.1.1.running
          VALID   | 4 superseded 5.1.1.running; 4 superseded 5.1.1.lost
          VALID   | 5 superseded 6.1.2.lost
          INVALID | 5 superseded 6.1.2.succeeded
          INVALID | 5 superseded 5.1.1.running
          VALID   | 5 running 5.1.1.running
          INVALID | ok 5.1.1.failed; 5 running 5.1.1.running
          INVALID | ok 5.1.1.failed; 5 granted 5.1.2.running
          INVALID | ok 5.1.1.failed; 5 granted 5.3.2.running
          VALID   | ok 5.1.1.failed; 5 granted 5.3.3.running
          VALID   | ok 5.1.1.given-back; 5/1 granted 5.1.2.running
          INVALID | ok 5.1.1.given-back; 5/1 done 5.1.1.given-back
          VALID   | ok 5.1.1.failed; 5/1 done 5.1.1.failed
          INVALID | ok 5.1.1.failed; 5/2 done 5.1.1.failed
          INVALID | ok 5.1.1.failed; 5/1 granted 5.2.2.running
          """)
  void callsAfterTheFirstGrantAreJudged(Conclusion expected, String calls) throws IOException {
    LinearizabilityChecker checker = new LinearizabilityChecker(CheckOptions.defaults());

    assertThat(checker.check(new PeriodModel(), history(FIRST + calls)).conclusion())
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "ok 5.1.1.succeeded, false",
    "ok 5.1.1.failed, true",
    "unknown 5.1.1.succeeded, true",
    "too-old 5.1.1.running, false"
  })
  void runNeedsASuccessUnlessItsClusterWasTooOld(String call, boolean lacks) throws IOException {
    assertThat(new PeriodWorkload().missingEvidence(history(FIRST + call)).isPresent())
        .isEqualTo(lacks);
  }

  private History history(String calls) throws IOException {
    StringWriter text = new StringWriter();
    Recorder recorder = new Recorder(text, new AtomicLong()::incrementAndGet);
    for (String call : calls.split("; ", -1)) {
      String[] words = call.split(" ", -1);
      Map<String, Object> run = new TreeMap<>(run(words[words.length - 1]).fields());
      boolean isEnd = words.length == 2;
      OpenOperation open =
          recorder.invoke(
              recorder.newProcess(), isEnd ? "end" : "start", "job", isEnd ? run : asked(words[0]));
      switch (words[0]) {
        case "ok" -> open.ok(null);
        case "unknown" -> open.info("OutcomeUnknown");
        case "refused" -> open.fail("LeaseLost");
        case "too-old" -> open.fail("InvalidRequest");
        default -> {
          run.put("answer", words[1]);
          open.ok(run);
        }
      }
    }
    Path file = Files.writeString(folder.resolve("history.jsonl"), text.toString());
    return HistoryReader.read(file, Optional.of(Format.JSON_LINES)).history();
  }

  private static Map<String, Long> asked(String word) {
    String[] parts = word.split("/", -1);
    long period = Long.parseLong(parts[0]);
    return parts.length == 1
        ? Map.of("period", period)
        : Map.of("period", period, "maxAttempts", Long.parseLong(parts[1]));
  }

  private static Run run(String word) {
    String[] parts = word.split("\\.", -1);
    return new Run(
        Long.parseLong(parts[0]), Long.parseLong(parts[1]), Long.parseLong(parts[2]), parts[3]);
  }
}
