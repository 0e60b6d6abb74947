package io.holdfast.chaos.plan;

import io.holdfast.chaos.clients.ExistingCluster;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.hosts.HostTestbed;
import io.holdfast.chaos.system.SystemUnderTest;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.WorkloadContext.Load;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The settings of a run.
 *
 * @param driver opens the clients; usually that of the system
 * @param on where the peers run, as in {@code --on}
 * @param faults names of nemeses
 * @param timeLimit from the first grant to the healing; the end of the run takes some more time
 * @param every from the beginning of one fault to that of the next
 * @param load of each workload
 * @param folder for the run, which must not exist
 * @param command repeats the run
 * @param peerSettings further configuration of the peers
 * @param name of the service in reports
 * @param options as the record of the run keeps them
 */
public record RunSettings(
    SystemUnderTest system,
    LockDriver.Factory driver,
    String on,
    int peers,
    List<Workload> workloads,
    List<String> faults,
    Duration timeLimit,
    Duration every,
    Load load,
    long seed,
    Path folder,
    String command,
    List<String> peerSettings,
    String name,
    Map<String, String> options) {
  /** The default time from fault to fault. */
  public static final Duration EVERY = Duration.ofSeconds(10);

  /** The option of a run whose faults the user has not chosen one by one. */
  public static final String SKIP_UNSUPPORTED = "--skip-unsupported";

  /** Copies the lists. */
  public RunSettings {
    workloads = List.copyOf(workloads);
    faults = List.copyOf(faults);
    peerSettings = List.copyOf(peerSettings);
  }

  /** Whether the peers run on machines that belong to the user. */
  public boolean isOnHosts() {
    return on.equals(HostTestbed.ON);
  }

  /** Whether the run can be valid without the faults that this machine cannot inject. */
  public boolean skipsUnsupportedFaults() {
    return options.containsKey(SKIP_UNSUPPORTED);
  }

  /** Whether the run starts a cluster of its own. */
  public boolean ownsCluster() {
    return !isOnHosts() && !on.equals(ExistingCluster.ON);
  }

  /** The same settings for the replay of a schedule, in another folder. */
  public RunSettings replaying(
      List<String> faults, Duration timeLimit, Path folder, String command) {
    return new RunSettings(
        system,
        driver,
        on,
        peers,
        workloads,
        faults,
        timeLimit,
        every,
        load,
        seed,
        folder,
        command,
        peerSettings,
        name,
        options);
  }
}
