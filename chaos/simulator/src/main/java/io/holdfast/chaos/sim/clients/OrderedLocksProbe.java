package io.holdfast.chaos.sim.clients;

import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseGroup;
import io.holdfast.raft.sim.SimWorld;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * In a cluster at rest, one client nests two locks while a multi-lock of another waits for both. It
 * must get the second lock, whatever the leader has been through.
 */
public final class OrderedLocksProbe {
  private static final String OUTER = "ordered-outer";
  private static final String INNER = "ordered-inner";
  static final List<String> LOCKS = List.of(OUTER, INNER);

  /** Usually enough for the multi-lock to be queued. */
  private static final long HEAD_START_MILLIS = 100;

  private static final Duration WAIT = Duration.ofSeconds(5);

  private final SimWorld world;
  private final Cluster cluster;
  private final ClientHost holder;
  private final ClientHost rival;

  public OrderedLocksProbe(SimWorld world, Cluster cluster, ClientHost holder, ClientHost rival) {
    this.world = world;
    this.cluster = cluster;
    this.holder = holder;
    this.rival = rival;
  }

  /** Completes when the probe is over. A failed call, as at a client's share, ends it too. */
  public CompletableFuture<?> start() {
    return holder.client().lock(OUTER).acquireAsync(WAIT).thenCompose(this::nest);
  }

  private CompletableFuture<Void> nest(Lease outer) {
    long term = term();
    CompletableFuture<Void> multiLock =
        rival
            .client()
            .locks(OUTER, INNER)
            .acquireAsync(WAIT.multipliedBy(2))
            .thenCompose(LeaseGroup::releaseAsync);
    CompletableFuture<Lease> queued = new CompletableFuture<>();
    world.afterMillis(HEAD_START_MILLIS, () -> holder.execute(() -> queued.complete(outer)));
    CompletableFuture<Void> nested =
        queued
            .thenCompose(unused -> holder.client().lock(INNER).tryAcquireAsync(WAIT))
            .thenCompose(inner -> judge(inner, term))
            .handle((done, failure) -> outer)
            .thenCompose(Lease::releaseAsync);
    return CompletableFuture.allOf(nested, multiLock);
  }

  private CompletableFuture<Void> judge(Optional<Lease> inner, long term) {
    if (inner.isEmpty()
        && term == term()
        && cluster.ledger().open().stream()
            .noneMatch(it -> it.isHold() && it.lock.value().equals(INNER))) {
      world.violate(
          "ordered", holder.name() + " does not get a free lock of a multi-lock that waits for it");
    }
    return inner.map(Lease::releaseAsync).orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  private long term() {
    return cluster.leader().map(leader -> leader.core().currentTerm()).orElse(-1L);
  }
}
