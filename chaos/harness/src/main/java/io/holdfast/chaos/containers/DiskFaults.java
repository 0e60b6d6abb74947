package io.holdfast.chaos.containers;

import io.holdfast.chaos.cluster.ClusterUnderTest.Condition;
import io.holdfast.chaos.cluster.PeerStatus;
import io.holdfast.chaos.nemesis.Made;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.nemesis.Targets;
import io.holdfast.chaos.nemesis.Targets.Kind;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Faults of one peer's disk. After a failed write a peer takes no part until it restarts. So a
 * fresh mount and a restart heal the faults that the peer cannot wait out.
 */
final class DiskFaults {
  private static final String USER = "10001";
  private static final String PROBE = "/data/.probe";

  /** Belongs to root, so it must not lie where the peer's user probes. */
  private static final String HELD = "/data/.held";

  private static final String FILL =
      "fallocate -l $(($(df -k --output=avail /data | tail -1) - 1024))K /data/.fill;"
          + " dd if=/dev/zero of=/data/.fill1 bs=16k; dd if=/dev/zero of=/data/.fill2 bs=512;"
          + " sync; dd if=/dev/zero of=/data/.fill3 bs=512";
  private static final String USE_UP_INODES =
      "mkdir -p /data/.fill && cd $(mktemp -d /data/.fill/XXXXXX) &&"
          + " seq $(df --output=iavail /data | tail -1) | xargs -r touch";
  private static final String MAKE_ROOM = "rm -rf /data/.fill* " + PROBE;
  private static final String FIND_WRITTEN =
      "find /data -mindepth 1 \\( -path '/data/.fill*' -o -path %s -o -path %s -o -path %s -o -path /data/lost+found \\) -prune -o -newer %s -print -quit"
          .formatted(PROBE, HELD, PowerFaults.UNSYNCED, PowerFaults.SYNCED);
  private static final String NO_SPACE = "No space left on device";

  private DiskFaults() {}

  static List<Nemesis> all() {
    return List.of(
        fault(
            "disk-full",
            "Fills one peer's disk completely.",
            ContainerCluster::noLoopDisksWhy,
            "filled the disk of %s",
            FILL,
            NO_SPACE),
        new ContainerNemesis(
            "disk-full-briefly",
            Scope.MACHINE,
            "Fills one peer's disk, then frees the space: the peer must recover.",
            ContainerCluster::noLoopDisksWhy,
            DiskFaults::fillBriefly),
        new ContainerNemesis(
            "disk-no-inodes",
            Scope.MACHINE,
            "Restarts one peer on a disk without free inodes: it must recover when they are"
                + " freed.",
            ContainerCluster::noLoopDisksWhy,
            DiskFaults::useUpInodes),
        fault(
            "disk-readonly",
            "Makes one peer's disk read-only, as a kernel does after an error.",
            cluster -> cluster.capabilities().remount(),
            "made the disk of %s read-only",
            "mount -o remount,abort /data",
            "Read-only file system"),
        fault(
            "disk-error",
            "Makes every read and write of one peer's disk fail.",
            ContainerCluster::noLoopDisksWhy,
            "broke the disk of %s",
            "xfs_io -x -c shutdown /data",
            "Input/output error"),
        new ContainerNemesis(
            "disk-hang",
            Scope.MACHINE,
            "Blocks every write to one peer's disk: a leader must step down.",
            ContainerCluster::noLoopDisksWhy,
            DiskFaults::hang),
        new ContainerNemesis(
                "disk-stutter",
                Scope.MACHINE,
                "Repeatedly freezes one peer's disk for a few hundred milliseconds.",
                ContainerCluster::noLoopDisksWhy,
                DiskFaults::stutter)
            .sparingServers());
  }

  /**
   * Why a fault of these disks cannot touch the service: since they were made, it has written to
   * none of them. Looking syncs nothing.
   */
  static Optional<String> unusedWhy(ContainerCluster cluster, Targets targets)
      throws IOException, InterruptedException {
    for (int peer : targets.peers()) {
      DockerEngine.Output found =
          cluster.engine().run(cluster.containers(peer).disk(), "sh", "-c", FIND_WRITTEN);
      // A file that vanishes during the search makes it fail, and shows a write too.
      if (!found.succeeded() || !found.output().isBlank()) {
        return Optional.empty();
      }
    }
    return Optional.of(
        "the service has written nothing under /data, the only place that disk and power faults hit");
  }

  private static Targets draw(ContainerCluster cluster, RandomGenerator choices)
      throws InterruptedException {
    return Targets.draw(cluster, choices, List.of(Kind.ONE, Kind.LEADER, Kind.LEADER));
  }

  private static Nemesis fault(
      String name,
      String description,
      Function<ContainerCluster, Optional<String>> whyNot,
      String sentence,
      String command,
      String refusal) {
    return new ContainerNemesis(
        name,
        Scope.MACHINE,
        description,
        whyNot,
        (cluster, choices) -> {
          Targets targets = draw(cluster, choices);
          PeerContainers peer = cluster.containers(targets.peers().get(0));
          Optional<String> idle = unusedWhy(cluster, targets);
          return new Made(
                  String.format(sentence, targets.describe()),
                  () -> seenRefused(cluster.engine(), peer, refusal),
                  PeerAction.injectAll(
                      targets.peers(),
                      it -> cluster.engine().run(peer.disk(), "sh", "-c", command),
                      it -> remount(peer)))
              .harmlessIf(idle);
        });
  }

