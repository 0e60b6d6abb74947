package io.holdfast.cli.job;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.cli.CommandProcess;
import io.holdfast.cli.RunningCommand;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LockInfo;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code holdfast lock} with {@code --keep-for} and {@code --max-hold}. */
@EnabledOnOs(OS.LINUX)
@Timeout(180)
@Tag("slow")
class LockDurationsTest {
  @TempDir private static Path data;
  private static OnePeer peer;
  private static HoldfastClient rival;

  private final String lock = UUID.randomUUID().toString();

  @TempDir private Path folder;

  @BeforeAll
  static void startAPeer() throws Exception {
    peer = OnePeer.start(data);
    rival = peer.rival();
  }

  @AfterAll
  static void stopIt() {
    peer.close();
  }

  /** The script gets the test's folder as {@code $0}. */
  private List<String> line(String options, String script) {
    List<String> line = new ArrayList<>(List.of("lock", lock, "--timeout=60s"));
    line.add("--endpoints=" + peer.endpoint());
    line.addAll(List.of(options.split(" ")));
    line.addAll(List.of("--", "sh", "-c", script, folder.toString()));
    return line;
  }

  private List<Boolean> keptHolds() throws InterruptedException {
    return rival.reads().lock(lock).holders().stream().map(LockInfo.Holder::kept).toList();
  }

  @ParameterizedTest
  @CsvSource({
    "--max-hold=1h --grace=forever,         exit 0,        0,   true",
    "--shared,                              exit 0,        0,   true",
    "--ttl=10s,                             exit 3,        3,   false",
    "--ttl=10s,                             kill -9 $$,    137, false",
    "--keep-after-failure,                  exit 3,        3,   true",
    "--max-hold=100ms,                      sleep 600,     76,  false",
    "--max-hold=100ms --keep-after-failure, sleep 600,     76,  true"
  })
  void theNextHostSkipsOnlyAfterSuccessUnlessAskedOtherwise(
      String options, String script, int exitCode, boolean kept) throws Exception {
    RunningCommand first = new RunningCommand(line("--wait=0s --keep-for=1h " + options, script));
    assertThat(first.awaitExit()).as(first.output()).isEqualTo(exitCode);

    RunningCommand next = new RunningCommand(line("--wait=0s", "touch $0/ran"));
    assertThat(next.awaitExit()).isEqualTo(kept ? ExitCodes.LOCK_NOT_GRANTED : 0);
    assertThat(Files.exists(folder.resolve("ran"))).isEqualTo(!kept);
    assertThat(next.output().contains("the command was skipped")).isEqualTo(kept);
  }

  @ParameterizedTest
  @CsvSource({
    "lock, --max-hold=100ms,                            sleep 600,   max-hold",
    "lock, --max-hold=1s --children-wait=1h,            sleep 600 &, max-hold",
    "once, --max-hold=100ms --every=1h,                 sleep 600,   max-hold",
    "lock, --max-hold=100ms --wait=0s --keep-for=1ms --keep-after-failure, sleep 600, max-hold",
    "lock, --max-hold=100ms --every=1h --retry-delay=1ms, sleep 600, max-hold",
    "lock, --max-hold=1h --children-wait=10ms,          sleep 600 &, ''",
    "lock, --max-hold=1h,                               exit 76,     ''"
  })
  void onlyAJobThatIsEndedAtMaxHoldHasThatCause(
      String command, String options, String script, String cause) throws Exception {
    List<String> line = line(options + " --owner=hotfix", script);
    line.set(0, command);
    RunningCommand job = new RunningCommand(line);
    assertThat(job.awaitExit()).as(job.output()).isEqualTo(ExitCodes.LEASE_LOST);

    await("the end of a kept hold").until(() -> keptHolds().isEmpty());
    URL recent = URI.create("http://" + peer.endpoint() + "/v1/recent/" + lock).toURL();
    try (InputStream page = recent.openStream()) {
      JsonNode end = new ObjectMapper().readTree(page).at("/events/0");
      assertThat(end.path("type").asText()).isEqualTo("released");
      assertThat(end.path("owner").asText()).isEqualTo("hotfix");
      assertThat(end.path("cause").asText()).isEqualTo(cause);
    }
  }

