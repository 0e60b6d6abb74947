package io.holdfast.chaos.nemesis;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.PeerStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Pauses the leader, and hits the first other peer that is seen to run for its place. */
record ElectionNemesis() implements Nemesis {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final String NO_ELECTION =
      "no peer ran for leader within "
          + TIMEOUT.toSeconds()
          + " s. If the service has a fixed primary, add \"elections\": false to its descriptor,"
          + " or override SystemUnderTest.electsLeaders()";

  @Override
  public String name() {
    return "mid-election";
  }

  @Override
  public String description() {
    return "Pauses the leader, kills or pauses the first candidate or new leader, and resumes the old leader.";
  }

  @Override
  public Scope scope() {
    return Scope.ALL_MACHINES;
  }

  @Override
  public Optional<String> unsupportedWhy(ClusterUnderTest cluster) {
    return cluster.peers().size() >= 3
            && cluster.peers().stream().anyMatch(peer -> cluster.status(peer).isPresent())
        ? Optional.empty()
        : Optional.of("it needs at least 3 peers that report their roles");
  }

  @Override
  public boolean canAffect(ClusterUnderTest cluster) {
    return cluster.peers().size() >= 3;
  }

  @Override
  public boolean mayEndServers() {
    return false;
  }

  @Override
  public Injection inject(ClusterUnderTest cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    ProcessNemesis.Blow signal = choices.nextBoolean() ? ProcessNemesis.KILL : ProcessNemesis.PAUSE;
    int leader = Readiness.leader(cluster);
    long term = cluster.status(leader).map(PeerStatus::term).orElse(Long.MAX_VALUE);
    List<Integer> others = Targets.shuffled(cluster.peers(), choices);
    others.remove(Integer.valueOf(leader));
    cluster.pause(leader);
    try {
      PeerStatus rival =
          Readiness.catchMoment(TIMEOUT, () -> contender(cluster, others, term))
              .orElseThrow(() -> new IOException(NO_ELECTION));
      long seenNanos = System.nanoTime();
      int peer = rival.peer();
      signal.strike().to(cluster, peer);
      String proof =
          "peer %d was %s in term %d, and was %s %d ms later"
              .formatted(
                  peer,
                  rival.role(),
                  rival.term(),
                  signal.done(),
                  TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - seenNanos));
      return new Made(
          "paused peer %d (the leader) until an election, and %s peer %d"
              .formatted(leader, signal.done(), peer),
          () -> {
            if (cluster.condition(peer) != signal.leaves()) {
              throw new NemesisException(
                  name() + ": peer " + peer + " is " + cluster.condition(peer));
            }
            return proof;
          },
          () -> signal.undo().to(cluster, peer));
    } finally {
      cluster.resume(leader);
    }
  }

  private static Optional<PeerStatus> contender(
      ClusterUnderTest cluster, List<Integer> peers, long term) {
    return peers.stream()
        .flatMap(peer -> cluster.status(peer).stream())
        .filter(
            status -> status.leads() || status.role().equals("candidate") || status.term() > term)
        .findFirst();
  }
}
