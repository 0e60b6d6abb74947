package io.holdfast.chaos.holdfast;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.holdfast.containers.ContainerSettings;
import io.holdfast.chaos.processes.ProcessTestbed;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailoverPromiseTest {
  @TempDir private Path folder;

  @Test
  void settingTheDefaultValuesKeepsThePromise() throws Exception {
    assertThat(voidWhy(List.of())).isEmpty();
    assertThat(voidWhy(List.of("raft.heartbeat-millis = 050"))).isEmpty();
    assertThat(voidWhy(ContainerSettings.shippedDefaults())).isEmpty();
  }

  @Test
  void anotherTimeoutVoidsIt() throws Exception {
    assertThat(voidWhy(List.of("raft.election-timeout-max-millis = 1600")))
        .contains("raft.election-timeout-max-millis is 1600, and not its default of 600");
  }

  @Test
  void onlyAMaximumBelowTheLeastTtlVoidsIt() throws Exception {
    assertThat(voidWhy(List.of("session.ttl-max-millis = 5000"))).isEmpty();
    assertThat(voidWhy(List.of("session.ttl-max-millis = 4999"))).isPresent();
  }

  private Optional<String> voidWhy(List<String> settings) throws Exception {
    try (ClusterUnderTest cluster =
        new ProcessTestbed().create(3, folder.resolve("peers"), settings)) {
      return new Holdfast().failoverPromise(cluster).orElseThrow().voidWhy();
    }
  }
}
