package io.holdfast.chaos.holdfast.nemesis;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.holdfast.cluster.HoldfastCluster;
import io.holdfast.chaos.holdfast.cluster.MemberAdmin;
import io.holdfast.chaos.nemesis.Made;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import io.holdfast.chaos.nemesis.Readiness;
import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.nemesis.Targets;
import io.holdfast.chaos.nemesis.Targets.Kind;
import io.holdfast.cli.cluster.Poll;
import io.holdfast.server.backup.BackupFile;
import io.holdfast.service.backup.BackupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/**
 * Disks that are lost, and what an operator does then (operations.md).
 *
 * @param loss does it, and says how it was seen
 */
record StoreNemesis(String name, String description, Scope scope, Loss loss) implements Nemesis {
  private static final String RESTORE = "restore";
  private static final long READY_MILLIS_MAX = 90_000;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /** So many looks in a row must find a voter: its leader may not know yet that its disk is new. */
  private static final int LOOKS = 10;

  static List<Nemesis> all() {
    return List.of(
        new StoreNemesis(
            "lost-disk",
            "Kills one peer or the leader and restarts it with an empty disk: it must "
                + "rejoin automatically, and no acknowledged change may be lost.",
            Scope.MEMBERS,
            StoreNemesis::loseOne),
        new StoreNemesis(
            RESTORE,
            "Takes a backup, wipes every disk and restores a new cluster from the backup: "
                + "tokens must keep increasing.",
            Scope.CLUSTER,
            StoreNemesis::restore));
  }

  /** Loses stores and brings the cluster back. */
  @FunctionalInterface
  interface Loss {
    Made make(HoldfastCluster cluster, RandomGenerator choices)
        throws IOException, InterruptedException;
  }

  /**
   * What was done. It needs no cure: all peers run already.
   *
   * @param problem why the cluster is not back; empty when it is
   */
  private static Made made(String description, String proof, Optional<String> problem) {
    return new Made(
        description,
        () -> {
          if (problem.isPresent()) {
            throw new NemesisException(description + ": " + problem.get());
          }
          return proof;
        },
        () -> {});
  }

  @Override
  public Optional<String> unsupportedWhy(ClusterUnderTest cluster) {
    return HoldfastCluster.of(cluster).storesStayWhy();
  }

  @Override
  public Optional<String> endsHoldsWhy() {
    return name.equals(RESTORE) ? Optional.of("a restore ends every session") : Optional.empty();
  }

  @Override
  public boolean mayEndServers() {
    return false;
  }

  @Override
  public Injection inject(ClusterUnderTest cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    return loss.make(HoldfastCluster.of(cluster), choices);
  }

  private static Made loseOne(HoldfastCluster cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    Targets targets = Targets.draw(cluster, choices, List.of(Kind.ONE, Kind.LEADER));
    int peer = targets.peers().get(0);
    cluster.kill(peer);
    cluster.loseStore(peer);
    cluster.start(peer);
    return made(
        "wiped the disk of " + targets.describe(),
        "peer " + peer + " is ready and votes with its new disk",
        whyNotBack(cluster, List.of(peer)));
  }

  private static Made restore(HoldfastCluster cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    Path backup = Files.createTempFile("holdfast-chaos", ".backup");
    try {
      new MemberAdmin(cluster).saveBackup(backup);
      List<Integer> order = new ArrayList<>(Targets.shuffled(cluster.peers(), choices));
      // The leader last: no peer may lead a term that the restored cluster will have again.
      cluster.leader().ifPresent(leader -> order.add(order.remove(order.indexOf(leader))));
      for (int peer : order) {
        cluster.kill(peer);
      }
      long longestTtlMillis = BackupFile.read(backup).longestTtlMillis();
      TimeUnit.MILLISECONDS.sleep(longestTtlMillis);
      cluster.restore(backup);
      for (int peer : cluster.peers()) {
        cluster.start(peer);
      }
      return made(
          "wiped every disk and restored a backup after " + longestTtlMillis + " ms",
          "all peers are ready and vote in the new cluster",
          whyNotBack(cluster, cluster.peers()));
    } catch (BackupException refused) {
      throw new IOException("restore: " + refused.getMessage(), refused);
    } finally {
      Files.delete(backup);
    }
  }

  /** Waits until these peers are ready and all members vote. */
  static Optional<String> whyNotBack(HoldfastCluster cluster, List<Integer> peers)
      throws IOException, InterruptedException {
    for (int peer : peers) {
      if (!Readiness.await(cluster, peer, READY_MILLIS_MAX)) {
        return Optional.of("peer " + peer + " was not ready within 90 s");
      }
    }
    MemberAdmin admin = new MemberAdmin(cluster);
    AtomicInteger inARow = new AtomicInteger();
    Poll.Probe<Boolean, IOException> settled =
        () -> {
          boolean all = admin.members().values().stream().allMatch(MembershipNemesis.VOTER::equals);
          return inARow.updateAndGet(looks -> all ? looks + 1 : 0) >= LOOKS;
        };
    return Poll.holdsWithin(Duration.ofMillis(READY_MILLIS_MAX), POLL_INTERVAL, settled)
        ? Optional.empty()
        : Optional.of("the members are " + admin.members() + " after 90 s");
  }
}
