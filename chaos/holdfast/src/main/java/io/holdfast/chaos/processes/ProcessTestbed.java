package io.holdfast.chaos.processes;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.holdfast.nemesis.HoldfastNemeses;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.cli.cluster.ClusterSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Peers as processes of this machine: needs nothing but a Unix with {@code /proc}. */
public final class ProcessTestbed implements Testbed {
  /**
   * With a peer's defaults, a run ends before the first snapshot, so no restart would load one. The
   * fault mid-snapshot needs them more often still, and so stays the user's choice.
   */
  private static final List<String> FREQUENT_SNAPSHOTS =
      List.of("snapshot.log-entries = 2500", "snapshot.entries-kept = 200");

  private final Optional<Path> planted;
  private final List<Nemesis> nemeses;
  private final boolean isSecured;

  /** Peers without a planted bug. */
  public ProcessTestbed() {
    this(Optional.empty(), HoldfastNemeses.all(), false);
  }

  private ProcessTestbed(Optional<Path> planted, List<Nemesis> nemeses, boolean isSecured) {
    this.isSecured = isSecured;
    this.planted = planted;
    this.nemeses = nemeses;
  }

  @Override
  public Testbed upgradingFrom(Path former) {
    return new ProcessTestbed(Optional.of(former), List.of(new UpgradeNemesis(former)), isSecured);
  }

  @Override
  public String name() {
    return "processes";
  }

  @Override
  public Optional<String> unavailableWhy() {
    return Files.isReadable(Path.of("/proc/self/stat"))
        ? Optional.empty()
        : Optional.of("processes are paused and watched through /proc, which this system lacks");
  }

  @Override
  public List<Nemesis> nemeses() {
    return nemeses;
  }

  @Override
  public ClusterUnderTest create(int peers, Path work, List<String> settings) throws IOException {
    List<String> all = new ArrayList<>(settings);
    if (settings.stream().noneMatch(it -> it.strip().startsWith("snapshot."))) {
      all.addAll(FREQUENT_SNAPSHOTS);
    }
    return isSecured
        ? ProcessCluster.planSecured(peers, work, all, planted)
        : ProcessCluster.plan(peers, work, all, planted);
  }

  @Override
  public Testbed withPlanted(Path archive) {
    return new ProcessTestbed(Optional.of(archive), nemeses, isSecured);
  }

  @Override
  public Testbed secured() {
    return new ProcessTestbed(planted, nemeses, true);
  }

  @Override
  public Optional<String> securedUnavailableWhy() {
    return ClusterSecrets.unavailableWhy();
  }
}
