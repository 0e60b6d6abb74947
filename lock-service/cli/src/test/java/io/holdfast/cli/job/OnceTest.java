package io.holdfast.cli.job;

import static io.holdfast.fixtures.Waits.TIMEOUT;
import static io.holdfast.fixtures.Waits.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.cli.ClusterTest;
import io.holdfast.cli.CommandProcess;
import io.holdfast.cli.RunningCommand;
import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.LocalCluster;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.text.Durations;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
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

/** {@code holdfast once}, and what it shares with {@code holdfast lock} at the end of a job. */
@EnabledOnOs(OS.LINUX)
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class OnceTest {
  private static final String MONDAY = " --period=2025-03-03T00:00:00Z";
  private static final String ONCE = "once" + MONDAY;
  private static final String NOTE = "echo $HOLDFAST_ATTEMPT >>$0/runs";
  private static final String FIRST_HANGS = NOTE + "; [ $HOLDFAST_ATTEMPT != 1 ] || exec sleep 600";

  @TempDir private static Path data;
  private static LocalCluster cluster;

  private final String lock = "jobs/" + UUID.randomUUID();

  @TempDir private Path folder;

  @BeforeAll
  static void startAPeer() throws Exception {
    cluster =
        new LocalCluster(
            ClusterPlan.onFreePorts("test", data, 1), List.of("-XX:TieredStopAtLevel=1"));
    cluster.startAll();
    cluster.awaitReady(TIMEOUT);
  }

  @AfterAll
  static void stopIt() {
    cluster.close();
  }

  private static String endpoint() {
    return cluster.plan().clientAddresses().get(0);
  }

  private List<String> line(String commandAndOptions, String... rest) {
    List<String> line = new ArrayList<>(List.of(commandAndOptions.split(" +(?=--)")));
    line.addAll(List.of("--endpoints=" + endpoint(), lock));
    line.addAll(List.of(rest));
    return line;
  }

  /** The script gets the test's folder as {@code $0}. */
  private RunningCommand job(String options, String script) {
    return new RunningCommand(line(options, "--", "bash", "-c", script, folder.toString()));
  }

  /** In a process of its own, whose whole output cron would mail. It does not inherit nohup. */
  private Process host(boolean atTerminal, String options, String script) throws Exception {
    List<String> words = new ArrayList<>(List.of("env", "--default-signal=HUP"));
    words.addAll(CommandProcess.program("-Dholdfast.terminal=" + atTerminal));
    words.addAll(line(options, "--", "sh", "-c", script, folder.toString()));
    ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
    builder.environment().keySet().retainAll(List.of("PATH"));
    return builder.redirectOutput(folder.resolve("mail").toFile()).start();
  }

  private static String output(RunningCommand command, int exitCode) throws Exception {
    int actual = command.awaitExit();
    assertThat(actual).as(command.output()).isEqualTo(exitCode);
    return command.output();
  }

  private JsonNode listed() throws Exception {
    return new ObjectMapper().readTree(output(new RunningCommand(line("jobs --json")), 0));
  }

  private String lastOutcome() throws Exception {
    return listed().at("/lastAttempt/outcome").asText();
  }

  private List<String> runs() throws Exception {
    Path runs = folder.resolve("runs");
    return Files.exists(runs) ? Files.readAllLines(runs) : List.of();
  }

  private void awaitARun() {
    await("a run").until(() -> !runs().isEmpty());
  }

  @Test
  void aSuccessIsSilentOnEveryHostHoweverItSpellsThePeriod() throws Exception {
    String script = "echo $HOLDFAST_PERIOD >>$0/runs";
    String sunday = " --at=2025-03-09 12:00:00 +0200";
    for (RunningCommand host :
        List.of(
            job("once --wait=2min --late-after=72h --cron=0 3 * * 1-5 --zone=utc" + sunday, script),
            job(
                "once --wait=2min --every=1d --offset=03:00 --zone=UTC --at=2025-03-07T02:59:50Z",
                script),
            job("once --period=2025-03-07T05:00:00+0200", script))) {
      assertThat(output(host, 0)).isEmpty();
    }
    assertThat(runs()).containsExactly("2025-03-07T03:00:00Z");
  }

  @Test
  void aPeriodWithoutASuccessIsOneLineAndAFailure() throws Exception {
    assertThat(output(job(ONCE, "exit 9"), 9))
        .hasLineCount(1)
        .contains(lock, "attempt 1 failed with exit code 9");
    URI history = URI.create("http://" + endpoint() + "/v1/jobs?search=" + lock);
    try (InputStream body = history.toURL().openStream()) {
      assertThat(new ObjectMapper().readTree(body).findValuesAsText("exitCode"))
          .containsExactly("9");
    }
    assertThat(output(job(ONCE + " --max-attempts=1", NOTE), 75))
        .hasLineCount(1)
        .contains("out of attempts");
    assertThat(output(job("once --period=2025-03-02T00:00:00Z", NOTE), 75))
        .hasLineCount(1)
        .contains("superseded");
    assertThat(output(job("once --period=3000-01-01T00:00:00Z", NOTE), 1))
        .hasLineCount(1)
        .contains("3000");
    assertThat(runs()).isEmpty();
  }

  @Test
  void aStandbyLeavesWithItsPeriod() throws Exception {
    try (HoldfastClient client = HoldfastClient.connect(endpoint())) {
      Lease hung = client.lock(lock).acquire();
      assertThat(output(job("once --every=500ms", NOTE), 75))
          .hasLineCount(1)
          .contains("the wait has ended");
      hung.release();
    }
  }

  @Test
  void theDefaultWaitIsTheRestOfThePeriodAndADayAtMost() {
    Instant now = Instant.EPOCH;
    assertThat(OnceCommand.defaultWait(now, now.plusSeconds(40))).hasSeconds(40);
    assertThat(OnceCommand.defaultWait(now, now.minusSeconds(40))).isZero();
    assertThat(OnceCommand.defaultWait(now, now.plus(Duration.ofDays(3)))).hasDays(1);
    assertThat(OnceCommand.defaultWait(now, null)).hasDays(1);
  }

  @ParameterizedTest
  @CsvSource({"3, 0, 0", "2, 9, 1"})
  void aRetryDelayRetriesOnThisHost(int attempts, int exitCode, int lines) throws Exception {
    RunningCommand host =
        job(
            ONCE + " --retry-delay=50ms --max-attempts=" + attempts,
            NOTE + "; [ $HOLDFAST_ATTEMPT = 3 ] || exit 9");
    assertThat(output(host, exitCode)).hasLineCount(lines);
    assertThat(runs()).hasSize(attempts);
  }

  @Test
  void aRetryDelayOutlastsTheHostThatFailed() throws Exception {
    output(job(ONCE + " --retry-delay=1h --wait=0s", "exit 9"), 9);
    output(job(ONCE + " --wait=0s", NOTE), 75);
  }

  @ParameterizedTest
  @CsvSource({
    "once, /bin/missing, given-back",
    "lock, /bin/missing, given-back",
    "once, /bin/sh, failed"
  })
  void onlyACommandThatNeverStartedGivesThePeriodBack(
      String command, String interpreter, String outcome) throws Exception {
    Path script = Files.writeString(folder.resolve("job"), "#!" + interpreter + "\nexit 127\n");
    assertThat(script.toFile().setExecutable(true)).isTrue();
    output(new RunningCommand(line(command + MONDAY, script.toString())), 127);
    assertThat(lastOutcome()).isEqualTo(outcome);
  }

  @ParameterizedTest
  @CsvSource({"once, : > >(%s)", "once, setsid -f sh -c '%s' $0", "lock --grace=2m, ((%s) & )"})
  void childrenFinishUnderTheLock(String command, String start) throws Exception {
    String child =
        "while [ -e /proc/$PARENT ]; do sleep 0.05; done; "
            + NOTE
            + "; until [ -e $0/go ]; do sleep 0.05; done; "
            + NOTE;
    RunningCommand host = job(command + MONDAY, "export PARENT=$$; " + start.formatted(child));
    awaitARun();
    assertThat(lastOutcome()).isEqualTo("running");
    Files.createFile(folder.resolve("go"));
    assertThat(output(host, 0)).isEmpty();
    assertThat(runs()).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({
    "once --every=1h --children-wait=100ms, env,    76, failed",
    "once --every=1h --children-wait=100ms, setsid, 0,  succeeded",
    "once --every=1h --children-wait=1h --max-hold=1s, env, 76, failed",
    "once --every=1h --children-wait=0s,    env,    76, failed",
    "lock --every=1h --grace=100ms,         env,    76, failed",
    "lock --every=1h --grace=1h --children-wait=100ms, env, 76, failed",
    "lock --every=1h --children-wait=0s,    env,    0,  succeeded",
    "lock --grace=100ms,                    env,    76, ''",
    "lock --grace=1h --children-wait=0s,    env,    0,  ''",
    "lock --grace=1h,                       setsid, 0,  ''"
  })
  void childrenThatOutlastTheLimitAreNamed(
      String options, String start, int exitCode, String outcome) throws Exception {
    String script =
        start + " sleep 600 & echo $! >$0/runs; until grep -q sleep /proc/$!/comm; do :; done";
    assertThat(output(job(options, script), exitCode))
        .hasLineCount(options.startsWith("lock") && exitCode != 0 ? 2 : 1)
        .contains("sleep (pid " + runs().get(0) + ")");
    assertThat(ClusterTest.runs(runs().get(0))).isFalse();
    assertThat(lastOutcome()).isEqualTo(outcome);
  }

  @Test
  void aPlainLockWaitsForWorkAndThenNotForADaemon() throws Exception {
    String writer = "while [ -e /proc/$$ ]; do :; done; sleep 1; cat >$0/runs";
    String script = "setsid -f sleep 600; echo whole > >(" + writer + ")";
    assertThat(output(job("lock --grace=1h", script), 0)).hasLineCount(1).contains("sleep (pid");
    assertThat(runs()).containsExactly("whole");
  }

  private static void assumeRoot() {
    assumeTrue(System.getProperty("user.name").equals("root"), "root (to run su)");
  }

  @ParameterizedTest
  @CsvSource({
    "su nobody -s /bin/bash,      sleep 600 &,                            76, false",
    "runuser nobody -s /bin/bash, exec &>/dev/null; : > >(sleep 600),     76, false",
    "runuser -u nobody -- bash,   sleep 600 &>/dev/null &,                76, false",
    "su nobody -s /bin/bash,      setsid -f sleep 600,                    0,  false",
    "su nobody -s /bin/bash,      sleep 600 &>/dev/null &,                0,  true",
    "su nobody -s /bin/bash,      (sleep 600 | cat) &>/dev/null &,        0,  true",
    "setsid -w bash,              sleep 600 &,                            0,  true"
  })
  void workUnderSuFailsAndWhatMayBeADaemonDoesNot(
      String shell, String script, int exitCode, boolean warns) throws Exception {
    assumeRoot();
    String line =
        output(job(ONCE + " --children-wait=500ms", shell + " -c '" + script + "'"), exitCode);
    assertThat(line).hasLineCount(1).contains("sleep (pid");
    assertThat(line.contains("warning")).as(line).isEqualTo(warns);
    assertThat(lastOutcome()).isEqualTo(exitCode == 0 ? "succeeded" : "failed");
  }

  @Test
  void aProcessUnderSuAndNohupMayBeADaemon() throws Exception {
    assumeRoot();
    String script = "su nobody -s /bin/bash -c 'nohup sleep 600 &'";
    assertThat(host(false, ONCE + " --children-wait=500ms", script).waitFor()).isZero();
    assertThat(mail()).hasLineCount(1).contains("warning", "sleep (pid");
    assertThat(lastOutcome()).isEqualTo("succeeded");
  }

  @Test
  void workThatALoginHidesIsAWarning() throws Exception {
    assumeRoot();
    String login = "prlimit --locks=unlimited su - nobody -s /bin/sh"; // Not every PAM resets it.
    String line = output(job(ONCE, login + " -c 'sleep 600 & echo $!' >$0/runs"), 0);
    String pid = runs().get(runs().size() - 1);
    assertThat(ProcessHandle.of(Long.parseLong(pid)).orElseThrow().destroy()).isTrue();
    assertThat(line).hasLineCount(1).contains("warning", "(pid " + pid + ")");
  }

  @Test
  void anUnlimitedGraceDoesNotLetAHelperKeepTheLock() {
    assertThat(Job.finite(Durations.FOREVER)).hasSeconds(10);
    assertThat(Job.finite(Duration.ofHours(1))).hasHours(1);
  }

  @Test
  void aForcedReleaseEndsTheChildrenAndIsNotRetried() throws Exception {
    RunningCommand host =
        job(
            ONCE + " --children-wait=1h",
            "(while [ -e /proc/$$ ]; do :; done; " + FIRST_HANGS + ") &");
    awaitARun();
    output(new RunningCommand(line("force-release --yes")), 0);
    assertThat(output(host, 76)).hasLineCount(1).contains("REVOKED", "terminated");
    assertThat(runs()).containsExactly("1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"TERM", "KILL"})
  void aHostThatIsStoppedNamesWhatItTerminates(String signal) throws Exception {
    Process host = host(false, ONCE, "echo $$ >$0/runs; exec sleep 600");
    awaitARun();
    ClusterTest.signal(signal, host.pid());
    await("the line").until(() -> mail().contains("(pid " + runs().get(0) + ")"));
    assertThat(host.waitFor()).isNotZero();
    assertThat(mail()).hasLineCount(1);
  }

  @Test
  void aTerminalIsToldWhatTheCommandWaitsFor() throws Exception {
    assertThat(host(true, ONCE, "true").waitFor()).isZero();
    assertThat(mail())
        .contains("waiting up to 24 h for period 2025-03-03T00:00:00Z", lock, endpoint());
  }

  @Test
  @Tag("nightly")
  void aHostThatLostItsLeaseInAnOutageRunsTheJobAgain() throws Exception {
    RunningCommand host = job(ONCE + " --ttl=4s", "echo $$ >$0/pid; " + FIRST_HANGS);
    awaitARun();
    String pid = Files.readString(folder.resolve("pid")).strip();
    cluster.killAll();
    await("the end of the first attempt").until(() -> !ClusterTest.runs(pid));
    cluster.start(1);
    assertThat(output(host, 0)).hasLineCount(1).contains("terminated sleep");
    assertThat(runs()).containsExactly("1", "2");
  }

  @Test
  @Tag("nightly")
  void workThatFinishedInAnOutageIsRecordedAndNotRepeated() throws Exception {
    Process host =
        host(true, ONCE + " --ttl=4s", NOTE + "; kill -9 " + cluster.peer(1).orElseThrow().pid());
    await("the lost session").until(() -> mail().contains("may be unrecorded"));
    cluster.start(1);
    assertThat(host.waitFor()).isZero();
    assertThat(runs()).containsExactly("1");
    assertThat(lastOutcome()).isEqualTo("succeeded");
  }

  @Test
  void theClientsLogStaysOutOfTheMail() throws Exception {
    output(job(ONCE, "true"), 0);
    assertThat(host(false, "once --period=2025-03-02T00:00:00Z", "true").waitFor()).isEqualTo(75);
    assertThat(mail()).hasLineCount(1);
  }

  @Test
  void aStartOffItsScheduleIsOneLineWhetherItIsRetriedOrSkipped() throws Exception {
    String options =
        "once --cron=0 3 * * ? --zone=UTC --wait=2m --retry-delay=1ms --at=2025-03-03T";
    for (String time : List.of("03:05:01Z", "15:00:00Z")) {
      assertThat(host(false, options + time, NOTE + "; [ $HOLDFAST_ATTEMPT = 2 ]").waitFor())
          .isZero();
      assertThat(mail()).hasLineCount(1).contains(lock, time, "03:00:00Z", "zone rules");
    }
    assertThat(host(false, options + "03:05:00Z", NOTE).waitFor()).isZero();
    assertThat(mail()).isEmpty();
    assertThat(runs()).containsExactly("1", "2");
    assertThat(cluster.plan().peer(1).logFile())
        .content()
        .containsPattern("zone rules: version 20\\d\\d[a-z]");
  }

  private String mail() throws Exception {
    return Files.readString(folder.resolve("mail"), UTF_8);
  }

  @ParameterizedTest
  @CsvSource({
    "--ttl=10s,                      name the period with --cron",
    "--cron=0 3 * * *,               --zone is required",
    "--cron=0 0 30 2 * --zone=UTC,   never",
    "--cron=@hourly --every=1h,      exclude each other",
    "--cron=@hourly --offset=5m,     --offset requires --every",
    "--every=month,                  use --cron",
    "--every=0 3 * * *,              use --cron",
    "--every=1h --at=03:00,          use --offset with --every",
    "--period=1h,                    use --every",
    "--every=1h --retry-delay=0s,    --retry-delay must be from",
    "--every=1h --late-after=forever, --late-after must be from"
  })
  void aMistakePointsToTheRightOption(String options, String message) throws Exception {
    assertThat(output(job("once " + options, NOTE), ExitCodes.USAGE)).contains(message);
  }
}
