package io.holdfast.chaos.containers;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.nemesis.Made;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Scope;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * A fault that only a cluster in containers can have.
 *
 * @param whyNot why a cluster cannot have it, or empty
 * @param attack does it
 */
public record ContainerNemesis(
    String name,
    Scope scope,
    String description,
    Function<ContainerCluster, Optional<String>> whyNot,
    Attack attack)
    implements Nemesis {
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

  /** The same, but a server that exits by itself during it is a violation. */
  public Nemesis sparingServers() {
    return new Sparing(this, false);
  }

  /** As {@link #sparingServers}, for a fault that {@linkplain Nemesis#takesShapes takes shapes}. */
  Nemesis takingShapes() {
    return new Sparing(this, true);
  }

  private record Sparing(Nemesis plain, boolean takesShapes) implements Nemesis {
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
}
