package io.holdfast.chaos.containers;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.nemesis.CommonNemeses;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.system.SystemUnderTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Peers in Docker containers: real processes, a real network and real disks that can be hurt. */
public final class ContainerTestbed implements Testbed {
  private final SystemUnderTest system;

  /** A testbed for the peers of a system. */
  public ContainerTestbed(SystemUnderTest system) {
    this.system = system;
  }

  @Override
  public String name() {
    return "containers";
  }

  @Override
  public Optional<String> unavailableWhy() {
    try {
      DockerEngine.connect();
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public List<Nemesis> nemeses() {
    // A system's own fault may have the name of a clock fault.
    List<String> own = system.nemeses().stream().map(Nemesis::name).toList();
    List<Nemesis> clocks =
        ClockFaults.of(system).stream().filter(it -> !own.contains(it.name())).toList();
    return Stream.concat(builtIn(clocks, system.electsLeaders()), system.nemeses().stream())
        .toList();
  }

  /** The names of the faults that containers offer to any system that supports them. */
  public static List<String> faultNames() {
    return builtIn(ClockFaults.all(Optional.empty()), true).map(Nemesis::name).toList();
  }

  private static Stream<Nemesis> builtIn(List<Nemesis> clocks, boolean electsLeaders) {
    List<Nemesis> aimed = electsLeaders ? CommonNemeses.aimed() : List.of();
    return Stream.of(CommonNemeses.all(), containerFaults(), clocks, aimed).flatMap(List::stream);
  }

  /** The faults that need containers and work with every system. */
  public static List<Nemesis> containerFaults() {
    return Stream.of(NetworkFaults.all(), DiskFaults.all(), PowerFaults.all())
        .flatMap(List::stream)
        .toList();
  }

  @Override
  public ClusterUnderTest create(int peers, Path work, List<String> settings)
      throws IOException, InterruptedException {
    return new ContainerCluster(system, peers, Testbed.keys(settings)).create();
  }
}
