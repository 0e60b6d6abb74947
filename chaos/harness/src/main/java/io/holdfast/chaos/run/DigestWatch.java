package io.holdfast.chaos.run;

import io.holdfast.chaos.clients.Daemons;
import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.StateDigest;
import io.holdfast.chaos.report.Captions;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Compares the peers' states at the end, and in a thread of its own after each fault. A peer that
 * restores its state wrongly may equal the others again once the sessions have ended.
 *
 * <p>The clients go on writing, so it asks all peers at once, and repeats that until each has
 * reported an index that another has reported too. The next fault ends the attempt.
 */
final class DigestWatch implements AutoCloseable {
  private static final long INTERVAL_MILLIS = 40;
  private static final long FINAL_INTERVAL_MILLIS = 200;
  private static final long FINAL_NANOS_MAX = 30_000_000_000L;

  /** A digest scans the whole state, and at a high rate the indexes may never meet. */
  private static final int ROUNDS_MAX = 100;

  private final ClusterUnderTest cluster;
  private final Supplier<OptionalLong> calm;
  private final Consumer<String> differ;
  private final CountDownLatch ending = new CountDownLatch(1);
  private final AtomicInteger compared = new AtomicInteger();
  private final ExecutorService threads =
      Executors.newCachedThreadPool(Daemons.named("chaos-digests"));
  private volatile boolean hasDiffered;

  /**
   * @param calm identifies the present time between two faults; empty during a fault, before the
   *     first, and while a peer is not ready
   * @param differ gets a sentence about the first difference
   */
  DigestWatch(ClusterUnderTest cluster, Supplier<OptionalLong> calm, Consumer<String> differ) {
    this.cluster = cluster;
    this.calm = calm;
    this.differ = differ;
    if (cluster.hasDigests()) {
      threads.execute(this::run);
    }
  }

  /** What to add to the sentence about the final comparison, in a run with this many faults. */
  String clause(int faults) {
    if (hasDiffered) {
      return "; they had differed after a fault";
    }
    return compared.get() == 0
        ? ""
        : "; they were also compared after %d of %s"
            .formatted(compared.get(), Captions.count(faults, "fault"));
  }

  private void run() {
    OptionalLong tried = OptionalLong.empty();
    try {
      while (pause()) {
        OptionalLong now = calm.get();
        if (now.isPresent() && !now.equals(tried)) {
          tried = now;
          Optional<String> conflict = compare(now);
          if (conflict.isPresent()) {
            hasDiffered = true;
            differ.accept(conflict.get());
            return;
          }
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean pause() throws InterruptedException {
    return !ending.await(INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
  }

  private Optional<String> compare(OptionalLong during) throws InterruptedException {
    Map<Long, Map<Integer, String>> byIndex = new TreeMap<>();
    for (int round = 0; round < ROUNDS_MAX && (round == 0 || pause()); round++) {
      List<Integer> peers = cluster.peers();
      List<Optional<StateDigest>> digests = askAtOnce(peers);
      // A fault such as a restore begins another history.
      if (!calm.get().equals(during)) {
        break;
      }
      for (int at = 0; at < peers.size(); at++) {
        int peer = peers.get(at);
        digests.get(at).ifPresent(it -> note(byIndex, peer, it));
      }
      Optional<String> conflict = conflict(byIndex);
      if (conflict.isPresent()) {
        return conflict;
      }
      if (peers.stream().allMatch(peer -> hasMetAnother(byIndex, peer))) {
        compared.incrementAndGet();
        break;
      }
    }
    return Optional.empty();
  }

  private List<Optional<StateDigest>> askAtOnce(List<Integer> peers) {
    List<CompletableFuture<Optional<StateDigest>>> asked =
        peers.stream()
            .map(peer -> CompletableFuture.supplyAsync(() -> cluster.digest(peer), threads))
            .toList();
    return asked.stream().map(CompletableFuture::join).toList();
  }

  private static boolean hasMetAnother(Map<Long, Map<Integer, String>> byIndex, int peer) {
    return byIndex.values().stream().anyMatch(it -> it.size() > 1 && it.containsKey(peer));
  }

  /** Its idle threads end by themselves. */
  @Override
  public void close() {
    ending.countDown();
  }

  /**
   * After the clients have ended, asks until all peers have applied the same index.
   *
   * @return a sentence for the report
   */
  String compareAtEnd(Consumer<String> onProblem) throws InterruptedException {
    if (!cluster.hasDigests()) {
      return "the states of the peers were not compared: the system reports no digest";
    }
    long deadline = System.nanoTime() + FINAL_NANOS_MAX;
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
        differ.accept(conflict.get());
        return conflict.get();
      }
      if (answers == cluster.peers().size() && indexes.size() == 1) {
        long index = indexes.iterator().next();
        String digest = Objects.requireNonNull(byIndex.get(index)).values().iterator().next();
        return "the states of all %s peers are equal at index %s (digest %s)"
            .formatted(answers, index, digest);
      }
      TimeUnit.MILLISECONDS.sleep(FINAL_INTERVAL_MILLIS);
    } while (System.nanoTime() - deadline < 0);
    String sentence =
        answers == 0
            ? "the peers reported no state digest"
            : "the peers did not reach the same log index within 30 s: digests at " + byIndex;
    onProblem.accept(sentence);
    return sentence;
  }

  /** Keeps enough of a digest to tell two states apart, and little enough to read. */
  private static void note(Map<Long, Map<Integer, String>> byIndex, int peer, StateDigest state) {
    String digest = state.digest().substring(0, Math.min(12, state.digest().length()));
    byIndex.computeIfAbsent(state.appliedIndex(), index -> new TreeMap<>()).put(peer, digest);
  }

  private static Optional<String> conflict(Map<Long, Map<Integer, String>> byIndex) {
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
