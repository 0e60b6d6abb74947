package io.holdfast.chaos.sim.clients;

import io.holdfast.chaos.sim.checks.Claim;
import io.holdfast.chaos.sim.checks.LeaseCheck;
import io.holdfast.chaos.sim.checks.ProgressCheck;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.plan.Tenancy;
import io.holdfast.client.AccessDeniedException;
import io.holdfast.client.DeadlockException;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.InvalidRequestException;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseGroup;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.LimitExceededException;
import io.holdfast.client.LockSet;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A thread of an application that uses longest holds, {@code endAfter}, {@code keepFor}, bounded
 * waits, lock sets and nested locks, with times around the TTL. It works in the client's shared
 * session and on locks of its own, which an administrator may take from it.
 */
final class TimedFiber extends Fiber {
  static final List<String> EXCLUSIVE = List.of("timed-0", "timed-1", "timed-2");
  static final String PERMITS = "timed-permits";

  private static final int PERMITS_LIMIT = 3;

  private final SimWorld world;
  private final ClientHost host;
  private final LeaseCheck check;
  private final ProgressCheck progress;
  private final long ttlMillis;

  /** The acquires of the current operation that have leases. */
  private final List<Claim> holding = new ArrayList<>();

  TimedFiber(Clients clients, ClientHost host, int number, LeaseCheck check) {
    super(clients, host, number);
    this.world = clients.world();
    this.host = host;
    this.check = check;
    this.progress = clients.checks().progress();
    this.ttlMillis = clients.plan().client().ttlMillis();
  }

  /** From a twentieth of the TTL to one and a half, with many close to the TTL itself. */
  private long aroundTtl(RandomGenerator random) {
    return switch (random.nextInt(4)) {
      case 0 -> SeededRandom.between(random, ttlMillis * 9 / 10, ttlMillis * 11 / 10);
      case 1 -> SeededRandom.between(random, ttlMillis / 2, ttlMillis * 3 / 2);
      default -> SeededRandom.between(random, ttlMillis / 20, ttlMillis / 2);
    };
  }

  @Override
  void begin(RandomGenerator random) {
    holding.clear();
    int first = random.nextInt(EXCLUSIVE.size());
    String one = EXCLUSIVE.get(first);
    String other = EXCLUSIVE.get((first + 1 + random.nextInt(2)) % EXCLUSIVE.size());
    Runnable hold = () -> hold(random);
    switch (random.nextInt(8)) {
      case 0 -> acquire(List.of(one, other), random, hold);
      case 1, 2 -> acquire(List.of(PERMITS), random, hold);
      case 3, 4 -> acquire(List.of(one), random, () -> acquire(List.of(other), random, hold));
      default -> acquire(List.of(one), random, hold);
    }
  }

  private void acquire(List<String> locks, RandomGenerator random, Runnable then) {
    int waitKind = random.nextInt(12);
    long waitMillis = waitKind < 2 ? 0 : waitKind < 7 ? aroundTtl(random) : -1;
    long holdMillis = random.nextInt(5) < 2 ? aroundTtl(random) : 0;
    if (waitKind >= 10) {
      // It outwaits late news of its grant, and its hold ends before its session can.
      waitMillis = 2 * ttlMillis;
      holdMillis = random.nextInt(3) == 0 ? 0 : random.nextLong(ttlMillis / 4, ttlMillis / 2);
    }
    Claim claim = check.asks(host, new Claim.Terms(locks, waitMillis, holdMillis));
    doing(claim.toString());
    Duration wait = Duration.ofMillis(Math.max(0, waitMillis));
    if (locks.size() > 1) {
      LockSet set = lockSet(claim);
      if (waitMillis < 0) {
        await(claim, set.acquireAsync(), LeaseGroup::leases, random, then);
      } else {
        Function<Optional<LeaseGroup>, List<Lease>> leases =
            found -> found.map(LeaseGroup::leases).orElse(List.of());
        await(claim, set.tryAcquireAsync(wait), leases, random, then);
      }
    } else if (waitMillis < 0) {
      await(claim, lock(claim).acquireAsync(), List::of, random, then);
    } else {
      await(claim, lock(claim).tryAcquireAsync(wait), it -> it.stream().toList(), random, then);
    }
  }

  private DistributedLock lock(Claim claim) {
    String name = claim.terms.locks().get(0);
    DistributedLock lock = host.client().lock(name).owner(claim.owner).waiter("thread");
    DistributedLock inMode = name.equals(PERMITS) ? lock.semaphore(PERMITS_LIMIT) : lock;
    long holdMillis = claim.terms.holdMillis();
    return holdMillis == 0 ? inMode : inMode.maxHold(Duration.ofMillis(holdMillis));
  }

