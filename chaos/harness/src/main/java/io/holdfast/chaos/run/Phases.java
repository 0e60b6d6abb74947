package io.holdfast.chaos.run;

import io.holdfast.chaos.clients.ClientProcesses;
import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.ClusterUnderTest.Condition;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.hold.FaultHolds;
import io.holdfast.chaos.hold.HoldKind;
import io.holdfast.chaos.hold.HoldTrials;
import io.holdfast.chaos.judge.Counting;
import io.holdfast.chaos.judge.Course;
import io.holdfast.chaos.judge.Extensions;
import io.holdfast.chaos.judge.Suspensions;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.nemesis.Shape;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.plan.Draft;
import io.holdfast.chaos.plan.FaultPlan;
import io.holdfast.chaos.plan.FaultPlan.Planned;
import io.holdfast.chaos.plan.Outlasting;
import io.holdfast.chaos.plan.RunSettings;
import io.holdfast.chaos.plan.Schedule;
import io.holdfast.chaos.plan.ShapedPlan;
import io.holdfast.chaos.report.Captions;
import io.holdfast.chaos.report.RunFact;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.ShapeCounts;
import io.holdfast.chaos.system.SystemUnderTest;
import io.holdfast.chaos.system.SystemUnderTest.FailoverPromise;
import io.holdfast.chaos.workload.Leases;
import io.holdfast.chaos.workload.Problems;
import io.holdfast.chaos.workload.Problems.Problem;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.WorkloadContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The phases of a run on a cluster that has started. For one thread. */
final class Phases {
  private static final long RECOVERY_MILLIS_MIN = 120_000;
  private static final long SETTLE_MILLIS = 3_000;

  /** No verdict depends on the close of the healthy clients. */
  private static final long CLOSE_MILLIS_MAX = 10_000;

  private final RunSettings settings;
  private final Schedule schedule;
  private final ClusterUnderTest cluster;
  private final RunClock clock;
  private final RealEnvironment environment;
  private final Recorder recorder;
  private final RunFolder folder;
  private final Problems problems;
  private final FaultHolds holds;
  private final HoldTrials trials;
  private final RunningWorkloads workloads;
  private final Recovery recovery;
  private final FaultDriver driver;
  private final SceneDirector scenes;
  private final List<Nemesis> usable = new ArrayList<>();
  private final List<Fact> unsupported = new ArrayList<>();
  private final List<String> requiredFaults = new ArrayList<>();
  private final List<Fact> facts = new ArrayList<>();
  private @Nullable HealthyClients healthy;
  private long healMillis = Long.MAX_VALUE;
  private String digest = "not compared";
  private boolean isIndependent;
  private boolean hasTrials;
  private volatile boolean hasEnded;

  /** Unlimited until the first grant, which has a timeout of its own. */
  private Deadline deadline = new Deadline(RunBudget.UNLIMITED, () -> 0);

  Phases(
      RunSettings settings,
      Schedule schedule,
      ClusterUnderTest cluster,
      RunClock clock,
      Problems problems) {
    this.settings = settings;
    this.schedule = schedule;
    this.cluster = cluster;
    this.clock = clock;
    this.problems = problems;
    environment = clock.environment();
    recorder = clock.recorder();
    folder = new RunFolder(settings.folder());
    String prefix = HoldKind.EXCLUSIVE.prefix();
    var context = new WorkloadContext(environment, recorder, settings.load(), prefix, problems);
    List<String> names = settings.workloads().stream().map(Workload::name).toList();
    holds = new FaultHolds(context, HoldKind.of(names), environment);
    Leases leases = new Leases(settings.load().sessionTtl(), settings.system().expiry());
    trials =
        new HoldTrials(
            new WorkloadContext(
                environment, recorder, settings.load(), HoldTrials.PREFIX, problems, leases));
    workloads = new RunningWorkloads(settings, clock, problems);
    Progress progress = clock.progress();
    GrantProbe probe = new GrantProbe(environment, recorder, settings.load());
    ServerExits exits = new ServerExits(settings.system()::mayExit, clock::nowMillis, progress);
    // A service may let the old leases end before it grants new ones.
    LongSupplier limit =
        () ->
            Math.max(RECOVERY_MILLIS_MIN, workloads.leaseDeadline().toMillis())
                + Outlasting.millis(settings).map(it -> it + Rejoining.WAIT_MILLIS_MAX).orElse(0L);
    recovery = new Recovery(cluster, probe, exits, clock::nowMillis, limit, progress);
    long wait = FaultDriver.RECOVERY_MILLIS_MAX;
    driver =
        new FaultDriver(cluster, recorder, holds, recovery, environment::nowNanos, progress, wait);
    scenes = new SceneDirector(settings, driver.stage(), clock, problems);
  }

