package io.holdfast.chaos.judge;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.driver.OutcomeException;
import io.holdfast.chaos.workload.Environment;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * A lease service and its polling clients, in virtual time. Like a replicated service, it restarts
 * every lease after an outage, and may lose the response to a grant in one.
 */
final class VirtualService implements Environment {
  static final long SECOND = 1_000_000_000;

  private static final long POLL_NANOS = SECOND / 10;
  private static final long LATENCY_NANOS = SECOND / 500;

  /** The TTL that it grants for the one that a client asks for. */
  LongUnaryOperator grants = asked -> asked;

  /** The time from the last renewal of a lease with this TTL until its lock is free. */
  LongUnaryOperator frees = ttl -> ttl;

  /** Whether the driver claims the TTL that it asked for, and not the one that was granted. */
  boolean claimsAsked;

  boolean renews;

  /** Whether the driver says that it renews, whatever it does. */
  boolean declaresRenewals;

  /** Defects: renewals that only the driver believes in, and releases that free nothing. */
  boolean ignoresRenewals;

  boolean ignoresReleases;
  boolean failsReleases;

  /** Opens a client that asks for this TTL. */
  LongFunction<LockDriver> clients = Client::new;

  Set<Capability> capabilities =
      Set.of(Capability.TOKENS, Capability.LEASES, Capability.CLIENT_FAULTS);

  /** The time that the response to the next grant takes. */
  long nextResponseNanos;

  /** A defect: whether a lease whose timer was lost stays without one after an outage. */
  boolean keepsTimersLost;

  /** The next acquire of this lock gets no answer for a minute, and never reaches the service. */
  String hangsOnce = "";

