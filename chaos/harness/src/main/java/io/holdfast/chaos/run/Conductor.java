package io.holdfast.chaos.run;

import io.holdfast.chaos.clients.ClientProcesses;
import io.holdfast.chaos.clients.ExistingCluster;
import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.ClusterUnderTest.Condition;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.hold.FaultHolds;
import io.holdfast.chaos.hold.HoldKind;
import io.holdfast.chaos.hosts.HostTestbed;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.report.Captions;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.ShapeCounts;
import io.holdfast.chaos.run.FaultPlan.Planned;
import io.holdfast.chaos.system.SystemUnderTest.FailoverPromise;
import io.holdfast.chaos.workload.Problems;
import io.holdfast.chaos.workload.Problems.Problem;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.WorkloadContext;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Runs one attack: warm-up, faults, healing, drain, final reads, scenes, comparison of the
 * replicas, judgement. It always ends the processes that it started. For one thread; interrupt it
 * to stop the run early.
 */
public final class Conductor {
  private static final Duration START_PATIENCE = Duration.ofMinutes(10);
  private static final long WARM_UP_MILLIS_MAX = 60_000;
  private static final long WARM_UP_POLL_MILLIS = 50;

  /** From the first grant to the first slot of the faults. */
  private static final long LEAD_MILLIS_MAX = 5_000;

  private static final long RECOVERY_MILLIS_MIN = 120_000;
  private static final long RECOVERY_POLL_MILLIS = 50;
  private static final long SETTLE_MILLIS = 3_000;

  private final Testbed testbed;
  private final RunSettings settings;
  private final Schedule schedule;
  private final Progress progress;
  private final RunFolder folder;
  private final Problems problems = new Problems();
  private final CompletableFuture<Stop> stop = new CompletableFuture<>();

  /** What the harness itself found, apart from the workloads' problems. */
  private final List<RunRecord.Finding> findings = new ArrayList<>();

  /**
   * Why a run ends early: a driver broke the protocol, or the cluster did not recover. Later
   * problems may follow from that, so they do not count.
   */
  private record Stop(String how, List<Problem> earlier, Optional<RunRecord.Finding> violation) {}

  /** A run that has not begun. */
  public Conductor(Testbed testbed, RunSettings settings, Progress progress) {
    this(testbed, settings, Schedule.DEFAULT, progress);
  }

  /** A run with overlapping or replayed faults. */
  public Conductor(Testbed testbed, RunSettings settings, Schedule schedule, Progress progress) {
    this.testbed = testbed;
    this.schedule = schedule;
    this.settings = settings;
    this.progress = progress;
    this.folder = new RunFolder(settings.folder());
  }

  /**
   * Judges a stored run again.
   *
   * @throws IOException when the folder holds none
   */
  public static RunRecord judgeAgain(RunFolder folder) throws IOException {
    return Assessment.again(folder);
  }

  /** Why a run stopped early, unless that was for a violation of the service. */
  public static Optional<String> brokeDownWhy(RunRecord run) {
    return run.fact(RunRecord.STOPPED)
        .filter(why -> run.findings().stream().noneMatch(it -> it.check().equals(Recovery.CHECK)));
  }

  /** Results of the run's phases, for the record. */
  public record Course(
      long healMillis,
      long endMillis,
      List<FaultDriver.Made> faults,
      List<RunRecord.LeaderChange> leaderChanges,
      String digest,
      List<Fact> unsupported,
      List<Fact> facts,
      List<RunRecord.Failures> failures) {
    /** A course whose failed operations were not counted. */
    public Course(
        long healMillis,
        long endMillis,
        List<FaultDriver.Made> faults,
        List<RunRecord.LeaderChange> leaderChanges,
        String digest,
        List<Fact> unsupported,
        List<Fact> facts) {
      this(healMillis, endMillis, faults, leaderChanges, digest, unsupported, facts, List.of());
    }
  }

  /**
   * Runs the attack.
   *
   * @return the record, which is in the folder as well
   * @throws IOException when the cluster cannot be started or the folder not be written
   * @throws InterruptedException if the run was stopped early; all its processes have ended then
   */
  public RunRecord run() throws IOException, InterruptedException {
    String startedAt = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    Files.createDirectories(settings.folder());
    Path work = Files.createTempDirectory("holdfast-chaos");
    progress.say("run directory " + settings.folder());
    String verb = isOwnCluster() ? "starting" : "using";
    progress.say(
        "seed %s; %s %s"
            .formatted(settings.seed(), verb, Captions.count(settings.peers(), "peer")));
    if (settings.driver() instanceof ClientProcesses clients) {
      var unused =
          clients
              .breach()
              .thenAccept(how -> stop.complete(new Stop(how, problems.all(), Optional.empty())));
    }
    Course course;
    try (ClusterUnderTest cluster =
        testbed.create(settings.peers(), work, settings.peerSettings())) {
      course = attack(cluster);
    } finally {
      Files.deleteIfExists(work);
    }
    progress.say("checking the history");
    List<Problem> counted = stop.isDone() ? stop.join().earlier() : problems.all();
    return new Assessment(settings, folder, counted, findings).assess(startedAt, course);
  }

