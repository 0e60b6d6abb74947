package io.holdfast.chaos.sim;

import io.holdfast.chaos.holdfast.workload.HoldfastWorkloads;
import io.holdfast.chaos.sim.plan.Failover;
import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.chaos.sim.plan.Fleet;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.chaos.sim.plan.SimOptions;
import io.holdfast.chaos.sim.plan.SlowDisks;
import io.holdfast.chaos.sim.plan.SlowLink;
import io.holdfast.chaos.workload.Problems;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.WorkloadContext;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.Violation;
import java.io.Writer;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** The ways in which the simulator attacks a cluster, by the names that {@code --attacks} takes. */
public enum SimAttack {
  /** The simulator's own clients and probes. */
  SIMULATION,
  /** The workload {@code applications}, which uses the upper layer of the Java client. */
  APPLICATIONS,
  /** One peer fails under default settings, and no client may lose a lease or a try. */
  FAILOVER,
  /** Many hosts start jobs by a real calendar. Each job that is due is run, or reported. */
  JOBS,
  /**
   * A slow link must be used fully and once, and a healthy majority must serve after any faults.
   */
  LINKS,
  /** The disks of all peers are slow for minutes, and no client may lose a lease. */
  DISKS;

  private static final int APPLICATION_PEERS = 3;
  private static final long APPLICATION_FAULT_MILLIS = 15_000;

  /** Clocks run right, because a wrong clock cannot judge a lease. */
  private static final Set<Fault> NOT_FOR_APPLICATIONS =
      Set.of(Fault.CLOCK_RATE, Fault.CLOCK, Fault.OLD_DISK, Fault.EDITED_PEERS, Fault.MISSING_JOIN);

  /** The name in options and reports. */
  public String title() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Why this attack cannot run with these options; empty if it can. */
  public Optional<String> objection(SimOptions options) {
    return switch (this) {
      case SIMULATION, APPLICATIONS -> Optional.empty();
      case FAILOVER -> Failover.objection(options);
      case JOBS -> Fleet.objection(options);
      case LINKS -> SlowLink.objection(options);
      case DISKS -> SlowDisks.objection(options);
    };
  }

  /** Runs one seed. The outcome has the options with the attack's own defaults filled in. */
  public SimOutcome run(long seed, SimOptions options) {
    return switch (this) {
      case SIMULATION -> SimRun.run(seed, options);
      case APPLICATIONS -> applications(seed, options);
      case FAILOVER -> FailoverRun.run(seed, options);
      case JOBS -> JobsRun.run(seed, options);
      case LINKS -> LinksRun.run(seed, options);
      case DISKS -> DisksRun.run(seed, options);
    };
  }

  private static SimOutcome applications(long seed, SimOptions given) {
    Set<Fault> faults = EnumSet.noneOf(Fault.class);
    faults.addAll(Plan.draw(new SeededRandom(seed), given, false).faults());
    faults.removeAll(NOT_FOR_APPLICATIONS);
    faults.removeAll(Fault.OF_HOLDS);
    faults.removeAll(Fault.ONCE);
    faults.removeAll(Fault.RARE);
    faults.removeAll(Fault.AT_EVENTS);
    SimOptions options =
        given
            .withPeers(Objects.requireNonNullElse(given.peers(), APPLICATION_PEERS))
            .withFaultMillis(
                Objects.requireNonNullElse(given.faultMillis(), APPLICATION_FAULT_MILLIS))
            .withFaults(Objects.requireNonNullElse(given.faults(), faults));
    Workload workload = HoldfastWorkloads.ALL.named(APPLICATIONS.title()).orElseThrow();
    Problems problems = new Problems();
    SimOutcome outcome =
        SimRun.run(
            seed,
            options,
            new SimulatedWorkloads(
                List.of(workload), WorkloadContext.Load.DEFAULT, problems, Writer.nullWriter()));
    return problems.all().stream()
        .findFirst()
        .map(it -> outcome.with(new Violation(APPLICATIONS.title(), it.sentence(), it.timeNanos())))
        .orElse(outcome);
  }
}
