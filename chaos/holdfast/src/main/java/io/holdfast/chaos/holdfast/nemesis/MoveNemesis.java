package io.holdfast.chaos.holdfast.nemesis;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.holdfast.cluster.HoldfastCluster;
import io.holdfast.chaos.holdfast.cluster.MemberAdmin;
import io.holdfast.chaos.nemesis.Made;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import io.holdfast.chaos.nemesis.Targets;
import io.holdfast.chaos.nemesis.Targets.Kind;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** A member gets another peer address under load, as operations.md describes. */
record MoveNemesis() implements Nemesis {
  @Override
  public String name() {
    return "member-move";
  }

  @Override
  public String description() {
    return "Moves one peer or the leader to another port, with its restart before or after the"
        + " command, and may kill any peer between the two: all must be ready and vote again.";
  }

  @Override
  public boolean mayEndServers() {
    return false;
  }

  @Override
  public Injection inject(ClusterUnderTest given, RandomGenerator choices)
      throws InterruptedException {
    HoldfastCluster cluster = HoldfastCluster.of(given);
    Targets targets = Targets.draw(cluster, choices, List.of(Kind.ONE, Kind.LEADER));
    boolean restartsFirst = choices.nextBoolean();
    List<Integer> killed =
        Targets.shuffled(cluster.peers(), choices).subList(0, choices.nextInt(2));
    int peer = targets.peers().get(0);
    return new Made(
        "moved %s, %s first%s"
            .formatted(
                targets.describe(),
                restartsFirst ? "restart" : "command",
                killed.isEmpty() ? "" : ", and killed peer " + killed.get(0) + " halfway"),
        Made.Proof.now(name(), () -> move(cluster, peer, restartsFirst, killed)),
        cluster::startStopped);
  }

  private static String move(
      HoldfastCluster cluster, int peer, boolean restartsFirst, List<Integer> killed)
      throws NemesisException, IOException, InterruptedException {
    MemberAdmin admin = new MemberAdmin(cluster);
    cluster.move(peer);
    if (restartsFirst) {
      restart(cluster, List.of(peer));
      restart(cluster, killed);
      admin.move(peer);
    } else {
      admin.move(peer);
      restart(cluster, killed);
      restart(cluster, List.of(peer));
    }
    Optional<String> problem = StoreNemesis.whyNotBack(cluster, cluster.peers());
    if (problem.isPresent()) {
      throw new NemesisException(problem.get());
    }
    Optional<String> stored = admin.peerAddress(cluster.memberId(peer));
    if (!stored.equals(Optional.of(cluster.peerAddress(peer)))) {
      throw new NemesisException("the stored address of peer " + peer + " is " + stored);
    }
    return "peer " + peer + " is ready and votes at " + stored.get();
  }

  private static void restart(HoldfastCluster cluster, List<Integer> peers)
      throws IOException, InterruptedException {
    for (int peer : peers) {
      cluster.kill(peer);
      cluster.start(peer);
    }
  }
}
