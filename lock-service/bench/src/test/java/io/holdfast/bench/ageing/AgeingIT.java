package io.holdfast.bench.ageing;

import static io.holdfast.bench.worker.LockSystem.MEMBERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.bench.holdfast.Holdfast;
import io.holdfast.bench.scale.PeerUsage;
import io.holdfast.bench.worker.ArrivalLoad;
import io.holdfast.bench.worker.Burst;
import io.holdfast.bench.worker.BurstLoad;
import io.holdfast.bench.worker.Members;
import io.holdfast.bench.worker.RollingRestart;
import io.holdfast.bench.worker.Setup;
import io.holdfast.cli.cluster.Folders;
import io.holdfast.cli.cluster.ServerCertificate;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.JobPeriod;
import io.holdfast.client.PeriodResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Ages three peers with the launcher's defaults and TLS. A restart would hide a leak, so the leader
 * and one follower run through all rounds and are measured, while the third peer fails repeatedly.
 * {@code -Dholdfast.ageing.percent} scales the counts, the state's limit and the snapshot interval.
 */
@Tag("slow")
@Tag("nightly")
@EnabledOnOs(OS.LINUX)
class AgeingIT {
  private static final int PERCENT = Integer.getInteger("holdfast.ageing.percent", 100);
  private static final Path DIRECTORY = Path.of("target", "ageing").toAbsolutePath();
  private static final String LAUNCHER = "holdfast.launcher";

  private static final int ROUNDS = 12;
  private static final int STANDBYS = 500;
  private static final int JOBS = 100;
  private static final int BATCHES_PER_ROUND = 25;
  private static final int LOCKS_PER_STANDBY_AND_ROUND = 100;
  private static final int PERIODS_PER_ROUND = 31;
  private static final int HOSTS_PER_ROUND = 200;

  private static final int LEADER = 0;
  private static final List<Integer> MEASURED = List.of(LEADER, 1);
  private static final int RESTARTED = 2;

  private record Series(int peer, Resource resource) {}

  private final Map<Series, List<Long>> secondHalf = new LinkedHashMap<>();
  private Instant day =
      Instant.now().truncatedTo(ChronoUnit.DAYS).minus(Duration.ofDays(ROUNDS * PERIODS_PER_ROUND));
  private Holdfast system;

  @BeforeEach
  void start() throws Exception {
    assertThat(PERCENT).as("holdfast.ageing.percent").isBetween(5, 100);
    Folders.delete(DIRECTORY);
    Files.createDirectories(DIRECTORY);
    installLauncher();
    ServerCertificate own =
        Setup.DEFAULT.with(Setup.Trait.CLIENT_TLS).newCertificate(DIRECTORY).orElseThrow();
    List<String> settings = new ArrayList<>();
    settings.add("peer-tls.enabled = true");
    settings.add("peer-tls.key-store-file = " + own.store());
    settings.add("peer-tls.trust-store-file = " + own.store());
    settings.add("peer-tls.store-password = " + ServerCertificate.PASSWORD);
    settings.add("history.max-bytes = " + (8 << 20)); // so that it is full in the first half
    if (PERCENT < 100) {
      settings.add("limit.state-bytes = " + scaled(128 << 20));
      settings.add("snapshot.log-entries = " + scaled(200_000));
      settings.add("snapshot.entries-kept = " + scaled(20_000));
    }
    Setup setup = Setup.DEFAULT.withSettings(settings.toArray(String[]::new));
    system = Holdfast.start(DIRECTORY, setup, Optional.of(own));
  }

  /** The checkout's own launcher could start a build within this one. */
  private static void installLauncher() throws IOException {
    Path modules = Path.of("..").toRealPath();
    Path launcher = DIRECTORY.resolve("holdfast");
    Files.writeString(
        launcher,
        "#!/bin/sh\nHOLDFAST_HOME='%s/cli/target' exec '%s/dist/bin/holdfast' \"$@\"\n"
            .formatted(modules, modules));
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
    System.setProperty(LAUNCHER, launcher.toString());
  }

  @AfterEach
  void stop() {
    System.clearProperty(LAUNCHER);
    if (system != null) {
      system.close();
    }
  }

  @Test
  @Timeout(value = 14, unit = TimeUnit.MINUTES)
  void anAgeingClusterRefusesNothingLosesNoLeaseAndStopsGrowing() throws Exception {
    try (HoldfastClient application = system.clientBuilder().build();
        HoldfastClient worker = system.clientBuilder().build()) {
      Replicas replicas = new Replicas(application, scaled(STANDBYS));
      Batches batches = new Batches(worker, 0);
      for (int round = 1; round <= ROUNDS; round++) {
        restoreLeader();
        boolean restarts = round % 3 == 2;
        if (restarts) {
          system.kill(RESTARTED);
        }
        Map<Integer, Long> diskFloors = useNewNames(batches, replicas);
        runJobs(worker);
        if (restarts) {
          restartFromTheLeadersSnapshot();
        }
        runShortLivedHosts();
        replicas.assertUndisturbed();
        long names = batches.names() + replicas.names();
        long locks = system.metric(LEADER, "holdfast_peer_locks");
        System.out.printf(
            "%s round %d: %d names, %d locks, term %d%n",
            Instant.now(), round, names, locks, system.term());
        if (round >= ROUNDS / 2) {
          assertThat(locks).as("locks in a state that evicts").isLessThan(names);
          measure(diskFloors);
        }
      }
      assertNoGrowth();
      assertNoHiddenFailure();
      restartAll();
      replicas.assertThatEachTakesOver();
    }
  }