  private Course attack(ClusterUnderTest cluster) throws IOException, InterruptedException {
    List<Fact> facts = Provenance.facts(settings.name(), settings.system().getClass());
    if (schedule instanceof Schedule.Drawn drawn && !drawn.shapes().isEmpty()) {
      facts.add(ShapeCounts.selection(drawn.shapes()));
    }
    cluster.startAll(START_PATIENCE);
    for (Nemesis nemesis : testbed.nemeses()) {
      if (settings.faults().contains(nemesis.name())) {
        nemesis.prepare(cluster);
      }
    }
    settings
        .system()
        .version(cluster.clientAddresses().get(0))
        .ifPresent(version -> Provenance.setVersion(facts, version));
    settings.driver().warmUp(cluster.clientAddresses());
    List<Fact> unsupported = new ArrayList<>();
    try (Writer history = Files.newBufferedWriter(folder.history(), StandardCharsets.UTF_8);
        Writer samples = Files.newBufferedWriter(folder.samples(), StandardCharsets.UTF_8);
        RealEnvironment environment =
            new RealEnvironment(
                cluster.clientAddresses(), settings.driver(), settings.seed(), this::broken)) {
      facts.add(Provenance.timeZero(environment.nowNanos()));
      Recorder recorder = new Recorder(history, environment::nowNanos);
      RunClock clock = new RunClock(environment, recorder, progress, stop);
      FaultHolds holds =
          new FaultHolds(
              new WorkloadContext(
                  environment, recorder, settings.load(), HoldKind.EXCLUSIVE.prefix(), problems),
              HoldKind.of(settings.workloads().stream().map(Workload::name).toList()),
              environment);
      RunningWorkloads workloads = new RunningWorkloads(settings, clock, problems);
      ServerExits exits = new ServerExits(settings.system()::mayExit, clock::nowMillis, progress);
      Recovery recovery =
          new Recovery(
              cluster,
              new GrantProbe(environment, recorder, settings.load()),
              exits,
              clock::nowMillis,
              () -> recoveryMillis(workloads),
              progress);
      exits.follow(cluster, recovery::demand);
      FaultDriver driver =
          new FaultDriver(cluster, recorder, holds, recovery, environment::nowNanos, progress);
      SceneDirector scenes = new SceneDirector(settings, cluster, recovery, clock, problems);
      try (Sampler sampler = new Sampler(cluster, recorder, samples, environment::nowNanos);
          SuspendWatch suspends =
              new SuspendWatch(recorder, clock::nowMillis, System::currentTimeMillis)) {
        suspends.start();
        workloads.start(driver::watch);
        long limit = settings.timeLimit().toMillis();
        long healed = Long.MAX_VALUE;
        String digest = "not compared";
        RecoveryWatch watch = new RecoveryWatch(recovery, this::stop);
        DigestWatch digests =
            new DigestWatch(
                cluster,
                () -> isOwnCluster() && recovery.isReady() ? driver.calm() : OptionalLong.empty(),
                sentence -> conflict(clock, sentence));
        try (watch;
            digests) {
          warmUp(recorder, clock);
          // Some peers talk to each other only when they have clients.
          List<Nemesis> usable = usable(cluster, unsupported);
          Draft draft = draft(usable, Math.min(LEAD_MILLIS_MAX, limit / 6));
          FaultPlan plan = draft.plan().withTraffic();
          long quiet = draft.plan().scenes().stream().mapToLong(Planned::lastsMillis).sum();
          long began = clock.nowMillis();
          driver.limit(draft, began + limit - quiet);
          driver.accompany(() -> scenes.open(sampler.changes()));
          if (!hasLocks(recorder)) {
            holds.omit();
            facts.add(new Fact(Counting.NO_HOLDS, "the workloads ask for no lock"));
          } else if (plan.faults().isEmpty()) {
            holds.startWithoutFaults();
          } else {
            holds.start(Duration.ofMillis(plan.longestMillis()));
          }
          if (!draft.plan().faults().isEmpty()) {
            scenes.rehearse();
          }
          Optional<HealthyClients> healthy =
              hasLocks(recorder) && hitsPeers(usable)
                  ? Optional.of(
                      new HealthyClients(environment, settings.load(), failoverPromise(cluster)))
                  : Optional.empty();
          healthy.ifPresent(it -> environment.after(0, it::start));
          if (hitsPeers(usable)) {
            recovery.demandGrants();
          }
          makeFaults(draft.plan(), usable, driver, clock);
          driver.awaitHolds(stop::isDone);
          clock.endIfStopped();
          // However slow the last fault and its recovery, the workloads get their time after it.
          long from = plan.faults().isEmpty() ? began : clock.nowMillis();
          clock.waitUntil(from + limit - ShapedPlan.plannedFor(quiet) - plan.endMillis());
          recorder.mark("harness", "phase", "heal");
          // If a peer stays cut off, the run is at fault. It is judged all the same.
          recovery.healLinks().ifPresent(why -> problem(environment.nowNanos(), why));
          healed = clock.nowMillis();
          awaitRecovery(recovery, clock);
          clock.waitUntil(clock.nowMillis() + SETTLE_MILLIS);
          if (healthy.isPresent()) {
            environment.inside(() -> healthy.get().finish(driver.peerFaults())).write(folder);
            boolean unused = clock.await(healthy.get()::close, RunningWorkloads.DRAIN_MILLIS_MAX);
          }
          boolean unused = clock.await(holds::finish, RunningWorkloads.FINISH_MILLIS_MAX);
          workloads.finish();
          scenes.finish(draft.plan().scenes(), usable);
          cluster.lookForExits();
          while (!(scenes.made().isEmpty() ? recovery.isReady() : recovery.isRecovered())) {
            clock.waitUntil(clock.nowMillis() + RECOVERY_POLL_MILLIS);
          }
        } catch (RunClock.Stopped stopped) {
          // Recorded below.
        }
        if (!stop.isDone()) {
          digest =
              new Digests(cluster, problems, clock::nowMillis)
                      .compare(sentence -> conflict(clock, sentence))
                  + digests.clause(driver.made().size());
          progress.say(digest);
        }
        cluster.lookForExits();
        noteEnd(exits, recovery, facts, clock);
        long end = clock.nowMillis();
        saveMetrics(cluster);
        facts.addAll(cluster.facts());
        driver.overlap().ifPresent(facts::add);
        if (!driver.made().isEmpty() || !scenes.made().isEmpty()) {
          facts.add(scenes.fact());
        }
        return new Course(
            Math.min(healed, end),
            end,
            Stream.concat(driver.made().stream(), scenes.made().stream()).toList(),
            sampler.changes(),
            digest,
            unsupported,
            facts,
            recorder.failures().stream()
                .map(it -> new RunRecord.Failures(it.error(), it.count(), it.message()))
                .toList());
      } finally {
        cluster.collect(folder.peers());
        if (settings.driver() instanceof ClientProcesses clients) {
          clients.collect(folder.path().resolve("clients"));
        }
      }
    }
  }

