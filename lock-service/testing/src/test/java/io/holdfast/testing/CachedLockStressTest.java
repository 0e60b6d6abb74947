package io.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.DistributedLock;
import io.holdfast.client.HoldMode;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real threads of several clients on one lock, cached and plain, exclusive and shared. */
@Tag("slow")
class CachedLockStressTest {
  private static final int CLIENTS = 3;
  private static final int THREADS_PER_CLIENT = 4;
  private static final int ROUNDS = 1_500;
  private static final int WRITER = 1 << 16;

  private final AtomicInteger inside = new AtomicInteger();
  private final AtomicLong writerToken = new AtomicLong();
  private final AtomicInteger reuses = new AtomicInteger();

  @Test
  @Timeout(180)
  void writersAreAloneTokensNeverDecreaseAndNoThreadStarves() throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    List<HoldfastClient> clients = new ArrayList<>();
    try (InMemoryHoldfast holdfast = InMemoryHoldfast.inRealTime()) {
      List<Callable<Integer>> workers = new ArrayList<>();
      for (int worker = 0; worker < CLIENTS * THREADS_PER_CLIENT; worker++) {
        if (worker % THREADS_PER_CLIENT == 0) {
          clients.add(
              holdfast.newClient(
                  it ->
                      it.sessionTtl(Duration.ofMinutes(2)).requestTimeout(Duration.ofMinutes(2))));
        }
        HoldfastClient client = clients.get(clients.size() - 1);
        Random random = new Random(worker);
        workers.add(() -> work(client, random));
      }
      for (Future<Integer> granted : threads.invokeAll(workers)) {
        assertThat(granted.get()).isGreaterThan(ROUNDS / 2);
      }
      // Alone, so that some leases certainly come from the cache.
      for (Future<Integer> granted : threads.invokeAll(workers.subList(0, THREADS_PER_CLIENT))) {
        assertThat(granted.get()).isGreaterThan(ROUNDS / 2);
      }
      assertThat(reuses).hasPositiveValue();
      clients.forEach(HoldfastClient::close);
    } finally {
      threads.shutdownNow();
    }
  }

  private int work(HoldfastClient client, Random random) throws InterruptedException {
    int granted = 0;
    for (int round = 0; round < ROUNDS; round++) {
      DistributedLock lock = random.nextInt(50) == 0 ? client.lock("x") : client.lock("x").cached();
      lock = round / 100 % 3 == 0 && random.nextInt(20) > 0 ? lock.shared() : lock;
      Optional<Lease> lease =
          random.nextInt(10) == 0
              ? lock.tryAcquire(Duration.ofMillis(random.nextInt(2)))
              : Optional.of(lock.acquire());
      if (lease.isPresent()) {
        try (Lease held = lease.get()) {
          use(held);
        }
        granted++;
      }
    }
    return granted;
  }

  private void use(Lease lease) {
    boolean writes = lease.mode() == HoldMode.EXCLUSIVE;
    int others = inside.getAndAdd(writes ? WRITER : 1);
    assertThat(others).as("leases beside this one").isLessThan(writes ? 1 : WRITER);
    long before = writes ? writerToken.getAndSet(lease.token()) : writerToken.get();
    assertThat(lease.token()).isGreaterThanOrEqualTo(before);
    reuses.addAndGet(lease.token() == before ? 1 : 0);
    LockSupport.parkNanos(1);
    assertThat(lease.isValid()).isTrue();
    inside.addAndGet(writes ? -WRITER : -1);
  }
}
