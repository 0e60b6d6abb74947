package io.holdfast.client.internal.cache;

import io.holdfast.client.internal.ClientCore;
import io.holdfast.client.internal.acquiring.Acquisition;
import io.holdfast.client.internal.acquiring.Acquisition.Wish;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.session.HoldTerms;
import io.holdfast.client.internal.session.Holding;
import io.holdfast.client.internal.session.LeaseCore;
import io.holdfast.client.internal.session.SessionCore;
import io.holdfast.client.spi.ClientRuntime;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The cached locks of a client. An application thread looks its lock up here and begins a lease
 * under that lock's monitor, so threads on different locks write no common state. Whatever needs
 * waiting or a message runs inside the core.
 */
public final class LockCache {
  /**
   * The bounds of the cache.
   *
   * @param idleNanos after this time without a lease, a hold is released
   * @param holdsMax most holds that are kept for reuse
   */
  public record Settings(long idleNanos, int holdsMax) {}

  /**
   * A lock and the session that holds it.
   *
   * @param session null for the shared session with this TTL
   */
  public record Key(@Nullable SessionCore session, long ttlMillis, String lock) {
    // Written out for the reason given in Grant.
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Key that
          && session == that.session
          && ttlMillis == that.ttlMillis
          && lock.equals(that.lock);
    }

    @Override
    public int hashCode() {
      return 31 * lock.hashCode() + Long.hashCode(session == null ? ttlMillis : session.id());
    }
  }

  private final ClientRuntime runtime;
  private final ClientCore core;
  private final Settings settings;
  private final Map<Key, Object> index;

  /** The same locks as in the index, in an order that a seed repeats. */
  private final Map<Key, CachedLock> locks = new LinkedHashMap<>();

  /** The holds that are not retired, the next candidate for eviction first. */
  private final Set<CachedHold> holds = new LinkedHashSet<>();

  /**
   * @param index an empty map that any thread can read while the core writes it
   */
  public LockCache(
      ClientRuntime runtime, ClientCore core, Settings settings, Map<Key, Object> index) {
    this.runtime = runtime;
    this.core = core;
    this.settings = settings;
    this.index = index;
  }

  /**
   * Begins an acquire, on the application's thread.
   *
   * @param session the session that will hold the lock, or null for the shared one
   * @param thread the thread that waits, or null
   */
  public Arrival arrive(
      @Nullable SessionCore session, String name, HoldTerms terms, @Nullable String thread) {
    Key key = new Key(session, session == null ? core.sharedTtlMillis(terms) : 0, name);
    CachedLock lock = (CachedLock) index.get(key);
    return new Arrival(
        key, lock, lock == null ? null : lock.beginOrAnnounce(terms, terms.user(thread)));
  }

  /**
   * An acquire that has looked into the cache. Without a lease, it must go on to {@link #acquire}.
   */
  public static final class Arrival {
    private final Key key;
    private final @Nullable CachedLock announcedAt;
    private final @Nullable LocalLease lease;

    private Arrival(Key key, @Nullable CachedLock announcedAt, @Nullable LocalLease lease) {
      this.key = key;
      this.announcedAt = announcedAt;
      this.lease = lease;
    }

    /** The lease, if it began without a message. */
    public @Nullable LocalLease lease() {
      return lease;
    }
  }

  /**
   * Goes on with an acquire that found no hold to use.
   *
   * @param completion gets the lease, or none if it was not granted in time
   * @return withdraws the acquire
   */
  public Runnable acquire(
      Arrival arrival,
      Wish wish,
      @Nullable String thread,
      Completion<List<? extends Holding>> completion) {
    CachedLock lock = locks.computeIfAbsent(arrival.key, key -> new CachedLock(this, runtime, key));
    index.putIfAbsent(arrival.key, lock);
    Runnable withdrawal = lock.acquire(wish, thread, completion);
    if (arrival.announcedAt != null) {
      arrival.announcedAt.arrived(wish.terms());
    }
    return withdrawal;
  }

  Acquisition ask(
      Key key, Wish wish, @Nullable String thread, Completion<List<LeaseCore>> completion) {
    return core.acquire(key.session(), wish, thread, completion);
  }

  long idleNanos() {
    return settings.idleNanos();
  }

  /** Keeps a hold. Above the bound, retires one that was not used lately (second chance). */
  void add(CachedHold hold) {
    CachedHold evicted = holds.size() < settings.holdsMax() ? null : notUsedLately();
    holds.add(hold);
    if (evicted != null) {
      evicted.retire();
    }
  }

  private CachedHold notUsedLately() {
    CachedHold oldest = holds.iterator().next();
    for (int left = holds.size(); left > 0 && oldest.takeUse(); left--) {
      holds.remove(oldest);
      holds.add(oldest);
      oldest = holds.iterator().next();
    }
    return oldest;
  }

  void remove(CachedHold hold) {
    holds.remove(hold);
  }

  void forget(Key key, CachedLock lock) {
    if (locks.remove(key, lock)) {
      index.remove(key);
    }
  }

  /** As {@link ClientCore#abandon}, and before it. */
  public void abandon(Throwable thrown) {
    CallFailure failure = CallFailure.broken(thrown);
    List.copyOf(locks.values()).forEach(lock -> lock.abandon(failure));
  }
}