  private static String seenRefused(DockerEngine engine, PeerContainers peer, String refusal)
      throws NemesisException, IOException, InterruptedException {
    DockerEngine.Output tried =
        engine.runAs(
            USER,
            peer.disk(),
            "sh",
            "-c",
            "head -c 8192 /dev/zero >" + PROBE + " && sync " + PROBE);
    if (tried.succeeded() || !tried.output().contains(refusal)) {
      throw new NemesisException(
          ("a write to the disk of peer %s should fail with '%s'; it exited with code %s and"
                  + " output: %s")
              .formatted(peer.plan().peer(), refusal, tried.exitCode(), tried.output()));
    }
    return "a write fails with '" + refusal + "'";
  }

  private static void remount(PeerContainers peer) throws IOException, InterruptedException {
    peer.unmount();
    peer.mountDisk();
    peer.atDisk(MAKE_ROOM);
    peer.start();
  }

  private static Made fillBriefly(ContainerCluster cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    Targets targets = draw(cluster, choices);
    int target = targets.peers().get(0);
    PeerContainers peer = cluster.containers(target);
    Optional<String> idle = unusedWhy(cluster, targets);
    return new Made(
            "filled the disk of " + targets.describe(),
            () -> seenRefused(cluster.engine(), peer, NO_SPACE),
            PeerAction.injectAll(
                targets.peers(),
                it -> cluster.engine().run(peer.disk(), "sh", "-c", FILL),
                it -> makeRoom(cluster, it)))
        .harmlessIf(idle);
  }

  /** The restart makes the peer need a new segment. */
  private static Made useUpInodes(ContainerCluster cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    Targets targets = draw(cluster, choices);
    int target = targets.peers().get(0);
    PeerContainers peer = cluster.containers(target);
    Optional<String> idle = unusedWhy(cluster, targets);
    Made.Cure cure =
        PeerAction.injectAll(
            targets.peers(),
            it -> {
              peer.kill();
              cluster.engine().run(peer.disk(), "sh", "-c", USE_UP_INODES);
              peer.start();
            },
            it -> makeRoom(cluster, it));
    return new Made(
            "restarted " + targets.describe() + " on a disk without inodes",
            () -> {
              // The start may have deleted files.
              cluster.engine().run(peer.disk(), "sh", "-c", USE_UP_INODES);
              return seenRefused(cluster.engine(), peer, NO_SPACE);
            },
            cure)
        .harmlessIf(idle);
  }

  private static void makeRoom(ContainerCluster cluster, int peer)
      throws IOException, InterruptedException {
    cluster.containers(peer).atDisk(MAKE_ROOM);
    if (!cluster.system().survivesFullDisk()) {
      cluster.start(peer);
      return;
    }
    Optional<String> gaveUp =
        cluster.condition(peer) == Condition.DOWN
            ? Optional.of("its process has exited")
            : cluster.status(peer).map(PeerStatus::degraded);
    if (gaveUp.isPresent()) {
      throw new IOException("peer " + peer + " did not wait for free space: " + gaveUp.get());
    }
  }

  private static Made hang(ContainerCluster cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    Targets targets = draw(cluster, choices);
    PeerContainers peer = cluster.containers(targets.peers().get(0));
    DockerEngine engine = cluster.engine();
    Optional<String> idle = unusedWhy(cluster, targets);
    return new Made(
            "hung the disk of " + targets.describe(),
            () -> {
              // A process that writes now hangs and cannot be killed, so do not wait for this one.
              engine.launch(peer.disk(), "touch " + HELD + "; rm " + HELD + "; touch /tmp/written");
              for (int looks = 0; looks < 10; looks++) {
                DockerEngine.rest();
              }
              if (engine.run(peer.disk(), "test", "-e", "/tmp/written").succeeded()) {
                throw new NemesisException("disk-hang: a write did not block");
              }
              return "a write blocks";
            },
            PeerAction.injectAll(
                targets.peers(),
                it -> peer.atDisk("rm -f /tmp/written; fsfreeze -f /data"),
                it -> peer.thawDisk()))
        .harmlessIf(idle);
  }

  private static Made stutter(ContainerCluster cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    Targets targets = Targets.draw(cluster, choices, List.of(Kind.ONE, Kind.LEADER, Kind.MINORITY));
    Optional<String> idle = unusedWhy(cluster, targets);
    double seconds = (1 + choices.nextInt(5)) / 10.0;
    ShellLoop loop = new ShellLoop("/tmp/stutter");
    String round =
        "fsfreeze -f /data && sleep "
            + seconds
            + "; fsfreeze -u /data && echo >>/tmp/stuttered; sleep 0.2";
    return new Made(
            "freezes the disk of " + targets.describe() + " for " + seconds + " s at a time",
            () -> {
              for (int peer : targets.peers()) {
                if (cluster.containers(peer).atDisk("wc -l </tmp/stuttered").equals("0")) {
                  throw new NemesisException(
                      "disk-stutter: the disk of peer " + peer + " never froze");
                }
              }
              return "each froze at least once";
            },
            PeerAction.injectAll(
                targets.peers(),
                peer -> cluster.containers(peer).atDisk(": >/tmp/stuttered; " + loop.start(round)),
                peer -> cluster.containers(peer).atDisk(loop.stop())))
        .harmlessIf(idle);
  }
}