  /** A user's cluster may have a state so large that each digest would stall it. */
  private boolean isOwnCluster() {
    return !List.of(ExistingCluster.ON, HostTestbed.ON).contains(settings.on());
  }

  /** A system's own workloads may test something else, and its driver be a placeholder. */
  private boolean hasLocks(Recorder recorder) {
    return recorder.usesLocks()
        || settings.driver().capabilities().stream().anyMatch(it -> it != Capability.CLIENT_FAULTS);
  }

  private static boolean hitsPeers(List<Nemesis> nemeses) {
    return nemeses.stream().anyMatch(it -> it.scope() != Scope.CLIENTS);
  }

  /** The promise also rests on the client, which may be another than the system's own. */
  private Optional<FailoverPromise> failoverPromise(ClusterUnderTest cluster) {
    Optional<FailoverPromise> promise = settings.system().failoverPromise(cluster);
    if (settings.driver() instanceof ClientProcesses clients && !clients.failsOver()) {
      Optional<String> why = Optional.of("the driver does not declare version 3 of its protocol");
      return promise.map(
          it -> new FailoverPromise(it.leastTtl(), it.requestTimeout(), it.faults(), why));
    }
    return promise;
  }

  private List<Nemesis> usable(ClusterUnderTest cluster, List<Fact> unsupported) {
    List<Nemesis> usable = new ArrayList<>();
    for (Nemesis nemesis : testbed.nemeses()) {
      if (settings.faults().contains(nemesis.name())) {
        Optional<String> why = nemesis.unsupportedWhy(cluster);
        if (why.isPresent()) {
          unsupported.add(new Fact(nemesis.name(), why.get()));
          progress.say("unsupported on this machine: " + nemesis.name() + ": " + why.get());
        } else {
          usable.add(nemesis);
        }
      }
    }
    return usable;
  }

