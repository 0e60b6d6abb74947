package io.holdfast.chaos.nemesis;

import io.holdfast.chaos.cluster.Links.Link;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Which links are cut.
 *
 * @param description for example {@code cut peer 2 (the leader) off}
 * @param cuts one-way links
 */
public record Partition(String description, Set<Link> cuts) {
  /** Copies the set. */
  public Partition {
    cuts = Set.copyOf(cuts);
  }

  /** Nothing passes between the two sides. */
  public static Partition between(String description, List<Integer> side, List<Integer> other) {
    Set<Link> cuts = new LinkedHashSet<>();
    for (int one : side) {
      for (int two : other) {
        cuts.add(new Link(one, two));
        cuts.add(new Link(two, one));
      }
    }
    return new Partition(description, cuts);
  }

  /** Two halves; only the first peer of the order still reaches both. */
  public static Partition bridge(List<Integer> order) {
    int bridge = order.get(0);
    List<Integer> rest = order.subList(1, order.size());
    int half = rest.size() / 2;
    List<Integer> left = rest.subList(0, half);
    List<Integer> right = rest.subList(half, rest.size());
    return between(
        "cut peers " + left + " from peers " + right + ", both reach peer " + bridge, left, right);
  }

  /**
   * A ring of majorities: each peer reaches only its neighbours on a circle. So each reaches a
   * majority, and no two reach the same one.
   */
  public static Partition majoritiesRing(List<Integer> order) {
    int count = order.size();
    int reach = (count / 2 + 1) / 2;
    Set<Link> cuts = new LinkedHashSet<>();
    for (int i = 0; i < count; i++) {
      for (int j = 0; j < count; j++) {
        int distance = Math.min(Math.floorMod(i - j, count), Math.floorMod(j - i, count));
        if (distance > reach) {
          cuts.add(new Link(order.get(i), order.get(j)));
        }
      }
    }
    return new Partition(
        "cut links so that each of peers " + order + " sees a different majority", cuts);
  }

  /** All messages to one peer, or all messages from it, are lost. */
  public static Partition oneWay(int peer, String described, List<Integer> all, boolean inbound) {
    Set<Link> cuts = new LinkedHashSet<>();
    List<Integer> others = new ArrayList<>(all);
    others.remove(Integer.valueOf(peer));
    for (int other : others) {
      cuts.add(inbound ? new Link(other, peer) : new Link(peer, other));
    }
    String what = inbound ? "blocked inbound traffic of " : "blocked outbound traffic of ";
    return new Partition(what + described, cuts);
  }

  /** Whether some majority of the peers still reaches each other, both ways. */
  public boolean sparesMajorityOf(List<Integer> all) {
    for (int chosen = 0; chosen < 1 << all.size(); chosen++) {
      if (2 * Integer.bitCount(chosen) > all.size() && isWhole(chosen, all)) {
        return true;
      }
    }
    return false;
  }

  /** The peer that is cut from every other one, in some direction, if no further link is cut. */
  Optional<Integer> isolated(List<Integer> all) {
    return all.stream()
        .filter(peer -> cuts.stream().allMatch(cut -> touches(cut, peer)))
        .filter(
            peer ->
                all.stream().allMatch(other -> cuts.stream().anyMatch(cut -> touches(cut, other))))
        .findFirst();
  }

  private static boolean touches(Link cut, int peer) {
    return cut.from() == peer || cut.to() == peer;
  }

  private boolean isWhole(int chosen, List<Integer> all) {
    return cuts.stream()
        .noneMatch(
            cut ->
                isChosen(chosen, all.indexOf(cut.from()))
                    && isChosen(chosen, all.indexOf(cut.to())));
  }

  private static boolean isChosen(int chosen, int at) {
    return (chosen >> at & 1) == 1;
  }
}
