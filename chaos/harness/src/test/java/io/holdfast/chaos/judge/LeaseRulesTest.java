package io.holdfast.chaos.judge;

import static io.holdfast.chaos.judge.VirtualService.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.descriptor.SystemFile;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.nemesis.Shape;
import io.holdfast.chaos.plan.FaultPlan;
import io.holdfast.chaos.plan.RunSettings;
import io.holdfast.chaos.plan.ShapedPlan;
import io.holdfast.chaos.report.RunFact;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Cell;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.run.HtmlPages;
import io.holdfast.chaos.workload.Judgement;
import io.holdfast.chaos.workload.Leases;
import io.holdfast.chaos.workload.OverdueLocks;
import io.holdfast.chaos.workload.Problems;
import io.holdfast.chaos.workload.SecondClient;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.WorkloadContext;
import io.holdfast.chaos.workload.WorkloadContext.Load;
import io.holdfast.chaos.workload.Workloads;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The real workloads and their judgement, against services whose leases differ from the TTL. */
class LeaseRulesTest {

  private static final Load LOAD = new Load(3, 6, Duration.ofSeconds(3), Duration.ofSeconds(4));
  private static final long MILLISECOND = SECOND / 1_000;
  private static final String LIKE_CONSUL = "{\"ttls\": 2, \"seconds\": 15}";
  private static final String ALL = "fenced-lock,leases,session-expiry,former-holders,races";

  @TempDir Path root;
  private final StringWriter history = new StringWriter();
  private final Problems problems = new Problems();
  private final List<RunRecord.Fault> faults = new ArrayList<>();
  private final List<Workload.Running> running = new ArrayList<>();
  private final List<Leases> watched = new ArrayList<>();
  private VirtualService service = new VirtualService(1);
  private RunSettings settings;
  private List<Workload> ownWorkloads = List.of();

  @ParameterizedTest
  @CsvSource({"25, false", "25, true", "100, false"})
  void serviceWithALongLeastTtlIsValid(long leastSeconds, boolean renews) throws IOException {
    service.grants = asked -> Math.max(asked, leastSeconds * SECOND);
    service.renews = renews;
    start("{}", "leases,session-expiry,former-holders,guarded-counter,long-holds");
    service.pass(10 * SECOND);

    assertThat(finish().reasons()).isEmpty();
  }

  @Test
  void pausesOutlastTheLeaseThatWasGranted() throws IOException {
    behaveLikeConsul();
    start(LIKE_CONSUL, "unguarded-counter");
    service.pass(200 * SECOND);

    assertThat(finish().reasons()).singleElement().asString().contains("This is expected");
  }

  @Test
  void lateServiceIsValidOnlyIfItsDescriptorSaysHowLate() throws IOException {
    behaveLikeConsul();
    service.frees = ttl -> 2 * ttl + 30 * SECOND;
    start("{}", "session-expiry");
    service.pass(5 * SECOND);
    assertThat(finish().problems()).anyMatch(it -> it.contains("in 34.9 s of waiting"));
  }

