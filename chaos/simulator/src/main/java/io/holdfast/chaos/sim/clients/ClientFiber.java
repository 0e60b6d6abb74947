package io.holdfast.chaos.sim.clients;

import io.holdfast.api.LockMode;
import io.holdfast.chaos.sim.checks.AcquireWish;
import io.holdfast.chaos.sim.checks.Attempt;
import io.holdfast.chaos.sim.checks.HistoryRecorder;
import io.holdfast.chaos.sim.checks.Observers;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.client.AcquireTimeoutException;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.Lease;
import io.holdfast.client.LimitExceededException;
import io.holdfast.client.Session;
import io.holdfast.raft.sim.SimWorld;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Takes, releases and reads locks, and records all of it for the linearizability checker. */
final class ClientFiber extends Fiber {
  private static final double MILLION = 1e6;
  private static final double LONG_FROM = 0.95;
  private static final long LONG_MILLIS_MAX = 5_000;

  private final Clients clients;
  private final ClientHost host;
  private final SimWorld world;
  private final HistoryRecorder history;

  ClientFiber(Clients clients, ClientHost host, int number) {
    super(clients, host, number);
    this.clients = clients;
    this.host = host;
    this.world = clients.world();
    this.history = clients.history();
  }

  @Override
  void begin(RandomGenerator random) {
    int locks = clients.plan().client().locks();
    int kind = random.nextInt(100);
    if (kind < 50) {
      acquire(
          random,
          new AcquireWish(
              "lock-" + random.nextInt(locks), LockMode.EXCLUSIVE, false, 0, 0, wait(random)));
    } else if (kind < 65) {
      boolean shared = random.nextInt(3) != 0;
      LockMode mode = shared ? LockMode.SHARED : LockMode.EXCLUSIVE;
      acquire(random, new AcquireWish("rw-0", mode, true, 0, 0, wait(random)));
    } else if (kind < 78) {
      int permits = 1 + random.nextInt(2);
      acquire(
          random,
          new AcquireWish(
              ResizeProbe.SEMAPHORE,
              LockMode.SEMAPHORE,
              false,
              permits,
              ResizeProbe.CLIENTS_LIMIT,
              wait(random)));
    } else if (kind < 84) {
      acquire(
          random,
          new AcquireWish(Observers.ELECTION, LockMode.EXCLUSIVE, false, 0, 0, wait(random)));
    } else {
      read("lock-" + random.nextInt(locks));
    }
  }

  private static long wait(RandomGenerator random) {
    int draw = random.nextInt(10);
    return draw < 4 ? 0 : draw < 8 ? 50 + random.nextInt(1_500) : -1;
  }

  private static DistributedLock lock(Session session, AcquireWish wish, Attempt attempt) {
    DistributedLock lock = session.lock(wish.lock());
    DistributedLock inMode =
        switch (wish.mode()) {
          case EXCLUSIVE -> lock;
          case SHARED -> lock.shared();
          case SEMAPHORE -> lock.semaphore(wish.limit(), wish.permits());
        };
    return inMode.owner(attempt.owner());
  }

  private void acquire(RandomGenerator random, AcquireWish wish) {
    doing("a session to be opened");
    long beganNanos = world.now();
    // The fiber that began a call judges it: only that one gave it the whole request timeout.
    boolean joins = host.session().isOpening();
    var unused =
        host.session()
            .get()
            .whenComplete(
                (session, failure) -> {
                  if (!joins) {
                    served("opening of a session", beganNanos, failure);
                  }
                  if (session == null) {
                    next();
                  } else {
                    acquire(session, random, wish);
                  }
                });
  }

