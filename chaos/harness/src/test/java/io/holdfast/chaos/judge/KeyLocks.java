package io.holdfast.chaos.judge;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.workload.Environment;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A lock library over a store of expiring keys, in virtual time. Each call checks in one round trip
 * and writes in the next. Without a bug, the write repeats the check. Without the promise of
 * leases, its keys expire all the same, and it neither renews them nor reports their time.
 */
final class KeyLocks {
  enum Bug {
    NONE,
    SPLIT_ACQUIRE,
    SPLIT_TAKEOVER,
    SPLIT_RENEWAL,
    SPLIT_RELEASE,
    RELEASE_BY_OWN_CLOCK,
    BLIND_RELEASE,
    RENEWAL_RETAKES
  }

  private record Entry(Object owner, long endNanos) {}

  private final Map<String, Entry> keys = new HashMap<>();
  private final Environment time;
  private final Bug bug;
  private final long latencyNanosMax;

  KeyLocks(Environment time, Bug bug, long latencyNanosMax) {
    this.time = time;
    this.bug = bug;
    this.latencyNanosMax = latencyNanosMax;
  }

  LockDriver client(long ttlNanos) {
    return new Client(ttlNanos);
  }

  private boolean hasLeases() {
    return time.capabilities().contains(Capability.LEASES);
  }

  private CompletableFuture<Void> later(long nanos) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    time.after(nanos, () -> over.complete(null));
    return over;
  }

  private CompletableFuture<Void> travel() {
    return later(time.random().nextLong(1, latencyNanosMax));
  }

  private static final class CountedStall implements LockDriver.Stall {
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final int roundTrips;
    private final Runnable onStalled;
    private int requests;

    CountedStall(int roundTrips, Runnable onStalled) {
      this.roundTrips = roundTrips;
      this.onStalled = onStalled;
    }

    CompletableFuture<Void> pass() {
      if (ended.isDone() || requests++ < roundTrips) {
        return completedFuture(null);
      }
      onStalled.run();
      return ended;
    }

    @Override
    public boolean sawRequest() {
      return requests > 0;
    }

    @Override
    public void end() {
      ended.complete(null);
    }
  }

  private final class Client implements LockDriver {
    private final long ttlNanos;
    private CompletableFuture<Void> awake = completedFuture(null);
    private CountedStall stall = new CountedStall(Integer.MAX_VALUE, () -> {});

    Client(long ttlNanos) {
      this.ttlNanos = ttlNanos;
    }

    /** One round trip. */
    CompletableFuture<Boolean> send(BooleanSupplier command) {
      return awake
          .thenCompose(it -> travel())
          .thenCompose(it -> stall.pass())
          .thenApply(it -> command.getAsBoolean())
          .thenCompose(result -> travel().thenApply(it -> result));
    }

    CompletableFuture<Boolean> sendIf(BooleanSupplier check, BooleanSupplier write, boolean blind) {
      BooleanSupplier command = () -> (blind || check.getAsBoolean()) && write.getAsBoolean();
      return send(check).thenCompose(ok -> ok ? send(command) : completedFuture(false));
    }

    @Override
    public CompletableFuture<Optional<Hold>> acquire(LockRequest request) {
      return acquire(request, result -> {});
    }

    @Override
    public CompletableFuture<Optional<Hold>> acquire(LockRequest request, LateRelease listener) {
      return new Lease(this, request.lock(), listener)
          .take(time.nowNanos() + request.timeout().toNanos());
    }

    @Override
    public boolean canStall() {
      return true;
    }

    @Override
    public Stall stallAfter(int roundTrips, Runnable onStalled) {
      stall = new CountedStall(roundTrips, onStalled);
      return stall;
    }

    @Override
    public void pause(long nanos) {
      awake = later(nanos);
    }

    @Override
    public void crash() {
      awake = new CompletableFuture<>();
    }

    @Override
    public CompletableFuture<Void> close() {
      return completedFuture(null);
    }
  }

  private final class Lease implements LockDriver.Hold {
    private final Client client;
    private final String lock;
    private final LockDriver.LateRelease listener;
    private long claimedNanos;
    private boolean released;

    Lease(Client client, String lock, LockDriver.LateRelease listener) {
      this.client = client;
      this.lock = lock;
      this.listener = listener;
    }

    private boolean isFree() {
      return !keys.containsKey(lock) || keys.get(lock).endNanos() <= time.nowNanos();
    }

    private boolean isOwn() {
      return !isFree() && keys.get(lock).owner().equals(this);
    }

    private boolean set() {
      keys.put(lock, new Entry(this, time.nowNanos() + client.ttlNanos));
      return true;
    }

    private boolean delete() {
      return keys.remove(lock) != null;
    }

    CompletableFuture<Optional<LockDriver.Hold>> take(long endNanos) {
      boolean blind = bug == (keys.containsKey(lock) ? Bug.SPLIT_TAKEOVER : Bug.SPLIT_ACQUIRE);
      return claim(this::isFree, blind)
          .thenCompose(
              granted ->
                  granted || time.nowNanos() >= endNanos
                      ? completedFuture(granted ? Optional.of(this) : Optional.empty())
                      : later(VirtualService.SECOND / 20).thenCompose(it -> take(endNanos)));
    }

    private CompletableFuture<Boolean> claim(BooleanSupplier check, boolean blind) {
      long sentNanos = time.nowNanos();
      return client
          .sendIf(check, this::set, blind)
          .whenComplete(
              (done, failure) -> {
                if (done) {
                  claimedNanos = sentNanos + client.ttlNanos;
                  time.after(client.ttlNanos / 3, this::renew);
                }
              });
    }

    private void renew() {
      if (!released && hasLeases()) {
        var unused =
            claim(
                () -> isOwn() || (bug == Bug.RENEWAL_RETAKES && isFree()),
                bug == Bug.SPLIT_RENEWAL);
      }
    }

    @Override
    public String lock() {
      return lock;
    }

    @Override
    public long token() {
      return 0;
    }

    @Override
    public long remainingNanos() {
      return hasLeases() ? Math.max(0, claimedNanos - time.nowNanos()) : Long.MAX_VALUE;
    }

    @Override
    public CompletableFuture<Void> release() {
      released = true;
      boolean unchecked =
          bug == Bug.BLIND_RELEASE || (bug == Bug.RELEASE_BY_OWN_CLOCK && remainingNanos() > 0);
      return (unchecked
              ? client.send(this::delete)
              : client.sendIf(this::isOwn, this::delete, bug == Bug.SPLIT_RELEASE))
          .thenRun(() -> {});
    }

    @Override
    public void abandon() {
      listener.sent(release());
    }
  }
}
