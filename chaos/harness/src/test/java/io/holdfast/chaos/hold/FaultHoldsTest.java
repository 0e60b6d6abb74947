package io.holdfast.chaos.hold;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.driver.OutcomeException;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.hold.HoldEvidence.Fate;
import io.holdfast.chaos.hold.HoldEvidence.Threat;
import io.holdfast.chaos.workload.Environment;
import io.holdfast.chaos.workload.Problems;
import io.holdfast.chaos.workload.WorkloadContext;
import io.holdfast.chaos.workload.WorkloadContext.Load;
import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.history.History;
import io.holdfast.checker.input.HistoryReader;
import io.holdfast.checker.input.ReadOptions;
import io.holdfast.checker.model.Models;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Holds around an outage of 10 s, in virtual time, on a service of two peers in memory. */
class FaultHoldsTest {
  private static final long SECOND = 1_000_000_000;

  enum Trait {
    CORRECT,
    CAPS_TTL,
    IGNORES_TTL_SILENTLY,
    CAPS_TTL_SILENTLY,
    FAILS_EVERY_TRY,
    OPENS_NO_CLIENT_WITH_A_LONG_TTL,
    REFUSES_TTL_ABOVE_A_MINUTE,
    REFUSES_EVERY_LONG_TTL,
    REPORTS_LOSS_AND_ENDS_ON_ABANDON,
    REVIVES_A_LEASE_AND_RENEWS_IT,
    REVIVES_A_LEASE_THAT_NOBODY_RENEWS,
    FORGETS_HOLDS,
    FORGETS_HOLDS_BEFORE_ITS_CAP,
    EXCLUDES_NOBODY_AFTER_A_FAULT,
    FORGETS_TOKENS,
    EXCLUDES_NOBODY,
    EXPIRES_EARLY,
    GRANTS_ON_BOTH_SIDES,
    STARTS_SLOWLY_AND_GRANTS_ON_BOTH_SIDES
  }

  @TempDir Path root;
  private final Service service = new Service();
  private final StringWriter text = new StringWriter();
  private final Problems problems = new Problems();
  private final FaultHolds holds =
      new FaultHolds(
          new WorkloadContext(
              service,
              new Recorder(text, service::nowNanos),
              Load.DEFAULT,
              HoldKind.EXCLUSIVE.prefix(),
              problems),
          List.of(HoldKind.values()),
          service);

  @ParameterizedTest
  @CsvSource({
    "CORRECT, true, valid, KEPT",
    "CORRECT, false, valid, KEPT",
    "CAPS_TTL, true, valid, LAPSED",
    "IGNORES_TTL_SILENTLY, true, valid, LAPSED",
    "FAILS_EVERY_TRY, true, valid, KEPT",
    "OPENS_NO_CLIENT_WITH_A_LONG_TTL, true, valid, LAPSED",
    "REFUSES_TTL_ABOVE_A_MINUTE, true, valid, KEPT",
    "REFUSES_EVERY_LONG_TTL, true, valid, LAPSED",
    "REPORTS_LOSS_AND_ENDS_ON_ABANDON, true, valid, KEPT",
    "FORGETS_HOLDS, true, invalid, TAKEN",
    "FORGETS_HOLDS, false, invalid, TAKEN",
    "FORGETS_HOLDS_BEFORE_ITS_CAP, true, invalid, TAKEN",
    "EXCLUDES_NOBODY_AFTER_A_FAULT, true, invalid, TAKEN",
    "FORGETS_TOKENS, true, invalid, KEPT",
    "EXCLUDES_NOBODY, true, invalid, TAKEN",
    "EXPIRES_EARLY, true, invalid, KEPT",
    "EXPIRES_EARLY, false, invalid, KEPT",
    "GRANTS_ON_BOTH_SIDES, true, invalid, KEPT",
    "STARTS_SLOWLY_AND_GRANTS_ON_BOTH_SIDES, true, invalid, KEPT"
  })
  void onlyABrokenServiceIsInvalid(Trait trait, boolean leases, String verdict, Fate fate)
      throws IOException {
    service.trait = trait;
    service.leases = leases;
    Holds.Span span = begin(Optional.empty());
    long start = service.now / 1_000_000;
    service.suffer();
    long stop = service.now / 1_000_000;
    span.end().run();
    finish();

    for (HoldKind kind : HoldKind.values()) {
      assertThat(new HoldEvidence(history(kind), kind).fate(span.hold(), start, stop))
          .as("%s", kind)
          .isEqualTo(fate);
    }
    assertThat(verdict(leases ? "leased-lock" : "fenced-lock", HoldKind.EXCLUSIVE))
        .isEqualTo(verdict);
    if (verdict.equals("valid") || fate == Fate.TAKEN) {
      assertThat(verdict(HoldKind.SHARED.model(), HoldKind.SHARED)).isEqualTo(verdict);
      assertThat(verdict(HoldKind.PERMITS.model(), HoldKind.PERMITS)).isEqualTo(verdict);
    }
  }

