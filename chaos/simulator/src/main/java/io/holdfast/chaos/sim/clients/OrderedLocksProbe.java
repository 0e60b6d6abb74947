package io.holdfast.chaos.sim.clients;

import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseGroup;
import io.holdfast.raft.sim.SimWorld;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * In a cluster at rest, one client nests two locks while a multi-lock of another waits for both. It
 * must get the second lock, whatever the leader has been through: at once if it declares its
 * nesting, and otherwise after the pause or shortly before its time limit, but no earlier.
 */
public final class OrderedLocksProbe {
  private static final String OUTER = "ordered-outer";
  private static final String INNER = "ordered-inner";
  static final List<String> LOCKS = List.of(OUTER, INNER);

  /** Usually enough for the multi-lock to be queued. */
  private static final long HEAD_START_MILLIS = 100;

  private static final Duration WAIT = Duration.ofSeconds(5);

  /** When a request with that time limit has to pass. */
  private static final long URGENT_MILLIS = 4_000;

  /** More than wrong clocks account for. */
  private static final long EARLY_MILLIS = 500;

  private final SimWorld world;
  private final Cluster cluster;
  private final ClientHost holder;
  private final ClientHost rival;
  private final boolean declares;
  private final long dueMillis;
  private long beganNanos;
  private long term;
  private boolean wasBehindMultiLock;

  public OrderedLocksProbe(SimWorld world, Cluster cluster, ClientHost holder, ClientHost rival) {
    this.world = world;
    this.cluster = cluster;
    this.holder = holder;
    this.rival = rival;
    this.declares = world.random().of("ordered", 0).nextInt(3) == 0;
    this.dueMillis = declares ? 0 : Math.min(cluster.overtakePauseMillis(), URGENT_MILLIS);
  }

  /** Completes when the probe is over. A failed call, as at a client's share, ends it too. */
  public CompletableFuture<?> start() {
    return lock(OUTER).acquireAsync(WAIT).thenCompose(this::nest);
  }

  private DistributedLock lock(String name) {
    DistributedLock lock = holder.client().lock(name);
    return declares ? lock.waiter("ordered") : lock;
  }

  private CompletableFuture<Void> nest(Lease outer) {
    term = term();
    beganNanos = world.now();
    CompletableFuture<Void> multiLock =
        rival
            .client()
            .locks(OUTER, INNER)
            .acquireAsync(WAIT.multipliedBy(3))
            .thenCompose(LeaseGroup::releaseAsync);
    CompletableFuture<Lease> queued = new CompletableFuture<>();
    world.afterMillis(HEAD_START_MILLIS, () -> holder.execute(() -> queued.complete(outer)));
    CompletableFuture<Void> nested =
        queued
            .thenCompose(unused -> askForInner())
            .thenCompose(this::judge)
            .handle((done, failure) -> outer)
            .thenCompose(Lease::releaseAsync);
    return CompletableFuture.allOf(nested, multiLock);
  }

  /** The time limit is out of reach, unless it is what makes the request pass. */
  private CompletableFuture<Optional<Lease>> askForInner() {
    wasBehindMultiLock = multiLockWaits();
    return lock(INNER).tryAcquireAsync(WAIT.multipliedBy(dueMillis == URGENT_MILLIS ? 1 : 2));
  }

  private CompletableFuture<Void> judge(Optional<Lease> inner) {
    long millis = (world.now() - beganNanos) / 1_000_000;
    boolean isFree =
        cluster.ledger().open().stream()
            .noneMatch(it -> it.isHold() && it.lock.value().equals(INNER));
    if (inner.isEmpty() && term == term() && isFree) {
      world.violate(
          "ordered", holder.name() + " does not get a free lock of a multi-lock that waits for it");
    } else if (inner.isPresent() && wasBehindMultiLock && multiLockWaits()) {
      world.coverage().mark("multi-lock: overtaken on time");
      if (millis < dueMillis - EARLY_MILLIS
          || (term == term() && millis > dueMillis + WAIT.toMillis())) {
        world.violate(
            "ordered",
            "%s overtakes a multi-lock after %d ms instead of %d ms"
                .formatted(holder.name(), millis, dueMillis));
      }
    }
    return inner.map(Lease::releaseAsync).orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  private boolean multiLockWaits() {
    return cluster.ledger().open().stream()
        .anyMatch(it -> !it.isHold() && it.asked.isMultiLock() && it.lock.value().equals(INNER));
  }

  private long term() {
    return cluster.leader().map(leader -> leader.core().currentTerm()).orElse(-1L);
  }
}
