package io.holdfast.chaos.containers;

import io.holdfast.chaos.cluster.PacketFilter;
import io.holdfast.chaos.containers.PacketFault.Effect;
import io.holdfast.chaos.containers.PacketFault.Network;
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
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/** Faults of the network beyond cut links: lost packets, broken connections, slow links. */
final class NetworkFaults {
  private static final long SEEN_MILLIS_MAX = 15_000;

  private NetworkFaults() {}

  static List<Nemesis> all() {
    return List.of(
        new ContainerNemesis(
            "loss",
            Scope.INTERFACE,
            "Drops 10 to 50 % of the packets to some or all peers, including those from "
                + "clients.",
            cluster -> cluster.capabilities().loss(),
            (cluster, choices) -> {
              Targets targets = some(cluster, choices);
              return inject(new Loss(0.1 + 0.4 * choices.nextDouble()), targets, networks(cluster));
            }),
        new ContainerNemesis(
            "reset",
            Scope.INTERFACE,
            "Repeatedly resets every connection of one peer.",
            cluster -> cluster.capabilities().reset(),
            (cluster, choices) ->
                inject(
                    new Reset(),
                    Targets.draw(cluster, choices, List.of(Kind.LEADER, Kind.LEADER, Kind.ONE)),
                    networks(cluster))),
        new ContainerNemesis(
            "slow-network",
            Scope.INTERFACE,
            "Limits the bandwidth of some or all peers to between 16 and 128 kbit/s.",
            cluster -> cluster.capabilities().rate(),
            onSome(choices -> new Rate(16 << choices.nextInt(4)))),
        netem(
            "delay",
            "Delays some peers' packets by 20 to 300 ms, with jitter.",
            choices -> Netem.delay(20 + choices.nextInt(280))),
        netem("reorder", "Reorders some peers' packets.", choices -> Netem.REORDER),
        netem("duplicate", "Duplicates some peers' packets.", choices -> Netem.DUPLICATE),
        netem("corrupt", "Flips bits in some peers' packets.", choices -> Netem.CORRUPT));
  }

  private static Nemesis netem(
      String name, String description, Function<RandomGenerator, PacketFault> fault) {
    return new ContainerNemesis(
        name,
        Scope.INTERFACE,
        description,
        cluster -> cluster.capabilities().delay(),
        onSome(fault));
  }

  private static ContainerNemesis.Attack onSome(Function<RandomGenerator, PacketFault> fault) {
    return (cluster, choices) ->
        inject(fault.apply(choices), some(cluster, choices), networks(cluster));
  }

  private static Targets some(ContainerCluster cluster, RandomGenerator choices)
      throws InterruptedException {
    return Targets.draw(cluster, choices, List.of(Kind.LEADER, Kind.ONE, Kind.MINORITY, Kind.ALL));
  }

  private static IntFunction<Network> networks(ContainerCluster cluster) {
    return peer -> cluster.containers(peer)::inNetwork;
  }

  static Made inject(PacketFault fault, Targets targets, IntFunction<Network> networks)
      throws IOException, InterruptedException {
    return new Made(
        fault.describe(targets.describe()),
        () -> awaitEffect(fault, targets, networks),
        PeerAction.injectAll(
            targets.peers(),
            peer -> fault.inject(networks.apply(peer)),
            peer -> fault.heal(networks.apply(peer))));
  }

  /** One peer's traffic suffices, because a service may leave the others idle. */
  private static String awaitEffect(
      PacketFault fault, Targets targets, IntFunction<Network> networks)
      throws NemesisException, IOException, InterruptedException {
    long deadline = System.nanoTime() + SEEN_MILLIS_MAX * 1_000_000;
    while (true) {
      List<String> seen = new ArrayList<>();
      long total = 0;
      for (int peer : targets.peers()) {
        Effect effect = fault.effect(networks.apply(peer));
        total += effect.count();
        seen.add(effect.what() + " at peer " + peer + ": " + effect.count());
      }
      if (total > 0) {
        return String.join("; ", seen);
      }
      if (System.nanoTime() - deadline > 0) {
        throw new NemesisException("it had no effect; " + String.join("; ", seen));
      }
      DockerEngine.rest();
    }
  }

  record Loss(double share) implements PacketFault {
    @Override
    public String describe(String peers) {
      return "drops " + Math.round(share * 100) + " % of the packets to " + peers;
    }

    @Override
    public void inject(Network network) throws IOException, InterruptedException {
      network.run(
          String.format(
              Locale.ROOT,
              "iptables -w -A %s -m statistic --mode random --probability %.3f -j DROP",
              ContainerLinks.LOSS,
              share));
    }

    @Override
    public Effect effect(Network network) throws IOException, InterruptedException {
      String rules = network.run(new PacketFilter("iptables", ContainerLinks.LOSS).list());
      return new Effect(PacketFilter.dropped(rules), "packets dropped");
    }

    @Override
    public void heal(Network network) throws IOException, InterruptedException {
      network.run("iptables -w -F " + ContainerLinks.LOSS);
    }
  }

  /** Kills all connections that reach the peer's network from outside, twice a second. */
  record Reset() implements PacketFault {
    private static final ShellLoop LOOP = new ShellLoop("/run/reset");

    @Override
    public String describe(String peers) {
      return "breaks all connections of " + peers + " twice a second";
    }

    @Override
    public void inject(Network network) throws IOException, InterruptedException {
      network.run(
          ": >/run/killed; " + LOOP.start("ss -HtnK state established >>/run/killed; sleep 0.5"));
    }

    @Override
    public Effect effect(Network network) throws IOException, InterruptedException {
      return new Effect(Long.parseLong(network.run("wc -l </run/killed")), "connections broken");
    }

    @Override
    public void heal(Network network) throws IOException, InterruptedException {
      network.run(LOOP.stop());
    }
  }

  record Rate(int kilobits) implements PacketFault {
    private static final Qdisc QDISC = new Qdisc("tbf");

    @Override
    public String describe(String peers) {
      return "limits the bandwidth of " + peers + " to " + kilobits + " kbit/s";
    }

    @Override
    public void inject(Network network) throws IOException, InterruptedException {
      QDISC.install(network, "rate " + kilobits + "kbit burst 1600 latency 400ms");
    }

    @Override
    public Effect effect(Network network) throws IOException, InterruptedException {
      return QDISC.effect(network).orElseThrow(() -> new IOException("the link is not shaped"));
    }

    @Override
    public void heal(Network network) throws IOException, InterruptedException {
      QDISC.remove(network);
    }
  }
}
