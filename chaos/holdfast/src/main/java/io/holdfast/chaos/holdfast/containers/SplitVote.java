package io.holdfast.chaos.holdfast.containers;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.Links.Link;
import io.holdfast.chaos.cluster.PeerStatus;
import io.holdfast.chaos.containers.ContainerCluster;
import io.holdfast.chaos.containers.ContainerNemesis;
import io.holdfast.chaos.nemesis.Made;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.nemesis.Targets;
import io.holdfast.cli.cluster.Poll;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Makes two candidates of one term. The peer that decides between them is killed when its vote for
 * the first is under way, and then the second asks it. If its vote was not on disk before it was
 * sent, it now votes a second time, and the term has two leaders (Raft paper, figure 2: persistent
 * state).
 *
 * <p>Frozen disks hold the requests for votes back, because a candidate asks only when its own vote
 * is durable. The first candidate is frozen while the vote arrives. Otherwise it could send the
 * voter an entry, and the second candidate's log would be too short.
 */
final class SplitVote {
  private static final String NAME = "split-vote";
  private static final String TIMEOUT_KEY = "raft.election-timeout-min-millis";
  private static final String TIMEOUT_MAX_KEY = "raft.election-timeout-max-millis";
  private static final long TIMEOUT_MILLIS_MIN = 8_000;

  /** Followers campaign quickly for this long after their leader's connection has closed. */
  private static final long QUICK_CAMPAIGNS_MILLIS = 1_300;

  private static final long START_MILLIS_MAX = 60_000;
  private static final long CANDIDACY_MILLIS_MAX = 60_000;
  private static final long STEP_MILLIS_MAX = 5_000;
  private static final long ON_ITS_WAY_MILLIS = 300;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final ContainerCluster cluster;
  private final int decider;
  private final int first;
  private final int second;

  private SplitVote(ContainerCluster cluster, int decider, int first, int second) {
    this.cluster = cluster;
    this.decider = decider;
    this.first = first;
    this.second = second;
  }

  static Nemesis nemesis() {
    return new ContainerNemesis(
            NAME,
            Scope.CLUSTER,
            "Kills the deciding voter while its vote for one candidate is in flight, then "
                + "lets a second candidate request it: it must not vote twice in a term.",
            SplitVote::whyNot,
            SplitVote::attack)
        .sparingServers();
  }

  private static Optional<String> whyNot(ContainerCluster cluster) {
    if (cluster.peers().size() != 3) {
      return Optional.of("it needs 3 peers");
    }
    if (millis(cluster, TIMEOUT_KEY) < TIMEOUT_MILLIS_MIN) {
      return Optional.of(
          "a candidacy must outlast the restart of a peer; use --peer-set "
              + TIMEOUT_KEY
              + "=10000 --peer-set raft.election-timeout-max-millis=12000");
    }
    return cluster.noLoopDisksWhy();
  }

  private static long millis(ContainerCluster cluster, String key) {
    return Long.parseLong(HoldfastContainers.of(cluster).configured(key).orElse("0"));
  }

  private static Made attack(ContainerCluster cluster, RandomGenerator choices)
      throws InterruptedException {
    List<Integer> order = new ArrayList<>(Targets.shuffled(cluster.peers(), choices));
    cluster
        .leader()
        .ifPresent(
            leader -> {
              order.remove(leader);
              order.add(0, leader);
            });
    SplitVote split = new SplitVote(cluster, order.get(0), order.get(1), order.get(2));
    Made.Proof proof = Made.Proof.now(NAME, split::make);
    return new Made(
        "made peers %s and %s candidates in one term, and killed peer %s after it voted"
            .formatted(split.first, split.second, split.decider),
        proof,
        split::heal);
  }

  private String make() throws NemesisException, IOException, InterruptedException {
    long before = cluster.status(decider).map(PeerStatus::term).orElse(0L);
    long term = before + 1;
    cut(first, second);
    cluster.kill(decider);
    // The decider's election timer must expire last. Otherwise it enters the new term early and
    // refuses a follower's pre-vote.
    long spread = millis(cluster, TIMEOUT_MAX_KEY) - millis(cluster, TIMEOUT_KEY);
    TimeUnit.MILLISECONDS.sleep(QUICK_CAMPAIGNS_MILLIS + spread);
    freezeDisk(first);
    freezeDisk(second);
    cluster.start(decider);
    await(decider, START_MILLIS_MAX, "responds after its restart", status -> true);
    freezeDisk(decider);
    await(
        first,
        CANDIDACY_MILLIS_MAX,
        "is a candidate in term " + term,
        status -> stands(status, term));
    await(
        second,
        CANDIDACY_MILLIS_MAX,
        "is a candidate in term " + term,
        status -> stands(status, term));
    await(decider, STEP_MILLIS_MAX, "is in term " + before, status -> status.term() == before);
    cluster.containers(first).thawDisk();
    await(decider, STEP_MILLIS_MAX, "is in term " + term, status -> status.term() == term);
    cluster.pause(first);
    cluster.containers(decider).thawDisk();
    TimeUnit.MILLISECONDS.sleep(ON_ITS_WAY_MILLIS);
    cluster.kill(decider);
    cut(first, decider);
    cluster.resume(first);
    await(first, STEP_MILLIS_MAX, "leads term " + term, status -> leads(status, term));
    cluster.start(decider);
    await(decider, START_MILLIS_MAX, "responds after its restart", status -> true);
    cluster.containers(second).thawDisk();
    TimeUnit.MILLISECONDS.sleep(STEP_MILLIS_MAX);
    return "peer %s led term %s by the vote of peer %s, which peer %s asked for its vote in the same term"
        .formatted(first, term, decider, second);
  }

  private void freezeDisk(int peer) throws IOException, InterruptedException {
    cluster.containers(peer).atDisk("fsfreeze -f /data");
  }

  private void cut(int one, int other) throws IOException, InterruptedException {
    cluster.links().cut(Set.of(new Link(one, other), new Link(other, one)));
  }

  private static boolean stands(PeerStatus status, long term) {
    return status.role().equals("candidate") && status.term() == term;
  }

  private static boolean leads(PeerStatus status, long term) {
    return status.leads() && status.term() == term;
  }

  private void await(int peer, long millisMax, String what, Predicate<PeerStatus> wanted)
      throws NemesisException, InterruptedException {
    Optional<PeerStatus> last =
        Poll.firstOrLast(
            Duration.ofMillis(millisMax),
            POLL_INTERVAL,
            () -> cluster.status(peer),
            status -> status.filter(wanted).isPresent());
    if (last.filter(wanted).isEmpty()) {
      throw new NemesisException(
          "peer " + peer + ": timed out waiting until it " + what + "; last status: " + last);
    }
  }

  private void heal() throws IOException, InterruptedException {
    cluster.links().heal();
    for (int peer : cluster.peers()) {
      cluster.containers(peer).thawDisk();
      if (cluster.condition(peer) == ClusterUnderTest.Condition.PAUSED) {
        cluster.resume(peer);
      }
      cluster.start(peer);
    }
  }
}
