package io.holdfast.chaos.simulation;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.holdfast.Holdfast;
import io.holdfast.chaos.judge.Assessment;
import io.holdfast.chaos.judge.Course;
import io.holdfast.chaos.plan.RunSettings;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.run.HtmlPages;
import io.holdfast.chaos.run.Progress;
import io.holdfast.chaos.run.Provenance;
import io.holdfast.chaos.sim.SimObserver;
import io.holdfast.chaos.sim.SimOutcome;
import io.holdfast.chaos.sim.SimRun;
import io.holdfast.chaos.sim.SimulatedWorkloads;
import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.chaos.sim.plan.SimOptions;
import io.holdfast.chaos.system.SystemUnderTest;
import io.holdfast.chaos.workload.Problems;
import io.holdfast.chaos.workload.Problems.Problem;
import io.holdfast.raft.sim.Violation;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Runs the workloads of an attack against the simulated cluster, in virtual time, and writes the
 * same folder as an attack on a real one. A violated invariant of the simulator makes the run
 * invalid too.
 */
public final class SimulatedConductor {
  /** The name in {@code --on}. */
  public static final String ON = "simulation";

  private final RunSettings settings;
  private final Progress progress;
  private final RunFolder folder;
  private final Problems problems = new Problems();

  /** A run that has not begun. */
  public SimulatedConductor(RunSettings settings, Progress progress) {
    this.settings = settings;
    this.progress = progress;
    this.folder = new RunFolder(settings.folder());
  }

  /** Whether this is the system whose code the simulator runs. */
  public static boolean simulates(SystemUnderTest system) {
    return system.name().equals(new Holdfast().name());
  }

  /** The names of the simulator's faults, except the one that sets the length of a run. */
  public static List<String> faults() {
    return Arrays.stream(Fault.values())
        .filter(it -> it != Fault.LONG_LIFE)
        .map(Fault::title)
        .toList();
  }

  /**
   * Runs it.
   *
   * @return the record, which is in the folder as well
   * @throws IOException when the folder cannot be written
   */
  public RunRecord run() throws IOException {
    Instant startedAt = Instant.now();
    Files.createDirectories(settings.folder());
    progress.say("run directory " + settings.folder());
    progress.say("seed " + settings.seed() + "; simulating " + settings.peers() + " peers");
    Set<Fault> faults =
        Arrays.stream(Fault.values())
            .filter(fault -> settings.faults().contains(fault.title()))
            .collect(Collectors.toSet());
    SimOptions options =
        SimOptions.DRAWN
            .withPeers(settings.peers())
            .withFaultMillis(settings.timeLimit().toMillis())
            .withFaults(faults);
    SimObserver observer = new SimObserver();
    SimOutcome outcome;
    try (Writer history = Files.newBufferedWriter(folder.history(), StandardCharsets.UTF_8)) {
      outcome =
          SimRun.run(
              settings.seed(),
              options,
              new SimulatedWorkloads(settings.workloads(), settings.load(), problems, history),
              observer);
    }
    Files.writeString(folder.samples(), observer.samples());
    Violation violation = outcome.violation();
    if (violation != null) {
      problems.add(
          new Problem(
              "simulator", violation.atNanos(), violation.check() + ": " + violation.message()));
    }
    progress.say("checking the history");
    return Assessment.of(course(startedAt, outcome, observer), new HtmlPages());
  }

  private Course course(Instant startedAt, SimOutcome outcome, SimObserver observer) {
    long limit = settings.timeLimit().toMillis();
    List<Fact> facts = Provenance.facts(settings.system().name(), SimRun.class);
    facts.add(new Fact("trace hash", outcome.hashText()));
    facts.add(new Fact("events", Long.toString(outcome.events())));
    facts.add(new Fact("entries committed", Long.toString(outcome.entries())));
    facts.add(new Fact("simulated", outcome.schedule().get(0)));
    return new Course(
        settings,
        new RunRecord.Setup(settings.options(), List.of(), true, true, false, null),
        startedAt,
        limit,
        outcome.virtualNanos() / 1_000_000,
        observer.faults().stream().map(SimulatedConductor::made).toList(),
        observer.leaders(),
        outcome.isClean() ? "those that recovered are identical" : "not compared",
        List.of(),
        facts,
        List.of(),
        List.of(),
        problems.all());
  }

  private static RunRecord.Fault made(SimObserver.Injected fault) {
    return new RunRecord.Fault(
        fault.name(),
        fault.seed(),
        fault.startMillis(),
        fault.stopMillis(),
        fault.description(),
        "simulated; the end is the scheduled one",
        null,
        -1,
        -1);
  }
}
