package io.holdfast.cli.job;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.CommandProcess;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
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
 * What a supervisor's stop signal does to the job of {@code holdfast lock} and {@code holdfast
 * once}. A grace of an hour shows that something does not wait for it.
 */
@EnabledOnOs(OS.LINUX)
@Timeout(120)
@Tag("slow")
class StopSignalsTest {
  /** Prints each signal under the name {@code $1}, until a file of that name exists. */
  private static final String REPORTER =
      """
      for s in TERM INT; do trap "echo $1 got $s" $s; done
      sleep 0.3
      echo "$1 is ready"
      until [ -e "${0%/*}/$1" ] || [ ! -e "$0" ]; do sleep 0.05; done 2>/dev/null
      """;

  /** It can be found only while its parent lives. */
  private static final String WORKER_WITHOUT_MARKS =
      "prlimit --locks=unlimited env -u HOLDFAST_JOB $0 worker";

  /** Longer than the wrapper waits for a signal to reach its group. */
  private static final Duration QUIET = Duration.ofSeconds(1);

  @TempDir private static Path data;
  private static OnePeer peer;
  private static HoldfastClient rival;

  private final String lock = UUID.randomUUID().toString();

  @TempDir private Path folder;
  private CommandProcess wrapper;

  private enum Supervisor {
    GROUP,
    /** As timeout(1). */
    WRAPPER_THEN_GROUP,
    /** As systemd. */
    EVERY_PROCESS
  }

  private enum Interruption {
    LOST_LEASE,
    KILLED_WRAPPER
  }

  @BeforeAll
  static void startAPeer() throws Exception {
    peer = OnePeer.start(data);
    rival = peer.rival();
  }

  @AfterAll
  static void stopIt() {
    peer.close();
  }

  @AfterEach
  void endTheWrapper() {
    wrapper.close();
  }

  @ParameterizedTest
  @CsvSource({
    "lock,                      GROUP,              TERM, 143, exec $0 job",
    "lock,                      WRAPPER_THEN_GROUP, TERM, 143, exec $0 job",
    "lock --stop-command-first, WRAPPER_THEN_GROUP, TERM, 143, exec $0 job",
    "once --every=1h,           WRAPPER_THEN_GROUP, INT,  130, exec $0 job",
    "lock,                      GROUP,              TERM, 143, $0 job; echo the shell survived",
    "lock,                      EVERY_PROCESS,      TERM, 143, exec setsid $0 job",
    "lock,                      GROUP,              TERM, 143, exec setsid $0 job",
    "lock,                      GROUP,              TERM, 143, setsid $0 job; echo the shell survived"
  })
  void theJobGetsOneSignalAndHasTheLockUntilItIsGone(
      String command, Supervisor supervisor, String signal, int exitCode, String script)
      throws Exception {
    start(command + " --grace=1h", script, "job");

    stop(supervisor, signal);

    assertSignalsStay("job got " + signal);
    assertThat(isHeld()).isTrue();
    finish("job");
    assertThat(wrapper.awaitExit()).isEqualTo(exitCode);
    assertThat(isHeld()).isFalse();
  }

  /** systemd follows its signal with SIGHUP in login sessions, and with SendSIGHUP. */
  @Test
  void aSighupThatFollowsDoesNotHideWhereTheStopSignalWasSent() throws Exception {
    start("lock --grace=1h", "trap '' HUP; exec $0 job", "job");

    // A suspended wrapper gets both at once, and handles SIGHUP first.
    wrapper.signal("STOP");
    wrapper.signalGroup("TERM");
    wrapper.signalGroup("HUP");
    wrapper.awaitOutput("job got TERM");
    wrapper.signal("CONT");

    await("the wrapper's turn").pollDelay(QUIET).until(() -> true);
    assertSignalsStay("job got TERM");
    finish("job");
    assertThat(wrapper.awaitExit()).isEqualTo(143);
  }

  @Test
  void aWorkerOutsideTheGroupGetsSigtermWhenTheCommandHasExited() throws Exception {
    start("lock --grace=1h", "setsid $0 worker & exec $0 job", "job", "worker");

    stop(Supervisor.GROUP, "TERM");

    assertSignalsStay("job got TERM");
    finish("job");
    assertSignalsStay("job got TERM", "worker got TERM");
  }

  @ParameterizedTest
  @EnumSource(names = {"GROUP", "EVERY_PROCESS"})
  void aWorkerThatIgnoresSigintGetsSigtermWhenTheCommandHasExited(Supervisor supervisor)
      throws Exception {
    start("lock --grace=1h", "$0 worker & exec $0 job", "job", "worker");

    stop(supervisor, "INT");

    assertSignalsStay("job got INT");
    finish("job");
    assertSignalsStay("job got INT", "worker got TERM");
  }

  @Test
  void aJobThatGoesOnGetsSigtermAndThenSigkill() throws Exception {
    start("lock --grace=1s", "exec $0 job", "job");

    stop(Supervisor.GROUP, "INT");

    assertThat(wrapper.awaitExit()).isEqualTo(130);
    assertThat(signals()).containsExactly("job got INT", "job got TERM");
    assertThat(isHeld()).isFalse();
  }

  @Test
  void anUnlimitedGraceDoesNotDelaySigtermForEver() throws Exception {
    start("lock --grace=forever", "trap '' INT; sleep 0.3; echo job is ready; sleep 600", "job");

    stop(Supervisor.GROUP, "INT");

    assertThat(wrapper.awaitExit()).isEqualTo(130);
  }

