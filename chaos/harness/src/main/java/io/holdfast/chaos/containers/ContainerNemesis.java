package io.holdfast.chaos.containers;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.nemesis.Made;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.nemesis.Targets.Kind;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * A fault that only a cluster in containers can have.
 *
 * @param whyNot why a cluster cannot have it, or empty
 * @param attack does it
 * @param sparesServers whether no correct server exits because of it
 * @param shapedKinds how it draws its peers, if it {@linkplain Nemesis#takesShapes takes shapes};
 *     otherwise empty
 */
public record ContainerNemesis(
    String name,
    Scope scope,
    String description,
    Function<ContainerCluster, Optional<String>> whyNot,
    Attack attack,
    boolean sparesServers,
    List<Kind> shapedKinds)
    implements Nemesis {
  /** A fault that is always spaced, and may end a server if its scope allows that. */
  public ContainerNemesis(
      String name,
      Scope scope,
      String description,
      Function<ContainerCluster, Optional<String>> whyNot,
      Attack attack) {
    this(name, scope, description, whyNot, attack, false, List.of());
  }

  /** Makes the fault. */
  @FunctionalInterface
  public interface Attack {
    Made on(ContainerCluster cluster, RandomGenerator choices)
        throws IOException, InterruptedException;
  }

  @Override
  public Optional<String> unsupportedWhy(ClusterUnderTest cluster) {
    return cluster instanceof ContainerCluster containers
        ? whyNot.apply(containers)
        : Optional.of("it requires containers; use --on containers");
  }

  @Override
  public Injection inject(ClusterUnderTest cluster, RandomGenerator choices)
      throws IOException, InterruptedException {
    if (cluster instanceof ContainerCluster containers) {
      return attack.on(containers, choices);
    }
    throw new IOException(name + " needs a cluster in containers");
  }

  @Override
  public boolean mayEndServers() {
    return !sparesServers && Nemesis.super.mayEndServers();
  }

  @Override
  public boolean takesShapes() {
    return !shapedKinds.isEmpty();
  }

  @Override
  public boolean alwaysHitsMajority() {
    return takesShapes() && shapedKinds.stream().allMatch(Kind::isMajority);
  }

  /** The same, but a server that exits by itself during it is a violation. */
  public ContainerNemesis sparingServers() {
    return new ContainerNemesis(name, scope, description, whyNot, attack, true, shapedKinds);
  }

  /** As {@link #sparingServers}, for a fault that takes shapes and draws from these kinds. */
  ContainerNemesis takingShapes(List<Kind> kinds) {
    return new ContainerNemesis(name, scope, description, whyNot, attack, true, kinds);
  }
}
