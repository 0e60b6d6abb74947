package io.holdfast.chaos.run;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.PeerStatus;
import io.holdfast.chaos.history.StoredNames;
import io.holdfast.chaos.nemesis.Aim;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Shape;
import io.holdfast.chaos.nemesis.Targets;
import io.holdfast.chaos.plan.FaultPlan.Planned;
import io.holdfast.chaos.plan.ShapedPlan;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** Chooses the peers of the shapes that have an aim. */
final class Aims {
  /** A service that has no new leader by then may wait for the old one. */
  private static final long SUCCESSOR_MILLIS_MAX = 10_000;

  private static final long POLL_MILLIS = 20;

  private Aims() {}

  /**
   * The aim of a fault; empty if it chooses its peers itself.
   *
   * @param first the aim of the fault that it follows
   */
  static Optional<Aim> of(ClusterUnderTest cluster, Planned planned, Optional<Aim> first) {
    SplittableRandom random = new SplittableRandom(planned.seed()).split();
    List<Integer> order = Targets.shuffled(cluster.peers(), random);
    return switch (Objects.requireNonNullElse(planned.shape(), Shape.SPACED)) {
      case SPACED, BRIEF -> Optional.empty();
      case LONG ->
          planned.outlasts() ? Optional.of(one(order, cluster.leader(), true)) : Optional.empty();
      case ALL_PEERS -> Optional.of(new Aim(cluster.peers(), 0));
      case SAME_PEER ->
          first
              .map(it -> new Aim(it.peers(), 0))
              .or(() -> Optional.of(one(order, cluster.leader(), random.nextBoolean())));
      case NEW_LEADER -> {
        if (first.isEmpty()) {
          yield Optional.of(one(order, cluster.leader(), true));
        }
        order.sort(Comparator.comparing(first.get().peers()::contains));
        yield Optional.of(one(order, successor(cluster, first.get()), true));
      }
    };
  }

  /**
   * The aim of a fault that always hits all peers, which makes it hit them at once. A plan without
   * shapes has no aims, so that its recordings replay as they ran.
   */
  static Optional<Aim> atAll(ClusterUnderTest cluster, Planned planned, Nemesis nemesis) {
    return planned.shape() != null && nemesis.alwaysHitsAll()
        ? Optional.of(new Aim(cluster.peers(), 0))
        : Optional.empty();
  }

  private static Aim one(List<Integer> order, Optional<Integer> leader, boolean atLeader) {
    return new Aim(List.of(leader.filter(it -> atLeader).orElse(order.get(0))), leader.orElse(0));
  }

  /** Does not ask the former leader, which may be paused, or still claim to lead. */
  private static Optional<Integer> successor(ClusterUnderTest cluster, Aim former) {
    return cluster.peers().stream()
        .filter(peer -> !former.peers().contains(peer))
        .filter(peer -> cluster.status(peer).filter(PeerStatus::leads).isPresent())
        .findFirst();
  }

  /** Waits until another peer leads. If leaders are not known, waits as long as that may take. */
  static void awaitSuccessor(ClusterUnderTest cluster, Aim former) throws InterruptedException {
    if (former.leader() == 0) {
      TimeUnit.MILLISECONDS.sleep(ShapedPlan.ELECTION_MILLIS);
      return;
    }
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(SUCCESSOR_MILLIS_MAX);
    while (successor(cluster, former).isEmpty() && System.nanoTime() - deadline < 0) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  /** The shape that a fault really had, as a run records it. */
  static String shapeOf(Planned planned, Optional<Aim> aim, boolean isSecond) {
    Shape shape = Objects.requireNonNullElse(planned.shape(), Shape.SPACED);
    if (shape.isPair() && !isSecond) {
      return StoredNames.FIRST_OF_PAIR;
    }
    boolean missed = shape == Shape.NEW_LEADER && aim.filter(it -> it.leader() > 0).isEmpty();
    return missed ? StoredNames.OTHER_PEER : shape.title();
  }
}