  @Test
  void byDefaultASignalToTheWrapperAloneTerminatesAllProcesses() throws Exception {
    start("lock --grace=1h", "$0 worker & exec $0 job", "job", "worker");

    wrapper.signal("TERM");

    assertSignalsStay("job got TERM", "worker got TERM");
  }

  @Test
  void theCommandCanBeStoppedBeforeItsWorkers() throws Exception {
    start(
        "lock --stop-command-first --grace=forever",
        WORKER_WITHOUT_MARKS + " & exec $0 job",
        "job",
        "worker");

    wrapper.signal("TERM");

    assertSignalsStay("job got TERM");
    finish("job");
    assertSignalsStay("job got TERM", "worker got TERM");
    assertThat(isHeld()).isTrue();
    finish("worker");
    assertThat(wrapper.awaitExit()).isEqualTo(143);
  }

  @Test
  void aCommandThatIsStoppedFirstAndDiesAtOnceLeavesNoWorker() throws Exception {
    String script = WORKER_WITHOUT_MARKS + " & exec sleep 600";
    start("lock --stop-command-first --grace=1h", script, "worker");

    wrapper.signal("TERM");

    assertSignalsStay("worker got TERM");
    assertThat(isHeld()).isTrue();
  }

  @Test
  void aScriptThatWaitsForItsWorkerIsEndedAfterTheGrace() throws Exception {
    start("lock --stop-command-first --grace=1s", "trap : TERM; $0 worker; :", "worker");

    wrapper.signal("TERM");

    assertThat(wrapper.awaitExit()).isEqualTo(143);
    assertThat(signals()).containsExactly("worker got TERM");
  }

  @ParameterizedTest
  @EnumSource
  void aDrainIsCutShort(Interruption by) throws Exception {
    start("lock --stop-command-first --grace=1h", "$0 worker & exec $0 job", "job", "worker");
    wrapper.signal("TERM");
    wrapper.awaitOutput("job got TERM");

    interrupt(by);

    wrapper.awaitOutput("worker got TERM");
  }

  @ParameterizedTest
  @EnumSource
  void theTimeAfterAGroupSignalIsCutShortAlsoIfTheCommandHasExited(Interruption by)
      throws Exception {
    start("lock --grace=1h", "$0 job; :", "job");
    stop(Supervisor.GROUP, "TERM");
    assertSignalsStay("job got TERM");

    interrupt(by);

    await("SIGTERM").until(() -> signals().size() > 1);
  }

  @Test
  void theMaximumHoldCutsItShortToo() throws Exception {
    start("lock --grace=1h --max-hold=4s", "$0 job; :", "job");

    stop(Supervisor.GROUP, "TERM");

    await("SIGTERM").until(() -> signals().size() > 1);
    assertThat(isHeld()).isTrue();
  }

  @Test
  void theOptionDoesNotApplyToALostLease() throws Exception {
    start("lock --stop-command-first --grace=1h", "$0 worker & exec $0 job", "job", "worker");

    interrupt(Interruption.LOST_LEASE);

    assertSignalsStay("job got TERM", "worker got TERM");
  }

  /** The script gets the reporter as {@code $0}. */
  private void start(String command, String script, String... processes) throws IOException {
    Path reporter = Files.writeString(folder.resolve("reporter"), "#!/bin/sh\n" + REPORTER);
    assertThat(reporter.toFile().setExecutable(true)).isTrue();
    List<String> line = new ArrayList<>(List.of(command.split(" ")));
    line.addAll(List.of(lock, "--ttl=1m", "-e", peer.endpoint()));
    line.addAll(List.of("--", "sh", "-c", script, reporter.toString()));
    wrapper = new CommandProcess(folder, Map.of(), line);
    for (String process : processes) {
      await(process)
          .until(
              () ->
                  wrapper.output().contains(process + " is ready") || !wrapper.process().isAlive());
      assertThat(wrapper.output()).contains(process + " is ready");
    }
  }

  private void stop(Supervisor supervisor, String signal) throws Exception {
    long pid = wrapper.process().pid();
    String script =
        switch (supervisor) {
          case GROUP -> "kill -$0 -" + pid;
          case WRAPPER_THEN_GROUP -> "kill -$0 " + pid + "; sleep 0.05; kill -$0 -" + pid;
          case EVERY_PROCESS ->
              Stream.concat(Stream.of(pid), wrapper.process().descendants().map(ProcessHandle::pid))
                  .map(String::valueOf)
                  .collect(Collectors.joining(" ", "kill -$0 ", ""));
        };
    new ProcessBuilder("sh", "-c", script, signal).start().waitFor();
  }

  private void interrupt(Interruption by) throws Exception {
    switch (by) {
      case LOST_LEASE -> rival.forceRelease(lock);
      case KILLED_WRAPPER -> wrapper.signal("KILL");
    }
  }

  private List<String> signals() throws IOException {
    return wrapper.output().lines().filter(it -> it.contains(" got ")).toList();
  }

  private void assertSignalsStay(String... expected) throws IOException {
    await("the signals").until(() -> signals().size() >= expected.length);
    await("a further signal").pollDelay(QUIET).until(() -> true);
    assertThat(signals()).containsExactlyInAnyOrder(expected);
  }

  private void finish(String process) throws IOException {
    Files.writeString(folder.resolve(process), "");
  }

  private boolean isHeld() throws InterruptedException {
    return !rival.reads().lock(lock).holders().isEmpty();
  }
}
