package io.holdfast.chaos.holdfast.nemesis;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.PeerStatus;
import io.holdfast.chaos.holdfast.cluster.HoldfastCluster;
import io.holdfast.chaos.holdfast.cluster.Keychain;
import io.holdfast.chaos.nemesis.Made;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Readiness;
import io.holdfast.chaos.nemesis.Targets;
import io.holdfast.client.ClientListener;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * Kills the sender or the receiver of a snapshot transfer. While a follower is down, a client takes
 * thousands of locks: the leader compacts its log, and its snapshot gets large enough to interrupt.
 */
record SnapshotNemesis() implements Nemesis {
  private static final String BETWEEN = "snapshot.log-entries";
  private static final String KEPT = "snapshot.entries-kept";
  private static final int ENTRIES_MAX = 2_000;
  private static final int BATCH = 50;
  private static final int ATTEMPTS_MAX = 3;
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final Duration LOOK = Duration.ofSeconds(5);
  private static final Pattern DRAFT = Pattern.compile("snap-(\\d+)-.*\\.tmp");

  @Override
  public String name() {
    return "mid-snapshot";
  }

  @Override
  public String description() {
    return "Kills the leader or a lagging follower while a snapshot is partly transferred.";
  }

  @Override
  public Optional<String> unsupportedWhy(ClusterUnderTest given) {
    HoldfastCluster cluster = HoldfastCluster.of(given);
    return entries(cluster, BETWEEN) > ENTRIES_MAX || entries(cluster, KEPT) > ENTRIES_MAX
        ? Optional.of(
            "snapshots are too rare; use --peer-set %s=2000 --peer-set %s=200"
                .formatted(BETWEEN, KEPT))
        : cluster.storesStayWhy();
  }

  private static long entries(HoldfastCluster cluster, String key) {
    return cluster.configured(key).map(Long::parseLong).orElse(Long.MAX_VALUE);
  }

  @Override
  public boolean mayEndServers() {
    return false;
  }

  @Override
  public Injection inject(ClusterUnderTest given, RandomGenerator choices)
      throws IOException, InterruptedException {
    HoldfastCluster cluster = HoldfastCluster.of(given);
    boolean killsSender = choices.nextBoolean();
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      int leader = Readiness.leader(cluster);
      List<Integer> others = Targets.shuffled(cluster.peers(), choices);
      others.remove(Integer.valueOf(leader));
      int receiver = others.get(0);
      cluster.kill(receiver);
      long behind = cluster.status(leader).map(PeerStatus::commitIndex).orElse(0L);
      try (HoldfastClient client =
          Keychain.clientOf(
                  others.subList(1, others.size()).stream().map(cluster::clientAddress).toList())
              .listener(new ClientListener() {})
              .build()) {
        try {
          fill(client, 2 * entries(cluster, BETWEEN) + entries(cluster, KEPT));
        } finally {
          cluster.start(receiver);
        }
        Optional<String> draft = pauseWhileReceiving(cluster, receiver, behind);
        if (draft.isPresent()) {
          return interrupt(cluster, receiver, killsSender, draft.get());
        }
      }
    }
    throw new IOException(
        "the transfer ended before it could be interrupted, " + ATTEMPTS_MAX + " times");
  }

  /** Takes locks with long names and owners, one log entry each. They end with the client. */
  private static void fill(HoldfastClient client, long locks)
      throws IOException, InterruptedException {
    String padding = "x".repeat(230);
    for (long first = 0; first < locks; first += BATCH) {
      CompletableFuture<?>[] batch =
          LongStream.range(first, first + BATCH)
              .mapToObj(
                  i ->
                      client
                          .lock("ballast/" + i + padding + padding)
                          .owner(padding)
                          .acquireAsync(TIMEOUT))
              .toArray(CompletableFuture[]::new);
      try {
        CompletableFuture.allOf(batch).get();
      } catch (ExecutionException e) {
        throw new IOException("the log could not be filled: " + e.getCause(), e);
      }
    }
  }

  /**
   * The partial snapshot of the paused receiver; empty, with the receiver running, if it was too
   * fast.
   */
  private static Optional<String> pauseWhileReceiving(
      HoldfastCluster cluster, int receiver, long behind) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (System.nanoTime() - deadline < 0) {
      if (draft(cluster.snapshotDrafts(receiver, LOOK), behind).isPresent()) {
        cluster.pause(receiver);
        Optional<String> draft = draft(cluster.snapshotDrafts(receiver, Duration.ZERO), behind);
        if (draft.isEmpty()) {
          cluster.resume(receiver);
        }
        return draft;
      }
      if (cluster.status(receiver).filter(status -> status.appliedIndex() > behind).isPresent()) {
        break;
      }
    }
    return Optional.empty();
  }

  /** A snapshot beyond the peer's own log can only come from the leader. */
  private static Optional<String> draft(List<String> files, long behind) {
    return files.stream()
        .map(DRAFT::matcher)
        .filter(name -> name.matches() && Long.parseLong(name.group(1)) > behind)
        .map(Matcher::group)
        .findFirst();
  }

  private static Injection interrupt(
      HoldfastCluster cluster, int receiver, boolean killsSender, String draft)
      throws IOException, InterruptedException {
    int victim = killsSender ? cluster.leader().orElse(receiver) : receiver;
    cluster.kill(victim);
    if (victim != receiver) {
      cluster.resume(receiver);
    }
    return new Made(
        "killed peer %d (the %s) during a snapshot transfer"
            .formatted(victim, victim == receiver ? "receiver" : "sender"),
        () -> "peer " + receiver + " had the unfinished file " + draft,
        () -> cluster.start(victim));
  }
}