  @Test
  void storedRunKeepsHowLateItsServiceIs() throws IOException {
    behaveLikeConsul();
    service.frees = ttl -> 2 * ttl + 60 * SECOND;
    start("{\"ttls\": 2, \"seconds\": 60}", "fenced-lock,session-expiry");
    service.runUntil(() -> service.isHeld("fenced-lock/0.0"));
    fault("kill", () -> service.outage(SECOND));
    service.pass(100 * SECOND);
    assertThat(finish().reasons()).isEmpty();
    assertThat(Assessment.again(new RunFolder(root), new HtmlPages()).reasons()).isEmpty();

    Path system = root.resolve("system.json");
    String stated = Files.readString(system);
    Files.writeString(system, stated.replace("60000", "0"));
    assertThat(Assessment.again(new RunFolder(root), new HtmlPages()).reasons())
        .singleElement()
        .asString()
        .startsWith("lease-expiry is invalid");

    Files.writeString(system, stated);
    RunRecord cleared = Assessment.again(new RunFolder(root), new HtmlPages());
    assertThat(cleared.reasons()).isEmpty();
    assertThat(cleared.judged())
        .filteredOn(it -> it.workload().equals(StuckLocks.NAME))
        .flatMap(RunRecord.Judged::sentences)
        .singleElement()
        .asString()
        .contains("of calm periods");
  }

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("holdfast.leases.seeds", 8));
  }

  /** Some outages are elections that nobody observed, as on a busy machine. */
  @ParameterizedTest
  @MethodSource("seeds")
  void serviceThatRestartsItsLeasesAfterEveryOutageIsValid(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    service = new VirtualService(seed);
    service.renews = random.nextBoolean();
    long sweepNanos = random.nextLong(12 * SECOND);
    if (seed % 4 == 0) {
      behaveLikeConsul();
    } else if (seed % 4 == 1) {
      service.frees = ttl -> ttl + sweepNanos;
    }
    start(seed % 4 == 0 ? LIKE_CONSUL : "{}", random.nextInt(3) == 0 ? "fenced-lock,races" : ALL);
    service.pass((5 + 20 * (seed % 2)) * SECOND);
    long gapNanos = (1 + random.nextLong(12)) * SECOND;
    for (int number = 0; number < 15; number++) {
      if (random.nextInt(4) == 0) {
        service.outage(random.nextLong(3 * SECOND));
      } else {
        fault("kill", () -> service.outage(random.nextLong(9 * SECOND)));
      }
      service.pass(random.nextLong(gapNanos));
    }
    service.pass(3 * SECOND);

    assertThat(finish().reasons()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void correctServiceIsValidUnderADefaultPlanAndDelaysItLittle(long seed) throws IOException {
    service = new VirtualService(seed);
    service.renews = seed % 2 == 0;
    start("{}", ALL);

    long postponedMillis = followDefaultPlan(seed, number -> {});

    assertThat(finish().reasons()).isEmpty();
    assertThat(postponedMillis).isLessThan(25_000);
  }

  /** No gap of a default plan is long enough to show it, and the end of the run does not either. */
  @ParameterizedTest
  @MethodSource("seeds")
  void lockThatAnElectionFreesAfterHalfAMinuteIsFoundUnderADefaultPlan(long seed)
      throws IOException {
    service = new VirtualService(seed);
    start("{}", ALL);

    followDefaultPlan(
        seed,
        number -> {
          if (number == seed % 6) {
            service.loseTimers(lock -> lock.startsWith("session-expiry/"));
            service.keepsTimersLost = true;
            service.after(27 * SECOND, () -> service.keepsTimersLost = false);
          }
        });
    fault("kill", () -> service.outage(SECOND));

    assertThat(finish().reasons()).singleElement().asString().startsWith("lease-expiry is invalid");
  }

  @Test
  void serviceThatIsLaterThanItSaysPostponesFaultsOnlyForALimitedTime() throws IOException {
    service.frees = ttl -> ttl + 12 * SECOND;
    start("{}", ALL);

    long postponedMillis = followDefaultPlan(1, number -> {});

    assertThat(postponedMillis).isBetween(43_000L, 42_100 + millis() / 4);
    assertThat(finish().reasons()).isEmpty();
  }

  @Test
  void onceOneLockIsStuckNeitherFaultsNorTheEndWaitForOthers() throws IOException {
    service.frees = ttl -> 3_000 * SECOND;
    start("{}", ALL);
    OverdueLocks overdue = new OverdueLocks(watched, this::millis);
    service.runUntil(() -> overdue.stuck(calmMillis()).isPresent());

    assertThat(millis()).isBetween(30_000L, 35_000L);
    assertThat(overdue.awaited(false)).isEmpty();
    RunRecord run = finish();
    assertThat(run.problems()).hasSize(1);
    assertThat(run.reasons().get(0)).startsWith("lease-expiry is invalid");
  }

  /** Its only client hangs in a call, so only a second one can show the state of the lock. */
  @ParameterizedTest
  @CsvSource({"false, valid", "true, invalid"})
  void secondClientAsksForALockWhoseClientIsSilent(boolean isStuck, String conclusion)
      throws IOException {
    start("{}", "fenced-lock,session-expiry");
    // The first acquire is that of the victim, and the second that of its heir.
    service.runUntil(() -> history.toString().contains("session-expiry/0"));
    service.hangsOnce = "session-expiry/0";
    service.runUntil(() -> service.hangsOnce.isEmpty());
    service.loseTimers(lock -> isStuck && lock.equals("session-expiry/0"));
    service.pass(50 * SECOND);
    fault("kill", () -> service.outage(SECOND));

    RunRecord run = finish();

    assertThat(run.conclusion()).as("%s", run.reasons()).isEqualTo(conclusion);
    assertThat(run.judged())
        .flatMap(RunRecord.Judged::sentences)
        .noneMatch(it -> it.startsWith("one client"));
  }

  @Test
  void finalAcquireWithoutAnAnswerIsRepeatedByASecondClient() throws IOException {
    start("{}", "fenced-lock");
    service.pass(5 * SECOND);
    await(Workload.Running::drain);
    service.hangsOnce = "fenced-lock/0.0";

    assertThat(finish().reasons()).isEmpty();
    assertThat(service.hangsOnce).isEmpty();
  }

  @Test
  void overdueLockPostponesNoFaultDuringAnOutage() throws IOException {
    service.frees = ttl -> ttl + 12 * SECOND;
    start("{}", ALL);
    OverdueLocks overdue = new OverdueLocks(watched, this::millis);
    service.runUntil(() -> overdue.awaited(false).isPresent());

    assertThat(overdue.awaited(true)).isEmpty();
  }

  /**
   * Faults of all peers, and half of the others, stop the service and restart its leases. So do
   * short elections in the gaps, which the run does not record.
   *
   * @param afterSeries gets the number of each fault or pair when it has ended
   * @return for how long faults were postponed
   */
  private long followDefaultPlan(long seed, Consumer<Integer> afterSeries) {
    SplittableRandom random = new SplittableRandom(seed);
    List<String> kinds = List.of("kill", "pause", "partition");
    Map<Shape, List<String>> shapes = new EnumMap<>(Shape.class);
    Stream.of(Shape.values()).forEach(shape -> shapes.put(shape, kinds));
    ShapedPlan.Terms terms =
        new ShapedPlan.Terms(kinds, kinds, shapes, 55_000, 10_000, 3_000, 3_000);
    OverdueLocks overdue = new OverdueLocks(watched, this::millis);
    long postponedMillis = 0;
    long endMillis = 0;
    int number = 0;
    for (List<FaultPlan.Planned> series :
        FaultPlan.series(ShapedPlan.draw(terms, 5_000, seed).plan().faults())) {
      if (random.nextInt(4) == 0) {
        service.outageIn(random.nextLong(2 * SECOND), random.nextLong(SECOND));
      }
      for (FaultPlan.Planned planned : series) {
        service.pass((planned.atMillis() - endMillis) * MILLISECOND);
        while (!planned.follows()
            && overdue.stuck(calmMillis()).isEmpty()
            && overdue.awaited(false).isPresent()) {
          service.pass(20 * MILLISECOND);
          postponedMillis += 20;
        }
        long nanos = planned.lastsMillis() * MILLISECOND;
        boolean stops = planned.shape() == Shape.ALL_PEERS || random.nextBoolean();
        fault(planned.nemesis(), stops ? () -> service.outage(nanos) : () -> service.pass(nanos));
        endMillis = planned.endMillis();
      }
      service.runUntil(() -> service.isHeld("session-expiry/0"));
      afterSeries.accept(number++);
    }
    service.pass(3 * SECOND);
    return postponedMillis;
  }

  @ParameterizedTest
  @CsvSource({"'{}', invalid", "'{\"ttls\": 2, \"seconds\": 30}', valid"})
  void serviceWithoutLeasesCanSayHowLateItIs(String freesAfter, String conclusion)
      throws IOException {
    behaveLikeConsul();
    service.capabilities = Set.of(Capability.TOKENS, Capability.CLIENT_FAULTS);
    start(freesAfter, "fenced-lock");
    service.pass(5 * SECOND);
    service.runUntil(() -> service.isHeld("fenced-lock/0.0"));
    fault("kill", () -> service.outage(SECOND));

    assertThat(finish().conclusion()).isEqualTo(conclusion);
  }

  /** The grant arrives after 6 s, and the lock is free after the cap, or else by a defect. */
  @ParameterizedTest
  @CsvSource({"4, valid", "20, invalid"})
  void sharedLockThatIsLostBeforeItsGrantArrivesIsAViolationUnlessItsTtlWasCapped(
      long capSeconds, String conclusion) throws IOException {
    service.capabilities =
        Set.of(Capability.TOKENS, Capability.LEASES, Capability.CLIENT_FAULTS, Capability.SHARED);
    service.grants = asked -> Math.min(asked, capSeconds * SECOND);
    service.claimsAsked = true;
    start("{}", "shared-exclusive");
    service.pass(2 * SECOND);
    service.nextResponseNanos = 6 * SECOND;
    service.runUntil(() -> service.nextResponseNanos == 0);
    service.after(4 * SECOND, service::forgetHolds);
    service.pass(10 * SECOND);

    assertThat(finish().conclusion()).isEqualTo(conclusion);
  }

  @Test
  void leaseThatIsLostShortlyBeforeItsUncappedEndStaysAViolation() throws IOException {
    start("{}", "long-holds");
    service.runUntil(() -> service.isHeld("long-holds/exclusive.1"));
    service.pass(17 * SECOND);
    fault("kill", service::forgetHolds);
    service.pass(5 * SECOND);

    assertThat(finish().reasons()).singleElement().asString().contains("grant before expiry");
  }

  @Test
  void electionsAfterTheLastFaultExtendTheFinalDeadline() throws IOException {
    start("{}", "session-expiry");
    service.pass(5 * SECOND);
    for (long at = 0; at < 45 * SECOND; at += 2 * SECOND) {
      service.outageIn(at, SECOND / 2);
    }

    assertThat(finish().reasons()).isEmpty();
  }

  @Test
  void lockThatIsStuckUntilALaterFaultBreaksLeasesUnderTheFaultThatItsLeaseMet()
      throws IOException {
    start("{}", "fenced-lock,session-expiry");
    service.pass(10 * SECOND);
    fault("pause", () -> service.outage(SECOND / 10));
    service.loseTimers(lock -> lock.startsWith("session-expiry/"));
    for (int number = 0; number < 3; number++) {
      service.pass(8 * SECOND);
      fault("partition", () -> service.pass(2 * SECOND));
    }
    fault("kill", () -> service.outage(SECOND));
    service.pass(10 * SECOND);

    RunRecord run = finish();

    assertThat(run.problems()).isEmpty();
    assertThat(run.reasons()).singleElement().asString().contains("session-expiry/", "refused");
    assertThat(findings(run))
        .allSatisfy(it -> assertThat(it.atMillis()).isBetween(10_000L, 12_000L));
    assertThat(broken(run)).containsExactly("leases under pause");
  }

  @Test
  void lockThatIsStuckForLongWithoutAFaultIsFoundWithoutCrashedClients() throws IOException {
    start("{}", "fenced-lock,races");
    service.pass(5 * SECOND);
    service.runUntil(() -> service.isHeld("fenced-lock/0.0"));
    fault("pause", () -> service.outage(SECOND / 10));
    service.loseTimers("fenced-lock/0.0"::equals);
    service.pass(60 * SECOND);
    fault("kill", () -> service.outage(SECOND));

    assertThat(broken(finish())).containsExactly("leases under pause");
  }

  @Test
  void lockThatIsStuckAtTheEndIsDatedAtTheEndOfItsLease() throws IOException {
    start("{}", "session-expiry");
    service.pass(10 * SECOND);
    fault("pause", () -> service.outage(SECOND / 10));
    service.loseTimers(lock -> true);
    service.pass(5 * SECOND);

    RunRecord run = finish();

    assertThat(run.problems()).isNotEmpty().allMatch(it -> it.contains("in 21.1 s of waiting"));
    assertThat(findings(run))
        .allSatisfy(it -> assertThat(it.atMillis()).isBetween(10_000L, 12_000L));
    assertThat(broken(run)).containsExactly("leases under pause");
  }

  @ParameterizedTest
  @CsvSource({"3", "4.5", "10", "17", "18.4", "19.2", "19.7"})
  void silentCapOfATtlThatTheHarnessChoseIsNoViolation(double capSeconds) throws IOException {
    service.grants = asked -> Math.min(asked, (long) (capSeconds * SECOND));
    service.claimsAsked = true;
    start("{}", "long-holds");
    service.pass(60 * SECOND);

    assertThat(finish().reasons()).isEmpty();
  }

  @Test
  void outageThatMakesATrialLastDoesNotMakeACapAViolation() throws IOException {
    service.grants = asked -> Math.min(asked, 3 * SECOND + SECOND / 2);
    service.claimsAsked = true;
    start("{}", "long-holds");
    service.pass(2 * SECOND);
    fault("kill", () -> service.outage(SECOND / 100));
    service.pass(30 * SECOND);

    assertThat(finish().reasons()).isEmpty();
    assertThat(history.toString()).contains("ttl-capped");
  }

  @ParameterizedTest
  @CsvSource({"false", "true"})
  void leaseThatIsLostLongBeforeTheCapStaysAViolation(boolean renews) throws IOException {
    service.grants = asked -> Math.min(asked, 18 * SECOND);
    service.claimsAsked = true;
    service.renews = renews;
    start("{}", "long-holds");
    service.pass(15 * SECOND);
    fault("kill", service::forgetHolds);
    service.pass(5 * SECOND);

    assertThat(finish().reasons()).singleElement().asString().contains("grant before expiry");
  }

  @Test
  void ownCheckThatThrowsIsUnknownBesideTheWorkloadsOtherCheck() throws IOException {
    Workload plain = Workloads.with(List.of()).named("fenced-lock").orElseThrow();
    ownWorkloads =
        List.of(
            new Workload() {
              @Override
              public String name() {
                return plain.name();
              }

              @Override
              public String description() {
                return plain.description();
              }

              @Override
              public List<Judgement> judgements() {
                return List.of(
                    Judgement.ByCheck.of(
                        "own",
                        any -> {
                          throw new IllegalStateException("a bug");
                        }),
                    plain.judgements().get(0));
              }

              @Override
              public Running start(WorkloadContext context) {
                return plain.start(context);
              }
            });
    start("{}", "fenced-lock");
    service.pass(5 * SECOND);

    RunRecord run = finish();

    assertThat(run.conclusion()).isEqualTo("unknown");
    assertThat(run.judged()).map(RunRecord.Judged::conclusion).containsExactly("unknown", "valid");
    assertThat(run.reasons()).singleElement().asString().contains("IllegalStateException: a bug");
  }

  private void behaveLikeConsul() {
    service.grants = asked -> Math.max(asked, 10 * SECOND);
    service.frees = ttl -> 2 * ttl + 15 * SECOND;
  }

  private void start(String freesAfter, String names) throws IOException {
    String descriptor =
        """
        {"name": "toy", "image": "toy:1", "peers": 1, "command": [], "port": 7000, "driver": "cat",
         "promises": ["tokens"%s], "freesAfter": %s}"""
            .formatted(
                service.capabilities.contains(Capability.LEASES) ? ", \"leases\"" : "", freesAfter);
    SystemFile system = SystemFile.read(Files.writeString(root.resolve("toy.json"), descriptor));
    List<Workload> workloads =
        Workloads.with(ownWorkloads).select(List.of(names.split(",")), service.capabilities());
    Duration any = RunSettings.EVERY;
    settings =
        new RunSettings(
            system,
            system.driver(),
            "hosts",
            1,
            workloads,
            List.of(),
            any,
            any,
            LOAD,
            1,
            root,
            "c",
            List.of(),
            system.name(),
            Map.of());
    Recorder recorder = new Recorder(history, service::nowNanos);
    for (Workload workload : workloads) {
      Leases leases = new Leases(LOAD.sessionTtl(), system.expiry());
      watched.add(leases);
      var context =
          new WorkloadContext(service, recorder, LOAD, workload.prefix(), problems, leases);
      running.add(workload.start(context));
      if (workload.recordsEveryHold() && context.has(Capability.LEASES)) {
        running.add(SecondClient.start(context));
      }
    }
  }

  private void fault(String name, Runnable effect) {
    long start = millis();
    effect.run();
    faults.add(new RunRecord.Fault(name, 1, start, millis(), name, "seen", null, -1, -1));
  }

  private RunRecord finish() throws IOException {
    long healed = millis();
    await(Workload.Running::drain);
    await(Workload.Running::finish);
    RunFolder folder = new RunFolder(root);
    Files.writeString(folder.history(), history.toString());
    Files.writeString(folder.samples(), "");
    List<Fact> facts = List.of(RunFact.NO_HOLDS.of("a test"), new Fact(RunRecord.EXITS, "none"));
    return Assessment.of(
        new Course(
            settings,
            new RunRecord.Setup(Map.of(), List.of(), true, true, false, null),
            Instant.EPOCH,
            healed,
            millis(),
            faults,
            List.of(),
            "equal",
            List.of(),
            facts,
            List.of(),
            List.of(),
            problems.all()),
        new HtmlPages());
  }

  private void await(Function<Workload.Running, CompletableFuture<Void>> phase) {
    for (Workload.Running each : running) {
      CompletableFuture<Void> end = phase.apply(each);
      service.runUntil(end::isDone);
      end.join();
    }
  }

  private long calmMillis() {
    return millis() - faults.stream().mapToLong(RunRecord.Fault::stopMillis).max().orElse(0);
  }

  private long millis() {
    return service.nowNanos() / 1_000_000;
  }

  private static List<Finding> findings(RunRecord run) {
    return Stream.concat(
            run.findings().stream(), run.judged().stream().flatMap(it -> it.findings().stream()))
        .toList();
  }

  private static List<String> broken(RunRecord run) {
    return run.promises().stream()
        .filter(it -> it.result().equals(Cell.BROKEN))
        .map(it -> it.promise() + " under " + it.fault())
        .toList();
  }
}
