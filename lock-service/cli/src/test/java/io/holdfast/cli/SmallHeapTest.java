package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.LocalCluster;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("nightly")
@Tag("slow")
class SmallHeapTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final String VALUE = "x".repeat(4096);
  private static final int VALUES_OF_A_MEGABYTE = 256;

  @Test
  void aPeerStartsAgainAfterMoreValuesThanItsHeapHolds(@TempDir Path directory) throws Exception {
    ClusterPlan plan = ClusterPlan.onFreePorts("small-heap", directory, 1);
    try (LocalCluster cluster = new LocalCluster(plan, List.of("-Xmx96m"));
        HoldfastClient client = HoldfastClient.connect(plan.clientAddresses().get(0))) {
      cluster.startAll();
      cluster.awaitReady(PATIENCE);
      Lease lease = client.lock("large").acquire();
      for (int megabyte = 0; megabyte < 100; megabyte++) {
        Stream.generate(() -> lease.publishAsync(VALUE))
            .limit(VALUES_OF_A_MEGABYTE)
            .toList()
            .forEach(CompletableFuture::join);
      }
      lease.release();

      cluster.killAll();
      cluster.startAll();
      cluster.awaitReady(PATIENCE);

      assertThat(client.lock("large").acquire().token()).isGreaterThan(lease.token());
    }
  }
}
