package io.holdfast.chaos.plan;

import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Shape;
import io.holdfast.chaos.plan.FaultPlan.Planned;
import java.time.Duration;
import java.util.ArrayList;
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

  /** One reason why a run has no scenes. */
  String NOT_PINNED = "the driver cannot stay at one peer";

  /**
   * Drawn from the run's seed.
   *
   * @param overlap the most faults that are active at once
   * @param shapes empty for the default: every shape that fits into the run
   * @param scenes the part of the time limit that is set aside for scenes without traffic; empty
   *     for the default
   */
  record Drawn(int overlap, Set<Shape> shapes, Optional<Duration> scenes) implements Schedule {
    /** A default run needs this many intervals for other shapes than spaced. */
    private static final int INTERVALS_MIN = 3;

    private static final int LIMITS_PER_SCENES = 6;
    private static final long SCENES_MILLIS_MAX = 20_000;

    /** The faults after which a former leader serves at once. */
    private static final List<String> SCENE_FAULTS = List.of("partition", "pause");

    /** With the default shapes. */
    public Drawn(int overlap) {
      this(overlap, Set.of(), Optional.empty());
    }

    /** Checks the range. */
    public Drawn {
      if (overlap < 1 || overlap > FaultPlan.LANES_MAX) {
        throw new IllegalArgumentException(
            "overlap must be from 1 to " + FaultPlan.LANES_MAX + "; it is " + overlap);
      }
      if (scenes.filter(Duration::isNegative).isPresent()) {
        throw new IllegalArgumentException("scenes must not be negative; it is " + scenes.get());
      }
      shapes = Set.copyOf(shapes);
    }

    /**
     * Draws the plan of a run. Only the first lane gets shapes.
     *
     * @param fromMillis the start of the time for faults, which ends with the run's time limit
     */
    Draft draft(List<Nemesis> nemeses, RunSettings run, long fromMillis) {
      List<String> shapeable =
          nemeses.stream().filter(Nemesis::takesShapes).map(Nemesis::name).toList();
      Draft draft = withinLimit(nemeses, shapeable, run, fromMillis);
      return shapes.isEmpty() || shapes.contains(Shape.LONG)
          ? draft.plus(Outlasting.after(draft.plan(), shapeable, run))
          : draft;
    }

    /**
     * A user's hosts get no series by default, but one scene with the two faults if both are named.
     * It gets the time of a series of pauses.
     */
    private List<Planned> oneScene(List<String> shapeable, RunSettings run, long fromMillis) {
      long limit = run.timeLimit().toMillis();
      long lasts = Math.min(limit / LIMITS_PER_SCENES, SCENES_MILLIS_MAX) / 3;
      boolean isDue =
          run.isOnHosts()
              && scenes.isEmpty()
              && hasDefaultShapes(run, limit - fromMillis)
              && shapeable.containsAll(SCENE_FAULTS)
              && run.system().reportsRoles()
              && noScenesWhy(shapeable, run).isEmpty();
      return isDue
          ? List.of(new Planned("pause", limit - lasts, lasts, run.seed(), 0, null, false, true))
          : List.of();
    }

    private Draft withinLimit(
        List<Nemesis> nemeses, List<String> shapeable, RunSettings run, long fromMillis) {
      List<String> kinds = nemeses.stream().map(Nemesis::name).toList();
      List<Planned> series = scenes(shapeable, run, fromMillis);
      List<Planned> quiet = series.isEmpty() ? oneScene(shapeable, run, fromMillis) : series;
      long quietMillis = quiet.stream().mapToLong(Planned::lastsMillis).sum();
      long limit = run.timeLimit().toMillis() - ShapedPlan.plannedFor(quietMillis);
      long every = run.every().toMillis();
      FaultPlan spaced = FaultPlan.draw(kinds, fromMillis, limit, every, run.seed(), overlap);
      Map<Shape, List<String>> possible = new EnumMap<>(Shape.class);
      for (Shape shape : possible(run, run.timeLimit().toMillis() - fromMillis)) {
        List<String> firsts =
            nemeses.stream().filter(it -> mayBegin(it, shape, nemeses)).map(Nemesis::name).toList();
        if (!firsts.isEmpty()) {
          possible.put(shape, firsts);
        }
      }
      if (kinds.isEmpty()) {
        return new Draft(spaced, List.of());
      }
      if (Set.of(Shape.SPACED).containsAll(possible.keySet())) {
        List<Planned> lane = spaced.lanes().get(0);
        List<Long> rounds =
            Stream.iterate(kinds.size(), at -> at < lane.size(), at -> at + kinds.size())
                .map(at -> lane.get(at).atMillis())
                .toList();
        return new Draft(spaced, rounds).plus(quiet);
      }
      long ttl = run.load().sessionTtl().toMillis();
      long election = series.isEmpty() ? ShapedPlan.ELECTION_MILLIS : 0;
      ShapedPlan.Terms terms =
          new ShapedPlan.Terms(
              kinds, shapeable, possible, limit - fromMillis, every, ttl, election);
      return ShapedPlan.draw(terms, fromMillis, run.seed())
          .plus(spaced.faults().stream().filter(it -> it.lane() > 0).toList())
          .plus(quiet);
    }

    /** The end of the time limit, divided among the faults that suit scenes. */
    private List<Planned> scenes(List<String> shapeable, RunSettings run, long fromMillis) {
      long limit = run.timeLimit().toMillis();
      boolean isDefault = hasDefaultShapes(run, limit - fromMillis) && !run.isOnHosts();
      long byDefault = isDefault ? Math.min(limit / LIMITS_PER_SCENES, SCENES_MILLIS_MAX) : 0;
      long millis = Math.min(scenes.map(Duration::toMillis).orElse(byDefault), limit / 2);
      List<String> kinds = SCENE_FAULTS.stream().filter(shapeable::contains).toList();
      List<Planned> planned = new ArrayList<>();
      if (millis >= kinds.size() && noScenesWhy(shapeable, run).isEmpty()) {
        long at = limit - millis;
        for (String kind : kinds) {
          // A partition shows more than a pause, so it gets two thirds.
          long lasts = planned.size() + 1 < kinds.size() ? millis * 2 / 3 : limit - at;
          planned.add(new Planned(kind, at, lasts, run.seed() + at, 0, null, false, true));
          at += lasts;
        }
      }
      return planned;
    }

    private static Optional<String> noScenesWhy(List<String> kinds, RunSettings run) {
      if (SCENE_FAULTS.stream().noneMatch(kinds::contains)) {
        return Optional.of("they need the fault " + String.join(" or ", SCENE_FAULTS));
      } else if (run.peers() < 2 || !run.system().electsLeaders()) {
        return Optional.of("no peer can take over from the leader");
      }
      return run.driver().staysAtOnePeer() ? Optional.empty() : Optional.of(NOT_PINNED);
    }

    /** Says so if the user has asked for scenes that the run cannot have. */
    Optional<String> scenesNotice(List<Nemesis> nemeses, RunSettings run) {
      Optional<Duration> asked = scenes.filter(it -> !it.isZero());
      return asked
          .flatMap(any -> noScenesWhy(nemeses.stream().map(Nemesis::name).toList(), run))
          .map(why -> "no scenes without traffic: " + why)
          .or(
              () ->
                  asked
                      .filter(it -> it.toMillis() > run.timeLimit().toMillis() / 2)
                      .map(it -> "the scenes without traffic get only half of the time limit"));
    }

    private boolean hasDefaultShapes(RunSettings run, long wholeMillis) {
      return shapes.isEmpty()
          && overlap == 1
          && wholeMillis / INTERVALS_MIN >= run.every().toMillis();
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
     * Says so if the {@linkplain #draft plan} lacks faults of all peers that a user could request.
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
      if (hasDefaultShapes(run, wholeMillis)) {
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
