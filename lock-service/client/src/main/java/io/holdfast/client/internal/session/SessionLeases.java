package io.holdfast.client.internal.session;

import io.holdfast.api.Grant;
import io.holdfast.api.Limits;
import io.holdfast.client.internal.common.CoreListener;
import io.holdfast.client.internal.session.LeaseCore.Loss;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The leases of a session. */
public final class SessionLeases {
  /** A hold that the client keeps for reuse, as its session sees it. */
  public interface Cached {
    /** No further lease begins, and the hold is released after its last one. */
    void retire();

    /** Whether this waiter has a local lease of it. */
    boolean isUsedBy(String waiter);
  }

  /** How often to look for mistakes of the application. */
  private static final long LOOK_NANOS = 10_000_000_000L;

  private final Set<LeaseCore> leases = new LinkedHashSet<>();
  private final Map<Grant, Cached> cached = new LinkedHashMap<>();
  private long lookedNanos;
  private long unnamed;

  /** The owner for an acquire that names none. */
  public String defaultOwner(@Nullable String thread) {
    return (thread == null ? "h" : thread) + "-" + ++unnamed;
  }

  boolean isEmpty() {
    return leases.isEmpty();
  }

  void add(LeaseCore lease) {
    leases.add(lease);
  }

  void remove(LeaseCore lease) {
    leases.remove(lease);
  }

  boolean contains(LeaseCore lease) {
    return leases.contains(lease);
  }

  public void addCached(Grant grant, Cached hold) {
    cached.put(grant, hold);
  }

  public void removeCached(Grant grant) {
    cached.remove(grant);
  }

  /** A request waits for the lock of this hold. */
  void recalled(Grant grant) {
    Cached hold = cached.get(grant);
    if (hold != null) {
      hold.retire();
    }
  }

  /** The cached holds of which this waiter has a local lease; as many as a request may name. */
  public List<Grant> cachedInUseBy(@Nullable String waiter) {
    if (waiter == null || cached.isEmpty()) {
      return List.of();
    }
    return cached.entrySet().stream()
        .filter(entry -> entry.getValue().isUsedBy(waiter))
        .limit(Limits.USING_MAX)
        .map(Map.Entry::getKey)
        .toList();
  }

  List<LeaseCore> all() {
    return List.copyOf(leases);
  }

  /** A copy, oldest first. */
  Set<Grant> grants() {
    return leases.stream()
        .map(LeaseCore::grant)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  public boolean hasLock(String lock) {
    return leases.stream().anyMatch(it -> it.isHeld() && it.lock().equals(lock));
  }

  /** Whether a lease belongs to this waiter. */
  public boolean hasHoldOf(@Nullable String waiter) {
    return waiter != null
        && leases.stream().anyMatch(it -> it.isHeld() && waiter.equals(it.waiter()));
  }

  /** Whether this waiter has acquired a hold of the lock that another thread may release. */
  public boolean mayHaveHandedOn(String waiter, String lock) {
    return leases.stream()
        .filter(it -> it.isHeld() && it.lock().equals(lock) && waiter.equals(it.waiter()))
        .anyMatch(it -> it.releaser() != HoldTerms.Releaser.SAME_THREAD);
  }

  boolean areAllAmong(List<Grant> holds) {
    Set<Grant> held = Set.copyOf(holds);
    return leases.stream().allMatch(it -> held.contains(it.grant()));
  }

  boolean has(Grant hold) {
    return leases.stream()
        .anyMatch(it -> it.token() == hold.token() && it.lock().equals(hold.lock()));
  }

  void atRisk() {
    all().forEach(LeaseCore::atRisk);
  }

  /** The service took a hold away. */
  void taken(Grant hold, Loss why) {
    for (LeaseCore lease : all()) {
      if (lease.grant().equals(hold) && leases.remove(lease)) {
        lease.lost(why);
      }
    }
  }

  /** The locks that are held. */
  Set<String> locks() {
    return leases.stream().map(LeaseCore::lock).collect(Collectors.toSet());
  }

  /** Whether to look for mistakes of the application; true once in a while. */
  boolean isTimeToLook(long nowNanos) {
    boolean isTime = nowNanos - lookedNanos >= LOOK_NANOS;
    lookedNanos = isTime ? nowNanos : lookedNanos;
    return isTime;
  }

  /** Reports the leases that the application can no longer release. */
  void lookForDropped(CoreListener listener) {
    for (LeaseCore lease : all()) {
      if (lease.wasDropped()) {
        listener.leaseDropped(lease.lock(), lease.token());
      }
    }
  }

  /** Removes each one after its call, so that a second call goes on where the first one failed. */
  void loseAll(Loss why) {
    while (!leases.isEmpty()) {
      LeaseCore lease = leases.iterator().next();
      lease.lost(why);
      leases.remove(lease);
    }
  }
}
