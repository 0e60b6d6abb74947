package io.holdfast.chaos.sim.clients;

import io.holdfast.chaos.sim.checks.CacheCheck;
import io.holdfast.chaos.sim.checks.CacheCheck.Use;
import io.holdfast.chaos.sim.checks.ProgressCheck;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.client.DeadlockException;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.Lease;
import io.holdfast.raft.sim.SimWorld;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * A thread of an application that takes one lock several times in a row, mostly its client's usual
 * one and mostly cached. On the other locks, and with plain acquires, it is the rival.
 */
final class CachedFiber extends Fiber {
  /** The last one is mostly shared. */
  static final List<String> LOCKS = List.of("cached-0", "cached-1", "cached-2", "cached-3");

  private final SimWorld world;
  private final ClientHost host;
  private final CacheCheck check;
  private final ProgressCheck progress;
  private final String thread;
  private final long ttlMillis;

  CachedFiber(Clients clients, ClientHost host, int number, CacheCheck check) {
    super(clients, host, number);
    this.world = clients.world();
    this.host = host;
    this.check = check;
    this.progress = clients.checks().progress();
    this.thread = "thread-" + number;
    this.ttlMillis = clients.plan().client().ttlMillis();
  }

  @Override
  void begin(RandomGenerator random) {
    int usual = host.number() % (LOCKS.size() - 1);
    int draw = random.nextInt(10);
    int lock = draw < 6 ? usual : draw < 8 ? LOCKS.size() - 1 : random.nextInt(LOCKS.size());
    Use.Terms terms = terms(lock, random);
    repeat(terms, terms.cached() ? 1 + random.nextInt(5) : 1, random);
  }

  private static Use.Terms terms(int lock, RandomGenerator random) {
    boolean shared = random.nextInt(10) < (lock == LOCKS.size() - 1 ? 8 : 1);
    return new Use.Terms(LOCKS.get(lock), shared, random.nextInt(8) != 0);
  }

  private void repeat(Use.Terms terms, int times, RandomGenerator random) {
    if (times == 0) {
      next();
    } else {
      Runnable again = () -> repeat(terms, times - 1, random);
      use(terms, false, random, again, this::next);
    }
  }

  /**
   * Acquires, holds and releases.
   *
   * @param nested whether the thread has a lease already
   */
  private void use(
      Use.Terms terms, boolean nested, RandomGenerator random, Runnable done, Runnable refused) {
    Use use = check.asks(host, terms);
    doing(use.toString());
    whenDone(
        acquire(terms, random),
        (found, failure) -> {
          if (found != null && found.isPresent()) {
            check.leased(use, found.get());
            hold(use, random, () -> release(use, found.get(), random, done));
            return;
          }
          check.ended(use);
          if (found != null) {
            check.checkWasBusy(use);
          }
          if (failure instanceof DeadlockException && !nested) {
            world.violate("deadlock", use + " holds no lease, but gets: " + failure);
          }
          later(1, refused);
        });
  }

  private CompletableFuture<Optional<Lease>> acquire(Use.Terms terms, RandomGenerator random) {
    long waitMillis =
        switch (random.nextInt(8)) {
          case 0, 1 -> 0;
          case 2 -> 1 + random.nextInt(300);
          default -> random.nextLong(ttlMillis, 3 * ttlMillis);
        };
    DistributedLock lock = terms.at(host).waiter(thread);
    CompletableFuture<Optional<Lease>> asked = lock.tryAcquireAsync(Duration.ofMillis(waitMillis));
    long beganNanos = world.now();
    whenDone(
        asked,
        (found, failure) -> {
          progress.waited(host, beganNanos, waitMillis);
          progress.tried(host, beganNanos, waitMillis, failure);
        });
    if (random.nextInt(20) == 0) {
      later(random.nextInt(30), () -> asked.cancel(false));
    }
    return asked;
  }

  private void hold(Use use, RandomGenerator random, Runnable then) {
    int draw = random.nextInt(40);
    int following = LOCKS.indexOf(use.terms.lock()) + 1;
    if (draw < 2 && following < LOCKS.size()) {
      later(1, () -> use(terms(following, random), true, random, then, then));
    } else {
      later(draw == 2 ? random.nextLong(ttlMillis * 3 / 2) : random.nextInt(20), then);
    }
  }

  private void release(Use use, Lease lease, RandomGenerator random, Runnable then) {
    check.ended(use);
    whenDone(lease.releaseAsync(), (nothing, failure) -> later(random.nextInt(30), then));
  }
}
