package io.holdfast.cli.job;

import static io.holdfast.fixtures.Waits.TIMEOUT;
import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.cli.Queues;
import io.holdfast.cli.RunningCommand;
import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.LocalCluster;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import java.nio.file.Files;
import java.nio.file.Path;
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

/** {@code holdfast lock} with periods, {@code holdfast jobs} and {@code holdfast reset-job}. */
@EnabledOnOs(OS.LINUX)
@Timeout(180)
@Tag("slow")
class LockPeriodsTest {
  private static final String MONDAY = "--period=2025-03-03T00:00:00Z ";
  private static final String TUESDAY = "--period=2025-03-04T00:00:00Z ";
  private static final String NIGHTLY = "--every=1d --zone=Europe/Berlin --offset=3h --at=";
  private static final String NOTE = "echo $HOLDFAST_PERIOD $HOLDFAST_ATTEMPT >>$0/runs";
  private static final String UNTIL_GO = "; until [ -e $0/go ]; do sleep 0.05; done; exit ";

  @TempDir private static Path data;
  private static LocalCluster cluster;
  private static HoldfastClient client;

  private final String lock = "jobs/" + UUID.randomUUID();

  @TempDir private Path folder;

  @BeforeAll
  static void startAPeer() throws Exception {
    cluster = startPeer(data);
    client = HoldfastClient.connect(cluster.plan().clientAddresses().get(0));
  }

  private static LocalCluster startPeer(Path directory) throws Exception {
    LocalCluster started =
        new LocalCluster(
            ClusterPlan.onFreePorts("test", directory, 1), List.of("-XX:TieredStopAtLevel=1"));
    started.startAll();
    started.awaitReady(TIMEOUT);
    return started;
  }

  @AfterAll
  static void stopIt() {
    client.close();
    cluster.close();
  }

  private RunningCommand start(LocalCluster at, String name, String options, String... rest) {
    List<String> line = new ArrayList<>(List.of(name, lock, "--timeout=60s"));
    line.add("--endpoints=" + at.plan().clientAddresses().get(0));
    line.addAll(options.isEmpty() ? List.of() : List.of(options.split(" +")));
    line.addAll(List.of(rest));
    return new RunningCommand(line);
  }

  /** The script gets the test's folder as {@code $0}. */
  private RunningCommand job(String options, String script) {
    return start(cluster, "lock", options, "--", "sh", "-c", script, folder.toString());
  }

  private static String output(RunningCommand command, int exitCode) throws Exception {
    int actual = command.awaitExit();
    assertThat(actual).as(command.output()).isEqualTo(exitCode);
    return command.output();
  }

  @ParameterizedTest
  @CsvSource({"2h, 0, true", "2h, 9, true", "5m, 0, false"})
  void aRepairWarnsIfItCancelsARunThatIsNotLate(String grace, int exitCode, boolean warns)
      throws Exception {
    Instant due = Instant.ofEpochSecond(Instant.now().getEpochSecond() - 3_600);
    output(job(MONDAY + "--next=" + due + " --late-after=" + grace, "exit " + exitCode), exitCode);
    assertThat(ask("repair-job", "--period=" + due).contains("its run is cancelled"))
        .isEqualTo(warns);
    assertThat(output(start(cluster, "repair-job", MONDAY), exitCode == 0 ? 1 : 0))
        .doesNotContain("warning");
  }

  @Test
  void aCheckFailsUntilThePeriodIsRepairedAndRetiringRemovesTheJob() throws Exception {
    output(job(MONDAY, "exit 24"), 24);
    assertThat(output(start(cluster, "jobs", "--check"), 1))
        .containsPattern(lock + " +failing .* F\n");
    assertThat(ask("repair-job", "--reason=sent-by-hand")).contains("2025-03-03T00:00:00Z");
    assertThat(ask("jobs", "--check")).isEmpty();
    assertThat(ask("jobs", "--history"))
        .containsPattern("2025-03-03T00:00:00Z +repaired +1 +1 .* 24\n");
    assertThat(output(start(cluster, "repair-job", MONDAY), 1))
        .contains("no such failed or missed period");
    output(job(MONDAY + "--skip-exit-code=0", NOTE), 0);
    assertThat(runs()).isEmpty();

    assertThat(ask("retire-jobs", "--reason=not-needed")).contains("retired: 1");
    assertThat(ask("jobs", "--check")).contains("nothing was checked");
    assertThat(ask("jobs", "--json")).isEmpty();
    Path log = cluster.plan().peer(1).logFile();
    await("the audit trail").until(() -> Files.readString(log).contains("not-needed"));
    assertThat(Files.readString(log)).containsPattern("repairJob.*sent-by-hand");
  }

