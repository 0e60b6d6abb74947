package io.holdfast.chaos.holdfast.nemesis;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.holdfast.cluster.HoldfastCluster;
import io.holdfast.chaos.holdfast.cluster.MemberAdmin;
import io.holdfast.chaos.nemesis.Made;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import io.holdfast.chaos.nemesis.Partition;
import io.holdfast.chaos.nemesis.Readiness;
import io.holdfast.chaos.nemesis.Targets;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Kills the leader while a change of members is in its joint configuration (Raft paper §6). With a
 * minority cut off, the demotion of another voter is accepted but cannot commit: the leader reaches
 * a majority of the old voters and only half of the new ones.
 */
record JointConsensusNemesis() implements Nemesis {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @Override
  public String name() {
    return "mid-membership";
  }

  @Override
  public String description() {
    return "Kills the leader while the demotion of a voter is replicated but not committed.";
  }

  @Override
  public Optional<String> unsupportedWhy(ClusterUnderTest cluster) {
    return cluster.peers().size() % 2 == 1 && cluster.peers().size() >= 3
        ? Optional.empty()
        : Optional.of("it needs an odd number of peers, at least 3");
  }

  @Override
  public boolean mayEndServers() {
    return false;
  }

  @Override
  public Injection inject(ClusterUnderTest given, RandomGenerator choices)
      throws IOException, InterruptedException {
    HoldfastCluster cluster = HoldfastCluster.of(given);
    MemberAdmin admin = new MemberAdmin(cluster);
    // While a voter is still starting after an earlier fault, the leader refuses the demotion.
    for (int peer : cluster.peers()) {
      if (!Readiness.await(cluster, peer, TIMEOUT.toMillis())) {
        throw new IOException("peer " + peer + " is not ready");
      }
    }
    int leader = Readiness.leader(cluster);
    List<Integer> order = Targets.shuffled(cluster.peers(), choices);
    order.remove(Integer.valueOf(leader));
    order.add(leader);
    int minority = order.size() / 2;
    int member = cluster.memberId(order.get(minority));
    boolean stalled;
    cluster
        .links()
        .cut(
            Partition.between("", order.subList(0, minority), order.subList(minority, order.size()))
                .cuts());
    try {
      admin.requestDemotion(leader, member);
      stalled =
          Readiness.catchMoment(
                  TIMEOUT, () -> cluster.status(leader).filter(status -> !status.leads()))
              .isPresent();
      cluster.kill(leader);
    } finally {
      cluster.links().heal();
    }
    return new Made(
        "killed peer %d (the leader) during the demotion of member %d".formatted(leader, member),
        () -> {
          if (!stalled) {
            throw new NemesisException(name() + ": the leader kept its quorum");
          }
          return "the leader lost the joint quorum, and the change completed after its restart";
        },
        () -> {
          cluster.start(leader);
          // The request is not repeated, so this proves that the change was in the log.
          if (Readiness.catchMoment(
                  TIMEOUT,
                  () -> Optional.ofNullable(admin.members().get(member)).filter("learner"::equals))
              .isEmpty()) {
            throw new IOException("member " + member + " was not demoted: " + admin.members());
          }
          admin.promote(member);
        });
  }
}