  @ParameterizedTest
  @CsvSource({"5, CAPPED", "7, CAPPED", "10, CAPPED", "15, KEPT", "60, KEPT"})
  void leaseThatEndsAsEarlyWithoutAFaultIsCapped(long capSeconds, Fate fate) throws IOException {
    service.trait = Trait.CAPS_TTL_SILENTLY;
    service.capNanos = capSeconds * SECOND;
    Holds.Span span = begin(Optional.empty());
    long start = service.now / 1_000_000;
    service.suffer();
    long stop = service.now / 1_000_000;
    span.end().run();
    finish();

    for (HoldKind kind : HoldKind.values()) {
      assertThat(new HoldEvidence(history(kind), kind).fate(span.hold(), start, stop))
          .as("%s", kind)
          .isEqualTo(fate);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "CORRECT, 0, 10000, EXPIRED",
    "CORRECT, 0, 300, NONE",
    "CORRECT, 7, 10000, EXPIRED",
    "EXPIRES_EARLY, 0, 1000, TAKEN"
  })
  void everyFaultMeetsALeaseWithTheOrdinaryTtlHoweverLateItBegins(
      Trait trait, long lateSeconds, long faultMillis, Threat threat) throws IOException {
    service.trait = trait;
    holds.start(Duration.ofSeconds(10));
    service.runUntil(() -> holds.prepare(Optional.empty()));
    service.pass(lateSeconds * SECOND);
    service.runUntil(() -> holds.prepare(Optional.empty()));
    Holds.Span span = holds.join(Optional.empty(), false).orElseThrow();
    long start = service.now / 1_000_000;
    service.pass(faultMillis * 1_000_000);
    long stop = service.now / 1_000_000;
    span.end().run();
    finish();

    HoldEvidence evidence = new HoldEvidence(history(HoldKind.EXCLUSIVE), HoldKind.EXCLUSIVE);
    String lock = evidence.ordinaryLock(span.hold(), start).orElseThrow();
    assertThat(evidence.threat(lock, start, stop)).isEqualTo(threat);
  }

  @Test
  void runWithoutFaultsAsksForNoLongLease() {
    holds.startWithoutFaults();
    service.runUntil(
        () -> {
          assertThat(service.clients.values()).allMatch(Load.DEFAULT.sessionTtl()::equals);
          return holds.isSettled();
        });
  }

  @Test
  void omittedHoldsDelayNoFaultAndOpenNoClient() {
    holds.omit();

    assertThat(holds.prepare(Optional.empty())).isTrue();
    assertThat(holds.join(Optional.empty(), false)).isPresent();
    assertThat(holds.isSettled()).isTrue();
    assertThat(holds.finish()).isDone();
    assertThat(service.clients).isEmpty();
  }

