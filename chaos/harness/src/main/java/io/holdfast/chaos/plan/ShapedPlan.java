package io.holdfast.chaos.plan;

import io.holdfast.chaos.nemesis.Shape;
import io.holdfast.chaos.plan.FaultPlan.Planned;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.DoubleStream;

/**
 * Draws the faults of one lane with their shapes. A round has a spaced fault of each kind, and each
 * other shape. The first round is always complete, further ones use the time that is left, and the
 * rest of the time becomes gaps.
 *
 * <p>These rules hold for a run with shapes:
 *
 * <ul>
 *   <li>Each fault, except the second of a pair, waits until the cluster has recovered.
 *   <li>With {@code --overlap} and {@code --shapes}, only the first schedule has shapes.
 *   <li>{@code new-leader} and {@code all-peers} need two peers. If no new leader is known, as
 *       without the probe {@code leader}, the second fault hits any other peer, and the report
 *       calls that {@code other-peer}.
 *   <li>A kill or pause of several peers hits them at the same time in a pair and under {@code
 *       all-peers}. So do {@code kill-all} and {@code pause-all}, except with {@code spaced} alone.
 *       Otherwise the peers are hit one after the other.
 *   <li>In a pair, a fault such as {@code kill-majority} or {@code pause-all} hits its usual number
 *       of peers, so it never begins a {@code new-leader} pair.
 *   <li>On existing machines, a kill gets {@code all-peers} only if the run has the fault {@code
 *       kill-all}, or if {@code --shapes} selects that shape.
 *   <li>A short fault is extended by up to 2 s until its effect is seen. If it is not, the fault
 *       does not count, and is no failure.
 * </ul>
 */
public final class ShapedPlan {
  /** The time that an election may take, which the first fault of such a pair awaits. */
  public static final long ELECTION_MILLIS = 3_000;

  private static final long BRIEF_MILLIS_MAX = 1_000;

  /** Brief faults and those of all peers take little time, so a round has one for several kinds. */
  private static final int SHORT_PER_ROUND = 3;

  /** The mean gap in a full plan, and the least one in any, as parts of the interval. */
  private static final double GAP = 0.2;

  private static final double GAP_MIN = 0.05;

  /** The longest gap is at most this many times the shortest. */
  private static final double GAP_SPREAD = 100;

  /**
   * What a plan is drawn from.
   *
   * @param kinds the names of all faults
   * @param shapeable those that take shapes; not empty. The others are always spaced
   * @param shapes for each shape, the kinds that may begin it; neither they nor the map are empty
   * @param electionMillis what to set aside for the election within a {@code new-leader} pair
   */
  public record Terms(
      List<String> kinds,
      List<String> shapeable,
      Map<Shape, List<String>> shapes,
      long wholeMillis,
      long everyMillis,
      long ttlMillis,
      long electionMillis) {}

  /**
   * A fault or a pair, with times from its own start.
   *
   * @param millis the time that it takes
   */
  private record Series(List<Planned> faults, long millis) {}

  private final Terms terms;
  private final SplittableRandom random;

  /** For each shape, the kinds that it has not had since it had all. */
  private final Map<Shape, List<String>> bags = new EnumMap<>(Shape.class);

  /** For each further round, the number of faults before it. */
  private final List<Integer> roundStarts = new ArrayList<>();

  private ShapedPlan(Terms terms, long seed) {
    this.terms = terms;
    this.random = new SplittableRandom(seed);
  }

  /**
   * The time that a plan gives up for scenes of this length. It is more, because a gap costs the
   * run nothing while the cluster recovers.
   */
  public static long plannedFor(long scenesMillis) {
    return scenesMillis * 3 / 2;
  }

  public static Draft draw(Terms terms, long fromMillis, long seed) {
    ShapedPlan plan = new ShapedPlan(terms, seed);
    List<Planned> faults = plan.place(plan.fill(), fromMillis);
    return new Draft(
        new FaultPlan(faults),
        plan.roundStarts.stream()
            .filter(at -> at < faults.size())
            .map(at -> faults.get(at).atMillis())
            .toList());
  }

  private List<Series> fill() {
    List<Series> all = round();
    while (!kindsOf(all).containsAll(terms.kinds())) {
      all.addAll(round());
    }
    long gap = (long) Math.ceil(GAP * terms.everyMillis());
    long used = all.stream().mapToLong(it -> it.millis() + gap).sum();
    boolean isFull = false;
    while (!isFull) {
      roundStarts.add(kindsOf(all).size());
      for (Series next : round()) {
        if (used + next.millis() + gap <= terms.wholeMillis()) {
          all.add(next);
          used += next.millis() + gap;
        } else {
          isFull = true;
        }
      }
    }
    return all;
  }

