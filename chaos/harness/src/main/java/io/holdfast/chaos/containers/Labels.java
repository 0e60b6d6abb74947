package io.holdfast.chaos.containers;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectVolumeResponse;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.Network;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.utility.ResourceReaper;

/**
 * Labels on everything that a run makes in Docker. By them the run finds and removes it at its end,
 * and a later run removes what a dead process left.
 */
final class Labels {
  private static final String RUN = "io.holdfast.chaos.run";
  private static final String OWNER = "io.holdfast.chaos.owner";

  private static final String UNKNOWN = "unknown";
  private static final String HOST = "io.holdfast.chaos.host";

  /** A start time is derived from the boot time, which moves when the clock is set. */
  private static final Duration START_TOLERANCE = Duration.ofMinutes(1);

  private static final int TRIES_MAX = 20;
  private static final long PAUSE_NANOS = 500_000_000;

  private Labels() {}

  static Map<String, String> of(String run) {
    ProcessHandle self = ProcessHandle.current();
    return Map.of(RUN, run, OWNER, self.pid() + "@" + startOf(self), HOST, host());
  }

  /** Adds the labels by which Testcontainers' reaper finds a network or a volume. */
  @SuppressWarnings("deprecation") // Testcontainers labels its own networks the same way.
  static Map<String, String> reaped(Map<String, String> labels) {
    Map<String, String> all = new TreeMap<>(labels);
    all.putAll(DockerClientFactory.DEFAULT_LABELS);
    all.putAll(ResourceReaper.instance().getLabels());
    return all;
  }

  /** Names the space in which process ids are unique: several machines can share one engine. */
  private static String host() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip()
          + " "
          + Files.readSymbolicLink(Path.of("/proc/self/ns/pid"));
    } catch (IOException noProc) {
      return System.getProperty("os.name") + " " + System.getProperty("user.home");
    }
  }

  /** Whether the process that made something with these labels is known to have ended. */
  static boolean isOrphan(Map<String, String> labels) {
    return labels.getOrDefault(HOST, host()).equals(host())
        && !ownerLives(labels.getOrDefault(OWNER, ""));
  }

  /**
   * Removes everything of one run. Tries again for a while, because the engine refuses to remove a
   * container that another thread is starting or removing.
   */
  static void sweep(DockerEngine engine, String run) {
    Predicate<Map<String, String>> ofRun = labels -> run.equals(labels.get(RUN));
    Sweep last = sweep(engine.client(), ofRun);
    for (int tries = 1; tries < TRIES_MAX && !last.refusals().isEmpty(); tries++) {
      LockSupport.parkNanos(PAUSE_NANOS);
      last = sweep(engine.client(), ofRun);
    }
    last.refusals()
        .forEach(why -> System.err.println("chaos: Docker resources were not removed: " + why));
  }

  /** The number of containers found, and those that could not be removed. */
  private record Sweep(int containers, List<String> refusals) {}

  /**
   * Removes everything of runs whose process ended without cleaning up.
   *
   * @return how many containers were found
   */
  static int sweepOrphans(DockerEngine engine) {
    return sweep(engine.client(), Labels::isOrphan).containers();
  }

  private static Sweep sweep(DockerClient client, Predicate<Map<String, String>> condemned) {
    List<String> refusals = new ArrayList<>();
    List<Container> containers =
        client.listContainersCmd().withShowAll(true).withLabelFilter(List.of(RUN)).exec().stream()
            .filter(container -> condemned.test(container.getLabels()))
            .toList();
    containers.forEach(container -> remove(client, container.getId(), refusals));
    for (Network network : client.listNetworksCmd().withFilter("label", List.of(RUN)).exec()) {
      if (condemned.test(network.getLabels())) {
        ignoringGone(() -> client.removeNetworkCmd(network.getId()).exec(), refusals);
      }
    }
    for (InspectVolumeResponse volume :
        Optional.ofNullable(
                client.listVolumesCmd().withFilter("label", List.of(RUN)).exec().getVolumes())
            .orElse(List.of())) {
      if (condemned.test(volume.getLabels())) {
        ignoringGone(() -> client.removeVolumeCmd(volume.getName()).exec(), refusals);
      }
    }
    return new Sweep(containers.size(), refusals);
  }

  private static void remove(DockerClient client, String container, List<String> refusals) {
    ignoringGone(
        () -> client.removeContainerCmd(container).withForce(true).withRemoveVolumes(true).exec(),
        refusals);
  }

  /** Another process, such as a shutdown hook, removes it at the same time. */
  private static void ignoringGone(Runnable removal, List<String> refusals) {
    try {
      removal.run();
    } catch (NotFoundException gone) {
      // As asked for.
    } catch (DockerException e) {
      refusals.add(String.valueOf(e.getMessage()));
    }
  }

  /** The process number alone is not enough: another process may have it by now. */
  private static boolean ownerLives(String owner) {
    int at = owner.indexOf('@');
    if (at < 1) {
      return false;
    }
    return ProcessHandle.of(Long.parseLong(owner.substring(0, at)))
        .filter(process -> isAbout(startOf(process), owner.substring(at + 1)))
        .isPresent();
  }

  private static boolean isAbout(String one, String other) {
    return one.equals(UNKNOWN)
        || other.equals(UNKNOWN)
        || Duration.between(Instant.parse(one), Instant.parse(other))
                .abs()
                .compareTo(START_TOLERANCE)
            < 0;
  }

  private static String startOf(ProcessHandle process) {
    return process.info().startInstant().map(Instant::toString).orElse(UNKNOWN);
  }
}
