package io.holdfast.client.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests that were written for the first release's package. */
class FirstReleaseNamesTest {
  @Test
  void theLockOfAClientThatIsCutOffGoesToTheNext() throws InterruptedException {
    InMemoryHoldfast holdfast = new InMemoryHoldfast();
    HoldfastClient mine = holdfast.newClient();
    Lease lease = mine.lock("a").acquire();
    CompletableFuture<Lease> next = holdfast.newClient().lock("a").acquireAsync();

    holdfast.cutOff(mine);
    holdfast.advance(Duration.ofSeconds(10));

    assertThat(lease.isValid()).isFalse();
    assertThat(next).isCompletedWithValueMatching(Lease::isValid);
    holdfast.expire(next.join().session());
    assertThat(next.join().isValid()).isFalse();
  }

  @Test
  void aFrozenClientIsServedAfterHealing() {
    InMemoryHoldfast holdfast = new InMemoryHoldfast();
    HoldfastClient client =
        holdfast.newClient(options -> options.sessionTtl(Duration.ofMinutes(1)));
    holdfast.freeze(client);
    CompletableFuture<Lease> lease = client.lock("a").acquireAsync();
    holdfast.advance(Duration.ofSeconds(1));
    assertThat(lease).isNotDone();

    holdfast.heal(client);
    holdfast.advance(Duration.ofSeconds(8));

    assertThat(lease).isCompletedWithValueMatching(it -> it.sessionTtl().toMinutes() == 1);
    assertThat(holdfast.now()).hasSeconds(9);
  }

  @Test
  void aStalledRuntimeRunsItsTimersLate() {
    ManualRuntime runtime = new ManualRuntime(1);
    List<Long> ranAt = new ArrayList<>();
    runtime.schedule(5, () -> ranAt.add(runtime.nanoTime()));
    runtime.schedule(20, () -> ranAt.add(runtime.nanoTime()));

    runtime.stall(Duration.ofNanos(10));
    assertThat(ranAt).isEmpty();
    runtime.advance(Duration.ofNanos(30));

    assertThat(ranAt).containsExactly(10L, 20L);
  }
}
