package io.holdfast.chaos.nemesis;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.ClusterUnderTest.Condition;
import io.holdfast.chaos.nemesis.Targets.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** Sends a signal to some processes, and undoes it later. */
record ProcessNemesis(
    String name, String description, Blow blow, List<Kind> kinds, boolean hitsAllOnlyOnRequest)
    implements Nemesis {
  /** SIGKILL, and a restart with the files as they are. */
  static final Blow KILL =
      new Blow("killed", "gone", Condition.DOWN, ClusterUnderTest::kill, ClusterUnderTest::start);

  /** SIGSTOP and SIGCONT. */
  static final Blow PAUSE =
      new Blow(
          "paused", "stopped", Condition.PAUSED, ClusterUnderTest::pause, ClusterUnderTest::resume);

  ProcessNemesis(String name, String description, Blow blow, List<Kind> kinds) {
    this(name, description, blow, kinds, false);
  }

  /** A pause of all peers destroys nothing, but a kill may. */
  ProcessNemesis onUsersMachines() {
    return new ProcessNemesis(name, description, blow, kinds, blow.equals(KILL));
  }

  /**
   * An action on a process, and how to undo it.
   *
   * @param done as a word for reports
   * @param seen the state that it leaves, as a word for reports
   * @param leaves the state that it leaves
   */
  record Blow(String done, String seen, Condition leaves, Deed strike, Deed undo) {}

  /** Does something to one peer. */
  @FunctionalInterface
  interface Deed {
    void to(ClusterUnderTest cluster, int peer) throws IOException, InterruptedException;
  }

  @Override
  public Scope scope() {
    return Scope.MACHINE;
  }

  @Override
  public boolean mayEndServers() {
    return false;
  }

  @Override
  public boolean takesShapes() {
    return true;
  }

  @Override
  public boolean alwaysHitsMajority() {
    return kinds.stream().allMatch(Kind::isMajority);
  }

  @Override
  public boolean alwaysHitsAll() {
    return kinds.equals(List.of(Kind.ALL));
  }

  @Override
  public Injection inject(ClusterUnderTest cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    Targets targets = Targets.draw(cluster, choices, kinds);
    // Other faults keep their order, because the commands of a user's peers may not overlap.
    if (Aim.of(choices).isPresent() && targets.peers().size() > 1) {
      return strikeAtOnce(cluster, targets);
    }
    for (int peer : targets.peers()) {
      blow.strike().to(cluster, peer);
    }
    return new Made(
        blow.done() + " " + targets.describe(),
        targets.spareMajorityOf(cluster),
        () -> seen(cluster, targets.peers()),
        () -> {
          for (int peer : targets.peers()) {
            blow.undo().to(cluster, peer);
          }
        });
  }

  /** One after the other, the last peer would have time to notice, or to flush its writes. */
  private Injection strikeAtOnce(ClusterUnderTest cluster, Targets targets) {
    Optional<Throwable> failure = atOnce(cluster, targets, blow.strike());
    return new Made(
        blow.done() + " " + targets.describe(),
        targets.spareMajorityOf(cluster),
        () -> {
          if (failure.isPresent()) {
            throw new IOException(failure.get().getMessage(), failure.get());
          }
          return seen(cluster, targets.peers());
        },
        () -> {
          Optional<Throwable> stuck = atOnce(cluster, targets, blow.undo());
          if (stuck.isPresent()) {
            throw new IOException(stuck.get().getMessage(), stuck.get());
          }
        });
  }

  /** Waits for every peer, even if interrupted, and returns the first failure. */
  private static Optional<Throwable> atOnce(ClusterUnderTest cluster, Targets targets, Deed deed) {
    List<CompletableFuture<Optional<Throwable>>> results = new ArrayList<>();
    for (int peer : targets.peers()) {
      results.add(
          CompletableFuture.supplyAsync(
              () -> {
                try {
                  deed.to(cluster, peer);
                  return Optional.empty();
                } catch (IOException | InterruptedException | RuntimeException e) {
                  return Optional.of(e);
                }
              },
              task -> new Thread(task, "chaos-peer-" + peer).start()));
    }
    List<Throwable> failures = results.stream().flatMap(it -> it.join().stream()).toList();
    return failures.stream().findFirst();
  }

  private String seen(ClusterUnderTest cluster, List<Integer> peers) throws NemesisException {
    for (int peer : peers) {
      Condition condition = cluster.condition(peer);
      if (condition != blow.leaves()) {
        throw new NemesisException(
            "%s: peer %s was %s, but its process is %s"
                .formatted(name, peer, blow.done(), condition));
      }
    }
    return "the kernel shows the process" + (peers.size() == 1 ? "" : "es") + " as " + blow.seen();
  }
}
