package io.holdfast.chaos.containers;

import io.holdfast.chaos.cluster.ClusterUnderTest.Condition;
import io.holdfast.chaos.nemesis.Made;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.nemesis.Targets;
import io.holdfast.chaos.nemesis.Targets.Kind;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.testcontainers.containers.GenericContainer;

/** Faults of whole machines: without power, without processor time. */
final class PowerFaults {
  static final String SYNCED = "/data/.synced";
  static final String UNSYNCED = "/data/.unsynced";
  private static final long CPU_PERIOD_MICROS = 100_000;
  private static final long UNLIMITED = -1;
  private static final List<Kind> OFF_KINDS =
      List.of(Kind.LEADER, Kind.LEADER, Kind.ONE, Kind.MINORITY);

  private PowerFaults() {}

  static List<Nemesis> all() {
    return List.of(
        cut("powercut", "one or some peers", List.of(Kind.LEADER, Kind.ONE, Kind.MINORITY)),
        cut("powercut-majority", "a majority of the peers", List.of(Kind.MAJORITY)),
        cut("powercut-all", "all peers at once", List.of(Kind.ALL)),
        new ContainerNemesis(
                "poweroff",
                Scope.MACHINE,
                "Kills a peer without closing its connections: the others detect it only by "
                    + "timeout.",
                cluster -> Optional.empty(),
                PowerFaults::off)
            .takingShapes(OFF_KINDS),
        new ContainerNemesis(
                "slow-cpu",
                Scope.MACHINE,
                "Limits one peer, the leader or a minority to 2 to 10 % of a CPU.",
                PowerFaults::noCpuLimitWhy,
                PowerFaults::starve)
            .sparingServers());
  }

  private static Nemesis cut(String name, String whom, List<Kind> kinds) {
    return new ContainerNemesis(
            name,
            Scope.MACHINE,
            "Cuts the power of "
                + whom
                + ": writes that were not fsynced are lost, but acknowledged changes must "
                + "survive.",
            ContainerCluster::noLoopDisksWhy,
            (cluster, choices) -> cut(cluster, Targets.draw(cluster, choices, kinds)))
        .takingShapes(kinds);
  }

  private static Made cut(ContainerCluster cluster, Targets targets)
      throws IOException, InterruptedException {
    Optional<String> idle;
    try {
      for (int peer : targets.peers()) {
        cluster.containers(peer).watch().expectEnd();
        // Stopped, not frozen: it writes nothing more, and SIGKILL still ends it.
        cluster.engine().signal(cluster.containers(peer).node(), "STOP");
      }
      idle = DiskFaults.unusedWhy(cluster, targets);
      for (int peer : targets.peers()) {
        lose(cluster.containers(peer));
      }
    } catch (IOException | InterruptedException | RuntimeException failure) {
      // To the engine, a stopped peer is running, so nothing else would restart it.
      PeerAction.undoAfter(
          failure,
          targets.peers(),
          peer -> {
            cluster.containers(peer).unmount();
            cluster.containers(peer).start();
          });
      throw failure;
    }
    return new Made(
            "cut the power of " + targets.describe(),
            targets.spareMajorityOf(cluster),
            () -> seenLost(cluster, targets),
            () -> PeerAction.undoAll(targets.peers(), peer -> cluster.containers(peer).start()))
        .harmlessIf(idle);
  }

  /** Writes the mark that must survive every power cut. */
  static void mark(DockerEngine engine, GenericContainer<?> disk)
      throws IOException, InterruptedException {
    engine.must(disk, "sh", "-ec", "echo kept >" + SYNCED + "; sync -f /data");
  }

  /**
   * Shuts the file system down without writing anything more, not even its journal, and unmounts it
   * by ending its users. Two marks show later whether exactly the unforced one was lost. The forced
   * mark is old, because forcing it now would also force the peer's own writes.
   */
  private static void lose(PeerContainers peer) throws IOException, InterruptedException {
    peer.atDisk("test -s " + SYNCED + "; echo lost >" + UNSYNCED + "; xfs_io -x -c shutdown /data");
    peer.unmount();
  }

