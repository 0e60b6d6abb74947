package io.holdfast.chaos.containers;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.nemesis.Made;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.nemesis.Targets;
import io.holdfast.chaos.nemesis.Targets.Kind;
import io.holdfast.chaos.system.SystemUnderTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Faults of the wall clock, where {@link PeerClocks} can move it. */
public final class ClockFaults {
  private static final long SEEN_MILLIS_MAX = 15_000;

  private static final long DRIFT_NANOS = 4_000_000_000L;

  /** A jump that is too large for an ordinary difference between two clocks. */
  private static final int JUMP_SECONDS_MIN = 30;

  /** Renames the file, so that no process reads half a line. */
  private static final String PUT = "put() { echo $1 >/skew/next && mv /skew/next /skew/clock; }; ";

  private ClockFaults() {}

  /** All of them. */
  public static List<Nemesis> of(SystemUnderTest system) {
    Optional<String> unpromised =
        system.withstandsClockFaults()
            ? Optional.empty()
            : Optional.of(
                system.name()
                    + " does not promise 'clocks'; add that, or name the fault in --faults");
    return all(unpromised);
  }

  static List<Nemesis> all(Optional<String> unpromised) {
    return List.of(
        fault(
            "clock",
            "Shifts the wall clock of some peers forward or back by 30 s to 17 h.",
            ClockFaults::jump,
            unpromised),
        fault(
            "clock-rate",
            "Runs the wall clock of some peers up to ten times too fast or too slow.",
            ClockFaults::rate,
            unpromised),
        fault(
            "clock-strobe",
            "Moves the wall clock of one peer back and forth.",
            ClockFaults::strobe,
            unpromised));
  }

  private static Nemesis fault(
      String name,
      String description,
      ContainerNemesis.Attack attack,
      Optional<String> unpromised) {
    return new Fault(
        new ContainerNemesis(
            name, Scope.MACHINE, description, cluster -> cluster.clocks().immovableWhy(), attack),
        unpromised);
  }

  /** Loads the library only in runs that need it, because some servers break under it. */
  private record Fault(Nemesis plain, Optional<String> onlyByNameWhy) implements Nemesis {
    @Override
    public String name() {
      return plain.name();
    }

    @Override
    public String description() {
      return plain.description();
    }

    @Override
    public Scope scope() {
      return plain.scope();
    }

    @Override
    public void prepare(ClusterUnderTest cluster) throws IOException, InterruptedException {
      if (cluster instanceof ContainerCluster containers) {
        containers.clocks().prepare();
      }
    }

    @Override
    public Optional<String> unsupportedWhy(ClusterUnderTest cluster) {
      return plain.unsupportedWhy(cluster);
    }

    @Override
    public boolean mayEndServers() {
      return false;
    }

    @Override
    public Injection inject(ClusterUnderTest cluster, RandomGenerator choices)
        throws IOException, InterruptedException {
      return plain.inject(cluster, choices);
    }
  }

  private static Made jump(ContainerCluster cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    Targets targets = draw(cluster, choices);
    int magnitude = 1 << choices.nextInt(12);
    long seconds = (long) JUMP_SECONDS_MIN * magnitude * (choices.nextBoolean() ? 1 : -1);
    return new Made(
        "moved the wall clock of " + targets.describe() + " by " + seconds + " s",
        () -> seenMoved(cluster, targets, seconds),
        PeerAction.injectAll(
            targets.peers(),
            peer -> set(cluster.containers(peer), (seconds > 0 ? "+" : "") + seconds),
            peer -> set(cluster.containers(peer), "+0")));
  }

  /**
   * Moves the clock by a step each second. The library can change rates itself, but then the JVM's
   * timed waits return at once (libfaketime 0.9.10).
   */
  private static Made rate(ContainerCluster cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    Targets targets = draw(cluster, choices);
    int tenths = List.of(1, 5, 20, 100).get(choices.nextInt(4));
    int stepTenths = tenths - 10;
    return scripted(
        cluster,
        targets,
        "t=0",
        "t=$((t + "
            + stepTenths
            + ")); a=${t#-}; s=+; [ $t -ge 0 ] || s=-; put $s$((a / 10)).$((a % 10)); sleep 1",
        "makes the wall clock of "
            + targets.describe()
            + " run "
            + tenths / 10.0
            + " times as fast",
        () -> seenRate(cluster, targets, stepTenths / 10.0));
  }