  void run(List<Nemesis> nemeses, Sampler sampler) throws IOException, InterruptedException {
    startClients();
    RecoveryWatch watch = new RecoveryWatch(recovery, it -> stop(it.how(), it.violation()));
    DigestWatch digests = new DigestWatch(cluster, this::calm, this::conflict);
    try (watch;
        digests) {
      WarmUp warmUp = new WarmUp(clock, this::giveUp);
      warmUp.await();
      at(WarmUp.MILLIS_MAX, warmUp::stopIfNeverGranted);
      Draft draft = plan(nemeses);
      setDeadline(draft.plan());
      startObservers(draft.plan(), sampler);
      injectFaults(draft, sampler);
      heal();
      lookForPeerTraffic();
      drain();
      playScenes(draft.plan());
      clock.endIfStopped();
    } catch (RunClock.Stopped stopped) {
      return; // The course says why.
    } finally {
      hasEnded = true;
    }
    compareReplicas(digests);
  }

  private void startClients() throws InterruptedException {
    if (settings.driver() instanceof ClientProcesses clients) {
      var unused = clients.breach().thenAccept(this::giveUp);
    }
    recovery.exits().follow(cluster, recovery::demand);
    driver.watch(workloads.start(), environment.capabilities().contains(Capability.LEASES));
  }

  /** Runs a task at this time of the run's clock, unless the phases have ended. */
  private void at(long millis, Runnable task) {
    environment.after(
        TimeUnit.MILLISECONDS.toNanos(millis - clock.nowMillis()),
        () -> {
          if (!hasEnded) {
            task.run();
          }
        });
  }

  /** Follows the first grant, because the waits depend on the leases that the service grants. */
  private void setDeadline(FaultPlan plan) {
    RunBudget budget =
        RunBudget.of(
            plan,
            clock.nowMillis(),
            settings.timeLimit(),
            workloads.leaseDeadline(),
            outlastingMillis());
    if (schedule instanceof Schedule.Replayed) {
      budget = budget.forReplayOf(plan);
    }
    clock.say(budget.notice());
    deadline = new Deadline(budget, clock::nowMillis);
    giveUpAt(deadline);
  }

  private long outlastingMillis() {
    return Outlasting.millis(settings).orElse(0L);
  }

  /** That ends a fault in progress, and leaves the run unknown unless it proved a violation. */
  private void giveUpAt(Deadline end) {
    if (clock.nowMillis() >= end.endMillis()) {
      giveUp(end.giveUpWhy());
    } else {
      at(end.endMillis(), () -> giveUpAt(end));
    }
  }

  /** Follows the warm-up, because some peers talk to each other only when they have clients. */
  private Draft plan(List<Nemesis> nemeses) throws IOException {
    for (Nemesis nemesis : nemeses) {
      Optional<String> why = nemesis.unsupportedWhy(cluster);
      if (why.isPresent()) {
        unsupported.add(new Fact(nemesis.name(), why.get()));
        clock.progress().say("unsupported on this machine: " + nemesis.name() + ": " + why.get());
      } else {
        usable.add(nemesis);
      }
      if (why.isEmpty() || (!settings.skipsUnsupportedFaults() && nemesis.canAffect(cluster))) {
        requiredFaults.add(nemesis.name());
      }
    }
    Draft draft = Draft.of(schedule, usable, settings, clock.progress()::say);
    RunFolder.writeJson(folder.schedule(), draft.plan());
    return draft;
  }

