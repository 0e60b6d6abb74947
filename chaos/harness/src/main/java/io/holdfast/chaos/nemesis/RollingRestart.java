package io.holdfast.chaos.nemesis;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.ClusterUnderTest.Condition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** Stops and starts each peer in turn, as an operator does. */
record RollingRestart(String name, String description) implements Nemesis {
  private static final long READY_MILLIS_MAX = 90_000;

  @Override
  public Scope scope() {
    return Scope.ALL_MACHINES;
  }

  @Override
  public boolean mayEndServers() {
    return false;
  }

  @Override
  public Injection inject(ClusterUnderTest cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    List<Integer> order = Targets.shuffled(cluster.peers(), choices);
    List<Integer> late = new ArrayList<>();
    List<Integer> restarted = new ArrayList<>();
    for (int peer : order) {
      // A container's first process ignores SIGTERM until it has installed a handler.
      boolean unused = Readiness.await(cluster, peer, READY_MILLIS_MAX);
      restarted.add(peer);
      cluster.stop(peer);
      boolean wasDown = cluster.condition(peer) == Condition.DOWN;
      cluster.start(peer);
      if (!wasDown || !Readiness.await(cluster, peer, READY_MILLIS_MAX)) {
        late.add(peer);
        break; // The next stop could take the majority away.
      }
    }
    String numbers = restarted.stream().map(String::valueOf).collect(Collectors.joining(", "));
    Made made =
        new Made(
            "restarted peers " + numbers + " in turn",
            () -> {
              if (!late.isEmpty()) {
                throw new NemesisException(
                    "rolling-restart: peers "
                        + late
                        + " did not stop, or were not ready within 90 s of their restart");
              }
              return "each process exited and its replacement became ready";
            },
            () -> {
              for (int peer : order) {
                cluster.start(peer);
              }
            });
    return new OnePeer(OnePeer.EACH_IN_TURN, made);
  }
}
