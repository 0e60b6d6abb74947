package io.holdfast.chaos.sim.clients;

import io.holdfast.chaos.sim.checks.CacheCheck;
import io.holdfast.chaos.sim.checks.CacheCheck.Use;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.client.Lease;
import io.holdfast.raft.sim.SimWorld;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * In a cluster at rest, one client leaves a lock in its cache, and a plain acquire of another must
 * get it. A single try must do where links and disks are fast enough for a recall. A second
 * hand-over follows, whose recall finds the holder disconnected; {@link CacheCheck} judges that
 * one.
 */
public final class HandOverProbe {
  static final String LOCK = "cached-idle";

  /** Half of the default idle time, after which the holder would release the lock anyway. */
  private static final Duration WAIT = Duration.ofSeconds(5);

  private final SimWorld world;
  private final Cluster cluster;
  private final ClientHost holder;
  private final ClientHost rival;
  private final Duration patience;
  private final Duration absence;

  public HandOverProbe(
      SimWorld world, Cluster cluster, Plan plan, ClientHost holder, ClientHost rival) {
    this.world = world;
    this.cluster = cluster;
    this.holder = holder;
    this.rival = rival;
    boolean fast = cluster.clientNetwork().isNear() && !plan.faults().contains(Fault.SLOW_DISK);
    this.patience = fast ? Duration.ZERO : WAIT;
    this.absence = Duration.ofMillis(plan.client().ttlMillis() / 8);
  }

  /** Completes when the probe is over. A failed call, as at a client's share, ends it too. */
  public CompletableFuture<?> start() {
    return cache(this::leave).thenCompose(done -> cache(this::leaveAndDisconnect));
  }

  private CompletableFuture<Void> cache(Function<Lease, CompletableFuture<Void>> then) {
    return new Use.Terms(LOCK, false, true)
        .at(holder)
        .tryAcquireAsync(WAIT)
        .thenCompose(found -> found.map(then).orElseGet(HandOverProbe::over));
  }

  private static CompletableFuture<Void> over() {
    return CompletableFuture.completedFuture(null);
  }

  private CompletableFuture<Void> leave(Lease lease) {
    Ledger.Stake hold = cluster.ledger().hold(LOCK, lease.token()).orElseThrow();
    long term = term();
    return lease
        .releaseAsync()
        .thenCompose(done -> new Use.Terms(LOCK, false, false).at(rival).tryAcquireAsync(patience))
        .thenCompose(found -> judge(found, hold, term));
  }

  /** The holder may need longer than the wait to find a peer, so the rival may get nothing. */
  private CompletableFuture<Void> leaveAndDisconnect(Lease lease) {
    return lease
        .releaseAsync()
        .thenCompose(
            done -> {
              world.coverage().mark("cached: holder disconnected before its recall");
              cluster.clientNetwork().reset(holder.number());
              cluster.clientNetwork().silence(holder.number(), absence.toNanos());
              return new Use.Terms(LOCK, false, false).at(rival).tryAcquireAsync(WAIT);
            })
        .thenCompose(found -> found.map(Lease::releaseAsync).orElseGet(HandOverProbe::over));
  }

  private long term() {
    return cluster.leader().map(leader -> leader.core().currentTerm()).orElse(-1L);
  }

  private CompletableFuture<Void> judge(Optional<Lease> found, Ledger.Stake hold, long term) {
    if (found.isEmpty() && term == term()) {
      world.violate(
          "cached-hand-over",
          "%s does not get the lock within %d ms, though %s is idle and the cluster is healthy"
              .formatted(rival.name(), patience.toMillis(), hold));
    } else if (found.isPresent() && hold.cached) {
      world.coverage().mark("cached: idle lock taken by a " + (patience.isZero() ? "try" : "wait"));
    }
    return found.map(Lease::releaseAsync).orElseGet(HandOverProbe::over);
  }
}
