package io.holdfast.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.history.Value;
import io.holdfast.chaos.report.Night;
import io.holdfast.chaos.report.RunFact;
import io.holdfast.chaos.report.RunRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PresentationTest extends WrittenRun {
  @Test
  void aViolationStandsIfNoPageCanBeWritten() throws IOException {
    grants(0, 1_000);
    recorder.invoke(2, "acquire", LOCK, null).ok(Value.lease(++token, 3_000));
    recorder.invoke(3, "acquire", LOCK, null).ok(Value.lease(++token, 3_000));
    Files.createDirectories(root.resolve("report.html/taken"));
    Files.createDirectories(root.resolve("judged/fenced-lock.html/taken"));

    assertThat(judged().conclusion()).isEqualTo("invalid");
  }

  @Test
  void aNightDoesNotSkipARunWhoseOnlyListedReasonIsThatItStopped() throws IOException {
    grants(0, 1_000);
    unsupported = List.of(new Fact("clock", "no library"));
    facts = Stream.concat(facts.stream(), Stream.of(RunFact.STOPPED.of("a test"))).toList();
    RunRecord run = judged();
    var attempts = List.of(Night.Attempt.of("group", 1, 1, run, ""));

    assertThat(run.appliesNoFault()).isTrue();
    assertThat(Night.of("toy", attempts, List.of(), null).skipped())
        .map(Fact::name)
        .doesNotContain("group group");
  }
}
