package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.LocalCluster;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.client.HoldfastClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code holdfast lock --wait 100ms} when the first answer takes longer than the whole wait. */
@Timeout(120)
@Tag("slow")
class ShortWaitIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @Test
  void aSlowStartStillGetsADefiniteAnswer(@TempDir Path folder) throws Exception {
    ClusterPlan plan = ClusterPlan.onFreePorts("short-wait", folder, 1);
    try (LocalCluster cluster = new LocalCluster(plan, List.of("-XX:TieredStopAtLevel=1"))) {
      cluster.startAll();
      cluster.awaitReady(TIMEOUT);
      try (HoldfastClient other = HoldfastClient.connect(plan.clientAddresses().get(0))) {
        other.lock("busy").acquire(TIMEOUT);

        assertThat(lockWhilePeerIsPaused(cluster, "busy")).isEqualTo(ExitCodes.LOCK_NOT_GRANTED);
        assertThat(lockWhilePeerIsPaused(cluster, "free")).isEqualTo(7);
      }
    }
  }

  /** With a timeout of 30 s, the client allows an answer 750 ms beyond the wait. */
  private static int lockWhilePeerIsPaused(LocalCluster cluster, String lock) throws Exception {
    String pause = "kill -STOP $0; echo; sleep 2; kill -CONT $0";
    String pid = Long.toString(cluster.peer(1).orElseThrow().pid());
    Process pausing = new ProcessBuilder("sh", "-c", pause, pid).start();
    assertThat(pausing.getInputStream().read()).isEqualTo('\n');
    String endpoints = "--endpoints=" + cluster.plan().clientAddresses().get(0);
    int exitCode =
        Main.commandLine()
            .execute(
                "lock", endpoints, "--timeout=30s", "--wait=100ms", lock, "sh", "-c", "exit 7");
    assertThat(pausing.waitFor()).isZero();
    return exitCode;
  }
}
