package io.holdfast.chaos.holdfast.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import com.github.dockerjava.api.DockerClient;
import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.containers.ContainerCluster;
import io.holdfast.chaos.containers.PeerContainers;
import io.holdfast.chaos.holdfast.Holdfast;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.fixtures.Waits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.testcontainers.DockerClientFactory;

/** Each fault is made in real containers, seen from outside, healed, and recovered from. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("nightly")
@Tag("slow")
class ContainerFaultsIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Testbed TESTBED = new HoldfastContainerTestbed(new Holdfast());

  /** They need other peer settings, and have groups of their own in the nightly run. */
  private static final Set<String> NEED_SETTINGS =
      Set.of("damage", "damage-while-down", "damage-majority", "damage-all", "split-vote");

  /** The earliest time at which a fault may be verified. */
  private static final Duration VERIFY_DELAY = Duration.ofMillis(600);

  private ClusterUnderTest cluster;

  @BeforeAll
  void startCluster(@TempDir Path work) throws Exception {
    DockerLogging.quieten();
    cluster = TESTBED.create(3, work, List.of());
    cluster.startAll(PATIENCE);
  }

  @AfterAll
  void closeCluster() {
    if (cluster != null) {
      cluster.close();
    }
  }

  static Stream<Named<Nemesis>> faults() {
    return TESTBED.nemeses().stream()
        .filter(nemesis -> !NEED_SETTINGS.contains(nemesis.name()))
        .map(nemesis -> Named.of(nemesis.name(), nemesis));
  }

  @ParameterizedTest
  @MethodSource("faults")
  void faultIsSeenAndHealed(Nemesis nemesis) throws Exception {
    Optional<String> unsupported = nemesis.unsupportedWhy(cluster);
    if (unsupported.isPresent()) {
      assertThat(unsupported.get()).containsAnyOf("kernel", "loop devices", "libfaketime");
      // .ci/run counts a skipped test with these words as not run.
      abort("this host cannot make the fault " + nemesis.name() + ": " + unsupported.get());
    }
    Nemesis.Injection injection = nemesis.inject(cluster, new Random(nemesis.name().hashCode()));
    try {
      Waits.await("the effect of " + injection.description())
          .pollDelay(VERIFY_DELAY)
          .ignoreException(NemesisException.class)
          .until(injection::verify, proof -> !proof.isBlank());
    } finally {
      injection.heal();
    }
    cluster.startAll(PATIENCE);
    assertThat(cluster.leader()).isPresent();
  }

  /** At the workloads' address, it would use up their share of a peer. */
  @Test
  void neighbourHasAnAddressOfItsOwn(@TempDir Path logs) throws Exception {
    Nemesis neighbour =
        TESTBED.nemeses().stream().filter(it -> it.name().equals("neighbour")).findAny().get();
    Pattern complaint = Pattern.compile("client ([0-9.]+)\\S* violated the protocol");
    Nemesis.Injection injection = neighbour.inject(cluster, new Random(1));
    try {
      Matcher named =
          Waits.await("a peer's complaint about the neighbour")
              .until(
                  () -> {
                    cluster.collect(logs);
                    return complaint.matcher(Files.readString(logs.resolve("peer-1/peer.log")));
                  },
                  Matcher::find);
      // Programs on the engine's machine come from the network's gateway.
      assertThat(named.group(1)).startsWith("10.213.").doesNotEndWith(".1");
    } finally {
      injection.heal();
    }
  }

  @Test
  void launchedScriptGoesOnInTheBackground() throws Exception {
    PeerContainers peer = ((ContainerCluster) cluster).containers(1);

    peer.inNetwork("mkfifo /run/launched");
    peer.launchInNetwork("echo running >/run/launched");

    assertThat(peer.inNetwork("cat /run/launched")).isEqualTo("running");
  }

  @Test
  void faultsThatNeedSettingsNameThem() {
    assertThat(TESTBED.nemeses())
        .filteredOn(nemesis -> NEED_SETTINGS.contains(nemesis.name()))
        .hasSameSizeAs(NEED_SETTINGS)
        .allSatisfy(it -> assertThat(it.unsupportedWhy(cluster).orElse("")).contains("--peer-set"));
  }

  @Test
  void localEnginePublishesPeersOnLoopbackOnly() {
    DockerClient docker = DockerClientFactory.instance().client();

    assertThat(docker.listContainersCmd().withLabelFilter(List.of("io.holdfast.chaos.run")).exec())
        .flatMap(container -> List.of(container.getPorts()))
        .filteredOn(port -> port.getPublicPort() != null)
        .isNotEmpty()
        .allSatisfy(port -> assertThat(port.getIp()).isEqualTo("127.0.0.1"));
  }

  @Test
  void twoClustersLiveSideBySideAndLeaveNothing(@TempDir Path work) throws Exception {
    DockerClient docker = DockerClientFactory.instance().client();
    int before = docker.listContainersCmd().withShowAll(true).exec().size();
    int volumes = docker.listVolumesCmd().exec().getVolumes().size();
    try (ClusterUnderTest second = TESTBED.create(1, work, List.of())) {
      second.startAll(PATIENCE);
      assertThat(cluster.leader()).isPresent();
    }
    assertThat(docker.listContainersCmd().withShowAll(true).exec()).hasSize(before);
    assertThat(docker.listVolumesCmd().exec().getVolumes()).hasSize(volumes);
  }
}