  private String verdict(String model, HoldKind kind) throws IOException {
    return new LinearizabilityChecker(CheckOptions.defaults())
        .judge(Models.named(model), history(kind))
        .verdict()
        .conclusion()
        .word();
  }

  @Test
  void overlappingFaultsShareAHoldAndALaterOneGetsItsOwn() {
    Holds.Span first = begin(Optional.empty());
    Holds.Span second = holds.join(Optional.empty(), false).orElseThrow();
    first.end().run();
    second.end().run();
    assertThat(holds.join(Optional.empty(), false)).as("before the rival's answer").isEmpty();
    service.runUntil(() -> holds.prepare(Optional.empty()));
    Holds.Span third = holds.join(Optional.empty(), false).orElseThrow();
    third.end().run();
    finish();

    assertThat(second.hold()).isEqualTo(first.hold()).isNotEqualTo(third.hold());
  }

  @Test
  void noClientHasALongTtlDuringAFaultThatEndsEveryHold() {
    Holds.Span span = begin(Optional.of("a restore"));

    assertThat(span.shortLeaseWhy()).isEqualTo("a restore");
    assertThat(service.clients.values()).isNotEmpty().containsOnly(Load.DEFAULT.sessionTtl());
  }

  @Test
  void lateReleaseOfAHolderIsMarked() throws IOException {
    service.trait = Trait.REPORTS_LOSS_AND_ENDS_ON_ABANDON;
    Holds.Span span = begin(Optional.empty());
    service.suffer();
    span.end().run();
    finish();

    assertThat(history(HoldKind.EXCLUSIVE).marks())
        .anyMatch(it -> it.function().equals("late-release") && it.process().endsWith("/held"));
  }

  @ParameterizedTest
  @CsvSource({
    "REVIVES_A_LEASE_AND_RENEWS_IT, valid",
    "REVIVES_A_LEASE_THAT_NOBODY_RENEWS, invalid"
  })
  void holdThatIsClaimedAgainAfterAnOutageIsContendedUntilItsLeaseCanHaveEnded(
      Trait trait, String verdict) throws IOException {
    service.trait = trait;
    Holds.Span span = begin(Optional.empty());
    service.suffer();
    span.end().run();
    finish();

    assertThat(verdict("leased-lock", HoldKind.EXCLUSIVE)).isEqualTo(verdict);
    assertThat(history(HoldKind.EXCLUSIVE).marks()).anyMatch(it -> it.function().equals("revived"));
  }

  private Holds.Span begin(Optional<String> endsHoldsWhy) {
    holds.start(Duration.ofSeconds(10));
    service.runUntil(() -> holds.prepare(endsHoldsWhy));
    return holds.join(endsHoldsWhy, false).orElseThrow();
  }

  private void finish() {
    service.runUntil(holds::isSettled);
    CompletableFuture<Void> finished = holds.finish();
    service.runUntil(() -> finished.isDone() && service.clients.isEmpty());
    assertThat(problems.all()).isEmpty();
  }

  private History history(HoldKind kind) throws IOException {
    List<String> lines = text.toString().lines().filter(it -> it.contains(kind.prefix())).toList();
    Path file = Files.write(root.resolve("history.jsonl"), lines);
    return HistoryReader.readFile(file, ReadOptions.defaults().withTtlUnit(TimeUnit.MILLISECONDS))
        .history();
  }

  private static final class Service implements Environment, HoldClients {
    private record Task(long atNanos, long number, Runnable work) {}

    private final Map<String, LockDriver.LateRelease> lateReleases = new HashMap<>();

    private record Lease(long token, long untilNanos) {}

