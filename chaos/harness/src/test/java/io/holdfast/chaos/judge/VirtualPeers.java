package io.holdfast.chaos.judge;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.driver.OutcomeException;
import io.holdfast.chaos.driver.PortableSession;
import io.holdfast.chaos.workload.Environment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Three replicas of a lease service in virtual time, whose leader is peer 1 until it is cut off.
 */
final class VirtualPeers implements Environment {
  static final long MILLI = 1_000_000;
  static final long TTL_NANOS = 3_000 * MILLI;

  enum Defect {
    NONE,
    /** The successor's first response lacks the last write. */
    STALE_SUCCESSOR,
    /** The old leader serves reads and tries from its own state. */
    DEPOSED_SERVES,
    /** The old leader confirms renewals. */
    DEPOSED_RENEWS,
    /** The old leader is paused, and serves the reads that wait for it from its own state. */
    RESUMED_SERVES,
    /** The old leader never responds again. */
    NEVER_RETURNS
  }

  final VirtualService time;
  final Set<Capability> capabilities;
  private final Defect defect;
  private final boolean hasPortableSessions;
  private final Map<String, Lease> locks = new HashMap<>();
  private final Map<String, Optional<Lease>> beforeLastWrite = new HashMap<>();
  private Map<String, Lease> ofOldLeader = Map.of();
  private long cutNanos = Long.MAX_VALUE;
  private long electedNanos = Long.MAX_VALUE;
  private final CompletableFuture<Void> resumed = new CompletableFuture<>();
  private boolean isCutOff;
  private boolean successorHasServed;
  private long tokens;
  int openClients;

  VirtualPeers(long seed, Set<Capability> capabilities, boolean isPortable, Defect defect) {
    this.time = new VirtualService(seed);
    this.capabilities = capabilities;
    this.hasPortableSessions = isPortable;
    this.defect = defect;
  }

  void cutOffLeader() {
    isCutOff = true;
    cutNanos = nowNanos();
    electedNanos = cutNanos + random().nextLong(100 * MILLI, 600 * MILLI);
    ofOldLeader = new HashMap<>(locks);
  }

  void heal() {
    isCutOff = defect == Defect.NEVER_RETURNS;
    resumed.complete(null);
  }

  private boolean serves(int peer) {
    return nowNanos() < cutNanos || (nowNanos() >= electedNanos && !(peer == 1 && isCutOff));
  }

  private CompletableFuture<Void> latency() {
    CompletableFuture<Void> over = new CompletableFuture<>();
    after(random().nextLong(MILLI, 5 * MILLI), () -> over.complete(null));
    return over;
  }

  /**
   * @param isDeposedWilling whether the old leader serves it from its own state
   */
  private <T> CompletableFuture<T> call(
      int peer, boolean isDeposedWilling, Function<Map<String, Lease>, T> work) {
    return latency()
        .thenCompose(
            arrived -> {
              if (peer == 1 && isCutOff && isDeposedWilling) {
                return completedFuture(work.apply(ofOldLeader));
              }
              return serves(peer)
                  ? completedFuture(work.apply(locks))
                  : failedFuture(new OutcomeException(false, "outcome-unknown", "no leader"));
            })
        .thenCompose(result -> latency().thenApply(sent -> result));
  }

  private Optional<Lease> holder(Map<String, Lease> state, String lock) {
    Optional<Lease> holder = Optional.ofNullable(state.get(lock));
    if (state == locks && nowNanos() >= electedNanos && !successorHasServed) {
      successorHasServed = true;
      holder = defect == Defect.STALE_SUCCESSOR ? beforeLastWrite.get(lock) : holder;
    }
    return holder.filter(it -> state != locks || !it.hasExpired());
  }

  private void write(Map<String, Lease> state, String lock, Optional<Lease> holder) {
    beforeLastWrite.put(lock, Optional.ofNullable(state.remove(lock)));
    holder.ifPresent(it -> state.put(lock, it));
  }

