package io.holdfast.chaos.containers;

import io.holdfast.chaos.nemesis.Made;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.nemesis.Targets;
import io.holdfast.chaos.nemesis.Targets.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.testcontainers.containers.GenericContainer;

/** Faults of the network beyond cut links: lost packets, broken connections, slow links. */
final class NetworkFaults {
  private static final long SEEN_MILLIS_MAX = 15_000;
  private static final String DEVICE = "eth0";

  private NetworkFaults() {}

  static List<Nemesis> all() {
    return List.of(
        new ContainerNemesis(
            "loss",
            Scope.INTERFACE,
            "Drops 10 to 50 % of the packets to some or all peers, including those from "
                + "clients.",
            cluster -> cluster.capabilities().loss(),
            NetworkFaults::lose),
        new ContainerNemesis(
            "reset",
            Scope.INTERFACE,
            "Repeatedly resets every connection of one peer.",
            cluster -> cluster.capabilities().reset(),
            NetworkFaults::reset),
        new ContainerNemesis(
            "slow-network",
            Scope.INTERFACE,
            "Limits the bandwidth of some or all peers to between 16 and 128 kbit/s.",
            cluster -> cluster.capabilities().rate(),
            NetworkFaults::slow),
        netem(
            "delay",
            "Delays some peers' packets by 20 to 300 ms, with jitter.",
            NetworkFaults::late),
        netem("reorder", "Reorders some peers' packets.", choices -> "delay 30ms reorder 25% 50%"),
        netem("duplicate", "Duplicates some peers' packets.", choices -> "duplicate 20%"),
        netem("corrupt", "Flips bits in some peers' packets.", choices -> "corrupt 2%"));
  }

  private static Targets some(ContainerCluster cluster, RandomGenerator choices)
      throws InterruptedException {
    return Targets.draw(cluster, choices, List.of(Kind.LEADER, Kind.ONE, Kind.MINORITY, Kind.ALL));
  }

  private static Made lose(ContainerCluster cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    Targets targets = some(cluster, choices);
    double share = 0.1 + 0.4 * choices.nextDouble();
    String probability = String.format(Locale.ROOT, "%.3f", share);
    for (int peer : targets.peers()) {
      cluster
          .containers(peer)
          .inNetwork(
              "iptables -w -A %s -m statistic --mode random --probability %s -j DROP"
                  .formatted(ContainerLinks.LOSS, probability));
    }
    return new Made(
        "drops " + Math.round(share * 100) + " % of the packets to " + targets.describe(),
        () -> seenDropped(cluster, targets),
        () -> {
          for (int peer : targets.peers()) {
            GenericContainer<?> holder = cluster.containers(peer).holder();
            cluster.engine().must(holder, "iptables", "-w", "-F", ContainerLinks.LOSS);
          }
        });
  }

  private static String seenDropped(ContainerCluster cluster, Targets targets)
      throws NemesisException, IOException, InterruptedException {
    long deadline = System.nanoTime() + SEEN_MILLIS_MAX * 1_000_000;
    while (true) {
      long dropped = 0;
      for (int peer : targets.peers()) {
        GenericContainer<?> holder = cluster.containers(peer).holder();
        dropped += ContainerLinks.dropped(cluster.engine(), holder, ContainerLinks.LOSS);
      }
      if (dropped > 0) {
        return "the packet filter dropped " + dropped + " packets";
      }
      if (System.nanoTime() - deadline > 0) {
        throw new NemesisException("loss: no packet to " + targets.describe() + " was lost");
      }
      DockerEngine.rest();
    }
  }

  /** Kills all connections that reach the peer's network from outside, twice a second. */
  private static Made reset(ContainerCluster cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    Targets targets = Targets.draw(cluster, choices, List.of(Kind.LEADER, Kind.LEADER, Kind.ONE));
    PeerContainers peer = cluster.containers(targets.peers().get(0));
    peer.inNetwork("touch /run/reset; : >/run/killed");
    cluster
        .engine()
        .launch(
            peer.holder(),
            "while [ -e /run/reset ]; do ss -HtnK state established >>/run/killed; sleep 0.5;"
                + " done");
    return new Made(
        "breaks all connections of " + targets.describe() + " twice a second",
        () -> {
          long deadline = System.nanoTime() + SEEN_MILLIS_MAX * 1_000_000;
          String killed = "0";
          while (killed.equals("0")) {
            if (System.nanoTime() - deadline > 0) {
              throw new NemesisException("reset: no connection was broken");
            }
            DockerEngine.rest();
            killed = peer.inNetwork("wc -l </run/killed");
          }
          return killed
              + (killed.equals("1") ? " connection was" : " connections were")
              + " broken";
        },
        () -> peer.inNetwork("rm -f /run/reset"));
  }

  private static Made slow(ContainerCluster cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    int kilobits = 16 << choices.nextInt(4);
    Targets targets = some(cluster, choices);
    return shape(
        cluster,
        targets,
        "tbf rate " + kilobits + "kbit burst 1600 latency 400ms",
        "limits the bandwidth of " + targets.describe() + " to " + kilobits + " kbit/s");
  }

  private static Nemesis netem(
      String name, String description, Function<RandomGenerator, String> parameters) {
    return new ContainerNemesis(
        name,
        Scope.INTERFACE,
        description,
        cluster -> cluster.capabilities().delay(),
        (cluster, choices) -> {
          String how = parameters.apply(choices);
          Targets targets = some(cluster, choices);
          return shape(
              cluster,
              targets,
              "netem " + how,
              "shapes the outgoing traffic of " + targets.describe() + ": " + how);
        });
  }

  private static String late(RandomGenerator choices) {
    int millis = 20 + choices.nextInt(280);
    return "delay " + millis + "ms " + millis / 3 + "ms distribution normal";
  }

  private static Made shape(
      ContainerCluster cluster, Targets targets, String qdisc, String sentence)
      throws IOException, InterruptedException {
    for (int peer : targets.peers()) {
      cluster.containers(peer).inNetwork("tc qdisc replace dev " + DEVICE + " root " + qdisc);
    }
    return new Made(
        sentence,
        () -> seenShaped(cluster, targets, qdisc.substring(0, qdisc.indexOf(' '))),
        () -> {
          for (int peer : targets.peers()) {
            GenericContainer<?> holder = cluster.containers(peer).holder();
            cluster.engine().run(holder, "tc", "qdisc", "del", "dev", DEVICE, "root");
          }
        });
  }

  private static String seenShaped(ContainerCluster cluster, Targets targets, String kind)
      throws NemesisException, IOException, InterruptedException {
    List<String> seen = new ArrayList<>();
    for (int peer : targets.peers()) {
      String shown = cluster.containers(peer).inNetwork("tc -s qdisc show dev " + DEVICE + " root");
      String sent =
          shown
              .lines()
              .map(String::strip)
              .filter(line -> line.startsWith("Sent "))
              .findFirst()
              .orElse("Sent 0 ");
      if (!shown.contains("qdisc " + kind) || sent.startsWith("Sent 0 ")) {
        throw new NemesisException("peer " + peer + "'s link is not shaped: " + shown);
      }
      seen.add("peer " + peer + " " + sent);
    }
    return String.join("; ", seen) + " through " + kind;
  }
}
