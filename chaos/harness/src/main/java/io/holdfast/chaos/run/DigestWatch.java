package io.holdfast.chaos.run;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.StateDigest;
import io.holdfast.chaos.report.Captions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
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
 * Compares the peers' states after each fault, in a thread of its own. A peer that restores its
 * state wrongly may equal the others again once the sessions have ended.
 *
 * <p>The clients go on writing, so it asks all peers at once, and repeats that until each has
 * reported an index that another has reported too. The next fault ends the attempt.
 */
final class DigestWatch implements AutoCloseable {
  private static final long INTERVAL_MILLIS = 40;

  /** A digest scans the whole state, and at a high rate the indexes may never meet. */
  private static final int ROUNDS_MAX = 100;

  private final ClusterUnderTest cluster;
  private final Supplier<OptionalLong> calm;
  private final Consumer<String> differ;
  private final CountDownLatch ending = new CountDownLatch(1);
  private final AtomicInteger compared = new AtomicInteger();
  private final ExecutorService threads = Executors.newCachedThreadPool(DigestWatch::thread);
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

  private static Thread thread(Runnable work) {
    Thread thread = new Thread(work, "chaos-digests");
    thread.setDaemon(true);
    return thread;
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
        digests.get(at).ifPresent(it -> Digests.note(byIndex, peer, it));
      }
      Optional<String> conflict = Digests.conflict(byIndex);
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
}