  private static List<String> kindsOf(List<Series> all) {
    return all.stream().flatMap(it -> it.faults().stream()).map(Planned::nemesis).toList();
  }

  private List<Series> round() {
    List<Series> round = new ArrayList<>();
    for (String kind : terms.kinds()) {
      if (terms.shapes().containsKey(Shape.SPACED) || !terms.shapeable().contains(kind)) {
        long slot = Math.min(terms.everyMillis(), terms.wholeMillis() / terms.kinds().size());
        round.add(
            single(kind, Shape.SPACED, FaultPlan.spacedMillis(random, slot, terms.everyMillis())));
      }
    }
    for (Shape shape : EnumSet.copyOf(terms.shapes().keySet())) {
      for (int count = count(shape); count > 0; count--) {
        round.add(series(shape));
      }
    }
    List<Series> shuffled = new ArrayList<>();
    while (!round.isEmpty()) {
      shuffled.add(round.remove(random.nextInt(round.size())));
    }
    return shuffled;
  }

  private int count(Shape shape) {
    return switch (shape) {
      case SPACED -> 0;
      case BRIEF, ALL_PEERS -> Math.min(SHORT_PER_ROUND, kindsFor(shape).size());
      case LONG, SAME_PEER, NEW_LEADER -> 1;
    };
  }

  private Series series(Shape shape) {
    String kind = nextKind(shape);
    return switch (shape) {
      case SPACED -> throw new IllegalArgumentException("a spaced fault has its own kind");
      case BRIEF -> single(kind, shape, Math.round(logUniform(BRIEF_MILLIS_MAX)));
      case LONG -> single(kind, shape, (long) (terms.ttlMillis() * random.nextDouble(2, 3)));
      case ALL_PEERS -> single(kind, shape, anyMillis());
      case SAME_PEER, NEW_LEADER -> pair(kind, shape);
    };
  }

  private List<String> kindsFor(Shape shape) {
    return terms.shapes().getOrDefault(shape, List.of());
  }

  private String nextKind(Shape shape) {
    List<String> bag = bags.computeIfAbsent(shape, any -> new ArrayList<>());
    if (bag.isEmpty()) {
      bag.addAll(kindsFor(shape));
    }
    return bag.remove(random.nextInt(bag.size()));
  }

  private Series single(String kind, Shape shape, long millis) {
    Planned fault =
        new Planned(kind, 0, Math.max(1, millis), random.nextLong(), 0, shape, false, false);
    return new Series(List.of(fault), fault.endMillis());
  }

  private Series pair(String kind, Shape shape) {
    Planned first = single(kind, shape, anyMillis()).faults().get(0);
    String next = terms.shapeable().get(random.nextInt(terms.shapeable().size()));
    Planned second =
        new Planned(
            next,
            first.endMillis() + anyMillis(),
            anyMillis(),
            random.nextLong(),
            0,
            shape,
            true,
            false);
    long election = shape == Shape.NEW_LEADER ? terms.electionMillis() : 0;
    return new Series(List.of(first, second), second.endMillis() + election);
  }

  /** Up to a TTL. Half are even in their logarithm, since few even draws would be milliseconds. */
  private long anyMillis() {
    long most = Math.max(2, Math.min(terms.ttlMillis(), terms.everyMillis() / 2));
    return random.nextBoolean()
        ? Math.round(logUniform((double) most))
        : random.nextLong(1, most + 1);
  }

  private double logUniform(double most) {
    return StrictMath.pow(most, random.nextDouble());
  }

  /** Each series has a gap before it, and the last one after it too. */
  private List<Planned> place(List<Series> all, long fromMillis) {
    double[] weights =
        DoubleStream.generate(() -> logUniform(GAP_SPREAD)).limit(all.size() + 1L).toArray();
    double free =
        Math.max(
            (double) (terms.wholeMillis() - all.stream().mapToLong(Series::millis).sum()),
            weights.length * GAP_MIN * Math.min(terms.everyMillis(), terms.wholeMillis()));
    double millisPerWeight = free / DoubleStream.of(weights).sum();
    List<Planned> planned = new ArrayList<>();
    long at = fromMillis;
    for (int next = 0; next < all.size(); next++) {
      at += (long) (weights[next] * millisPerWeight);
      for (Planned fault : all.get(next).faults()) {
        planned.add(fault.at(at + fault.atMillis()));
      }
      at += all.get(next).millis();
    }
    return planned;
  }
}
