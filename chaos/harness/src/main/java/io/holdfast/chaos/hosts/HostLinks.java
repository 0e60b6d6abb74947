package io.holdfast.chaos.hosts;

import io.holdfast.chaos.cluster.Links;
import io.holdfast.chaos.cluster.PacketFilter;
import io.holdfast.chaos.hosts.Guards.Guard;
import io.holdfast.chaos.hosts.Inventory.Host;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;

/**
 * Cuts by the hosts' packet filters. Only the peers' own ports are blocked, so the control
 * connection survives on whatever route it takes, and so do the hosts' other services.
 */
final class HostLinks implements Links {
  private record Cut(int peer, PacketFilter filter, Guard guard) {}

  private final Inventory inventory;
  private final IntFunction<Shell> shells;
  private final Guards guards;
  private final List<Cut> cuts = new CopyOnWriteArrayList<>();
  private volatile boolean checked;

  HostLinks(Inventory inventory, IntFunction<Shell> shells, Guards guards) {
    this.inventory = inventory;
    this.shells = shells;
    this.guards = guards;
  }

  static PacketFilter filter(Inventory inventory, String id) {
    boolean v6 = inventory.host(1).address().contains(":");
    return new PacketFilter(v6 ? "ip6tables" : "iptables", "HOLDFAST-CHAOS-" + id);
  }

  /** The rules that keep a peer from hearing the senders other than itself. */
  static List<String> rules(
      Inventory inventory, PacketFilter filter, int peer, Collection<Integer> senders) {
    return senders.stream()
        .filter(sender -> sender != peer)
        .map(inventory::host)
        .map(Host::address)
        .flatMap(source -> inventory.peerPorts().stream().map(port -> filter.drop(source, port)))
        .flatMap(List::stream)
        .toList();
  }

  /** Checks that every host accepts the rules, without dropping a packet. */
  void check(List<Integer> peers) throws IOException, InterruptedException {
    for (int peer : peers) {
      String id = Guards.newId();
      PacketFilter filter = filter(inventory, id);
      Shell shell = shells.apply(peer);
      Guard trial =
          guards.begin(
              shell,
              id,
              "the check for partitions, which need root and " + filter.program() + ",",
              Scripts.rehearseCut(filter, rules(inventory, filter, peer, peers)));
      trial.end();
      for (int port : inventory.peerPorts()) {
        if (trial.output().lines().anyMatch(line -> line.matches("SSH_CONNECTION=.* " + port))) {
          throw new IOException(
              "the field 'peerPorts' has %d, the SSH port of %s".formatted(port, shell.where()));
        }
      }
    }
    checked = true;
  }

  @Override
  public Optional<String> unsupportedWhy() {
    return checked ? Optional.empty() : Optional.of("no partition was named for this run");
  }

  @Override
  public void cut(Set<Link> oneWay) throws IOException, InterruptedException {
    try {
      for (Map.Entry<Integer, Set<Integer>> at :
          PacketFilter.sendersByReceiver(oneWay).entrySet()) {
        int peer = at.getKey();
        String id = Guards.newId();
        PacketFilter filter = filter(inventory, id);
        Scripts.Fault fault = Scripts.cut(filter, rules(inventory, filter, peer, at.getValue()));
        cuts.add(
            new Cut(peer, filter, guards.begin(shells.apply(peer), id, "the partition", fault)));
      }
    } catch (IOException e) {
      for (Cut cut : List.copyOf(cuts)) {
        cut.guard().abandon(e);
        cuts.remove(cut);
      }
      throw e;
    }
  }

  /** One host's failure does not keep the others cut, and the next call retries it. */
  @Override
  public void heal() throws IOException, InterruptedException {
    IOException first = null;
    for (Cut cut : List.copyOf(cuts)) {
      try {
        cut.guard().end();
      } catch (IOException e) {
        first = first == null ? e : first;
      }
      if (cut.guard().isUndone()) {
        cuts.remove(cut);
      }
    }
    if (first != null) {
      throw first;
    }
  }

  @Override
  public long lost(int peer) throws IOException, InterruptedException {
    long lost = 0;
    for (Cut cut : List.copyOf(cuts)) {
      if (cut.peer() == peer) {
        String script = Scripts.dropped(cut.filter());
        lost += PacketFilter.dropped(shells.apply(peer).run("counting dropped packets", script));
      }
    }
    return lost;
  }
}
