package io.holdfast.chaos.run;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.StateDigest;
import io.holdfast.chaos.workload.Problems;
import io.holdfast.chaos.workload.Problems.Problem;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Compares the peers' replicated states after the clients have ended. */
final class Digests {
  /** The mark in the history that has the text of a conflict. */
  static final String CONFLICT_MARK = "states-differ";

  private static final long PATIENCE_MILLIS = 30_000;
  private static final long INTERVAL_MILLIS = 200;

  private final ClusterUnderTest cluster;
  private final Problems problems;
  private final LongSupplier nowMillis;

  Digests(ClusterUnderTest cluster, Problems problems, LongSupplier nowMillis) {
    this.cluster = cluster;
    this.problems = problems;
    this.nowMillis = nowMillis;
  }

  /**
   * Asks until all peers have applied the same index. Digests of the same index must be equal.
   *
   * @return a sentence for the report
   */
  String compare(Consumer<String> onConflict) throws InterruptedException {
    if (!cluster.hasDigests()) {
      return "the states of the peers were not compared: the system reports no digest";
    }
    long deadline = nowMillis.getAsLong() + PATIENCE_MILLIS;
    Map<Long, Map<Integer, String>> byIndex = new TreeMap<>();
    int answers;
    do {
      answers = 0;
      Set<Long> indexes = new HashSet<>();
      for (int peer : cluster.peers()) {
        Optional<StateDigest> digest = cluster.digest(peer);
        if (digest.isPresent()) {
          answers++;
          indexes.add(digest.get().appliedIndex());
          note(byIndex, peer, digest.get());
        }
      }
      Optional<String> conflict = conflict(byIndex);
      if (conflict.isPresent()) {
        onConflict.accept(conflict.get());
        return conflict.get();
      }
      if (answers == cluster.peers().size() && indexes.size() == 1) {
        long index = indexes.iterator().next();
        String digest = byIndex.get(index).values().iterator().next();
        return "the states of all %s peers are equal at index %s (digest %s)"
            .formatted(answers, index, digest);
      }
      TimeUnit.MILLISECONDS.sleep(INTERVAL_MILLIS);
    } while (nowMillis.getAsLong() < deadline);
    String sentence =
        answers == 0
            ? "the peers reported no state digest"
            : "the peers did not reach the same log index within 30 s: digests at " + byIndex;
    problems.add(new Problem("harness", nowMillis.getAsLong() * 1_000_000, sentence));
    return sentence;
  }

  static void note(Map<Long, Map<Integer, String>> byIndex, int peer, StateDigest digest) {
    byIndex
        .computeIfAbsent(digest.appliedIndex(), index -> new TreeMap<>())
        .put(peer, shortened(digest.digest()));
  }

  /** Long enough to tell two states apart, and short enough to read. */
  private static String shortened(String digest) {
    return digest.substring(0, Math.min(12, digest.length()));
  }

  static Optional<String> conflict(Map<Long, Map<Integer, String>> byIndex) {
    for (Map.Entry<Long, Map<Integer, String>> entry : byIndex.entrySet()) {
      if (new HashSet<>(entry.getValue().values()).size() > 1) {
        return Optional.of(
            "the peers' states differ at log index %s: digests %s"
                .formatted(entry.getKey(), entry.getValue()));
      }
    }
    return Optional.empty();
  }
}
