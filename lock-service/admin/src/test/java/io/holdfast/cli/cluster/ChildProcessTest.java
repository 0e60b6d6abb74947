package io.holdfast.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.holdfast.cli.cluster.ChildProcess.Logged;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ChildProcessTest {
  @TempDir private Path folder;

  private ChildProcess shell(String script) throws IOException {
    return new ChildProcess(
        "peer 7", new ProcessBuilder("sh", "-c", script), folder.resolve("log"), Logged.ERRORS);
  }

  @Test
  void aProcessThatEndsBeforeItIsReadyIsReportedWithItsLog() throws IOException {
    ChildProcess child = shell("echo no disk >&2; exit 3");

    assertThatIllegalStateException()
        .isThrownBy(() -> child.await("it is ready", Duration.ofMinutes(2), () -> false))
        .withMessageContainingAll("peer 7 ended with exit code 3", "no disk");
  }

  @Test
  void aLogIsQuotedAlthoughItIsNotUtf8() throws Exception {
    ChildProcess child = shell("printf 'no \\377 disk' >&2");
    child.awaitEnd();

    assertThat(child.logTail()).endsWith("no \uFFFD disk");
  }

  @Test
  void aTimeoutHasTheLastFailureOfTheProbeAsItsCause() throws Exception {
    ChildProcess child = shell("read line");
    IOException refused = new IOException("refused");

    assertThatIllegalStateException()
        .isThrownBy(
            () ->
                child.await(
                    "it is ready",
                    Duration.ZERO,
                    () -> {
                      throw refused;
                    }))
        .withMessageContaining("waiting until it is ready")
        .withCause(refused);
    child.kill();
  }

  @Test
  void aPausedProcessIsKilledWhenItsStopTimesOut() throws Exception {
    ChildProcess child = shell("trap '' TERM; echo ready; read line");
    assertThat(child.output().readLine()).isEqualTo("ready");
    child.signal("STOP");

    assertThat(child.stop(Duration.ofMillis(50))).isFalse();
    assertThat(child.awaitEnd()).isEqualTo(128 + 9);
  }
}