  /** The full collection of a measurement can cause an election. */
  private void restoreLeader() throws InterruptedException {
    Members.await(
        "peer 1 to lead",
        () -> {
          if (!leads()) {
            system.admin(LEADER).transferLeadership("peer-" + (LEADER + 1));
          }
          return leads();
        });
  }

  /** Not by {@link Holdfast#leader}, which leaves an idle connection on the peer at each call. */
  private boolean leads() throws InterruptedException {
    return system.metric(LEADER, "holdfast_peer_leader") == 1;
  }

  /** Returns the least disk space that each measured member used meanwhile. */
  private Map<Integer, Long> useNewNames(Batches batches, Replicas replicas) throws Exception {
    Map<Integer, Long> floors = new LinkedHashMap<>();
    int count = scaled(BATCHES_PER_ROUND);
    for (int batch = 0; batch < count; batch++) {
      batches.run();
      for (int lock = 0; lock < LOCKS_PER_STANDBY_AND_ROUND / count; lock++) {
        replicas.useALockEach();
      }
      for (int member : MEASURED) {
        floors.merge(member, new PeerUsage(system.process(member)).diskBytes(), Math::min);
      }
    }
    return floors;
  }

  private void runJobs(HoldfastClient client) {
    for (int period = 0; period < PERIODS_PER_ROUND; period++) {
      List<CompletableFuture<Void>> runs = new ArrayList<>();
      for (int job = 0; job < scaled(JOBS); job++) {
        runs.add(
            client
                .lock("jobs/" + job)
                .oncePer(JobPeriod.beginningAt(day))
                .acquireAsync(Duration.ofMinutes(1))
                .thenCompose(AgeingIT::succeed));
      }
      runs.forEach(CompletableFuture::join);
      day = day.plus(Duration.ofDays(1));
    }
  }

  private static CompletableFuture<Void> succeed(PeriodResult result) {
    assertThat(result.granted()).as("%s", result).isTrue();
    return result.lease().succeedAsync();
  }

  /** A round has more entries than a snapshot interval and those that are kept before it. */
  private void restartFromTheLeadersSnapshot() throws Exception {
    system.restart(RESTARTED);
    Members.await(
        "the restarted peer to install a snapshot",
        () -> system.metric(RESTARTED, "holdfast_peer_snapshots_restored_total") > 0);
  }

  private void runShortLivedHosts() throws Exception {
    try (BurstLoad load = new BurstLoad(system)) {
      Burst burst = load.measure(scaled(HOSTS_PER_ROUND), Duration.ZERO, Duration.ZERO);
      assertThat(burst.failedHosts() + burst.lostLeases()).as("failures in %s", burst).isZero();
    }
  }

  private void measure(Map<Integer, Long> diskFloors) throws Exception {
    for (int member : MEASURED) {
      PeerUsage usage = new PeerUsage(system.process(member));
      // Only Java's threads count, because the JVM starts those of the collector when it likes.
      add(member, Resource.THREADS, system.metric(member, "jvm_threads_live_threads"));
      add(member, Resource.DESCRIPTORS, usage.descriptors());
      add(member, Resource.DISK_BYTES, diskFloors.get(member));
      add(member, Resource.HEAP_BYTES, usage.heapBytes());
    }
  }

  private void add(int member, Resource resource, long sample) {
    secondHalf
        .computeIfAbsent(new Series(member + 1, resource), any -> new ArrayList<>())
        .add(sample);
  }

  private void assertNoGrowth() {
    secondHalf.entrySet().forEach(System.out::println);
    assertThat(secondHalf.entrySet())
        .filteredOn(series -> series.getKey().resource().grows(series.getValue()))
        .as("growth in the second half")
        .isEmpty();
  }

  /** Clients recover from some failures without an error. */
  private void assertNoHiddenFailure() throws InterruptedException {
    for (int member = 0; member < MEMBERS; member++) {
      for (String counter :
          List.of(
              "holdfast_peer_limit_refusals_total",
              "holdfast_gateway_connections_refused_total",
              "holdfast_gateway_overloaded_total")) {
        assertThat(system.metric(member, counter))
            .as("%s of peer %d", counter, member + 1)
            .isZero();
      }
    }
  }

  private void restartAll() throws Exception {
    restoreLeader();
    try (ArrivalLoad load = new ArrivalLoad(system, 16, "restart/")) {
      RollingRestart restart = RollingRestart.measure(system, load);
      assertThat(restart.failedAcquires() + restart.failedReleases())
          .as("failures in %s", restart)
          .isZero();
    }
  }

  private static int scaled(int count) {
    return (int) Math.ceil(count * (double) PERCENT / 100);
  }
}