  /** Starts the harness's own clients: contended holds, scenes and healthy clients. */
  private void startObservers(FaultPlan plan, Sampler sampler) {
    if (!hasLocks()) {
      holds.omit();
      facts.add(RunFact.NO_HOLDS.of("the workloads ask for no lock"));
    } else if (plan.withTraffic().faults().isEmpty()) {
      holds.startWithoutFaults();
    } else {
      holds.start(Duration.ofMillis(plan.withTraffic().longestMillis()));
    }
    hasTrials = hasLocks();
    if (hasTrials) {
      environment.after(0, trials::start);
    }
    driver.accompany(() -> scenes.open(sampler.changes()));
    if (!plan.faults().isEmpty()) {
      scenes.rehearse();
    }
    if (usable.stream().anyMatch(it -> it.scope() != Scope.CLIENTS)) {
      if (hasLocks()) {
        healthy = new HealthyClients(environment, settings.load(), failoverPromise());
        environment.after(0, healthy::start);
      }
      recovery.demandGrants();
    }
  }

  private void injectFaults(Draft draft, Sampler sampler) throws IOException, InterruptedException {
    FaultPlan plan = draft.plan().withTraffic();
    boolean outlasts = outlastingMillis() > 0 && plan.faults().stream().anyMatch(Planned::outlasts);
    if (hasLocks() && settings.driver().staysAtOnePeer() && outlasts) {
      Rejoining rejoining = new Rejoining(clock, settings.load());
      rejoining.watch(cluster.peers());
      driver.allowFor(rejoining);
    }
    long limit = settings.timeLimit().toMillis();
    long quiet = draft.plan().scenes().stream().mapToLong(Planned::lastsMillis).sum();
    long began = clock.nowMillis();
    List<Planned> kept = new ArrayList<>(draft.plan().faults());
    try (driver) {
      driver.limit(draft, began + limit - quiet);
      driver.keepTo(deadline);
      driver.start(plan, usable, schedule instanceof Schedule.Drawn);
      awaitFaults();
      if (schedule instanceof Schedule.Drawn) {
        kept.addAll(extend(plan, sampler));
      }
    }
    if (kept.removeAll(driver.omitted())) {
      String omitted = Captions.count(driver.omitted().size(), "planned fault");
      clock.progress().say("the time limit leaves out " + omitted);
    }
    RunFolder.writeJson(folder.schedule(), new FaultPlan(kept));
    deadline.awaits(() -> "the recovery from its faults");
    if (outlasts) {
      // A cluster that has given up a peer may take minutes to merge, which is part of that fault.
      deadline.extendFor(() -> clock.waitFor(recovery::isRecovered));
    }
    driver.stage().gate().awaitSettled(clock.stop()::isDone);
    clock.endIfStopped();
    // However slow the last fault and its recovery, the workloads get their time after it.
    long from = plan.faults().isEmpty() ? began : clock.nowMillis();
    long until = from + limit - ShapedPlan.plannedFor(quiet) - plan.endMillis();
    clock.waitUntil(Math.min(until, deadline.budget().faultsEndMillis()));
  }

  private void awaitFaults() throws InterruptedException {
    while (!driver.isDone()) {
      clock.waitUntil(clock.nowMillis() + RunClock.TICK_MILLIS);
    }
  }

