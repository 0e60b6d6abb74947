package io.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.DeadlockException;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LockSet;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A thread that acquires for others is in no deadlock with itself. */
@Timeout(120)
class HandOverTest {
  private static final Duration WAIT = Duration.ofSeconds(30);

  private final InMemoryHoldfast holdfast = new InMemoryHoldfast();
  private final HoldfastClient client = holdfast.newClient();
  private final HoldfastClient other = holdfast.newClient();

  /** This thread acquires ten times; another releases the oldest lease once this one is queued. */
  private void dispatch(int capacity, Callable<AutoCloseable> acquire) throws Exception {
    Queue<AutoCloseable> running = new ArrayDeque<>();
    for (int task = 0; task < 10; task++) {
      if (running.size() < capacity) {
        running.add(acquire.call());
        continue;
      }
      AutoCloseable oldest = running.remove();
      FutureTask<Boolean> worker =
          new FutureTask<>(
              () -> {
                while (other.reads().lock("x").waiters().isEmpty()) {
                  Thread.onSpinWait();
                }
                oldest.close();
                return true;
              });
      new Thread(worker).start();
      try {
        running.add(acquire.call());
        worker.get();
      } finally {
        worker.cancel(true);
      }
    }
    assertThat(other.reads().lock("x").holders()).hasSize(capacity);
  }

  @Test
  void aFurtherPermitIsWaitedFor() throws Exception {
    dispatch(3, () -> client.lock("x").semaphore(3).acquire(WAIT));
  }

  @Test
  void aFurtherPermitOfANamedWaiterIsWaitedFor() throws Exception {
    dispatch(1, () -> client.lock("x").semaphore(1).waiter("import").acquire(WAIT));
  }

  @Test
  void aLockForAnotherThreadIsWaitedFor() throws Exception {
    dispatch(1, () -> client.lock("x").forAnotherThread().owner("import").acquire(WAIT));
  }

  @Test
  void severalLocksForAnotherThreadAreWaitedFor() throws Exception {
    LockSet locks = client.locks("w", "x").forAnotherThread();
    dispatch(1, () -> locks.acquire(WAIT));
  }

  @Test
  void permitsThatRunHoldsCannotBeReleasedByOthers() {
    DistributedLock permit = client.lock("x").semaphore(2);
    assertThatThrownBy(
            () ->
                permit.run(
                    WAIT, first -> permit.run(WAIT, second -> permit.run(WAIT, third -> {}))))
        .isInstanceOf(DeadlockException.class);
  }

  @Test
  void aCycleThroughASemaphoreIsFound() throws Exception {
    Lease unusedPermit = other.lock("x").semaphore(1).waiter("other").acquire();
    Lease unusedLock = client.lock("a").acquire();
    CompletableFuture<Lease> unusedWait = other.lock("a").waiter("other").acquireAsync();
    assertThatThrownBy(() -> client.lock("x").semaphore(1).acquire(WAIT))
        .isInstanceOf(DeadlockException.class);
  }
}