  @Test
  void onceTakesACommandInPlaceOfTheNameForAUsageError() throws Exception {
    String endpoints = "--endpoints=" + cluster.plan().clientAddresses().get(0);
    List<String> line = List.of("once", endpoints, "--every=1h", "--", "./report.sh", "now");
    assertThat(output(new RunningCommand(line), ExitCodes.USAGE))
        .contains("name the job before its command");
  }

  private String ask(String command, String options) throws Exception {
    return output(start(cluster, command, options), ExitCodes.OK);
  }

  private JsonNode listed() throws Exception {
    return new ObjectMapper().readTree(ask("jobs", "--json"));
  }

  private List<String> runs() throws Exception {
    Path runs = folder.resolve("runs");
    return Files.exists(runs) ? Files.readAllLines(runs) : List.of();
  }

  private void go() throws Exception {
    Files.createFile(folder.resolve("go"));
  }

  @Test
  void earlyAndLateStartsNameTheirNightAcrossAChangeOfTheClocks() throws Exception {
    output(job(NIGHTLY + "2025-03-29T02:59:45+01:00", NOTE), 0);
    assertThat(output(job(NIGHTLY + "2025-03-30T01:30:00+01:00", NOTE), 75))
        .contains("skipped", "is done", "by holdfast lock, pid", "succeeded at");
    output(job(NIGHTLY + "2025-03-30T03:00:00+02:00", NOTE), 0);
    assertThat(output(job(NIGHTLY + "2025-03-29T12:00:00Z", NOTE), 75)).contains("is superseded");

    assertThat(runs())
        .containsExactly("2025-03-29T03:00:00+01:00 1", "2025-03-30T03:00:00+02:00 1");
  }

  @ParameterizedTest
  @CsvSource({"0, 75, 1", "9, 0, 2"})
  void aStandbyRunsOnlyAfterAFailure(int first, int second, int runs) throws Exception {
    RunningCommand holder = job(MONDAY, NOTE + UNTIL_GO + first);
    await("the first run").until(() -> !runs().isEmpty());
    RunningCommand standby = job(MONDAY, NOTE);
    Queues.await(client, lock, 1);

    assertThat(output(job(MONDAY + "--wait=0s", NOTE), 75)).contains("is running elsewhere");
    assertThat(ask("jobs", ""))
        .containsPattern("last success +never")
        .containsPattern("last attempt +2025-03-03T00:00:00Z +1 +running .* holdfast lock, pid")
        .containsPattern("standby .* holdfast lock, pid");
    assertThat(output(start(cluster, "reset-job", ""), ExitCodes.REFUSED)).contains(lock);
    go();

    output(holder, first);
    output(standby, second);
    assertThat(runs()).hasSize(runs).endsWith("2025-03-03T00:00:00Z " + runs);
  }

  @ParameterizedTest
  @CsvSource({
    "--ttl=10s,               exit 9,     9,   failed,     75",
    "--ttl=10s,               kill -9 $$, 137, failed,     75",
    "--max-hold=100ms,        sleep 600,  76,  failed,     75",
    "--give-back-exit-code=9, exit 8,     8,   failed,     75",
    "--give-back-exit-code=9, exit 9,     9,   given-back, 0"
  })
  void onlyAnAttemptThatIsGivenBackDoesNotCount(
      String option, String script, int exitCode, String outcome, int next) throws Exception {
    output(job(MONDAY + "--max-attempts=1 " + option, script), exitCode);
    assertThat(listed().at("/lastAttempt/outcome").asText()).isEqualTo(outcome);
    output(job(MONDAY + "--max-attempts=1", "true"), next);
  }

  @ParameterizedTest
  @CsvSource({
    "--every=1h,                     75, 1,  75",
    "--every=1h --skip-exit-code=0,  75, 75, 0",
    "--every=1h --skip-exit-code=99, 99, 1,  99",
    "--skip-exit-code=75,            75, 1,  75",
    "--skip-exit-code=0,             75, 75, 0",
    "--ttl=10s,                      75, 75, 75"
  })
  void aFailureLooksLikeASkipOnlyWithTheOptionsOfEarlierReleases(
      String options, int ofCommand, int ofFailure, int ofSkip) throws Exception {
    output(job(options, "exit " + ofCommand), ofFailure);
    Lease rival = client.lock(lock).acquire();
    assertThat(output(job(options + " --wait=0s", NOTE), ofSkip)).contains("skipped");
    rival.release();
    assertThat(runs()).isEmpty();
  }

