package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.LocalCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class DamagedDataIT {
  @Test
  void aDamagedPeerExitsWithACodeThatSystemdDoesNotRestart(@TempDir Path folder) throws Exception {
    ClusterPlan plan = ClusterPlan.onFreePorts("damaged", folder, 1);
    Path data = Files.createDirectories(plan.peer(1).dataDirectory());
    Files.writeString(data.resolve("seg-00000001.db"), "no segment");

    int code;
    try (LocalCluster cluster = new LocalCluster(plan, List.of("-XX:TieredStopAtLevel=1"))) {
      code = cluster.start(1).awaitEnd();
    }

    assertThat(code).isEqualTo(ExitCodes.DATA_DAMAGED);
    assertThat(plan.peer(1).logFile()).content().contains("Stored data is damaged", "data.heal");
    assertThat(Path.of("../dist/systemd/holdfast.service"))
        .content()
        .containsPattern("(?m)^RestartPreventExitStatus=.*\\b" + code + "\\b");
  }
}
