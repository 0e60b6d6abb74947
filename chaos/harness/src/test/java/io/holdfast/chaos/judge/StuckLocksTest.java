package io.holdfast.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.driver.Expiry;
import io.holdfast.chaos.history.OpenOperation;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.history.Value;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.checker.history.History;
import io.holdfast.checker.input.HistoryReader;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A lease from 1 s to 4 s, a pause from 2 s to 3 s, and a kill from 20 s to 22 s. */
class StuckLocksTest {
  private static final String LOCK = "a";
  private static final List<Fault> FAULTS =
      List.of(
          new Fault("pause", 1, 2_000, 3_000, "", "", null, 0, 0),
          new Fault("kill", 1, 20_000, 22_000, "", "", null, 0, 0));

  @TempDir Path root;
  private final StringWriter text = new StringWriter();
  private long millis = 1_000;
  private final Recorder recorder = new Recorder(text, () -> millis * 1_000_000);

  @ParameterizedTest
  @CsvSource({
    "false, true, 3000, 4000",
    "false, false, 22000, 24000",
    "true, false, 22000, 24000",
    "true, true, 1000, 2000"
  })
  void acquireWithAnUnknownOutcomeIsTheLastLeaseUnlessTheLockWasRefusedBeforeIt(
      boolean released, boolean refusedBefore, long fromMillis, long atMillis) throws IOException {
    recorder.mark("harness", "phase", "faults");
    recorder.invoke(1, "acquire", LOCK, null).ok(Value.lease(1, 3_000));
    if (released) {
      recorder.invoke(1, "release", LOCK, Value.token(1)).ok(null);
    }
    millis = 10_000;
    if (refusedBefore) {
      recorder.invoke(2, "tryAcquire", LOCK, null).fail();
    }
    millis = 20_500;
    OpenOperation lost = recorder.invoke(3, "acquire", LOCK, null);
    millis = 21_000;
    lost.info("outcome-unknown");
    millis = 60_000;
    recorder.invoke(2, "tryAcquire", LOCK, null).fail();
    Path file = Files.writeString(root.resolve("history.jsonl"), text.toString());
    History history = HistoryReader.read(file, Optional.empty()).history();

    Finding finding =
        new StuckLocks(history, FAULTS, Duration.ofSeconds(3), Expiry.PROMPT)
            .dated(LOCK, "")
            .orElseThrow();

    assertThat(List.of(finding.fromMillis(), finding.atMillis()))
        .containsExactly(fromMillis, atMillis);
  }
}
