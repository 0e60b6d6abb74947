package io.holdfast.chaos.workload;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.history.Recorder;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** The recorded lease never outlasts what the client claims. */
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

  /** Each line of the history takes 5 ms to record, and the grant takes a second. */
  private String recorded(long remainingNanos) {
    StringWriter history = new StringWriter();
    Recorder recorder = new Recorder(history, () -> now += 5 * MILLI);
    LockDriver driver =
        new LockDriver() {
          @Override
          public CompletableFuture<Optional<Hold>> acquire(LockRequest request) {
            now += 1_000 * MILLI;
            return completedFuture(Optional.of(new Fixed(request.lock(), 1, remainingNanos)));
          }

          @Override
          public CompletableFuture<Void> close() {
            return completedFuture(null);
          }
        };
    WorkloadContext context =
        new WorkloadContext(this, recorder, WorkloadContext.Load.DEFAULT, "", new Problems());
    Caller caller = new Caller(context, driver);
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