    private final PriorityQueue<Task> tasks =
        new PriorityQueue<>(Comparator.comparingLong(Task::atNanos).thenComparing(Task::number));
    private final Map<String, Lease> held = new HashMap<>();
    private final Map<String, Long> tokens = new HashMap<>();
    private final Map<LockDriver, Duration> clients = new HashMap<>();
    private Trait trait = Trait.CORRECT;
    private boolean leases = true;
    private long capNanos = 20 * SECOND;
    private boolean faulty;
    private long faultNanos = -1;
    private boolean running;
    private long now = SECOND;
    private long scheduled;

    void suffer() {
      faulty = true;
      faultNanos = now;
      pass(10 * SECOND);
      faulty = false;
      if (trait == Trait.FORGETS_HOLDS || trait == Trait.FORGETS_HOLDS_BEFORE_ITS_CAP) {
        held.clear();
      } else if (trait == Trait.FORGETS_TOKENS) {
        tokens.clear();
      } else if (revives()) {
        long restarted = (trait == Trait.REVIVES_A_LEASE_AND_RENEWS_IT ? 1_000 : 3) * SECOND;
        held.replaceAll((key, lease) -> new Lease(lease.token(), now + restarted));
      }
    }

    boolean revives() {
      return trait == Trait.REVIVES_A_LEASE_AND_RENEWS_IT
          || trait == Trait.REVIVES_A_LEASE_THAT_NOBODY_RENEWS;
    }

    void pass(long nanos) {
      long until = now + nanos;
      after(nanos, () -> {});
      runUntil(() -> now >= until);
    }

    void runUntil(BooleanSupplier over) {
      while (!over.getAsBoolean()) {
        Task task = tasks.remove();
        now = Math.max(now, task.atNanos());
        assertThat(now).as("virtual time").isLessThan(100 * SECOND);
        running = true;
        task.work().run();
        running = false;
      }
    }

    /** The test's own calls run at once, and leave a task so that it polls again. */
    @Override
    public void after(long delayNanos, Runnable task) {
      if (delayNanos == 0 && !running) {
        task.run();
        after(SECOND / 50, () -> {});
      } else {
        tasks.add(new Task(now + delayNanos, scheduled++, task));
      }
    }

    LockDriver open(ClientOptions options, int peer) {
      if (trait == Trait.OPENS_NO_CLIENT_WITH_A_LONG_TTL && options.sessionTtl().toSeconds() > 3) {
        throw new IllegalArgumentException("TTL");
      }
      Client client = new Client(options.sessionTtl().toNanos(), peer);
      clients.put(client, options.sessionTtl());
      return client;
    }

    @Override
    public LockDriver newDriver(ClientOptions options) {
      return open(options, 1);
    }

    @Override
    public void moveHolders() {}

    @Override
    public LockDriver newHolder(ClientOptions options) {
      return newDriver(options);
    }

    @Override
    public LockDriver newRival(ClientOptions options) {
      return newDriver(options);
    }

    @Override
    public Optional<LockDriver> newRivalAt(ClientOptions options, int peer) {
      return Optional.of(open(options, peer));
    }

    @Override
    public long nowNanos() {
      return ++now;
    }

    @Override
    public RandomGenerator random() {
      return new SplittableRandom(1);
    }

    @Override
    public List<String> endpoints() {
      return List.of("one", "two");
    }

    @Override
    public Set<Capability> capabilities() {
      return leases ? Set.of(Capability.TOKENS, Capability.LEASES) : Set.of(Capability.TOKENS);
    }

    @Override
    public boolean isDefinite(Throwable failure) {
      return false;
    }

    private final class Client implements LockDriver {
      private final long ttlNanos;
      private final int peer;

      Client(long ttlNanos, int peer) {
        this.ttlNanos = ttlNanos;
        this.peer = peer;
      }

      @Override
      public CompletableFuture<Optional<Hold>> acquire(LockRequest request, LateRelease listener) {
        lateReleases.put(request.lock(), listener);
        return acquire(request);
      }

