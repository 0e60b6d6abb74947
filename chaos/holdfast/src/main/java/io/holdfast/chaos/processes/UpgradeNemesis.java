package io.holdfast.chaos.processes;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.ClusterUnderTest.Condition;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import io.holdfast.chaos.nemesis.Readiness;
import io.holdfast.chaos.nemesis.Targets;
import io.holdfast.cli.cluster.Poll;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;

/**
 * A rolling upgrade as operations.md tells it. One peer goes back to the former program on the way,
 * which must work, and one tries to when all are upgraded, which is refused where the present
 * program has written what the former one cannot read.
 *
 * @param former classes of the program that the peers were started with
 */
record UpgradeNemesis(Path former) implements Nemesis {
  private static final long READY_MILLIS_MAX = 90_000;
  private static final Duration REFUSAL_TIMEOUT = Duration.ofSeconds(60);

  @Override
  public String name() {
    return "upgrade";
  }

  @Override
  public String description() {
    return "Upgrades each peer in turn to the current version, rolls one back along the"
        + " way, and finally starts the old version on the upgraded data.";
  }

  @Override
  public Optional<String> unsupportedWhy(ClusterUnderTest cluster) {
    return cluster instanceof ProcessCluster
        ? Optional.empty()
        : Optional.of("peers are upgraded as processes; use --on processes --upgrade-from");
  }

  /** The old version may refuse the upgraded data. */
  @Override
  public boolean mayEndServers() {
    return true;
  }

  @Override
  public Injection inject(ClusterUnderTest cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    if (!(cluster instanceof ProcessCluster processes)) {
      throw new IOException("upgrade needs peers that are processes");
    }
    List<Integer> order = Targets.shuffled(cluster.peers(), choices);
    Targets.endanger(choices, List.of());
    int first = order.get(0);
    int last = order.get(order.size() - 1);
    List<String> late = new ArrayList<>();
    if (order.stream().allMatch(processes::hasOtherProgram)) {
      for (int peer : order.subList(0, order.size() - 1)) {
        late.addAll(replace(processes, peer, Optional.empty()));
      }
      late.addAll(replace(processes, first, Optional.of(former)));
      late.addAll(replace(processes, first, Optional.empty()));
      late.addAll(replace(processes, last, Optional.empty()));
    }
    return new Upgraded(processes, order, late, former, choices);
  }

  /** Returns what went wrong. */
  private static List<String> replace(ProcessCluster cluster, int peer, Optional<Path> program)
      throws IOException, InterruptedException {
    cluster.stop(peer);
    cluster.install(peer, program);
    cluster.start(peer);
    String which = program.isPresent() ? "old" : "current";
    return Readiness.await(cluster, peer, READY_MILLIS_MAX)
        ? List.of()
        : List.of("peer " + peer + " was not ready with the " + which + " version within 90 s");
  }

  private record Upgraded(
      ProcessCluster cluster,
      List<Integer> order,
      List<String> problems,
      Path former,
      RandomGenerator choices)
      implements Injection {
    /** A peer that cannot read its data ends, or says why it takes no part. */
    private boolean refuses() {
      return cluster.condition(last()) == Condition.DOWN
          || cluster.status(last()).map(status -> status.degraded() != null).orElse(false);
    }

    private int last() {
      return order.get(order.size() - 1);
    }

    @Override
    public String description() {
      return "upgraded peers " + order + " in turn, and rolled peer " + order.get(0) + " back once";
    }

    @Override
    public String verify() throws NemesisException, IOException, InterruptedException {
      if (!problems.isEmpty()) {
        throw new NemesisException("upgrade: " + String.join("; ", problems));
      }
      cluster.stop(last());
      Targets.endanger(choices, List.of(last()));
      cluster.install(last(), Optional.of(former));
      cluster.start(last());
      try {
        // Neither is wrong by itself. A peer that serves must reach the state of the others.
        Poll.until(REFUSAL_TIMEOUT, () -> refuses() || cluster.isReady(last()));
      } catch (TimeoutException late) {
        throw new NemesisException(
            "upgrade: the old version neither refused the data of peer "
                + last()
                + " nor became ready within 60 s");
      }
      String back = refuses() ? "refuses" : "can still read";
      return "all peers are ready, and the old version "
          + back
          + " the upgraded data of peer "
          + last();
    }

    @Override
    public void heal() throws IOException, InterruptedException {
      cluster.kill(last());
      for (int peer : order) {
        cluster.install(peer, Optional.empty());
        cluster.start(peer);
      }
    }
  }
}