  private record Task(long atNanos, long number, Runnable work) {}

  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::atNanos).thenComparing(Task::number));
  private final Map<String, Lease> held = new HashMap<>();
  private final RandomGenerator random;
  private boolean down;
  private long now = 1;
  private long scheduled;
  private long tokens;

  VirtualService(long seed) {
    this.random = new SplittableRandom(seed);
  }

  /** Serves nothing for this long, and then gives every lease its whole time again. */
  void outage(long nanos) {
    outageIn(0, nanos);
    pass(nanos);
    runUntil(() -> !down);
  }

  /** The same at a later time, without waiting for it. */
  void outageIn(long delayNanos, long nanos) {
    after(
        delayNanos,
        () -> {
          held.values().removeIf(lease -> lease.freeNanos <= now);
          down = true;
        });
    after(
        delayNanos + nanos,
        () -> {
          down = false;
          held.values().stream()
              .filter(lease -> !keepsTimersLost || lease.freeNanos != Long.MAX_VALUE)
              .forEach(Lease::restart);
        });
  }

  /** A defect: the timers of these locks' current leases are lost until the next outage. */
  void loseTimers(Predicate<String> locks) {
    held.values().stream()
        .filter(lease -> locks.test(lease.lock) && lease.freeNanos > now)
        .forEach(lease -> lease.freeNanos = Long.MAX_VALUE);
  }

  /** A defect: every lock is free. */
  void forgetHolds() {
    held.clear();
  }

  boolean isHeld(String lock) {
    return held.containsKey(lock) && held.get(lock).isHeld();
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
      assertThat(now).as("virtual time").isLessThan(3_600 * SECOND);
      task.work().run();
    }
  }

  @Override
  public long nowNanos() {
    return now;
  }

  @Override
  public void after(long delayNanos, Runnable task) {
    tasks.add(new Task(now + delayNanos, scheduled++, task));
  }

  private CompletableFuture<Void> later(long nanos) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    after(nanos, () -> over.complete(null));
    return over;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public List<String> endpoints() {
    return List.of("one");
  }

  @Override
  public LockDriver newDriver(ClientOptions options) {
    return clients.apply(options.sessionTtl().toNanos());
  }

  @Override
  public Set<Capability> capabilities() {
    return capabilities;
  }

  @Override
  public boolean isDefinite(Throwable failure) {
    return false;
  }

  private static <T> CompletableFuture<T> unknown() {
    return failedFuture(new OutcomeException(false, "outcome-unknown", "no response"));
  }

  private final class Client implements LockDriver {
    private final long askedNanos;
    private long silentUntilNanos;

    Client(long askedNanos) {
      this.askedNanos = askedNanos;
    }

    @Override
    public CompletableFuture<Optional<Hold>> acquire(LockRequest request) {
      if (request.lock().equals(hangsOnce)) {
        hangsOnce = "";
        return later(60 * SECOND).thenCompose(over -> unknown());
      }
      return poll(request.lock(), now + request.timeout().toNanos(), LATENCY_NANOS);
    }

    private CompletableFuture<Optional<Hold>> poll(String lock, long endNanos, long delayNanos) {
      return later(delayNanos)
          .thenCompose(
              arrived -> {
                Lease last = held.get(lock);
                boolean isFree = last == null || last.freeNanos <= now;
                if (down) {
                  if (last == null && random.nextInt(8) == 0) {
                    held.put(lock, new Lease(this, lock));
                  }
                  return later(SECOND).thenCompose(over -> unknown());
                }
                if (isFree) {
                  Lease lease = new Lease(this, lock);
                  held.put(lock, lease);
                  lease.renewLater();
                  CompletableFuture<Void> response =
                      nextResponseNanos == 0 ? completedFuture(null) : later(nextResponseNanos);
                  nextResponseNanos = 0;
                  return response.thenApply(sent -> Optional.of(lease));
                }
                return now >= endNanos
                    ? completedFuture(Optional.empty())
                    : poll(lock, endNanos, POLL_NANOS);
              });
    }

    @Override
    public void pause(long nanos) {
      silentUntilNanos = now + nanos;
    }

    @Override
    public void crash() {
      silentUntilNanos = Long.MAX_VALUE;
    }

    @Override
    public CompletableFuture<Void> close() {
      crash();
      return completedFuture(null);
    }
  }

  private final class Lease implements LockDriver.Hold {
    private final Client client;
    private final String lock;
    private final long token = ++tokens;
    private final long ttlNanos;
    private long freeNanos;
    private long claimedNanos;
    private boolean ended;

    Lease(Client client, String lock) {
      this.client = client;
      this.lock = lock;
      this.ttlNanos = grants.applyAsLong(client.askedNanos);
      renew();
    }

    void restart() {
      freeNanos = now + frees.applyAsLong(ttlNanos);
    }

    private void renew() {
      if (freeNanos == 0 || !ignoresRenewals) {
        restart();
      }
      claimedNanos = now + (claimsAsked ? client.askedNanos : ttlNanos) / 100 * 99;
    }

    private boolean isHeld() {
      return held.get(lock) == this && freeNanos > now;
    }

    void renewLater() {
      after(
          (claimedNanos - now) / 3,
          () -> {
            if (renews && !ended && remainingNanos() > SECOND / 10) {
              if (!down && now >= client.silentUntilNanos && isHeld()) {
                renew();
              }
              renewLater();
            }
          });
    }

    @Override
    public String lock() {
      return lock;
    }

    @Override
    public long token() {
      return token;
    }

    @Override
    public long remainingNanos() {
      return ended ? 0 : Math.max(0, claimedNanos - now);
    }

    @Override
    public boolean renews() {
      return declaresRenewals;
    }

    @Override
    public CompletableFuture<Void> release() {
      ended = true;
      if (ignoresReleases || failsReleases) {
        return later(LATENCY_NANOS)
            .thenCompose(arrived -> failsReleases ? unknown() : completedFuture(null));
      }
      return later(LATENCY_NANOS)
          .thenCompose(
              arrived ->
                  !down && isHeld() && held.remove(lock, this) ? completedFuture(null) : unknown());
    }

    @Override
    public void abandon() {
      ended = true;
    }
  }
}
