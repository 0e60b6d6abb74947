package io.holdfast.chaos.run;

import static io.holdfast.chaos.run.VirtualService.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.descriptor.SystemFile;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Cell;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.workload.Leases;
import io.holdfast.chaos.workload.Problems;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.WorkloadContext;
import io.holdfast.chaos.workload.WorkloadContext.Load;
import io.holdfast.chaos.workload.Workloads;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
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
  private static final String LIKE_CONSUL = "{\"ttls\": 2, \"seconds\": 15}";
  private static final String ALL = "fenced-lock,leases,session-expiry,former-holders,races";

  @TempDir Path root;
  private final StringWriter history = new StringWriter();
  private final Problems problems = new Problems();
  private final List<FaultDriver.Made> faults = new ArrayList<>();
  private final List<Workload.Running> running = new ArrayList<>();
  private VirtualService service = new VirtualService(1);
  private RunSettings settings;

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
    service.pass(100 * SECOND);
    assertThat(finish().reasons()).isEmpty();
    assertThat(Conductor.judgeAgain(new RunFolder(root)).reasons()).isEmpty();

    Path system = root.resolve("system.json");
    Files.writeString(system, Files.readString(system).replace("60000", "0"));
    assertThat(Conductor.judgeAgain(new RunFolder(root)).reasons())
        .singleElement()
        .asString()
        .startsWith("lease-expiry is invalid");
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

  private void behaveLikeConsul() {
    service.grants = asked -> Math.max(asked, 10 * SECOND);
    service.frees = ttl -> 2 * ttl + 15 * SECOND;
  }

  private void start(String freesAfter, String names) throws IOException {
    String descriptor =
        """
        {"name": "toy", "image": "toy:1", "peers": 1, "command": [], "port": 7000, "driver": "cat",
         "promises": ["tokens", "leases"], "freesAfter": %s}"""
            .formatted(freesAfter);
    SystemFile system = SystemFile.read(Files.writeString(root.resolve("toy.json"), descriptor));
    List<Workload> workloads =
        Workloads.with(List.of()).select(List.of(names.split(",")), service.capabilities());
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
            List.of());
    Recorder recorder = new Recorder(history, service::nowNanos);
    for (Workload workload : workloads) {
      Leases leases = new Leases(LOAD.sessionTtl(), system.expiry());
      running.add(
          workload.start(
              new WorkloadContext(service, recorder, LOAD, workload.prefix(), problems, leases)));
    }
  }

  private void fault(String name, Runnable effect) {
    long start = millis();
    effect.run();
    FaultPlan.Planned planned = new FaultPlan.Planned(name, start, millis() - start, 1, 0);
    faults.add(new FaultDriver.Made(planned, start, millis(), name, "seen", null, null));
  }

  private RunRecord finish() throws IOException {
    long healed = millis();
    await(Workload.Running::drain);
    await(Workload.Running::finish);
    RunFolder folder = new RunFolder(root);
    Files.writeString(folder.history(), history.toString());
    Files.writeString(folder.samples(), "");
    List<Fact> facts = List.of(new Fact(Counting.NO_HOLDS, "a test"));
    return new Assessment(settings, folder, problems.all())
        .assess(
            "t",
            new Conductor.Course(healed, millis(), faults, List.of(), "equal", List.of(), facts));
  }

  private void await(Function<Workload.Running, CompletableFuture<Void>> phase) {
    for (Workload.Running each : running) {
      CompletableFuture<Void> end = phase.apply(each);
      service.runUntil(end::isDone);
      end.join();
    }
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
