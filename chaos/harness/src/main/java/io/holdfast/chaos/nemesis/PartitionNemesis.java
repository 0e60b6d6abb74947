package io.holdfast.chaos.nemesis;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.Links;
import io.holdfast.chaos.nemesis.Targets.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * Links cut between peers.
 *
 * @param bothWays whether a cut link is cut in both directions
 */
record PartitionNemesis(String name, String description, boolean bothWays) implements Nemesis {
  private static final long READY_MILLIS_MAX = 10_000;

  @Override
  public Optional<String> unsupportedWhy(ClusterUnderTest cluster) {
    if (cluster.peers().size() < 2) {
      return Optional.of("one peer has no links to cut; use client-partition or poweroff");
    }
    Optional<String> why = cluster.links().unsupportedWhy();
    return why.isEmpty() && PeerTraffic.isAbsent(cluster.links())
        ? Optional.of("the peers never sent each other a packet; use client-split")
        : why;
  }

  @Override
  public boolean canAffect(ClusterUnderTest cluster) {
    return cluster.peers().size() > 1
        && (cluster.links().unsupportedWhy().isPresent() || !PeerTraffic.isAbsent(cluster.links()));
  }

  @Override
  public Scope scope() {
    return Scope.LINKS;
  }

  @Override
  public boolean takesShapes() {
    return true;
  }

  @Override
  public Injection inject(ClusterUnderTest cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    Optional<Aim> aim = Aim.of(choices);
    if (aim.isEmpty()
        && !(choices instanceof Reservations.Reservation shared && shared.isOverlapping())) {
      for (int peer : cluster.peers()) {
        // A peer that is still starting after the last fault sends nothing that could be lost.
        boolean unused = Readiness.await(cluster, peer, READY_MILLIS_MAX);
      }
    }
    Partition partition;
    if (aim.filter(Aim::isAll).isPresent()) {
      partition = separate(Targets.shuffled(cluster.peers(), choices));
    } else if (!bothWays) {
      partition = drawOneWay(cluster, choices);
    } else if (aim.isPresent()) {
      partition = isolate(Targets.draw(cluster, choices, List.of(Kind.ONE)), cluster.peers());
    } else {
      partition = draw(cluster, choices);
    }
    Links links = cluster.links();
    links.cut(partition.cuts());
    Set<Integer> touched = new TreeSet<>();
    partition.cuts().forEach(cut -> touched.add(cut.to()));
    partition.cuts().forEach(cut -> touched.add(cut.from()));
    Made made =
        new Made(
            partition.description(),
            partition.sparesMajorityOf(cluster.peers()),
            () -> seenLost(links, touched),
            links::heal);
    Optional<Integer> isolated = partition.isolated(cluster.peers());
    return isolated.isPresent() ? new OnePeer(isolated.get(), made) : made;
  }

  /** No two peers can talk to each other. */
  private Partition separate(List<Integer> order) {
    Set<Links.Link> cuts = new HashSet<>();
    for (int at = 0; at < order.size(); at++) {
      for (int later : order.subList(at + 1, order.size())) {
        cuts.add(new Links.Link(order.get(at), later));
        if (bothWays) {
          cuts.add(new Links.Link(later, order.get(at)));
        }
      }
    }
    return new Partition(
        bothWays
            ? "cut every peer off"
            : "blocked the traffic from each of peers " + order + " to the later ones",
        cuts);
  }

  private String seenLost(Links links, Set<Integer> peers)
      throws NemesisException, IOException, InterruptedException {
    long lost = 0;
    boolean counted = false;
    for (int peer : peers) {
      long there = links.lost(peer);
      counted |= there >= 0;
      lost += Math.max(0, there);
    }
    if (counted && lost == 0) {
      throw new NemesisException(name + ": the links were cut, but no message was lost");
    }
    return counted ? lost + " messages were dropped by the partition" : "not counted here";
  }

  private static Partition draw(ClusterUnderTest cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    List<Integer> all = cluster.peers();
    Optional<Integer> leader = cluster.leader();
    List<Integer> order =
        leaderLast(
            Targets.shuffled(all, choices),
            leader.isPresent() ? leader : PeerTraffic.busiest(cluster.links()));
    int shapes = all.size() >= 5 ? 5 : Math.min(3, all.size());
    return switch (choices.nextInt(shapes)) {
      case 0 -> isolate(Targets.draw(cluster, choices, List.of(Kind.ONE)), all);
      case 1 -> isolate(Targets.draw(cluster, choices, List.of(Kind.LEADER)), all);
      case 2 -> {
        if (all.size() < 5) {
          yield Partition.bridge(order);
        }
        int half = all.size() / 2;
        List<Integer> left = order.subList(0, half);
        List<Integer> right = order.subList(half, order.size());
        yield Partition.between("cut peers " + left + " from peers " + right, left, right);
      }
      case 3 -> Partition.bridge(order);
      default -> Partition.majoritiesRing(order);
    };
  }

  /**
   * If the leader were the bridge, no message would be lost: followers do not talk to each other.
   */
  private static List<Integer> leaderLast(List<Integer> order, Optional<Integer> leader) {
    List<Integer> moved = new ArrayList<>(order);
    leader.ifPresent(
        peer -> {
          moved.remove(peer);
          moved.add(peer);
        });
    return moved;
  }

  private static Partition isolate(Targets targets, List<Integer> all) {
    List<Integer> others = new ArrayList<>(all);
    others.removeAll(targets.peers());
    return Partition.between("cut " + targets.describe() + " off", targets.peers(), others);
  }

  private static Partition drawOneWay(ClusterUnderTest cluster, RandomGenerator choices)
      throws InterruptedException {
    Targets targets = Targets.draw(cluster, choices, List.of(Kind.ONE, Kind.LEADER, Kind.LEADER));
    int peer = targets.peers().get(0);
    return Partition.oneWay(peer, targets.describe(), cluster.peers(), choices.nextBoolean());
  }
}
