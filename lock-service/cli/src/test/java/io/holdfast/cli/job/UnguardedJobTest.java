package io.holdfast.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job without {@code /proc}, as on macOS. */
class UnguardedJobTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "(trap '' TERM; echo ready; exec sleep 600) & wait",
        "trap 'sleep 600 & wait' TERM; echo ready; while :; do :; done"
      })
  void childIsKilledAlthoughItsParentHasEndedOrItWasStartedDuringTheGrace(String script)
      throws Exception {
    List<Process> pipeline =
        ProcessBuilder.startPipeline(
            List.of(new ProcessBuilder("sh", "-c", script), new ProcessBuilder("cat")));
    try (BufferedReader output = pipeline.get(1).inputReader()) {
      assertThat(output.readLine()).isEqualTo("ready");

      new Job(pipeline.get(0), Optional.empty(), Duration.ofMillis(300)).end();

      // cat ends when the child's end of the pipe is closed.
      assertThat(pipeline.get(1).onExit()).succeedsWithin(Duration.ofSeconds(30));
    }
  }
}
