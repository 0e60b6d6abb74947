package io.holdfast.chaos.run;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockDriver.Hold;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.history.Outcomes;
import io.holdfast.chaos.history.StoredNames;
import io.holdfast.chaos.judge.HealthyLog;
import io.holdfast.chaos.judge.HealthyLog.Lease;
import io.holdfast.chaos.judge.HealthyLog.PeerFault;
import io.holdfast.chaos.judge.HealthyLog.Terms;
import io.holdfast.chaos.judge.HealthyLog.Try;
import io.holdfast.chaos.judge.Span;
import io.holdfast.chaos.system.SystemUnderTest.FailoverPromise;
import io.holdfast.chaos.workload.Environment;
import io.holdfast.chaos.workload.WorkloadContext.Load;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Clients that no workload pauses or crashes, and whose locks nobody else wants. Some hold a lease
 * throughout the run, and one keeps trying for a free lock. {@code Failovers} judges what they saw.
 *
 * <p>The system's promise covers all their TTLs. The shortest that it covers is among them, because
 * a default fault does not outlast a much longer one. For the workloads' loop.
 */
final class HealthyClients {
  static final String NAME = StoredNames.HEALTHY_CLIENTS;

  private static final long TICK_MILLIS = 50;
  private static final long STALL_MILLIS_MIN = 100;
  private static final long PAUSE_MILLIS = 500;

  /** The harness may learn of a renewal in a driver process this much later. */
  private static final long DOUBT_MILLIS = 500;

  private final Environment environment;
  private final Load load;
  private final Optional<FailoverPromise> promise;
  private final List<Holder> holders = new ArrayList<>();
  private final List<LockDriver> drivers = new ArrayList<>();
  private final List<Lease> leases = new ArrayList<>();
  private final List<Try> tries = new ArrayList<>();
  private final List<Span> stalls = new ArrayList<>();
  private int names;
  private boolean finished;

  HealthyClients(Environment environment, Load load, Optional<FailoverPromise> promise) {
    this.environment = environment;
    this.load = load;
    this.promise = promise;
  }

  void start() {
    Duration least = promise.map(FailoverPromise::leastTtl).orElse(load.sessionTtl());
    if (environment.capabilities().contains(Capability.LEASES)) {
      Duration longer = Collections.max(List.of(least, load.sessionTtl()));
      for (Duration ttl : List.of(least, least, longer)) {
        Holder holder = new Holder(ttl, open(ttl));
        // Their keep-alives fall at different times, so that one is nearly due when a fault begins.
        after(ttl.toMillis() / 6 * holders.size(), holder::acquire);
        holders.add(holder);
      }
    }
    tryFor(open(least), newName());
    tick(nowMillis());
  }

  private LockDriver open(Duration ttl) {
    Duration timeout = promise.map(FailoverPromise::requestTimeout).orElse(load.requestTimeout());
    LockDriver driver = environment.newDriver(new ClientOptions(newName(), ttl, timeout));
    drivers.add(driver);
    return driver;
  }

  /** After a failure the client may still hold its lock, so it goes on with another. */
  private String newName() {
    return NAME + "/" + ++names;
  }

  private static CompletableFuture<Optional<Hold>> tryOnce(LockDriver driver, String lock) {
    return driver.acquire(LockRequest.exclusive(lock, lock, Duration.ZERO));
  }

  private void tryFor(LockDriver driver, String lock) {
    long began = nowMillis();
    var unused =
        tryOnce(driver, lock)
            .whenComplete((hold, failure) -> noteTry(began, hold, failure))
            .thenCompose(hold -> hold.orElseThrow().release())
            .whenComplete(
                (released, failure) ->
                    after(PAUSE_MILLIS, () -> tryFor(driver, failure == null ? lock : newName())));
  }

