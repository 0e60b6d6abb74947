package io.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.DeadlockException;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseGroup;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A multi-lock waits for a holder, and stands in the queue of a free lock. */
@Timeout(120)
class OvertakingTest {
  private final InMemoryHoldfast holdfast = new InMemoryHoldfast();
  private final HoldfastClient client = holdfast.newClient();
  private final HoldfastClient other = holdfast.newClient();
  private Lease outer;
  private CompletableFuture<LeaseGroup> multiLock;

  @BeforeEach
  void multiLockWaits() throws Exception {
    outer = client.lock("a").waiter("job").acquire();
    multiLock = other.acquireAllAsync("a", "b");
  }

  private void finish(CompletableFuture<Lease> inner) {
    assertThat(inner).isCompleted();
    inner.join().release();
    assertThat(multiLock).isNotDone();
    outer.release();
    assertThat(multiLock).isCompleted();
  }

  @Test
  void holderGetsTheFreeLockAtOnce() {
    finish(client.lock("b").waiter("job").acquireAsync());
  }

  @Test
  void anotherClientGetsItAfterASecond() {
    CompletableFuture<Lease> inner = holdfast.newClient().lock("b").acquireAsync();
    holdfast.advance(Duration.ofMillis(900));
    assertThat(inner).isNotDone();
    holdfast.advance(Duration.ofMillis(200));
    finish(inner);
  }

  @Test
  void trueCycleThroughTheOvertakerIsAnError() {
    CompletableFuture<Lease> inner = client.lock("b").waiter("job").acquireAsync();
    assertThat(inner).isCompleted();
    assertThat(other.lock("c").waiter("rival").acquireAsync()).isCompleted();
    assertThat(other.lock("b").waiter("rival").acquireAsync()).isNotDone();
    assertThat(client.lock("c").waiter("job").acquireAsync())
        .failsWithin(Duration.ofMinutes(1))
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(DeadlockException.class);
  }
}
