package io.holdfast.chaos.containers;

import io.holdfast.chaos.cluster.Links;
import io.holdfast.chaos.cluster.Links.Link;
import io.holdfast.chaos.cluster.PacketFilter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.testcontainers.containers.GenericContainer;

/**
 * Cuts by the packet filter of the receiving peer's network, which outlives the peer's process.
 * Each kind of fault has its own chain there, so that healing one leaves the others in place.
 */
final class ContainerLinks implements Links {
  /** Chain of the cuts between peers. */
  static final String CUTS = "CHAOS-CUT";

  /** Chain of packets that are lost at random. */
  static final String LOSS = "CHAOS-LOSS";

  /** Chain of a machine without power: nothing in, nothing out. */
  static final String POWER = "CHAOS-POWER";

  /** Chain that only counts the packets from each other peer. */
  private static final String SEEN = "CHAOS-SEEN";

  /** Chain of the fallback for netem. It comes last, because a queued packet skips the rest. */
  static final String SHAPE = "CHAOS-SHAPE";

  private final DockerEngine engine;
  private final Map<Integer, PeerContainers> containers;

  ContainerLinks(DockerEngine engine, Map<Integer, PeerContainers> containers) {
    this.engine = engine;
    this.containers = containers;
  }

  /** Makes the chains in a peer's network, given the addresses of all peers. */
  static void prepare(PacketFault.Network network, List<String> hosts)
      throws IOException, InterruptedException {
    List<String> commands = new ArrayList<>();
    for (String chain : List.of(CUTS, LOSS, POWER, SEEN, SHAPE)) {
      commands.add("iptables -w -N " + chain);
      commands.add("iptables -w -A INPUT ! -i lo -j " + chain);
    }
    hosts.forEach(host -> commands.add("iptables -w -A " + SEEN + " -s " + host + " -j RETURN"));
    commands.add("iptables -w -A OUTPUT ! -o lo -j " + POWER);
    network.run(String.join("\n", commands));
  }

  @Override
  public Optional<String> unsupportedWhy() {
    return Optional.empty();
  }

  @Override
  public void cut(Set<Link> oneWay) throws IOException, InterruptedException {
    PacketFilter filter = new PacketFilter("iptables", CUTS);
    for (Map.Entry<Integer, Set<Integer>> at : PacketFilter.sendersByReceiver(oneWay).entrySet()) {
      List<String> rules =
          at.getValue().stream().map(from -> filter.drop(peer(from).plan().address())).toList();
      peer(at.getKey()).inNetwork(String.join("\n", rules));
    }
  }

  @Override
  public void heal() throws IOException, InterruptedException {
    for (PeerContainers peer : containers.values()) {
      engine.must(peer.holder(), "iptables", "-w", "-F", CUTS);
    }
  }

  @Override
  public long lost(int peer) throws IOException, InterruptedException {
    return dropped(engine, peer(peer).holder(), CUTS);
  }

  @Override
  public Map<Link, Long> packets() throws IOException, InterruptedException {
    Map<Link, Long> packets = new HashMap<>();
    for (Map.Entry<Integer, PeerContainers> to : containers.entrySet()) {
      List<Long> counts =
          PacketFilter.packets(list(engine, to.getValue().holder(), SEEN), "RETURN");
      for (int from = 1; from <= counts.size(); from++) {
        if (from != to.getKey()) {
          packets.put(new Link(from, to.getKey()), counts.get(from - 1));
        }
      }
    }
    return packets;
  }

  private PeerContainers peer(int number) {
    return Objects.requireNonNull(containers.get(number), "no such peer");
  }

  /** Packets that the rules of a chain have dropped since they were made. */
  static long dropped(DockerEngine engine, GenericContainer<?> holder, String chain)
      throws IOException, InterruptedException {
    return PacketFilter.dropped(list(engine, holder, chain));
  }

  private static String list(DockerEngine engine, GenericContainer<?> holder, String chain)
      throws IOException, InterruptedException {
    return engine.must(holder, "sh", "-c", new PacketFilter("iptables", chain).list());
  }
}