  private void noteTry(long beganMillis, Optional<Hold> hold, @Nullable Throwable failure) {
    if (!finished) {
      String error =
          failure != null ? Outcomes.failure(failure).error() : hold.isEmpty() ? "busy" : null;
      tries.add(new Try(new Span(beganMillis, nowMillis()), error));
    }
  }

  private void tick(long dueMillis) {
    long now = nowMillis();
    if (now - dueMillis >= STALL_MILLIS_MIN) {
      stalls.add(new Span(dueMillis, now));
    }
    holders.forEach(holder -> holder.check(now));
    after(TICK_MILLIS, () -> tick(now + TICK_MILLIS));
  }

  /** Ends the observation, and returns what was seen. */
  HealthyLog finish(List<PeerFault> faults) {
    finished = true;
    holders.forEach(Holder::noteKept);
    Terms terms =
        promise
            .map(
                it ->
                    new Terms(
                        it.leastTtl().toMillis(),
                        it.faults().stream().sorted().toList(),
                        it.voidWhy().orElse(null)))
            .orElse(null);
    return new HealthyLog(
        terms, faults, List.copyOf(leases), List.copyOf(tries), List.copyOf(stalls));
  }

  /** Releases the leases and closes the clients, after {@link #finish}. Never fails. */
  CompletableFuture<Void> close() {
    return all(holders.stream().map(Holder::release).toList())
        .thenCompose(released -> all(drivers.stream().map(LockDriver::close).toList()));
  }

  private static CompletableFuture<Void> all(List<CompletableFuture<Void>> calls) {
    return CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new))
        .exceptionally(failure -> null);
  }

  private void after(long millis, Runnable task) {
    environment.after(
        MILLISECONDS.toNanos(millis),
        () -> {
          if (!finished) {
            task.run();
          }
        });
  }

  private long nowMillis() {
    return NANOSECONDS.toMillis(environment.nowNanos());
  }

  /** Holds one lease, and takes another when it is lost. */
  private final class Holder {
    private static final long VALID = -1;

    private final Duration ttl;
    private final LockDriver driver;
    private @Nullable Hold hold;
    private long grantedMillis;
    private long longestMillis;
    private boolean renewed;

    /** When the lease was first seen to be invalid; {@link #VALID} if it is valid. */
    private long invalidMillis = VALID;

    Holder(Duration ttl, LockDriver driver) {
      this.ttl = ttl;
      this.driver = driver;
    }

    void acquire() {
      var unused =
          tryOnce(driver, newName())
              .whenComplete(
                  (granted, failure) -> {
                    if (failure == null && granted.isPresent()) {
                      hold = granted.get();
                      hold.retain();
                      grantedMillis = nowMillis();
                      longestMillis = ttl.toMillis();
                      renewed = false;
                      invalidMillis = VALID;
                    } else {
                      after(PAUSE_MILLIS, this::acquire);
                    }
                  });
    }

    void check(long nowMillis) {
      Hold held = hold;
      if (held == null) {
        return;
      }
      if (held.remainingNanos() > 0) {
        long remainingMillis = NANOSECONDS.toMillis(held.remainingNanos());
        longestMillis = Math.max(longestMillis, remainingMillis);
        renewed |= nowMillis + remainingMillis > grantedMillis + longestMillis + longestMillis / 10;
        invalidMillis = VALID;
      } else if (invalidMillis == VALID) {
        invalidMillis = nowMillis;
      } else if (nowMillis - invalidMillis > DOUBT_MILLIS) {
        note(held, invalidMillis, true);
        hold = null;
        held.abandon();
        acquire();
      }
    }

    void noteKept() {
      if (hold != null) {
        note(hold, nowMillis(), false);
      }
    }

    private void note(Hold held, long endMillis, boolean lost) {
      leases.add(
          new Lease(
              held.lock(), ttl.toMillis(), new Span(grantedMillis, endMillis), lost, renewed));
    }

    CompletableFuture<Void> release() {
      return hold == null ? CompletableFuture.completedFuture(null) : hold.release();
    }
  }
}
