package io.holdfast.chaos.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.holdfast.cluster.HoldfastCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessTestbedTest {
  @TempDir private Path folder;

  @Test
  void peersTakeSnapshotsWithinRunUnlessUserSetsTheirPolicy() throws Exception {
    assertThat(entriesBetweenSnapshots("data.heal = true")).contains("2500");
    assertThat(entriesBetweenSnapshots("snapshot.log-entries = 5000")).contains("5000");
    assertThat(entriesBetweenSnapshots("snapshot.log-bytes = 100000")).isEmpty();
  }

  private Optional<String> entriesBetweenSnapshots(String setting) throws Exception {
    try (ClusterUnderTest cluster =
        new ProcessTestbed().create(3, folder.resolve("peers"), List.of(setting))) {
      return HoldfastCluster.of(cluster).configured("snapshot.log-entries");
    }
  }
}
