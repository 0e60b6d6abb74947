package io.holdfast.chaos.holdfast.nemesis;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.holdfast.cluster.ClientProgram;
import io.holdfast.chaos.holdfast.cluster.HoldfastCluster;
import io.holdfast.chaos.holdfast.cluster.Keychain;
import io.holdfast.chaos.nemesis.Made;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import java.io.IOException;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** A client on another machine that takes as much as it can get, while the others work. */
record NeighbourNemesis(String name, String description) implements Nemesis {
  @Override
  public boolean mayEndServers() {
    return false;
  }

  @Override
  public Optional<String> unsupportedWhy(ClusterUnderTest cluster) {
    return Keychain.of(cluster.clientAddress(1))
        .tls()
        .map(any -> "its client has no TLS; run it without --secured");
  }

  @Override
  public Injection inject(ClusterUnderTest cluster, RandomGenerator choices) throws IOException {
    ClientProgram neighbour =
        HoldfastCluster.of(cluster).startClient(Neighbour.class, choices.nextLong());
    return new Made(
        "a greedy client flooded every peer", true, () -> seenAnswered(neighbour), neighbour::kill);
  }

  private static String seenAnswered(ClientProgram neighbour)
      throws NemesisException, IOException, InterruptedException {
    if (!neighbour.firstLine().matches("[1-9][0-9]*")) {
      throw new NemesisException("neighbour: no peer has answered any of its requests");
    }
    return "the peers answered its requests";
  }
}
