package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.LocalCluster;
import io.holdfast.cli.cluster.PeerProcess;
import io.holdfast.cli.common.ExitCodes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("slow")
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

  @Test
  void aPeerThatMayHealExitsIfItCannotRepairDamageWhileServing(@TempDir Path folder)
      throws Exception {
    ClusterPlan plan =
        ClusterPlan.onFreePorts("damaged", folder, 1)
            .with(List.of("data.heal = true", "data.scrub-interval-millis = 50"));
    Path data = plan.peer(1).dataDirectory();

    int code;
    try (LocalCluster cluster = new LocalCluster(plan, List.of("-XX:TieredStopAtLevel=1"))) {
      PeerProcess peer = cluster.start(1);
      peer.awaitReady(Duration.ofSeconds(100));
      Files.createDirectory(data.resolve("seg-00000002.db")); // in the way of the repair
      Files.delete(data.resolve("seg-00000001.db"));
      code = peer.awaitEnd();
    }

    assertThat(code).isEqualTo(ExitCodes.REFUSED);
    assertThat(plan.peer(1).logFile())
        .content()
        .contains("seg-00000001.db: the file is missing; a restart heals this peer");
  }
}
