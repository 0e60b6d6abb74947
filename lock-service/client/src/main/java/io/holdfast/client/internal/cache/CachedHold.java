package io.holdfast.client.internal.cache;

import io.holdfast.api.Reply;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.common.Ignored;
import io.holdfast.client.internal.session.HoldTerms;
import io.holdfast.client.internal.session.LeaseCore;
import io.holdfast.client.internal.session.LeaseCore.Loss;
import io.holdfast.client.internal.session.SessionLeases;
import io.holdfast.client.spi.ClientRuntime.Cancellable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One hold at the service and its local leases. A retired hold begins no further lease, and is
 * released when the last one ends.
 *
 * <p>Application threads begin and end leases, so the monitor of the {@link CachedLock} guards the
 * leases and the retirement. Methods run inside the core unless they say otherwise.
 */
final class CachedHold implements SessionLeases.Cached {
  private final CachedLock lock;
  private final LeaseCore core;
  private final HoldTerms terms;
  private final List<LocalLease> leases = new ArrayList<>(1);
  private boolean retired;
  private long lastUsedNanos;

  /** Whether a lease began since the cache last looked for a hold to evict. */
  private boolean reused;

  private @Nullable Cancellable idleTimer;

  CachedHold(CachedLock lock, LeaseCore core, HoldTerms terms) {
    this.lock = lock;
    this.core = core;
    this.terms = terms;
  }

  /** Follows the hold, once it has its first lease. */
  void watch() {
    core.session().leases().addCached(core.grant(), this);
    core.onLost(this::lost);
    core.onAtRisk(this::atRisk);
    if (!core.isCached()) {
      retire();
    } else if (!retired) {
      idleTimer = core.session().schedule(lock.cache().idleNanos(), this::checkIdle);
      lock.cache().add(this);
    }
  }

  /** Whether a lease on these terms may begin now. Any thread, under the monitor. */
  boolean admits(HoldTerms wanted) {
    return core.isCached()
        && !retired
        && serves(wanted)
        && !excludes(wanted)
        && core.isHeld()
        && core.session().isSafe();
  }

  /** Whether a lease of this hold stands in the way of one on these terms. Under the monitor. */
  boolean excludes(HoldTerms wanted) {
    return !leases.isEmpty() && (core.mode().isAlone() || wanted.mode().lockMode().isAlone());
  }

  /** Whether a request has only to wait for the current lease to end. Under the monitor. */
  boolean servesNext(HoldTerms wanted) {
    return !retired && serves(wanted) && excludes(wanted);
  }

  private boolean serves(HoldTerms wanted) {
    return wanted.mode().lockMode() == core.mode() && Objects.equals(wanted.owner(), terms.owner());
  }

  /** Any thread, under the monitor. */
  LocalLease begin(@Nullable String user) {
    LocalLease lease = new LocalLease(this, core, user);
    leases.add(lease);
    reused = true;
    return lease;
  }

  /** Another lease for the holder of this one; null if that has ended. */
  @Nullable LocalLease share(LocalLease lease) {
    synchronized (lock) {
      return lease.isHeld() ? begin(lease.user()) : null;
    }
  }

  /** Ends a lease, unless it is the last of a retired hold. Any thread. */
  boolean leaveLocally(LocalLease lease) {
    long nowNanos = core.session().nanoTime();
    boolean awaited;
    synchronized (lock) {
      if (retired && leases.size() == 1 && leases.get(0) == lease) {
        return false;
      }
      remove(lease, nowNanos);
      awaited = lock.hasQueue();
    }
    if (awaited) {
      lock.serveSoon();
    }
    return true;
  }

  /** Ends a lease. The last of a retired hold completes when the service has released the hold. */
  void leave(LocalLease lease, Completion<Reply> completion) {
    boolean last;
    synchronized (lock) {
      last = remove(lease, core.session().nanoTime()) && retired && leases.isEmpty();
    }
    if (last) {
      release(completion);
    } else {
      core.releasedWithoutMessage(completion);
    }
    lock.serve();
  }

  /** Ends a lease of a hold that is lost. */
  void leaveLost(LocalLease lease) {
    synchronized (lock) {
      leases.remove(lease);
    }
    leaveIfUnused();
  }

  private void leaveIfUnused() {
    if (leases().isEmpty()) {
      core.leaveLost();
    }
  }

  private boolean remove(LocalLease lease, long nowNanos) {
    lease.markReleased();
    lastUsedNanos = nowNanos;
    return leases.remove(lease);
  }

  /** No further lease begins. Releases the hold at once if it has none. */
  @Override
  public void retire() {
    boolean unused;
    synchronized (lock) {
      if (retired) {
        return;
      }
      retired = true;
      unused = leases.isEmpty();
    }
    if (idleTimer != null) {
      idleTimer.cancel();
    }
    lock.cache().remove(this);
    if (unused) {
      release(Ignored.INSTANCE);
    }
    lock.retired(this);
  }

  private void release(Completion<Reply> completion) {
    core.session().leases().removeCached(core.grant());
    core.release(0, completion);
  }

  private void checkIdle() {
    long idleNanos;
    synchronized (lock) {
      idleNanos = leases.isEmpty() ? core.session().nanoTime() - lastUsedNanos : 0;
    }
    long leftNanos = lock.cache().idleNanos() - idleNanos;
    if (leftNanos > 0) {
      idleTimer = core.session().schedule(leftNanos, this::checkIdle);
    } else {
      retire();
    }
  }

  /** Whether it is in use, or was used since the last call. */
  boolean takeUse() {
    synchronized (lock) {
      boolean used = reused || !leases.isEmpty();
      reused = false;
      return used;
    }
  }

  @Override
  public boolean isUsedBy(String waiter) {
    synchronized (lock) {
      for (LocalLease lease : leases) {
        if (waiter.equals(lease.user())) {
          return true;
        }
      }
      return false;
    }
  }

  private void atRisk() {
    retire();
    leases().forEach(LocalLease::atRisk);
  }

  private void lost(Loss why) {
    core.session().leases().removeCached(core.grant());
    retire(); // First, so that no lease begins that would not hear of the loss.
    leaveIfUnused();
    leases().forEach(lease -> lease.lost(why));
  }

  private List<LocalLease> leases() {
    synchronized (lock) {
      return List.copyOf(leases);
    }
  }
}