  /** Injects one more fault of each kind that has tested nothing so far, and returns them. */
  private List<Planned> extend(FaultPlan plan, Sampler sampler) throws InterruptedException {
    List<Planned> added = new ArrayList<>();
    for (Nemesis nemesis : usable) {
      Optional<Long> lasts =
          Extensions.lastsMillis(
              nemesis.name(), driver.made(), sampler.changes(), detection(), hasLocks());
      if (lasts.isPresent() && !driver.stage().halted().get()) {
        clock.say("extending the run, because no " + nemesis.name() + " is sure to count yet");
        // A fault without shapes is made for the length that a schedule gives it.
        long millis =
            plan.faults().stream()
                .filter(it -> !nemesis.takesShapes() && it.nemesis().equals(nemesis.name()))
                .mapToLong(Planned::lastsMillis)
                .reduce(lasts.get(), Math::max);
        added.add(driver.extend(nemesis, millis, settings.seed()));
        awaitFaults();
      }
    }
    return added;
  }

  /** Ends with the recovery, which starts and resumes peers, or with its deadline. */
  private void heal() throws InterruptedException {
    recorder.mark("harness", "phase", "heal");
    recovery.healLinks().ifPresent(this::giveUp);
    clock.endIfStopped();
    healMillis = clock.nowMillis();
    recovery.demand();
    clock.waitFor(recovery::isRecovered);
    long millis = clock.nowMillis() - healMillis;
    clock.say("all faults ended; all peers were ready after " + millis + " ms");
    clock.waitUntil(clock.nowMillis() + SETTLE_MILLIS);
  }

  /** Comes last, because some peers talk to each other only when they have a reason. */
  private void lookForPeerTraffic() throws InterruptedException {
    if (settings.peers() > 1
        && usable.stream().map(Nemesis::name).anyMatch(Outlasting.KINDS::contains)) {
      try {
        isIndependent = cluster.hasIndependentPeers();
      } catch (IOException e) {
        clock.say("cannot tell whether the peers talk to each other: " + e.getMessage());
      }
    }
  }

  private void drain() throws IOException, InterruptedException {
    HealthyClients clients = healthy;
    if (clients != null) {
      environment.inside(() -> clients.finish(driver.stage().peerFaults())).write(folder);
      boolean unused = clock.await(clients::close, CLOSE_MILLIS_MAX);
    }
    CompletableFuture<Void> ownHolds =
        environment.inside(
            () ->
                hasTrials
                    ? CompletableFuture.allOf(holds.finish(), trials.finish())
                    : holds.finish());
    deadline.awaits(() -> "the final reads of " + String.join(", ", workloads.unfinished()));
    workloads.finish(deadline.endMillis());
    deadline.awaits(() -> "its contended holds to end");
    clock.await(() -> ownHolds);
    trials.unprovenWhy().filter(why -> hasTrials).map(RunFact.UNPROVEN::of).ifPresent(facts::add);
  }

  private void playScenes(FaultPlan plan) throws InterruptedException {
    deadline.awaits(() -> "its scenes and the recovery from them");
    deadline.extendForScenes();
    int before = driver.made().size();
    scenes.finish(plan.scenes(), usable);
    cluster.lookForExits();
    clock.waitFor(driver.made().size() == before ? recovery::isReady : recovery::isRecovered);
  }

  private void compareReplicas(DigestWatch digests) throws InterruptedException {
    int faults = (int) driver.made().stream().filter(it -> !Counting.isScenes(it)).count();
    digest = digests.compareAtEnd(this::problem) + digests.clause(faults);
    clock.progress().say(digest);
  }

