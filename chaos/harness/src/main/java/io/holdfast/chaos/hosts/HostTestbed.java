package io.holdfast.chaos.hosts;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.nemesis.CommonNemeses;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.system.SystemUnderTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Machines that already exist. It makes only the faults that were given to {@link #making}. */
public final class HostTestbed implements Testbed {
  /** Where the peers run, as reports name it. */
  public static final String ON = "hosts";

  private final String name;
  private final SystemUnderTest system;
  private final Inventory inventory;
  private final List<String> faults;

  /** A testbed that makes no faults yet. */
  public HostTestbed(String name, SystemUnderTest system, Inventory inventory) {
    this(name, system, inventory, List.of());
  }

  private HostTestbed(
      String name, SystemUnderTest system, Inventory inventory, List<String> faults) {
    this.name = name;
    this.system = system;
    this.inventory = inventory;
    this.faults = faults;
  }

  /**
   * The same, for a run with these faults.
   *
   * @throws IllegalArgumentException if the descriptor lacks what one needs; the message begins
   *     with the fault's name
   */
  public HostTestbed making(List<String> named) {
    if (named.contains("all")) {
      List<String> names = nemeses().stream().map(Nemesis::name).toList();
      throw new IllegalArgumentException(
          "all is refused on existing machines; name the faults, from " + String.join(", ", names));
    }
    for (String fault : named) {
      Optional<String> missing = Need.of(fault).flatMap(need -> need.missingIn(inventory));
      if (missing.isPresent()) {
        throw new IllegalArgumentException(
            fault + " needs " + missing.get() + " in the descriptor");
      }
    }
    List<String> made = nemeses().stream().map(Nemesis::name).filter(named::contains).toList();
    return new HostTestbed(name, system, inventory, made);
  }

  /** The {@code host:port} of each peer. */
  public List<String> endpoints() {
    return inventory.hosts().stream().map(Inventory.Host::endpoint).toList();
  }

  /** Every script that a run could execute, and where. Executes nothing. */
  public String dryRun() {
    return new DryRun(system, inventory, faults).toString();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Optional<String> unavailableWhy() {
    return inventory.hosts().isEmpty()
        ? Optional.of("the descriptor has neither 'hosts' nor 'image'; add --endpoints")
        : Optional.empty();
  }

  @Override
  public List<Nemesis> nemeses() {
    List<Nemesis> all = new ArrayList<>();
    for (Nemesis nemesis : CommonNemeses.onUsersMachines()) {
      if (Need.of(nemesis.name()).filter(it -> it.missingIn(inventory).isEmpty()).isPresent()) {
        all.add(nemesis);
      }
    }
    inventory.faults().forEach(fault -> all.add(new CommandNemesis(fault)));
    return List.copyOf(all);
  }

  @Override
  public ClusterUnderTest create(int peers, Path work, List<String> settings) throws IOException {
    if (unavailableWhy().isPresent()) {
      throw new IOException(unavailableWhy().get());
    }
    return new HostCluster(name, system, inventory, faults, new Guards(Guards.LEASE_SECONDS));
  }
}