  @Test
  void aRunByHandIsListedAndLeavesTheRecordAlone() throws Exception {
    output(job(MONDAY + "--next=2025-03-04T00:00:00Z", "true"), 0);
    RunningCommand byHand = job("", NOTE + UNTIL_GO + 0);
    await("the run by hand").until(() -> !runs().isEmpty());

    assertThat(ask("jobs", ""))
        .containsPattern(
            "last success +2025-03-03T00:00:00Z +1 +succeeded +20\\S+ +\\d.*s +holdfast lock")
        .containsPattern("overdue .* 2025-03-05T00:00:00Z")
        .containsPattern("held by .* holdfast lock, pid");
    go();
    output(byHand, 0);
    assertThat(runs()).containsExactly("");
    output(job(TUESDAY, "true"), 0);
  }

  @Test
  void aResetReopensThePeriodAndIsAudited() throws Exception {
    output(job(MONDAY, NOTE), 0);
    assertThat(ask("reset-job", "--reason=wrong-figures"))
        .contains("its last success was period 2025-03-03T00:00:00Z");
    assertThat(ask("reset-job", "")).contains("has no record");
    assertThat(ask("jobs", "--json")).isEmpty();

    output(job(MONDAY, NOTE), 0);
    assertThat(runs()).hasSize(2);
    await("the audit trail")
        .until(() -> Files.readString(cluster.plan().peer(1).logFile()).contains("wrong-figures"));
  }

  @Test
  void aHostWhoseClockIsFarAheadRunsNothingAndBlocksNobody() throws Exception {
    assertThat(output(job(NIGHTLY + "3000-01-01T12:00:00Z", NOTE), ExitCodes.REFUSED))
        .contains("3000-01-01");
    assertThat(runs()).isEmpty();
    output(job("--every=1h", "true"), 0);
  }

  @Test
  void aSuccessThatTheClusterDoesNotConfirmIsReported() throws Exception {
    try (LocalCluster own = startPeer(folder.resolve("data"))) {
      String killThePeer = "kill -9 " + own.peer(1).orElseThrow().pid();
      RunningCommand job = start(own, "lock", MONDAY + "--ttl=5s", "--", "sh", "-c", killThePeer);
      assertThat(output(job, ExitCodes.OUTCOME_UNKNOWN))
          .contains("has succeeded", "may be unrecorded");
    }
  }

  @Test
  void aKeptLockShowsItsClientAndItsEnd() throws Exception {
    output(job("--wait=0s --keep-for=30m", "true"), 0);
    assertThat(ask("locks", ""))
        .containsPattern("kept by .* holdfast lock, pid \\d+ on \\S+ \\(ends in (2\\d|30) min");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--every=1d                                | --zone is required",
        "--every=1d --zone=Berlin                  | --zone must name a time zone",
        "--every=often --zone=UTC                  | --every must be a length",
        "--every=10ms                              | --every must be from 100ms",
        "--every=1h --offset=1h                    | --offset must be at least 0 and shorter",
        "--every=1h --at=noon                      | --at must be a time with its offset",
        "--every=1h --period=2025-03-03T00:00:00Z  | exclude each other",
        "--every=1h --next=2025-03-03T00:00:00Z    | --next requires --period",
        "--every=1h --max-attempts=0               | --max-attempts must be at least 1",
        "--every=1h --keep-for=1m                  | --keep-for cannot be combined",
        "--every=1h --shared                       | --shared cannot be combined",
        "--every=1h --give-back-exit-code=0        | must be from 1 to 255",
        "--period=2025-03-03T00:00:00              | with its offset",
        "--period=1970-01-01T00:00:00Z             | --period must be in the years",
        "--zone=UTC                                | --zone requires --every",
        "--offset=3h                               | --offset requires --every",
        "--max-attempts=1                          | requires --every or --period",
        "--give-back-exit-code=9                   | requires --every or --period",
        "--skip-exit-code=1                        | --skip-exit-code must be 0, or",
        "--skip-exit-code=76                       | --skip-exit-code must be 0, or",
        "--skip-exit-code=256                      | --skip-exit-code must be 0, or"
      })
  void aMistakeIsExplainedAndNothingRuns(String options, String message) throws Exception {
    assertThat(output(job(options, NOTE), ExitCodes.USAGE)).contains(message);
    assertThat(runs()).isEmpty();
  }
}