  private static Made strobe(ContainerCluster cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    Targets targets = Targets.draw(cluster, choices, List.of(Kind.LEADER, Kind.ONE));
    int seconds = JUMP_SECONDS_MIN + choices.nextInt(600);
    return scripted(
        cluster,
        targets,
        "",
        "put +" + seconds + "; sleep 1.5; put -" + seconds + "; sleep 1.5",
        "moves the wall clock of " + targets.describe() + " " + seconds + " s back and forth",
        () -> seenMoved(cluster, targets, seconds));
  }

  /** Changes clocks again and again until healed, by a loop in the holders. */
  private static Made scripted(
      ContainerCluster cluster,
      Targets targets,
      String before,
      String again,
      String description,
      Made.Proof proof)
      throws IOException, InterruptedException {
    ShellLoop loop = new ShellLoop("/skew/moving");
    return new Made(
        description,
        proof,
        PeerAction.injectAll(
            targets.peers(),
            peer -> cluster.containers(peer).inNetwork(PUT + before + "\n" + loop.start(again)),
            peer -> cluster.containers(peer).inNetwork(PUT + loop.stop() + "; put +0")));
  }

  private static Targets draw(ContainerCluster cluster, RandomGenerator choices)
      throws InterruptedException {
    return Targets.draw(
        cluster, choices, List.of(Kind.ONE, Kind.LEADER, Kind.LEADER, Kind.MINORITY));
  }

  private static void set(PeerContainers peer, String offset)
      throws IOException, InterruptedException {
    peer.inNetwork(PUT + "put " + offset);
  }

  private static String seenMoved(ContainerCluster cluster, Targets targets, long seconds)
      throws NemesisException, IOException, InterruptedException {
    for (int peer : targets.peers()) {
      long deadline = System.nanoTime() + SEEN_MILLIS_MAX * 1_000_000;
      long moved = movedMillis(cluster, peer);
      while (Math.abs(moved) < Math.abs(seconds) * 1000 / 2) {
        if (System.nanoTime() - deadline > 0) {
          throw new NemesisException(
              "the clock of peer %s should be off by %s s; it is off by %s ms"
                  .formatted(peer, seconds, moved));
        }
        moved = movedMillis(cluster, peer);
      }
    }
    return "a process in the peer's container observes about the same clock offset";
  }

  private static String seenRate(ContainerCluster cluster, Targets targets, double gainPerSecond)
      throws NemesisException, IOException, InterruptedException {
    List<String> seen = new ArrayList<>();
    for (int peer : targets.peers()) {
      long before = movedMillis(cluster, peer);
      long begin = System.nanoTime();
      TimeUnit.NANOSECONDS.sleep(DRIFT_NANOS);
      double gained = movedMillis(cluster, peer) - before;
      double expected = gainPerSecond * (System.nanoTime() - begin) / 1_000_000;
      // The steps are a second long and may be seen a second late, and the machine may be busy.
      if (gained / expected < 0.3) {
        throw new NemesisException(
            String.format(
                Locale.ROOT,
                "clock-rate: the clock of peer %d should have gained %.0f ms; it gained %.0f ms",
                peer,
                expected,
                gained));
      }
      seen.add(
          String.format(Locale.ROOT, "the clock of peer %d gained %.1f s", peer, gained / 1000));
    }
    return String.join("; ", seen) + " while it was watched";
  }

  private static double wallSeconds(ContainerCluster cluster, int peer)
      throws IOException, InterruptedException {
    return Double.parseDouble(cluster.containers(peer).inPeer(0, "date", "+%s.%N"));
  }

  private static long movedMillis(ContainerCluster cluster, int peer)
      throws IOException, InterruptedException {
    return (long) (wallSeconds(cluster, peer) * 1000) - System.currentTimeMillis();
  }
}
