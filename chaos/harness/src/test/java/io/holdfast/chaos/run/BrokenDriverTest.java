package io.holdfast.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.clients.ClientProcesses;
import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.descriptor.SystemFile;
import io.holdfast.chaos.judge.Assessment;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.plan.RunSettings;
import io.holdfast.chaos.plan.Schedule;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.workload.WorkloadContext.Load;
import io.holdfast.chaos.workload.Workloads;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The runs have a limit of an hour, so they end only if the breach stops them. */
@Timeout(120)
class BrokenDriverTest {
  private static final String DRIVER =
      """
      say() { echo "{\\"id\\":$id,$1}"; }
      grant() { say "\\"ok\\":true,\\"result\\":\\"granted\\",$1"; }
      n=0
      while read -r line; do
        id=${line##*:}; id=${id%?}
        case $line in
          *'"op":"acquire"'*) n=$((n + 1)); ACQUIRE ;;
          *'"op":"release","lease":'$hangs,*) ;;
          *) say '"ok":true,"remainingMillis":9000' ;;
        esac
      done
      """;

  @TempDir Path root;
  private Duration timeLimit = Duration.ofHours(1);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          grant '"token":1'              | without `remainingMillis`, which the promise `leases` requires
          grant '"remainingMillis":9000' | without `token`, which the promise `tokens` requires
          echo acquiring                 | acquiring; write logs to standard error
          exit 7                         | exited with code 7
          """)
  void aBreachStopsTheRunAsUnknown(String acquire, String reason) throws Exception {
    RunRecord record = run(acquire);
    assertThat(record.conclusion()).isEqualTo("unknown");
    assertThat(record.reasons()).singleElement().asString().contains(reason);
    assertThat(record.shown(record.judged().get(0))).isEqualTo("not tested");
    assertThat(Assessment.again(folder(), new HtmlPages()).reasons()).isEqualTo(record.reasons());
  }

  @Test
  void aTokenInAStringAndAnOmittedZeroAreNoBreachAndFailuresKeepAMessage() throws Exception {
    RunRecord record =
        run(
            """
            case $n in
              1) grant '"token":"1","remainingMillis":9000' ;;
              2) grant '"token":2' ;;
              3|4) say '"ok":false,"error":"unavailable","definite":true,"message":"no <route>"' ;;
              *) exit 7 ;;
            esac\
            """);
    assertThat(record.reasons()).singleElement().asString().contains("exited with code 7");
    assertThat(folder().read().failures())
        .contains(
            new RunRecord.Failures("unavailable", 2, "no <route>"),
            new RunRecord.Failures("lease-lost", 1, "the grant had no time remaining"));
    assertThat(Files.readString(folder().report())).contains("no &lt;route&gt;", ">clients/<");
  }

  @Test
  void aViolationBeforeTheBreachCounts() throws Exception {
    RunRecord record =
        run("[ $n -lt 30 ] || exit 7; grant '\"remainingMillis\":9000,\"token\":'$((99 - n))");
    assertThat(record.conclusion()).isEqualTo("invalid");
    assertThat(record.reasons().get(0)).contains("token regression");
    assertThat(record.reasons()).last().asString().contains("exited with code 7");
  }

  @Test
  @Tag("nightly")
  void aRunWithoutAGrantStopsAfterAMinuteAndNamesTheError() throws Exception {
    RunRecord record =
        run(
            "sleep 0.1; say '\"ok\":false,\"error\":\"unavailable\",\"definite\":true,\"message\":\"no route\"'");
    assertThat(record.conclusion()).isEqualTo("unknown");
    assertThat(record.reasons())
        .containsExactly("no lock was granted in 60 s; calls ended with unavailable: no route");
  }

  @Test
  @Tag("nightly")
  @Timeout(420)
  void callThatNeverReturnsLeavesTheRunUnknownFiveMinutesAfterItsTimeLimit() throws Exception {
    timeLimit = Duration.ofSeconds(1);

    // The service grants other locks, so it has recovered. Only the first release hangs.
    RunRecord record =
        run(
            """
            case $n$line in
              1{*|*recovery/*) hangs=${hangs:-$id}; grant '"remainingMillis":9000,"token":'$n ;;
              *) sleep 0.1; say '"ok":false,"error":"unavailable","definite":true' ;;
            esac\
            """);

    assertThat(record.conclusion()).as("%s", record.reasons()).isEqualTo("unknown");
    assertThat(record.reasons())
        .singleElement()
        .asString()
        .contains("gave up waiting for the final reads of fenced-lock");
    assertThat(record.outcome().endMillis()).isLessThan(Duration.ofMinutes(5).toMillis());
  }

  private RunFolder folder() {
    return new RunFolder(root.resolve("run"));
  }

  private RunRecord run(String acquire) throws Exception {
    Files.writeString(root.resolve("driver.sh"), DRIVER.replace("ACQUIRE", acquire));
    String descriptor =
        """
        {"name": "toy", "image": "unused", "peers": 1, "command": [], "port": 7000,
         "driver": "exec sh driver.sh", "promises": ["tokens", "leases"]}
        """;
    SystemFile system = SystemFile.read(Files.writeString(root.resolve("toy.json"), descriptor));
    ClientProcesses.Access direct = new ClientProcesses.Access(null, Map.of(), "");
    try (ClientProcesses clients = ClientProcesses.start(system, 1, direct)) {
      RunSettings settings =
          new RunSettings(
              system,
              clients,
              "memory",
              1,
              Workloads.with(List.of()).select(List.of("fenced-lock"), clients.capabilities()),
              List.of(),
              timeLimit,
              RunSettings.EVERY,
              new Load(1, 200, Duration.ofSeconds(9), Duration.ofSeconds(9)),
              1,
              folder().path(),
              "test",
              List.of(),
              system.name(),
              Map.of());
      return new Conductor(new Memory(), settings, Schedule.DEFAULT, Progress.to(line -> {})).run();
    }
  }

  private static final class Memory implements Testbed {
    @Override
    public String name() {
      return "memory";
    }

    @Override
    public Optional<String> unavailableWhy() {
      return Optional.empty();
    }

    @Override
    public List<Nemesis> nemeses() {
      return List.of();
    }

    @Override
    public ClusterUnderTest create(int peers, Path work, List<String> settings) {
      return new FakeCluster(peers);
    }
  }
}