  LockDriver pinnedTo(int peer, ClientOptions options) {
    openClients++;
    return new LockDriver() {
      @Override
      public CompletableFuture<Optional<Hold>> acquire(LockRequest request) {
        long sentNanos = nowNanos();
        return call(
            peer,
            defect == Defect.DEPOSED_SERVES && request.timeout().isZero(),
            state -> {
              if (holder(state, request.lock()).isPresent()) {
                return Optional.empty();
              }
              Lease lease = new Lease(peer, request, sentNanos);
              write(state, request.lock(), Optional.of(lease));
              lease.renewLater();
              return Optional.of(lease);
            });
      }

      @Override
      public CompletableFuture<Reading> read(String lock) {
        if (defect == Defect.RESUMED_SERVES && peer == 1 && isCutOff) {
          CompletableFuture<Reading> stale = resumed.thenApply(it -> new Reading(0, "", 0));
          after(
              1_000 * MILLI,
              () ->
                  stale.completeExceptionally(
                      new OutcomeException(true, "unavailable", "timeout")));
          return stale;
        }
        return call(
            peer,
            defect == Defect.DEPOSED_SERVES,
            state ->
                holder(state, lock)
                    .map(it -> new Reading(it.token, it.request.owner(), 0))
                    .orElse(new Reading(0, "", 0)));
      }

      @Override
      public CompletableFuture<Void> close() {
        openClients--;
        return completedFuture(null);
      }
    };
  }

  private final class Lease implements LockDriver.Hold, PortableSession {
    private final int peer;
    private final LockRequest request;
    private final long token = ++tokens;
    private long renewedNanos = nowNanos();
    private long claimedNanos;
    private boolean isGivenUp;

    Lease(int peer, LockRequest request, long sentNanos) {
      this.peer = peer;
      this.request = request;
      this.claimedNanos = sentNanos + TTL_NANOS;
    }

    boolean hasExpired() {
      return capabilities.contains(Capability.LEASES)
          && nowNanos() > TTL_NANOS + Math.max(renewedNanos, Math.min(electedNanos, nowNanos()));
    }

    void renewLater() {
      after(
          TTL_NANOS / 3,
          () -> {
            if (!isGivenUp && remainingNanos() > 0) {
              var unused = renewAt("peer:" + peer);
              renewLater();
            }
          });
    }

    @Override
    public CompletableFuture<Void> renewAt(String endpoint) {
      long sentNanos = nowNanos();
      return call(
              endpoints().indexOf(endpoint) + 1,
              defect == Defect.DEPOSED_RENEWS,
              state -> {
                requireHeld(state);
                renewedNanos = state == locks ? nowNanos() : renewedNanos;
                return true;
              })
          .thenRun(() -> claimedNanos = sentNanos + TTL_NANOS);
    }

    @Override
    public CompletableFuture<Void> endAt(String endpoint) {
      isGivenUp = true;
      return call(
              endpoints().indexOf(endpoint) + 1,
              false,
              state -> {
                requireHeld(state);
                write(state, lock(), Optional.empty());
                return true;
              })
          .thenRun(() -> {});
    }

    private void requireHeld(Map<String, Lease> state) {
      if (state.get(lock()) != this || (state == locks && hasExpired())) {
        throw new OutcomeException(false, "lease-lost", "the session has ended");
      }
    }

    @Override
    public String lock() {
      return request.lock();
    }

    @Override
    public long token() {
      return token;
    }

    @Override
    public long remainingNanos() {
      return capabilities.contains(Capability.LEASES)
          ? Math.max(0, claimedNanos - nowNanos())
          : Long.MAX_VALUE;
    }

    @Override
    public CompletableFuture<Void> release() {
      return endAt("peer:" + peer);
    }

    @Override
    public Optional<PortableSession> portableSession() {
      return hasPortableSessions ? Optional.of(this) : Optional.empty();
    }
  }

  @Override
  public long nowNanos() {
    return time.nowNanos();
  }

  @Override
  public void after(long delayNanos, Runnable task) {
    time.after(delayNanos, task);
  }

  @Override
  public RandomGenerator random() {
    return time.random();
  }

  @Override
  public List<String> endpoints() {
    return List.of("peer:1", "peer:2", "peer:3");
  }

  @Override
  public LockDriver newDriver(ClientOptions options) {
    throw new UnsupportedOperationException("scenes use only pinned clients");
  }

  @Override
  public Set<Capability> capabilities() {
    return capabilities;
  }

  @Override
  public boolean isDefinite(Throwable failure) {
    return false;
  }
}
