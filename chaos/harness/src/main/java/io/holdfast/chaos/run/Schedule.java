package io.holdfast.chaos.run;

import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Shape;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Where the faults of a run come from. */
public sealed interface Schedule {
  /** Drawn from the run's seed, one fault at a time. */
  Schedule DEFAULT = new Drawn(1);

  /**
   * Drawn from the run's seed.
   *
   * @param overlap the most faults that are active at once
   * @param shapes empty for the default: every shape that fits into the run
   */
  record Drawn(int overlap, Set<Shape> shapes) implements Schedule {
    /** A default run needs this many intervals for other shapes than spaced. */
    private static final int INTERVALS_MIN = 3;

    /** With the default shapes. */
    public Drawn(int overlap) {
      this(overlap, Set.of());
    }

    /** Checks the range. */
    public Drawn {
      if (overlap < 1 || overlap > FaultPlan.LANES_MAX) {
        throw new IllegalArgumentException(
            "overlap must be from 1 to " + FaultPlan.LANES_MAX + "; it is " + overlap);
      }
      shapes = Set.copyOf(shapes);
    }

    /**
     * Draws the plan of a run. Only the first lane gets shapes.
     *
     * @param fromMillis the start of the time for faults, which ends with the run's time limit
     */
    FaultPlan plan(List<Nemesis> nemeses, RunSettings run, long fromMillis) {
      List<String> kinds = nemeses.stream().map(Nemesis::name).toList();
      List<String> shapeable =
          nemeses.stream().filter(Nemesis::takesShapes).map(Nemesis::name).toList();
      long limit = run.timeLimit().toMillis();
      long every = run.every().toMillis();
      FaultPlan spaced = FaultPlan.draw(kinds, fromMillis, limit, every, run.seed(), overlap);
      Map<Shape, List<String>> possible = new EnumMap<>(Shape.class);
      for (Shape shape : possible(run, limit - fromMillis)) {
        List<String> firsts =
            nemeses.stream().filter(it -> mayBegin(it, shape, nemeses)).map(Nemesis::name).toList();
        if (!firsts.isEmpty()) {
          possible.put(shape, firsts);
        }
      }
      if (Set.of(Shape.SPACED).containsAll(possible.keySet())) {
        return spaced;
      }
      long ttl = run.load().sessionTtl().toMillis();
      ShapedPlan.Terms terms =
          new ShapedPlan.Terms(kinds, shapeable, possible, limit - fromMillis, every, ttl);
      return new FaultPlan(
          Stream.concat(
                  ShapedPlan.draw(terms, fromMillis, run.seed()).stream(),
                  spaced.faults().stream().filter(it -> it.lane() > 0))
              .toList());
    }

    private boolean mayBegin(Nemesis nemesis, Shape shape, List<Nemesis> all) {
      return nemesis.takesShapes()
          && !(shape == Shape.NEW_LEADER && nemesis.alwaysHitsMajority())
          && !(shape == Shape.ALL_PEERS && isDeniedAllPeers(nemesis, all));
    }

    private boolean isDeniedAllPeers(Nemesis nemesis, List<Nemesis> all) {
      return nemesis.hitsAllOnlyOnRequest()
          && !shapes.contains(Shape.ALL_PEERS)
          && all.stream().noneMatch(it -> it.hitsAllOnlyOnRequest() && it.alwaysHitsAll());
    }

    /**
     * Says so if the {@linkplain #plan plan} lacks faults of all peers that a user could request.
     */
    Optional<String> notice(List<Nemesis> nemeses, RunSettings run, long fromMillis) {
      return possible(run, run.timeLimit().toMillis() - fromMillis).contains(Shape.ALL_PEERS)
              && nemeses.stream().anyMatch(it -> isDeniedAllPeers(it, nemeses))
          ? Optional.of(
              "no kill will hit all hosts, unless you add the fault kill-all or --shapes all")
          : Optional.empty();
    }

    private Set<Shape> possible(RunSettings run, long wholeMillis) {
      Set<Shape> possible = EnumSet.noneOf(Shape.class);
      possible.addAll(shapes);
      if (shapes.isEmpty()
          && overlap == 1
          && wholeMillis / INTERVALS_MIN >= run.every().toMillis()) {
        possible.addAll(List.of(Shape.values()));
        if (run.load().sessionTtl().toMillis() > wholeMillis / 4) {
          possible.remove(Shape.LONG);
        }
      }
      if (run.peers() < 2) {
        possible.remove(Shape.ALL_PEERS);
      }
      if (run.peers() < 2 || !run.system().electsLeaders()) {
        possible.remove(Shape.NEW_LEADER);
      }
      return possible;
    }
  }

  /**
   * The plan of an earlier run.
   *
   * @param plan its faults, all of which are injected
   */
  record Replayed(FaultPlan plan) implements Schedule {}
}