  private LockSet lockSet(Claim claim) {
    LockSet set =
        host.client().locks(claim.terms.locks().toArray(String[]::new)).owner(claim.owner);
    long holdMillis = claim.terms.holdMillis();
    return holdMillis == 0 ? set : set.maxHold(Duration.ofMillis(holdMillis));
  }

  private <T> void await(
      Claim claim,
      CompletableFuture<T> asked,
      Function<T, List<Lease>> leases,
      RandomGenerator random,
      Runnable then) {
    if (claim.terms.waitMillis() < 0) {
      later(aroundTtl(random), () -> asked.cancel(false));
    }
    long beganNanos = world.now();
    whenDone(
        asked,
        (found, failure) -> {
          if (claim.terms.waitMillis() >= 0) {
            progress.waited(host, beganNanos, claim.terms.waitMillis());
            progress.tried(host, beganNanos, claim.terms.waitMillis(), failure);
          }
          if (found == null) {
            failed(claim, failure, random);
          } else if (leases.apply(found).isEmpty()) {
            check.notGranted(claim);
            check.over(claim, 0);
            releaseAll(random);
          } else {
            holding.add(claim);
            leases.apply(found).forEach(lease -> take(claim, lease));
            later(random.nextInt(40), then);
          }
        });
  }

  private void take(Claim claim, Lease lease) {
    check.leased(claim, lease);
    lease.onLost(reason -> check.lost(claim, lease, reason));
    if (claim.leases.size() > 1) {
      world.coverage().mark("client: lock set granted");
    }
  }

  private void failed(Claim claim, @Nullable Throwable failure, RandomGenerator random) {
    world.note(host.name(), () -> claim.owner + " fails: " + failure);
    check.over(claim, 0);
    if (failure instanceof DeadlockException && holding.isEmpty()) {
      world.violate("deadlock", claim + " holds no lease, but fails with: " + failure.getMessage());
    }
    boolean atLimit = failure instanceof LimitExceededException;
    if (atLimit) {
      check.refused(claim);
    }
    // An application backs off at a limit, so no later request acknowledges the refused one.
    long pauseMillis = atLimit ? aroundTtl(random) : 0;
    later(pauseMillis, () -> releaseAll(random));
  }

  private void hold(RandomGenerator random) {
    Claim claim = holding.get(0);
    if (random.nextInt(4) == 0) {
      long firstMillis = aroundTtl(random);
      endAfter(claim, firstMillis);
      if (random.nextBoolean()) {
        later(random.nextLong(firstMillis * 11 / 10), () -> endAfter(claim, aroundTtl(random)));
      }
    }
    boolean brief = random.nextBoolean();
    later(brief ? random.nextInt(100) : aroundTtl(random), () -> releaseAll(random));
  }

  private void endAfter(Claim claim, long millis) {
    Lease lease = claim.leases.get(0);
    boolean wasValid = lease.isValid();
    try {
      host.blocking(() -> lease.endAfter(Duration.ofMillis(millis)));
      check.endsAfter(claim, lease, millis);
    } catch (LeaseLostException lost) {
      if (wasValid) {
        world.violate("lease", claim + " cannot set the end of a valid lease: " + lost);
      }
    }
  }

  private void releaseAll(RandomGenerator random) {
    List<CompletableFuture<?>> releases = new ArrayList<>();
    for (Claim claim : holding) {
      long keepMillisMax = 0;
      for (Lease lease : claim.leases) {
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        releases.add(over);
        long keepMillis = keepMillis(random);
        keepMillisMax = Math.max(keepMillisMax, keepMillis);
        release(claim, lease, keepMillis, over);
      }
      check.over(claim, keepMillisMax);
    }
    whenDone(
        CompletableFuture.allOf(releases.toArray(CompletableFuture<?>[]::new)),
        (nothing, failure) -> next());
  }

  private long keepMillis(RandomGenerator random) {
    int draw = random.nextInt(40);
    return draw == 0
        ? Tenancy.TTL_CEILING_MILLIS + 1 + random.nextInt(500)
        : draw < 8 ? aroundTtl(random) : 0;
  }

  private void release(Claim claim, Lease lease, long keepMillis, CompletableFuture<Boolean> over) {
    world.note(host.name(), () -> claim.owner + " releases " + lease + ", keep " + keepMillis);
    whenDone(
        lease.releaseAsync(Duration.ofMillis(keepMillis)),
        (nothing, failure) -> {
          boolean refused =
              failure instanceof InvalidRequestException
                  || failure instanceof LimitExceededException
                  || (failure instanceof AccessDeniedException && !lease.isReleased());
          if (refused && keepMillis > 0) {
            world.coverage().mark("client: keepFor refused");
            release(claim, lease, 0, over);
            return;
          }
          if (failure == null) {
            check.released(claim, lease, keepMillis);
          }
          over.complete(true);
        });
  }
}