  private Draft draft(List<Nemesis> usable, long lead) throws IOException {
    List<String> names = usable.stream().map(Nemesis::name).toList();
    Draft draft;
    if (schedule instanceof Schedule.Drawn drawn) {
      draft = drawn.draft(usable, settings, lead);
      drawn.notice(usable, settings, lead).ifPresent(progress::say);
      drawn.scenesNotice(usable, settings).ifPresent(progress::say);
    } else {
      draft = Draft.whole(((Schedule.Replayed) schedule).plan());
      List<String> missing =
          draft.plan().nemeses().stream().filter(name -> !names.contains(name)).toList();
      if (!missing.isEmpty()) {
        throw new IOException("the schedule cannot be replayed without the faults " + missing);
      }
    }
    RunFolder.writeJson(folder.schedule(), draft.plan());
    Aims.notice(draft.plan()).ifPresent(progress::say);
    return draft;
  }

  private void warmUp(Recorder recorder, RunClock clock) throws InterruptedException {
    recorder.mark("harness", "phase", "warm-up");
    while (recorder.lastTrafficMillis() < 0 && clock.nowMillis() < WARM_UP_MILLIS_MAX) {
      clock.waitUntil(clock.nowMillis() + WARM_UP_POLL_MILLIS);
    }
    String what = recorder.lastTrafficMillis() < 0 ? "no grant yet" : "first grant";
    progress.say(FaultDriver.at(clock.nowMillis()) + what + "; the time limit starts");
    recorder.mark("harness", "phase", "faults");
  }

  private void makeFaults(FaultPlan plan, List<Nemesis> usable, FaultDriver driver, RunClock clock)
      throws IOException, InterruptedException {
    try (driver) {
      driver.start(plan.withTraffic(), usable, schedule instanceof Schedule.Drawn);
      while (!driver.isDone()) {
        clock.waitUntil(clock.nowMillis() + RunClock.TICK_MILLIS);
      }
    }
    Set<Planned> omitted = driver.omitted();
    if (!omitted.isEmpty()) {
      progress.say("the time limit leaves out " + Captions.count(omitted.size(), "planned fault"));
      RunFolder.writeJson(
          folder.schedule(),
          new FaultPlan(plan.faults().stream().filter(it -> !omitted.contains(it)).toList()));
    }
  }

  /** Ends with the recovery, which starts and resumes peers, or with its deadline. */
  private void awaitRecovery(Recovery recovery, RunClock clock) throws InterruptedException {
    long began = clock.nowMillis();
    recovery.demand();
    while (!recovery.isRecovered()) {
      clock.waitUntil(clock.nowMillis() + RECOVERY_POLL_MILLIS);
    }
    progress.say(
        FaultDriver.at(clock.nowMillis())
            + "all faults ended; all peers were ready after "
            + (clock.nowMillis() - began)
            + " ms");
  }

  /** A service may let the old leases end before it grants new ones. */
  private static long recoveryMillis(RunningWorkloads workloads) {
    return Math.max(RECOVERY_MILLIS_MIN, workloads.leaseDeadline().toMillis());
  }

  private void stop(Recovery.Failure failure) {
    stop.complete(new Stop(failure.how(), problems.all(), failure.violation()));
  }

  private void noteEnd(ServerExits exits, Recovery recovery, List<Fact> facts, RunClock clock) {
    findings.addAll(exits.violations());
    facts.add(exits.fact());
    recovery.restarts().ifPresent(facts::add);
    if (stop.isDone()) {
      stop.join().violation().ifPresent(findings::add);
      facts.add(new Fact(RunRecord.STOPPED, stop.join().how()));
      progress.say(FaultDriver.at(clock.nowMillis()) + "stopped: " + stop.join().how());
    }
  }

  private void saveMetrics(ClusterUnderTest cluster) throws IOException {
    for (int peer : cluster.peers()) {
      Optional<String> page =
          cluster.condition(peer) == Condition.RUNNING ? cluster.metrics(peer) : Optional.empty();
      if (page.isPresent()) {
        Path target = Files.createDirectories(folder.peers().resolve("peer-" + peer));
        Files.writeString(target.resolve("metrics.txt"), page.get(), StandardCharsets.UTF_8);
      }
    }
  }

  private void problem(long nanos, String sentence) {
    problems.add(new Problem("harness", nanos, sentence));
  }

  private void conflict(RunClock clock, String sentence) {
    clock.recorder().mark("harness", Digests.CONFLICT_MARK, sentence);
    problem(clock.environment().nowNanos(), sentence);
  }

  private void broken(Throwable thrown) {
    problem(0, "a workload threw an exception: " + thrown);
  }
}
