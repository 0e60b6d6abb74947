package io.holdfast.chaos.run;

import io.holdfast.chaos.clients.ClientProcesses;
import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.history.SuspendWatch;
import io.holdfast.chaos.judge.Assessment;
import io.holdfast.chaos.judge.Course;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.plan.RunSettings;
import io.holdfast.chaos.plan.Schedule;
import io.holdfast.chaos.report.Captions;
import io.holdfast.chaos.report.RunFact;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.workload.Problems;
import io.holdfast.chaos.workload.Problems.Problem;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Starts a cluster, takes it through the {@link Phases} of a run, and has the run judged. It always
 * ends the processes that it started. For one thread; interrupt it to stop the run early.
 */
public record Conductor(
    Testbed testbed, RunSettings settings, Schedule schedule, Progress progress) {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(10);

  /** Why a run stopped early, unless that was for a violation of the service. */
  public static Optional<String> brokeDownWhy(RunRecord run) {
    return RunFact.STOPPED
        .in(run)
        .filter(why -> run.findings().stream().noneMatch(it -> it.check().equals(Recovery.CHECK)));
  }

  /**
   * Runs the attack.
   *
   * @return the record, which is in the folder as well
   * @throws IOException when the cluster cannot be started or the folder not be written
   * @throws InterruptedException if the run was stopped early; all its processes have ended then
   */
  public RunRecord run() throws IOException, InterruptedException {
    Instant startedAt = Instant.now();
    Files.createDirectories(settings.folder());
    Path work = Files.createTempDirectory("holdfast-chaos");
    progress.say("run directory " + settings.folder());
    String verb = settings.ownsCluster() ? "; starting " : "; using ";
    progress.say("seed " + settings.seed() + verb + Captions.count(settings.peers(), "peer"));
    Ended ended;
    try (ClusterUnderTest cluster =
        testbed.create(settings.peers(), work, settings.peerSettings())) {
      List<Fact> facts = start(cluster);
      ended = attack(cluster, startedAt, facts);
    } finally {
      Files.deleteIfExists(work);
    }
    progress.say("checking the history");
    return Assessment.of(ended.course(), new HtmlPages(), ended.checkingTime());
  }

  private record Ended(Course course, Supplier<Duration> checkingTime) {}

  private List<Fact> start(ClusterUnderTest cluster) throws IOException, InterruptedException {
    List<Fact> facts = Provenance.facts(settings.name(), settings.system().getClass());
    cluster.startAll(START_TIMEOUT);
    for (Nemesis nemesis : nemeses()) {
      nemesis.prepare(cluster);
    }
    List<String> addresses = cluster.clientAddresses();
    settings.system().version(addresses.get(0)).ifPresent(it -> Provenance.setVersion(facts, it));
    settings.driver().warmUp(addresses);
    return facts;
  }

  private List<Nemesis> nemeses() {
    return testbed.nemeses().stream().filter(it -> settings.faults().contains(it.name())).toList();
  }

  private Ended attack(ClusterUnderTest cluster, Instant startedAt, List<Fact> facts)
      throws IOException, InterruptedException {
    RunFolder folder = new RunFolder(settings.folder());
    Problems problems = new Problems();
    Consumer<Throwable> broken =
        it -> problems.add(new Problem("harness", 0, "a workload threw an exception: " + it));
    try (Writer history = Files.newBufferedWriter(folder.history());
        Writer samples = Files.newBufferedWriter(folder.samples());
        RealEnvironment environment =
            new RealEnvironment(
                cluster.clientAddresses(), settings.driver(), settings.seed(), broken)) {
      facts.add(Provenance.timeZero(environment.nowNanos()));
      Recorder recorder = new Recorder(history, environment::nowNanos);
      RunClock clock = new RunClock(environment, recorder, progress, new CompletableFuture<>());
      Phases phases = new Phases(settings, schedule, cluster, clock, problems);
      try (Sampler sampler = new Sampler(cluster, recorder, samples, environment::nowNanos);
          var suspends = new SuspendWatch(recorder, clock::nowMillis, System::currentTimeMillis)) {
        suspends.start();
        phases.run(nemeses(), sampler);
        return new Ended(phases.course(startedAt, facts, sampler), phases::checkingTime);
      } finally {
        cluster.collect(folder.peers());
        if (settings.driver() instanceof ClientProcesses clients) {
          clients.collect(folder.path().resolve("clients"));
        }
      }
    }
  }
}
