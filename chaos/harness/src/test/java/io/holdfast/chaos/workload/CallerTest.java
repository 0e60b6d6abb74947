package io.holdfast.chaos.workload;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.driver.OutcomeException;
import io.holdfast.chaos.history.Recorder;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** The recorded lease never outlasts what the client claims, and no hold ends unrecorded. */
class CallerTest implements Environment {
  private static final long MILLI = 1_000_000;

  private long now;
  private Set<Capability> capabilities = Set.of(Capability.LEASES, Capability.TOKENS);

  @Test
  void leaseCountsFromTheRecordedInvocation() {
    assertThat(recorded(500 * MILLI)).contains("\"ttl\":1500}");
  }

  @Test
  void leaseThatArrivesLostClaimsNoTime() {
    assertThat(recorded(0)).contains("\"ttl\":0}");
  }

  @Test
  void leaseWithoutATokenIsOrderedByAnInstantAtWhichItIsCertain() {
    capabilities = Set.of(Capability.LEASES);

    assertThat(recorded(500 * MILLI)).contains("\"token\":" + 1_005 * MILLI);
    assertThat(recorded(0)).contains("lease-lost").doesNotContain("token");
  }

  @Test
  void anUnknownAcquireMayBeReleasedUnlessItsLeaseCoversThat() {
    assertThat(recordedUnknown(Caller::new)).doesNotContain("release");
    assertThat(recordedUnknown((context, driver) -> new Caller(context, driver, false)))
        .contains("release not observed");
    capabilities = Set.of(Capability.TOKENS);
    assertThat(recordedUnknown(Caller::new)).contains("release not observed");
  }

  @Test
  void readWithoutAnOwnerNamesNoProcess() {
    capabilities = Set.of(Capability.TOKENS, Capability.READS);
    StringWriter history = new StringWriter();
    LockDriver driver =
        new LockDriver() {
          @Override
          public CompletableFuture<Optional<Hold>> acquire(LockRequest request) {
            return completedFuture(Optional.empty());
          }

          @Override
          public CompletableFuture<Reading> read(String lock) {
            return completedFuture(new Reading(7, lock.equals("named") ? "p3" : "", 0));
          }

          @Override
          public CompletableFuture<Void> close() {
            return completedFuture(null);
          }
        };
    Recorder recorder = new Recorder(history, () -> now);
    Caller caller =
        new Caller(
            new WorkloadContext(this, recorder, WorkloadContext.Load.DEFAULT, "", new Problems()),
            driver);

    caller.read("unnamed").join();
    caller.read("named").join();

    assertThat(history.toString()).contains("\"unnamed\",\"value\":{\"token\":7}", "\"owner\":3");
  }

  @Test
  void plainLockRecordsNoValue() {
    capabilities = Set.of();

    assertThat(recorded(Long.MAX_VALUE)).contains("\"ok\"").doesNotContain("{}");
  }

  @Test
  void lateReleaseIsAMarkAndItsClientsRefusalShowsNoHolder() {
    assertThat(recordedLoss(600 * MILLI))
        .contains("\"late-release\"", "late release returned")
        .containsOnlyOnce("NotInTime")
        .doesNotContain("\"release\"");
  }

  @Test
  void lateReleaseWithinTheRecordedLeaseMayEndIt() {
    assertThat(recordedLoss(100 * MILLI)).contains("\"type\":\"info\",\"f\":\"release\"");
  }

  /** A lease of 500 ms is lost at this time. Tries are refused during its release, and after it. */
  private String recordedLoss(long lostNanos) {
    StringWriter history = new StringWriter();
    Losing driver = new Losing();
    Recorder recorder = new Recorder(history, () -> now);
    Caller caller =
        new Caller(
            new WorkloadContext(this, recorder, WorkloadContext.Load.DEFAULT, "", new Problems()),
            driver);
    LockRequest request = LockRequest.exclusive("a", "o", Duration.ZERO);
    Caller.Held held = caller.acquire(request).join().orElseThrow();
    now += lostNanos;
    driver.lost = true;
    caller.giveBack(held).join();
    caller.acquire(request).join();
    driver.released.complete(null);
    caller.acquire(request).join();
    return history.toString();
  }

  private static final class Losing implements LockDriver, LockDriver.Hold {
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private LateRelease listener = result -> {};
    private boolean lost;

    @Override
    public CompletableFuture<Optional<Hold>> acquire(LockRequest request) {
      return completedFuture(lost ? Optional.empty() : Optional.of(this));
    }

    @Override
    public CompletableFuture<Optional<Hold>> acquire(LockRequest request, LateRelease listener) {
      this.listener = listener;
      return acquire(request);
    }

    @Override
    public CompletableFuture<Void> close() {
      return completedFuture(null);
    }

    @Override
    public String lock() {
      return "a";
    }

    @Override
    public long token() {
      return 1;
    }

    @Override
    public long remainingNanos() {
      return lost ? 0 : 500 * MILLI;
    }

    @Override
    public CompletableFuture<Void> release() {
      return released;
    }

    @Override
    public void abandon() {
      listener.sent(released);
    }
  }

  private String recordedUnknown(BiFunction<WorkloadContext, LockDriver, Caller> callers) {
    return recorded(callers, failedFuture(new OutcomeException(false, "outcome-unknown", "lost")));
  }

  private String recorded(long remainingNanos) {
    return recorded(Caller::new, completedFuture(Optional.of(new Fixed("a", 1, remainingNanos))));
  }

  /** Each line of the history takes 5 ms to record, and the grant takes a second. */
  private String recorded(
      BiFunction<WorkloadContext, LockDriver, Caller> callers,
      CompletableFuture<Optional<LockDriver.Hold>> outcome) {
    StringWriter history = new StringWriter();
    Recorder recorder = new Recorder(history, () -> now += 5 * MILLI);
    LockDriver driver =
        new LockDriver() {
          @Override
          public CompletableFuture<Optional<Hold>> acquire(LockRequest request) {
            now += 1_000 * MILLI;
            return outcome;
          }

          @Override
          public CompletableFuture<Void> close() {
            return completedFuture(null);
          }
        };
    WorkloadContext context =
        new WorkloadContext(this, recorder, WorkloadContext.Load.DEFAULT, "", new Problems());
    Caller caller = callers.apply(context, driver);
    caller.acquire(LockRequest.exclusive("a", caller.owner(), Duration.ZERO)).join();
    return history.toString();
  }

  private record Fixed(String lock, long token, long remainingNanos) implements LockDriver.Hold {
    @Override
    public CompletableFuture<Void> release() {
      return completedFuture(null);
    }
  }

  @Override
  public long nowNanos() {
    return now;
  }

  @Override
  public Set<Capability> capabilities() {
    return capabilities;
  }

  @Override
  public List<String> endpoints() {
    return List.of();
  }

  @Override
  public boolean isDefinite(Throwable failure) {
    return false;
  }

  @Override
  public void after(long delayNanos, Runnable task) {
    throw new UnsupportedOperationException();
  }

  @Override
  public RandomGenerator random() {
    throw new UnsupportedOperationException();
  }

  @Override
  public LockDriver newDriver(ClientOptions options) {
    throw new UnsupportedOperationException();
  }
}
