package io.holdfast.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.history.OpenOperation;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.history.Value;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.workload.Caller;
import io.holdfast.chaos.workload.Workloads;
import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.history.History;
import io.holdfast.checker.input.HistoryReader;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.verdict.Conclusion;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnseenReleasesTest {
  private static final Object TWO_OF_THREE = Value.permits(2, 3);

  @TempDir Path folder;
  private long now;

  @Test
  void aReleaseMayPrecedeTheReportOfItsUnknownAcquire() throws IOException {
    Path file = history(false);

    assertThat(verdict(read(file))).isEqualTo(Conclusion.INVALID);
    assertThat(judged(file)).isEqualTo("valid");
    assertThat(verdict(read(folder.resolve("judged/semaphore.jsonl")))).isEqualTo(Conclusion.VALID);
  }

  @Test
  void itDoesNotExcuseAnotherClientsSurplusGrant() throws IOException {
    assertThat(judged(history(true))).isEqualTo("invalid");
  }

  private String judged(Path file) throws IOException {
    Judge judge = new Judge(new RunFolder(folder), read(file), List.of(), Set.of(), List.of());
    return judge
        .judge(Workloads.with(List.of()).named("semaphore").orElseThrow())
        .get(0)
        .conclusion();
  }

  private Path history(boolean grantsTwice) throws IOException {
    StringWriter text = new StringWriter();
    Recorder recorder = new Recorder(text, () -> now += 1_000);
    OpenOperation paused = recorder.invoke(0, "acquire", "semaphore/a", TWO_OF_THREE);
    recorder.invoke(1, "tryAcquire", "semaphore/a", TWO_OF_THREE).fail();
    recorder.invoke(1, "acquire", "semaphore/a", TWO_OF_THREE).ok(null);
    if (grantsTwice) {
      recorder.invoke(2, "acquire", "semaphore/a", TWO_OF_THREE).ok(null);
    }
    paused.info("outcome-unknown");
    recorder.invoke(0, "release", "semaphore/a", TWO_OF_THREE).info(Caller.UNSEEN_RELEASE);
    return Files.writeString(folder.resolve("history.jsonl"), text.toString());
  }

  private static History read(Path file) throws IOException {
    return HistoryReader.read(file, Optional.empty()).history();
  }

  private static Conclusion verdict(History history) {
    return new LinearizabilityChecker(CheckOptions.defaults())
        .check(Models.named("semaphore:3"), history)
        .conclusion();
  }
}