  private void acquire(Session session, RandomGenerator random, AcquireWish wish) {
    Attempt attempt = history.asks(host, wish);
    doing(attempt.owner() + " " + wish);
    DistributedLock lock = lock(session, wish, attempt);
    if (wish.waitMillis() >= 0) {
      long beganNanos = world.now();
      whenDone(
          lock.tryAcquireAsync(Duration.ofMillis(wish.waitMillis())),
          (lease, failure) -> {
            clients.checks().progress().tried(host, beganNanos, wish.waitMillis(), failure);
            answered(attempt, random, lease == null ? null : lease.orElse(null), failure);
          });
      return;
    }
    CompletableFuture<Lease> asked = lock.acquireAsync();
    var unused = asked.whenComplete((lease, failure) -> answered(attempt, random, lease, failure));
    // Withdraws the wait after some time, so that no client waits for ever.
    later(200 + random.nextInt(3_000), () -> asked.cancel(false));
  }

  private void answered(
      Attempt attempt, RandomGenerator random, @Nullable Lease lease, @Nullable Throwable failure) {
    if (failure != null) {
      if (failure instanceof AcquireTimeoutException) {
        history.refused(attempt);
      } else if (failure instanceof LimitExceededException) {
        history.refusedAtLimit(attempt);
      } else {
        history.unknown(attempt);
      }
      next();
    } else if (lease == null) {
      history.refused(attempt);
      next();
    } else {
      history.acquired(attempt, lease);
      clients.checks().leased(lease);
      hold(attempt, random, lease);
    }
  }

  private void hold(Attempt attempt, RandomGenerator random, Lease lease) {
    long holdMillis = holdMillis(random.nextDouble());
    if (attempt.lock.equals(Observers.ELECTION)) {
      String value = clients.observers().publishes(lease);
      var unused = lease.publishAsync(value);
    } else if (random.nextInt(6) == 0) {
      check(attempt, lease);
    }
    clients.noteHold(host, world.now() + holdMillis * 1_000_000);
    later(holdMillis, () -> release(attempt, lease));
  }

  /** Mostly short, but sometimes longer than a session lives without keep-alives. */
  private static long holdMillis(double draw) {
    return draw < LONG_FROM
        ? 1 + (long) (draw * draw * draw * 600)
        : 600 + (long) ((draw - LONG_FROM) / (1 - LONG_FROM) * LONG_MILLIS_MAX);
  }

  /** The holder checks its token, which must be current while its lease is valid. */
  private void check(Attempt attempt, Lease lease) {
    var unused =
        host.client()
            .reads()
            .checkAsync(attempt.lock, lease.token())
            .whenComplete(
                (current, failure) -> {
                  if (current != null
                      && !current
                      && attempt.isBelieved()
                      && history.areLeasesExact()) {
                    world.violate(
                        "lease",
                        "%s is notified that its token %d is not current while its lease is valid for %.1f ms"
                            .formatted(
                                attempt.owner(),
                                lease.token(),
                                lease.remaining().toNanos() / MILLION));
                  }
                });
  }

  private void release(Attempt attempt, Lease lease) {
    history.releases(attempt);
    long beganNanos = world.now();
    var unused =
        lease
            .releaseAsync()
            .whenComplete(
                (nothing, failure) -> {
                  served("release", beganNanos, failure);
                  if (failure == null) {
                    history.released(attempt);
                  } else {
                    history.releaseFailed(attempt);
                  }
                  next();
                });
  }

  private void read(String lock) {
    long process = history.reads(lock);
    doing("read of " + lock);
    long beganNanos = world.now();
    var unused =
        host.client()
            .reads()
            .lockAsync(lock)
            .whenComplete(
                (read, failure) -> {
                  served("read", beganNanos, failure);
                  if (failure != null) {
                    history.readFailed(process, lock);
                  } else if (read.holders().size() > 1) {
                    world.violate("history", lock + " is read with two holders: " + read);
                  } else {
                    history.read(
                        process,
                        lock,
                        read.holders().isEmpty() ? 0 : read.holders().get(0).token());
                  }
                  next();
                });
  }

  private void served(String call, long beganNanos, @Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    clients.checks().progress().ended(host, call, beganNanos, cause);
  }
}
