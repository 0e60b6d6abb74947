package io.holdfast.bench.compare;

import static io.holdfast.bench.compare.Contender.AGED;
import static io.holdfast.bench.compare.Contender.UNAGED;

import io.holdfast.bench.ageing.WatchedCluster;
import io.holdfast.bench.worker.Figure;
import io.holdfast.bench.worker.Measured;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The part {@code ageing}: peers whose state is full of free locks, beside new and warm ones. */
final class Ageing {
  static final Load LOAD = new Load.Pairs(64, 64);

  private static final String TITLE = "An aged cluster";
  private static final double RATIO_MIN = 0.9;
  private static final int BATCHES_PER_ROUND = 20;

  /** Far more names than a follower lags behind. */
  private static final int EVICTED_MIN = 50_000;

  /** The aged cluster comes first, so that the aftermath of its batches cannot slow the other. */
  private static final List<Contender> BOTH = List.of(AGED, UNAGED);

  private final Turns turns;
  private final Results results;

  /** That the aged cluster has seen. */
  private long names;

  Ageing(Turns turns, Results results) {
    this.turns = turns;
    this.results = results;
  }

  void run(int rounds) {
    BOTH.forEach(turns::launch);
    while (turns
        .ask(AGED, it -> WatchedCluster.locks(it.system()))
        .filter(locks -> names - locks < EVICTED_MIN)
        .isPresent()) {
      age(1);
      // Always the same names: as much work for the JIT, but no age.
      turns.ask(UNAGED, it -> WatchedCluster.useNames(it.system(), 0, 1));
    }
    BOTH.forEach(cluster -> turns.warmUntilLevel(cluster, /* allowsErrors= */ false));
    Map<Contender, WatchedCluster> watches = new LinkedHashMap<>();
    for (Contender cluster : BOTH) {
      turns
          .ask(cluster, it -> WatchedCluster.of(it.system()))
          .ifPresent(it -> watches.put(cluster, it));
    }
    for (int round = 1; round <= rounds; round++) {
      age(BATCHES_PER_ROUND);
      BOTH.forEach(cluster -> turns.loadWhole(cluster, LOAD));
    }
    watches.forEach(
        (cluster, watch) -> turns.figures(cluster, TITLE, it -> watch.figures(it.system())));
    turns.stop(BOTH);
    addRates(results);
  }

  private void age(int batches) {
    long used = names;
    names = turns.ask(AGED, it -> WatchedCluster.useNames(it.system(), used, batches)).orElse(used);
  }

  /**
   * Of all rounds together, because a median would hide the round in which a large state stalls.
   */
  static void addRates(Results results) {
    Optional<Measured> unaged = results.total(UNAGED.id(), LOAD.toString());
    for (Contender cluster : BOTH) {
      Optional<Measured> total = results.total(cluster.id(), LOAD.toString());
      if (total.isPresent() && unaged.isPresent()) {
        double rate = total.get().perSecond();
        results.addFigures(
            TITLE,
            cluster,
            List.of(
                Figure.of("pairs/s", rate),
                Figure.of("pairs/s / the new cluster's", rate / unaged.get().perSecond())
                    .atLeast(RATIO_MIN),
                Figure.of("background cores", total.get().otherCores())));
      }
    }
  }
}
