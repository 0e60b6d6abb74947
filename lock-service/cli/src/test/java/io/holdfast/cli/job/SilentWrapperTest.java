package io.holdfast.cli.job;

import static io.holdfast.fixtures.Waits.TIMEOUT;
import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.ClusterTest;
import io.holdfast.cli.CommandProcess;
import io.holdfast.cli.common.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The job of a wrapper that sends no keep-alives gets its grace, and is dead before its lock moves.
 */
@EnabledOnOs(OS.LINUX)
@Timeout(120)
@Tag("slow")
@SuppressWarnings("NullAway.Init") // JUnit sets the fields
class SilentWrapperTest {
  /** Cleans up after SIGTERM until the file {@code $0/go} exists, and then exits with 0. */
  private static final String JOB =
      """
      trap 'echo got TERM; told=yes' TERM
      echo $$ >"$0/pid"; echo ready
      until [ "$told" ] && [ -e "$0/go" ] || [ ! -e "$0" ]; do sleep 0.05; done 2>/dev/null
      echo cleaned up
      """;

  @TempDir private static Path data;
  private static OnePeer peer;

  private final String lock = UUID.randomUUID().toString();

  @TempDir private Path folder;
  private Link link;
  private CommandProcess wrapper;

  private enum Silence {
    CUT_OFF,
    SUSPENDED,
    KILLED
  }

  @BeforeAll
  static void startAPeer() throws Exception {
    peer = OnePeer.start(data, "session.ttl-max-millis = 30000");
  }

  @AfterAll
  static void stopIt() {
    peer.close();
  }

  @BeforeEach
  void connect() throws IOException {
    link = new Link(peer.endpoint());
  }

  @AfterEach
  void endTheWrapper() throws IOException {
    wrapper.close();
    link.close();
  }

  @ParameterizedTest
  @CsvSource({
    "lock --grace=2s,            CUT_OFF,   false",
    "once --every=1h --grace=2s, CUT_OFF,   false",
    "lock --grace=2s,            SUSPENDED, false",
    "lock --grace=2s,            KILLED,    false",
    "lock --grace=forever,       CUT_OFF,   true",
    "lock --grace=forever,       SUSPENDED, true",
    "lock --grace=1h,            CUT_OFF,   false" // The maximum TTL shortens it.
  })
  void aJobGetsOneSigtermAndIsDeadBeforeTheNextGrant(String command, Silence how, boolean cleansUp)
      throws Exception {
    start(command);
    if (cleansUp) {
      wrapper.signal("TERM");
      wrapper.awaitOutput("got TERM");
    }

    silence(how);

    peer.rival().lock(lock).acquire(TIMEOUT).close();
    assertThat(jobRuns()).isFalse();
    assertThat(wrapper.output()).containsOnlyOnce("got TERM").doesNotContain("cleaned up");
  }

  @ParameterizedTest
  @EnumSource(names = {"CUT_OFF", "SUSPENDED"})
  void aJobThatHasCleanedUpUnderTheLockIsNoSuccess(Silence how) throws Exception {
    start("lock --grace=25s");
    silence(how);
    wrapper.awaitOutput("got TERM");
    assertThat(peer.rival().lock(lock).tryAcquire()).isEmpty();
    Files.createFile(folder.resolve("go"));
    await("the end of the job").until(() -> !jobRuns());

    link.setCut(false);
    wrapper.signal("CONT");

    assertThat(wrapper.awaitExit()).as(wrapper.output()).isEqualTo(ExitCodes.LEASE_LOST);
    assertThat(wrapper.output()).contains("cleaned up");
    assertThat(peer.rival().lock(lock).tryAcquire()).isPresent();
  }

  @Test
  void afterAForcedReleaseEvenAnUnlimitedGraceEndsBeforeTheNextGrant() throws Exception {
    start("lock --grace=forever");
    peer.rival().forceRelease(lock);
    wrapper.awaitOutput("got TERM");

    await("a living job").during(Duration.ofSeconds(5)).until(this::jobRuns);

    peer.rival().lock(lock).acquire(Duration.ofMinutes(1));
    assertThat(jobRuns()).isFalse();
    assertThat(wrapper.awaitExit()).isEqualTo(ExitCodes.LEASE_LOST);
    assertThat(wrapper.output()).doesNotContain("cleaned up");
  }

  private void start(String command) throws IOException {
    List<String> line = new ArrayList<>(List.of(command.split(" ", -1)));
    line.addAll(List.of(lock, "--ttl=3s", "-e", link.endpoint()));
    line.addAll(List.of("--", "sh", "-c", JOB, folder.toString()));
    wrapper = new CommandProcess(folder, Map.of(), line);
    wrapper.awaitOutput("ready");
  }

  private void silence(Silence how) throws Exception {
    switch (how) {
      case CUT_OFF -> link.setCut(true);
      case SUSPENDED -> wrapper.signal("STOP");
      case KILLED -> wrapper.signal("KILL");
    }
  }

  private boolean jobRuns() throws IOException {
    return ClusterTest.runs(Files.readString(folder.resolve("pid")).strip());
  }
}
