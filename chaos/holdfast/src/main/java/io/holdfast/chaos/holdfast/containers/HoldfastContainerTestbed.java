package io.holdfast.chaos.holdfast.containers;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.containers.ClockFaults;
import io.holdfast.chaos.containers.ContainerTestbed;
import io.holdfast.chaos.holdfast.nemesis.HoldfastNemeses;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.system.SystemUnderTest;
import io.holdfast.cli.cluster.ClusterSecrets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Holdfast in containers, with its own faults in addition to those of {@link ContainerTestbed}. */
public final class HoldfastContainerTestbed implements Testbed {
  private final SystemUnderTest holdfast;
  private final Optional<Path> planted;
  private final boolean isSecured;

  /** Peers without a planted bug. */
  public HoldfastContainerTestbed(SystemUnderTest holdfast) {
    this(holdfast, Optional.empty(), false);
  }

  private HoldfastContainerTestbed(
      SystemUnderTest holdfast, Optional<Path> planted, boolean isSecured) {
    this.holdfast = holdfast;
    this.planted = planted;
    this.isSecured = isSecured;
  }

  @Override
  public String name() {
    return "containers";
  }

  @Override
  public Optional<String> unavailableWhy() {
    return new ContainerTestbed(holdfast).unavailableWhy();
  }

  @Override
  public List<Nemesis> nemeses() {
    return Stream.of(
            HoldfastNemeses.all(),
            ContainerTestbed.containerFaults(),
            ClockFaults.of(holdfast),
            List.of(SplitVote.nemesis(), StaleNames.nemesis()))
        .flatMap(List::stream)
        .toList();
  }

  @Override
  public ClusterUnderTest create(int peers, Path work, List<String> settings)
      throws IOException, InterruptedException {
    Optional<Path> secretsIn = isSecured ? Optional.of(work) : Optional.empty();
    return new HoldfastContainers(holdfast, peers, Testbed.keys(settings), planted, secretsIn)
        .create();
  }

  @Override
  public Testbed withPlanted(Path archive) {
    return new HoldfastContainerTestbed(holdfast, Optional.of(archive), isSecured);
  }

  @Override
  public Testbed secured() {
    return new HoldfastContainerTestbed(holdfast, planted, true);
  }

  @Override
  public Optional<String> securedUnavailableWhy() {
    return ClusterSecrets.unavailableWhy();
  }
}