  /** Collects the results after {@link #run}, also if that stopped early. */
  Course course(Instant startedAt, List<Fact> provenance, Sampler sampler)
      throws IOException, InterruptedException {
    cluster.lookForExits();
    List<RunRecord.Finding> findings = new ArrayList<>(recovery.exits().violations());
    Set<Shape> selected = schedule instanceof Schedule.Drawn drawn ? drawn.shapes() : Set.of();
    List<String> shapes = selected.stream().sorted().map(Shape::title).toList();
    facts.addAll(0, provenance);
    if (!shapes.isEmpty()) {
      facts.add(new Fact(ShapeCounts.SELECTED, String.join(", ", shapes)));
    }
    facts.add(recovery.exits().fact());
    recovery.exits().unexplained().ifPresent(facts::add);
    recovery.restarts().ifPresent(facts::add);
    RunClock.Stop stop = clock.stop().getNow(null);
    if (stop != null) {
      stop.violation().ifPresent(findings::add);
      facts.add(RunFact.STOPPED.of(stop.how()));
      clock.say("stopped: " + stop.how());
    }
    long end = clock.nowMillis();
    saveMetrics();
    facts.addAll(cluster.facts());
    driver.overlap().ifPresent(facts::add);
    boolean hasFaults = !driver.made().isEmpty();
    if (hasFaults) {
      facts.add(scenes.fact());
    }
    String noScenesWhy = hasFaults ? scenes.noneWhy().orElse(null) : null;
    return new Course(
        settings,
        new RunRecord.Setup(
            settings.options(),
            shapes,
            true,
            true,
            hasFaults,
            noScenesWhy,
            detection(),
            requiredFaults),
        startedAt,
        Math.min(healMillis, end),
        end,
        driver.made(),
        sampler.changes(),
        digest,
        unsupported,
        facts,
        recorder.failures().stream()
            .map(it -> new RunRecord.Failures(it.error(), it.count(), it.message()))
            .toList(),
        findings,
        stop == null ? problems.all() : stop.earlier());
  }

  /** How long the checker may search from now on. */
  Duration checkingTime() {
    return deadline.checkingTime();
  }

  private RunRecord.Detection detection() {
    Long millis = failureTimeout().map(Duration::toMillis).orElse(null);
    boolean neverFailsOver = !settings.system().electsLeaders() && millis == null;
    return new RunRecord.Detection(
        isIndependent || settings.peers() == 1 || neverFailsOver, millis);
  }

  private Optional<Duration> failureTimeout() {
    SystemUnderTest system = settings.system();
    return system
        .failsOverAfter()
        .or(() -> system.failureTimeout(cluster, Testbed.keys(settings.peerSettings())));
  }

  /** A user's cluster may have a state so large that each digest would stall it. */
  private OptionalLong calm() {
    boolean mayCompare = settings.ownsCluster() && recovery.isReady();
    return mayCompare ? driver.stage().active().calm() : OptionalLong.empty();
  }

  /** A system's own workloads may test something else, and its driver be a placeholder. */
  private boolean hasLocks() {
    return recorder.usesLocks()
        || settings.driver().capabilities().stream().anyMatch(it -> it != Capability.CLIENT_FAULTS);
  }

  /** The promise also rests on the client, which may be another than the system's own. */
  private Optional<FailoverPromise> failoverPromise() {
    Optional<FailoverPromise> promise = settings.system().failoverPromise(cluster);
    if (settings.driver() instanceof ClientProcesses clients && !clients.failsOver()) {
      Optional<String> why = Optional.of("the driver does not declare version 3 of its protocol");
      return promise.map(
          it -> new FailoverPromise(it.leastTtl(), it.requestTimeout(), it.faults(), why));
    }
    return promise;
  }

  private void saveMetrics() throws IOException {
    for (int peer : cluster.peers()) {
      Optional<String> page =
          cluster.condition(peer) == Condition.RUNNING ? cluster.metrics(peer) : Optional.empty();
      if (page.isPresent()) {
        Path target = Files.createDirectories(folder.peers().resolve("peer-" + peer));
        Files.writeString(target.resolve("metrics.txt"), page.get(), StandardCharsets.UTF_8);
      }
    }
  }

  private void giveUp(String why) {
    stop(why, Optional.empty());
  }

  private void stop(String how, Optional<RunRecord.Finding> violation) {
    clock.stop().complete(new RunClock.Stop(how, problems.all(), violation));
  }

  private void problem(String sentence) {
    problems.add(new Problem("harness", environment.nowNanos(), sentence));
  }

  private void conflict(String sentence) {
    recorder.mark("harness", Suspensions.CONFLICT_MARK, sentence);
    problem(sentence);
  }
}