      @Override
      public CompletableFuture<Optional<Hold>> acquire(LockRequest request) {
        boolean slow = trait == Trait.STARTS_SLOWLY_AND_GRANTS_ON_BOTH_SIDES;
        boolean splits = slow || trait == Trait.GRANTS_ON_BOTH_SIDES;
        if ((faulty && !splits) || (slow && peer == 2 && now < 5 * SECOND)) {
          return failedFuture(new OutcomeException(true, "unavailable", "down"));
        }
        if ((trait == Trait.REFUSES_TTL_ABOVE_A_MINUTE && ttlNanos > 60 * SECOND)
            || (trait == Trait.REFUSES_EVERY_LONG_TTL && ttlNanos > 3 * SECOND)) {
          return failedFuture(new OutcomeException(true, "invalid-request", "TTL"));
        }
        if (trait == Trait.FAILS_EVERY_TRY && request.timeout().isZero()) {
          return failedFuture(new OutcomeException(true, "unavailable", "refused"));
        }
        String lock = request.lock();
        // Each side knows the holds from before the partition.
        String key = faulty && !isHeld(lock) ? peer + lock : lock;
        boolean grantsAll =
            trait == Trait.EXCLUDES_NOBODY
                || (trait == Trait.EXCLUDES_NOBODY_AFTER_A_FAULT && faultNanos >= 0);
        if (isHeld(key) && !grantsAll) {
          return completedFuture(Optional.empty());
        }
        long claimed = trait == Trait.CAPS_TTL ? Math.min(ttlNanos, 6 * SECOND) : ttlNanos;
        long kept = leases ? claimed : 1_000 * SECOND;
        if (trait == Trait.EXPIRES_EARLY) {
          kept = ttlNanos / 5;
        } else if (trait == Trait.IGNORES_TTL_SILENTLY) {
          kept = 3 * SECOND;
        } else if (trait == Trait.CAPS_TTL_SILENTLY
            || trait == Trait.FORGETS_HOLDS_BEFORE_ITS_CAP) {
          kept = Math.min(ttlNanos, capNanos);
        }
        Lease lease = new Lease(tokens.merge(lock, 1L, Long::sum), now + kept);
        held.put(key, lease);
        return completedFuture(Optional.of(new Granted(lock, key, lease, now, claimed / 100 * 95)));
      }

      private boolean isHeld(String key) {
        Lease lease = held.get(key);
        return lease != null && lease.untilNanos() > now;
      }

      @Override
      public CompletableFuture<Void> close() {
        clients.remove(this);
        return completedFuture(null);
      }
    }

    private final class Granted implements LockDriver.Hold {
      private final String lock;
      private final String key;
      private final Lease lease;
      private final long atNanos;
      private final long claimedNanos;
      private boolean retained;

      Granted(String lock, String key, Lease lease, long atNanos, long claimedNanos) {
        this.lock = lock;
        this.key = key;
        this.lease = lease;
        this.atNanos = atNanos;
        this.claimedNanos = claimedNanos;
      }

      @Override
      public String lock() {
        return lock;
      }

      @Override
      public long token() {
        return lease.token();
      }

      @Override
      public long remainingNanos() {
        if (trait == Trait.REPORTS_LOSS_AND_ENDS_ON_ABANDON && atNanos <= faultNanos) {
          return 0;
        }
        if (revives() && atNanos <= faultNanos) {
          return retained && !faulty ? SECOND / 2 : 0;
        }
        return leases ? Math.max(0, atNanos + claimedNanos - now) : Long.MAX_VALUE;
      }

      @Override
      public CompletableFuture<Void> release() {
        return held.remove(key, lease)
            ? completedFuture(null)
            : failedFuture(new OutcomeException(false, "lease-lost", "not the holder"));
      }

      @Override
      public void retain() {
        retained = true;
      }

      @Override
      public void abandon() {
        held.remove(key, lease);
        lateReleases.getOrDefault(lock, result -> {}).sent(completedFuture(null));
      }
    }
  }
}
