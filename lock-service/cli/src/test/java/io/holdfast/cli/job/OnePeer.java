package io.holdfast.cli.job;

import static io.holdfast.fixtures.Waits.TIMEOUT;

import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.LocalCluster;
import io.holdfast.client.HoldfastClient;
import java.nio.file.Path;
import java.util.List;

/** A cluster of one peer process, and a client that competes with the command under test. */
record OnePeer(LocalCluster cluster, HoldfastClient rival) implements AutoCloseable {
  static OnePeer start(Path data, String... settings) throws Exception {
    LocalCluster cluster =
        new LocalCluster(
            ClusterPlan.onFreePorts("test", data, 1).with(List.of(settings)),
            List.of("-XX:TieredStopAtLevel=1"));
    cluster.startAll();
    cluster.awaitReady(TIMEOUT);
    return new OnePeer(cluster, HoldfastClient.connect(cluster.plan().clientAddresses().get(0)));
  }

  String endpoint() {
    return cluster.plan().clientAddresses().get(0);
  }

  @Override
  public void close() {
    rival.close();
    cluster.close();
  }
}
