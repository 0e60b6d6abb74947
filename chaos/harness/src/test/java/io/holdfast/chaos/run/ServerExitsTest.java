package io.holdfast.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.containers.ContainerTestbed;
import io.holdfast.chaos.descriptor.SystemFile;
import io.holdfast.chaos.nemesis.CommonNemeses;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Reservations;
import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.nemesis.Targets;
import io.holdfast.chaos.report.RunRecord.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerExitsTest {
  private long nowMillis;
  private final ServerExits exits =
      new ServerExits(
          faults -> faults.contains("partition"), () -> nowMillis, Progress.to(line -> {}));

  private static List<Nemesis> builtIn() {
    return Stream.of(CommonNemeses.all(), CommonNemeses.aimed(), ContainerTestbed.containerFaults())
        .flatMap(List::stream)
        .toList();
  }

  /** From 100 s to 105 s, at peer 1. */
  private void fault(String name) {
    nowMillis = 100_000;
    Nemesis nemesis =
        builtIn().stream().filter(it -> it.name().equals(name)).findFirst().orElseThrow();
    ServerExits.Window window = exits.open(nemesis, peer -> peer == 1);
    nowMillis = 105_000;
    window.close();
  }

  @ParameterizedTest
  @CsvSource({
    "disk-full, 1, 102, 102, 'under disk-full, which may end a server'",
    "disk-full, 1, 114, 119, 'under disk-full, which may end a server'",
    "disk-full, 1, 98, 101, 'under disk-full, which may end a server'",
    "disk-full, 1, 116, 116, by itself",
    "disk-full, 1, 95, 99, by itself",
    "disk-full, 2, 102, 102, by itself",
    "pause, 1, 105, 105, by itself",
    "powercut, 1, 106, 106, by itself",
    "partition, 2, 106, 106, by design",
    "partition, 2, 116, 116, by itself"
  })
  void exitIsAViolationUnlessAFaultOrTheDesignExplainsIt(
      String fault, int peer, long aliveSeconds, long goneSeconds, String cause) {
    fault(fault);

    exits.add(peer, aliveSeconds * 1_000, goneSeconds * 1_000, "it exited", "");

    assertThat(exits.fact().value()).isEqualTo("peer " + peer + " " + cause + " (1 time)");
    assertThat(exits.violations()).hasSize(cause.equals("by itself") ? 1 : 0);
  }

  @ParameterizedTest
  @CsvSource({
    "'', 1, 'which may end a server', 0, false",
    "'', 2, 'under own, which hit another peer', 0, true",
    "', \"endsServers\": true', 1, 'which may end a server', 0, false",
    "', \"endsServers\": true', 2, by itself, 1, false",
    "', \"endsServers\": false', 1, by itself, 1, false"
  })
  void ownFaultThatDeclaresNothingLeavesTheExitOfAnotherPeerUnexplained(
      String declared,
      int peer,
      String cause,
      int violations,
      boolean unexplained,
      @TempDir Path folder)
      throws IOException {
    String descriptor =
        """
        {"name": "toy", "driver": "cat", "promises": [], "hosts": ["a", "b"], "port": 1,
         "faults": {"own": {"begin": "a {{name}}", "verify": "b", "end": "c"%s}}}"""
            .formatted(declared);
    SystemFile system = SystemFile.read(Files.writeString(folder.resolve("toy.json"), descriptor));
    exits.open(system.testbeds().get(0).nemeses().get(0), it -> it == 1);

    exits.add(peer, 0, 0, "it exited", "");

    assertThat(exits.fact().value()).contains(cause);
    assertThat(exits.violations()).hasSize(violations);
    assertThat(exits.unexplained().stream())
        .hasSize(unexplained ? 1 : 0)
        .allMatch(it -> it.value().contains("name own in \"mayExit\""));
  }

  @Test
  void violationNamesPeerTimeAndLogAndACrashLoopIsOnlyCounted() {
    for (int second = 1; second <= 50; second++) {
      exits.add(2, second * 1_000L - 500, second * 1_000L, "it exited with code 134", "ABORT");
    }

    assertThat(exits.violations())
        .hasSize(3)
        .startsWith(
            new Finding(
                "server-exit",
                500,
                1_000,
                "2",
                "peer 2 ended by itself after it was last seen at 0.5 s: it exited with code 134. The end of its log:\nABORT"));
    assertThat(exits.fact().value()).isEqualTo("peer 2 by itself (50 times)");
  }

  @Test
  void serverThatMayHaveDaemonizedIsCountedButNoViolation() throws InterruptedException {
    exits.follow(
        new FakeCluster(3) {
          @Override
          public Optional<String> followExits(Consumer<Exit> listener) {
            listener.accept(new Exit(2, 0, 0, "it is gone", "", true));
            return Optional.empty();
          }
        },
        () -> {});

    assertThat(exits.violations()).isEmpty();
    assertThat(exits.fact().value()).startsWith("peer 2 was replaced before it was ready");
  }

  @Test
  void faultThatRunsAloneMayEndEveryServerUntilItNamesItsPeers() throws InterruptedException {
    List<Integer> peers = List.of(1, 2, 3);
    try (Reservations.Reservation choices =
        new Reservations(peers, false).reserve(Scope.CLUSTER, 1, () -> {})) {
      assertThat(peers).allMatch(choices::mayHit);
      Targets.endanger(choices, List.of());
      assertThat(peers).noneMatch(choices::mayHit);
      Targets.endanger(choices, List.of(2));
      assertThat(peers).filteredOn(choices::mayHit).containsExactly(2);
    }
  }

  @Test
  void onlyFaultsThatMakeWritesFailOrBlockMayEndAServer() {
    assertThat(builtIn().stream().filter(Nemesis::mayEndServers).map(Nemesis::name))
        .containsExactly(
            "disk-full",
            "disk-full-briefly",
            "disk-no-inodes",
            "disk-readonly",
            "disk-error",
            "disk-hang");
  }
}