  private static String seenLost(ContainerCluster cluster, Targets targets)
      throws NemesisException, IOException, InterruptedException {
    for (int peer : targets.peers()) {
      PeerContainers containers = cluster.containers(peer);
      if (containers.condition() != Condition.DOWN) {
        throw new NemesisException("power cut: peer " + peer + " still runs");
      }
      DockerEngine engine = cluster.engine();
      containers.mountDisk();
      if (!engine.run(containers.disk(), "test", "-s", SYNCED).succeeded()) {
        throw new NemesisException("power cut: an fsynced write of peer " + peer + " was lost");
      }
      if (engine.run(containers.disk(), "test", "-s", UNSYNCED).succeeded()) {
        throw new NemesisException("power cut: an unsynced write of peer " + peer + " survived");
      }
    }
    return "an fsynced write survived, and an unsynced one was lost";
  }

  private static Made off(ContainerCluster cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    Targets targets = Targets.draw(cluster, choices, OFF_KINDS);
    DockerEngine engine = cluster.engine();
    Made.Cure cure =
        PeerAction.injectAll(
            targets.peers(),
            peer -> {
              cluster
                  .containers(peer)
                  .inNetwork("iptables -w -A " + ContainerLinks.POWER + " -j DROP");
              cluster.containers(peer).kill();
            },
            peer -> {
              cluster.containers(peer).inNetwork("iptables -w -F " + ContainerLinks.POWER);
              cluster.containers(peer).start();
            });
    return new Made(
        "disconnected and killed " + targets.describe(),
        targets.spareMajorityOf(cluster),
        () -> {
          for (int peer : targets.peers()) {
            PeerContainers containers = cluster.containers(peer);
            if (containers.condition() != Condition.DOWN) {
              throw new NemesisException("poweroff: peer " + peer + " still runs");
            }
            long dropped =
                ContainerLinks.dropped(engine, containers.holder(), ContainerLinks.POWER);
            if (dropped == 0) {
              throw new NemesisException("poweroff: peer " + peer + " was not cut off");
            }
          }
          return "its process is gone, and packets to and from it were dropped";
        },
        cure);
  }

  private static Made starve(ContainerCluster cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    Targets targets = Targets.draw(cluster, choices, List.of(Kind.LEADER, Kind.ONE, Kind.MINORITY));
    int percent = 2 + choices.nextInt(9);
    return new Made(
        "limits " + targets.describe() + " to " + percent + " % of a CPU",
        () -> {
          for (int peer : targets.peers()) {
            // An idle peer stays below any limit, so throttling cannot be required.
            if (!cluster.containers(peer).hasHadCpuLimit()) {
              throw new NemesisException("slow-cpu: the kernel applied no limit to peer " + peer);
            }
          }
          return "the kernel applied the limit";
        },
        PeerAction.injectAll(
            targets.peers(),
            peer -> limit(cluster, peer, CPU_PERIOD_MICROS * percent / 100),
            peer -> limit(cluster, peer, UNLIMITED)));
  }

  private static void limit(ContainerCluster cluster, int peer, long quotaMicros)
      throws IOException {
    var update =
        cluster
            .engine()
            .client()
            .updateContainerCmd(cluster.containers(peer).node().getContainerId());
    DockerEngine.ask(
        "a CPU limit",
        () -> update.withCpuPeriod(CPU_PERIOD_MICROS).withCpuQuota(quotaMicros).exec());
  }

  /** The engine probes its control groups when it starts. */
  private static Optional<String> noCpuLimitWhy(ContainerCluster cluster) {
    return Boolean.TRUE.equals(cluster.engine().client().infoCmd().exec().getCpuCfsQuota())
        ? Optional.empty()
        : Optional.of("the engine cannot limit CPU time: it has no 'cpu' control group");
  }
}
