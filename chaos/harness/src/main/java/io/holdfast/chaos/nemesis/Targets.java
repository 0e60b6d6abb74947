package io.holdfast.chaos.nemesis;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * The peers that a fault hits.
 *
 * @param kind how they were chosen
 * @param peers their numbers, ascending
 * @param leader the leader at that moment, or 0 if none was known
 */
public record Targets(Kind kind, List<Integer> peers, int leader) {
  /** Ways to choose. */
  public enum Kind {
    /** Any one peer. */
    ONE,
    /** The leader, or any peer if no leader is known. */
    LEADER,
    /** As many as the cluster can do without. */
    MINORITY,
    /** As many as it cannot do without. */
    MAJORITY,
    /** Every peer. */
    ALL;

    /** Whether the other peers are too few to elect a leader. */
    public boolean isMajority() {
      return this == MAJORITY || this == ALL;
    }
  }

  /** Copies the list. */
  public Targets {
    peers = List.copyOf(peers);
  }

  /**
   * Draws one of the kinds, then the peers, unless the schedule has aimed the fault. Peers that
   * another fault has reserved are passed over; if too few remain, this waits for them.
   */
  public static Targets draw(ClusterUnderTest cluster, RandomGenerator choices, List<Kind> kinds)
      throws InterruptedException {
    Kind kind = kinds.get(choices.nextInt(kinds.size()));
    List<Integer> shuffled = shuffled(cluster.peers(), choices);
    Optional<Aim> aim = Aim.of(choices);
    // Asking the peers takes too long for a fault that is timed to meet a recovery.
    Optional<Integer> leader =
        aim.isPresent() ? aim.map(Aim::leader).filter(it -> it > 0) : cluster.leader();
    if (aim.isPresent()) {
      shuffled.removeAll(aim.get().peers());
      shuffled.addAll(0, aim.get().peers());
      kind = aim.get().isAll() ? Kind.ALL : kind.isMajority() ? kind : Kind.ONE;
    }
    int count = cluster.peers().size();
    int wanted =
        switch (kind) {
          case ONE, LEADER -> 1;
          case MINORITY -> Math.max(1, (count - 1) / 2);
          case MAJORITY -> count / 2 + 1;
          case ALL -> count;
        };
    if (kind == Kind.LEADER && leader.isPresent()) {
      shuffled.remove(leader.get());
      shuffled.add(0, leader.get());
    }
    List<Integer> chosen =
        choices instanceof Reservations.Reservation reservation
            ? reservation.select(shuffled, wanted)
            : shuffled.subList(0, wanted);
    return new Targets(kind, chosen.stream().sorted().toList(), leader.orElse(0));
  }

  /**
   * Says which servers the fault with these choices {@linkplain Nemesis#mayEndServers may end} from
   * now on. Otherwise those are the peers that it has {@linkplain Scope#reservesTargets reserved},
   * or all if it has reserved none.
   */
  public static void endanger(RandomGenerator choices, List<Integer> peers) {
    if (choices instanceof Reservations.Reservation reservation) {
      reservation.endanger(peers);
    }
  }

  /** Whether the other peers are a majority. */
  public boolean spareMajorityOf(ClusterUnderTest cluster) {
    return 2 * peers.size() < cluster.peers().size();
  }

  /** The peers in a drawn order. */
  public static List<Integer> shuffled(List<Integer> peers, RandomGenerator choices) {
    List<Integer> order = new ArrayList<>(peers);
    for (int i = order.size() - 1; i > 0; i--) {
      int other = choices.nextInt(i + 1);
      Integer kept = order.get(i);
      order.set(i, order.get(other));
      order.set(other, kept);
    }
    return order;
  }

  /** For example {@code peer 2 (the leader)} or {@code peers 1, 3 (a majority)}. */
  public String describe() {
    String numbers =
        (peers.size() == 1 ? "peer " : "peers ")
            + peers.stream().map(String::valueOf).collect(Collectors.joining(", "));
    if (peers.size() == 1) {
      return peers.contains(leader) ? numbers + " (the leader)" : numbers;
    }
    String word = kind.name().toLowerCase(Locale.ROOT);
    String chosen = kind == Kind.ALL ? "all" : "a " + word;
    String besides = peers.contains(leader) && kind != Kind.ALL ? ", including the leader" : "";
    return numbers + " (" + chosen + besides + ")";
  }
}