  @ParameterizedTest
  @CsvSource({"lock, --wait=0s", "lock, --wait=0s --every=1h", "once, --wait=0s --every=1h"})
  void aSkipNamesTheHoldersOwner(String command, String options) throws Exception {
    try (Lease unused = rival.lock(lock).owner("freeze until Monday").acquire()) {
      List<String> line = line(options, "true");
      line.set(0, command);
      RunningCommand job = new RunningCommand(line);
      assertThat(job.awaitExit()).isEqualTo(ExitCodes.LOCK_NOT_GRANTED);
      assertThat(job.output()).contains("'freeze until Monday'");
    }
  }

  @Test
  void aNestedJobLeavesNothingForTheEnclosingOneToTerminate() throws Exception {
    List<String> line = line("--shared --children-wait=0s", "exec \"$@\"");
    line.addAll(CommandProcess.program());
    line.addAll(line("--shared --ttl=1h", "true"));
    RunningCommand job = new RunningCommand(line);
    assertThat(job.awaitExit()).as(job.output()).isZero();
    assertThat(job.output()).doesNotContain("terminated");
  }

  @Test
  void anOverdueCommandHasTheLockWhileItCleansUpAndCountsAsFailed() throws Exception {
    String script =
        "trap 'touch $0/cleaning; until [ -e $0/go ]; do sleep 0.05; done; exit 0' TERM;"
            + " while :; do sleep 0.05; done 2>/dev/null";
    RunningCommand job =
        new RunningCommand(line("--wait=0s --keep-for=1h --max-hold=1s --grace=2m", script));
    await("SIGTERM").until(() -> Files.exists(folder.resolve("cleaning")));
    assertThat(keptHolds()).containsExactly(false);
    // The service's limit for the hold is now less than a grace away, which is no loss.
    await("no loss").during(Duration.ofSeconds(6)).until(() -> !job.output().contains("is lost"));

    Files.createFile(folder.resolve("go"));
    assertThat(job.awaitExit()).isEqualTo(ExitCodes.LEASE_LOST);
    assertThat(job.output()).contains("--max-hold 1 s has elapsed");
    assertThat(keptHolds()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sigtermIsAFailure(boolean afterFailure) throws Exception {
    List<String> line = CommandProcess.program();
    String options = "--wait=0s --keep-for=1h" + (afterFailure ? " --keep-after-failure" : "");
    line.addAll(line(options, "touch $0/begun; exec sleep 600"));
    Process job = new ProcessBuilder(line).start();
    try {
      await("the job").until(() -> Files.exists(folder.resolve("begun")));
    } finally {
      job.destroy();
    }
    job.waitFor();
    assertThat(keptHolds()).isEqualTo(afterFailure ? List.of(true) : List.of());
  }

  @ParameterizedTest
  @ValueSource(strings = {"--keep-for=1s --wait=forever", "--keep-for=0s"})
  void aKeepWhoseWaitIsChosenOrDoesNotMatterIsAccepted(String options) throws Exception {
    assertThat(new RunningCommand(line(options, "true")).awaitExit()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "--keep-for=25h,       2, --keep-for must be at most 24h",
    "--keep-for=forever,   2, --keep-for must be at most 24h",
    "--keep-after-failure, 2, requires --keep-for",
    "--max-hold=0s,        2, --max-hold must be from 1ms",
    "--owner=,             2, --owner must",
    "--keep-for=1s,        2, Add --wait 0s to skip it"
  })
  void aMistakeIsExplained(String options, int exitCode, String message) throws Exception {
    RunningCommand job = new RunningCommand(line(options, "true"));
    assertThat(job.awaitExit()).isEqualTo(exitCode);
    assertThat(job.output()).contains(message);
  }
}
