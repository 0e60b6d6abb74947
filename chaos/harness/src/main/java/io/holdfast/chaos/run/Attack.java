package io.holdfast.chaos.run;

import io.holdfast.chaos.clients.ClientProcesses;
import io.holdfast.chaos.clients.ExistingCluster;
import io.holdfast.chaos.containers.ContainerTestbed;
import io.holdfast.chaos.descriptor.SystemFile;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.hosts.HostTestbed;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Shape;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.plan.RunSettings;
import io.holdfast.chaos.plan.Schedule;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.system.SystemUnderTest;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.WorkloadContext.Load;
import io.holdfast.chaos.workload.Workloads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Configures and runs an attack from Java, for example in a JUnit test. Not thread-safe.
 *
 * <pre>{@code
 * RunRecord record = Attack.on(system).faults("kill", "partition").run(folder);
 * assertEquals("valid", record.conclusion(), record.reasons().toString());
 * }</pre>
 */
public final class Attack {
  private final SystemUnderTest system;
  private Testbed testbed;
  private int peers;
  private List<String> workloads;
  private List<String> faults = List.of("kill", "pause", "partition");
  private boolean namesFaults;
  private Duration timeLimit = Duration.ofSeconds(60);
  private Duration every = RunSettings.EVERY;
  private Schedule.Drawn schedule = new Schedule.Drawn(1);
  private Load load = Load.DEFAULT;
  private long seed = ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE);
  private Progress progress = Progress.to(System.err::println);

  private Attack(SystemUnderTest system) {
    this.system = system;
    this.workloads = List.of(system instanceof SystemFile ? "all" : "fenced-lock");
    this.peers = system.peers().orElse(3);
    this.testbed = new ContainerTestbed(system);
    if (!system.testbeds().isEmpty() && system.testbeds().get(0) instanceof HostTestbed hosts) {
      this.testbed = hosts;
    }
  }

  /**
   * An attack with the defaults of {@code holdfast chaos run --on containers}. A descriptor of
   * existing machines is attacked there, and needs a call of {@link #faults}.
   */
  public static Attack on(SystemUnderTest system) {
    return new Attack(system);
  }

  /** Runs the peers elsewhere than in containers. */
  public Attack testbed(Testbed testbed) {
    this.testbed = testbed;
    return this;
  }

  /** The number of peers, 1 to 9. Default: the system's own, or 3. */
  public Attack peers(int peers) {
    this.peers = peers;
    return this;
  }

  /** The workloads by name, or {@code all}. Default: {@code fenced-lock}; for a descriptor, all. */
  public Attack workloads(String... workloads) {
    this.workloads = List.of(workloads);
    return this;
  }

  /** The faults by name; may be empty. Default: {@code kill}, {@code pause}, {@code partition}. */
  public Attack faults(String... faults) {
    this.faults = List.of(faults);
    namesFaults = true;
    return this;
  }

  /** The time from the first grant to the final healing. Default: 60 s. */
  public Attack timeLimit(Duration timeLimit) {
    this.timeLimit = timeLimit;
    return this;
  }

  /** The time from the start of one fault to the start of the next. Default: 10 s. */
  public Attack every(Duration every) {
    this.every = every;
    return this;
  }

  /** The most faults that are active at once. Default: 1. */
  public Attack overlap(int overlap) {
    this.schedule = new Schedule.Drawn(overlap, schedule.shapes(), schedule.scenes());
    return this;
  }

  /**
   * The shapes of the faults, as in {@code --shapes}. Default: every shape that fits into the run.
   *
   * @throws IllegalArgumentException if one is unknown
   */
  public Attack shapes(String... shapes) {
    this.schedule =
        new Schedule.Drawn(schedule.overlap(), Shape.named(List.of(shapes)), schedule.scenes());
    return this;
  }

  /**
   * The part of the time limit in which the leader is deposed repeatedly without other traffic, as
   * in {@code --scenes}. Default: a sixth, in a run with the default shapes that is not on existing
   * machines.
   */
  public Attack scenes(Duration time) {
    this.schedule = new Schedule.Drawn(schedule.overlap(), schedule.shapes(), Optional.of(time));
    return this;
  }

  /** The load of each workload. Default: {@link Load#DEFAULT}. */
  public Attack load(Load load) {
    this.load = load;
    return this;
  }

  /** Determines the faults and the clients' choices. Default: random. */
  public Attack seed(long seed) {
    this.seed = seed;
    return this;
  }

  /** Receives the progress. Default: lines on standard error. */
  public Attack progress(Progress progress) {
    this.progress = progress;
    return this;
  }

  /**
   * Runs the attack and writes its history, logs and {@code report.html}.
   *
   * @param folder for this run; created if it is missing
   * @throws IllegalArgumentException if a workload or fault is unknown or not supported by the
   *     driver, or if a run on existing machines names no faults
   * @throws IOException if the cluster cannot be started or the folder cannot be written
   */
  public RunRecord run(Path folder) throws IOException, InterruptedException {
    if (isOnHosts() && !namesFaults) {
      throw new IllegalArgumentException(
          "existing machines have no default faults; name them with faults(\"kill\", ...), or call faults() for none");
    }
    Testbed chosen = testbed instanceof HostTestbed hosts ? hosts.making(faults) : testbed;
    if (!system.needsClientProcesses() && !isOnHosts()) {
      return run(folder, chosen, system.driver());
    }
    String prefix = isOnHosts() ? ExistingCluster.newLockPrefix() : "";
    ClientProcesses.Access access = new ClientProcesses.Access(system.dialect(), Map.of(), prefix);
    try (ClientProcesses clients =
        ClientProcesses.start(system, ClientProcesses.COUNT_DEFAULT, access)) {
      return run(folder, clients.withFaults(chosen), clients);
    }
  }

  private boolean isOnHosts() {
    return testbed instanceof HostTestbed;
  }

  private RunRecord run(Path folder, Testbed testbed, LockDriver.Factory driver)
      throws IOException, InterruptedException {
    List<String> known = testbed.nemeses().stream().map(Nemesis::name).toList();
    for (String fault : faults) {
      if (!known.contains(fault)) {
        throw new IllegalArgumentException(
            "the fault " + fault + " is unknown; expected some of " + known);
      }
    }
    // Workloads with clients of their own would bypass the lock prefix.
    List<Workload> selected =
        Workloads.with(isOnHosts() ? List.of() : system.workloads())
            .select(workloads, driver.capabilities());
    String command = "Attack.on(" + system.name() + ").seed(" + seed + ")";
    RunSettings settings =
        new RunSettings(
            system,
            driver,
            testbed.name(),
            peers,
            selected,
            faults,
            timeLimit,
            every,
            load,
            seed,
            folder,
            command,
            List.of(),
            system.name(),
            Map.of());
    return new Conductor(testbed, settings, schedule, progress).run();
  }
}
