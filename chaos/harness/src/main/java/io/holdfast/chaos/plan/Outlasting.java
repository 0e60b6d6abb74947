package io.holdfast.chaos.plan;

import io.holdfast.chaos.nemesis.Shape;
import io.holdfast.chaos.plan.FaultPlan.Planned;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The faults that last longer than a service takes to detect a silent peer. */
public final class Outlasting {
  /** The faults that silence some peers, which the others notice only by a timeout. */
  public static final List<String> KINDS = List.of("pause", "oneway", "partition");

  /** For the failover itself, and for clients to be served on both sides after it. */
  private static final long REACTION_MILLIS = 15_000;

  private static final long GAP_MILLIS = 2_000;

  private Outlasting() {}

  /** The shortest fault that outlasts a timeout, which a service checks only now and then. */
  public static long leastMillis(long timeoutMillis) {
    return timeoutMillis + timeoutMillis / 4;
  }

  /** How long they last in a run; empty if its system states no time, or has one peer. */
  public static Optional<Long> millis(RunSettings run) {
    return run.system()
        .failsOverAfter()
        .filter(any -> run.peers() > 1)
        .map(it -> leastMillis(it.toMillis()) + REACTION_MILLIS);
  }

  /** One of each usable kind. They come last, because a cluster may take minutes to merge again. */
  static List<Planned> after(FaultPlan plan, List<String> usable, RunSettings run) {
    Optional<Long> lasts = millis(run);
    List<Planned> planned = new ArrayList<>();
    long at = plan.withTraffic().endMillis() + GAP_MILLIS;
    for (String kind : KINDS) {
      if (lasts.isPresent() && usable.contains(kind)) {
        planned.add(
            new Planned(kind, at, lasts.get(), run.seed() + at, 0, Shape.LONG, false, false, true));
        at += lasts.get() + GAP_MILLIS;
      }
    }
    return planned;
  }
}
