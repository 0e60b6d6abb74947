package io.holdfast.chaos.sim.checks;

import io.holdfast.chaos.sim.checks.CacheCheck.Use;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.Ledger.Stake;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.client.AcquireTimeoutException;
import io.holdfast.client.DeadlockException;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import io.holdfast.locks.command.Command;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * Judges {@code run}, {@code call} and {@code callAsync}: the work runs at most once and under its
 * lease, also in a closing client, and the caller gets its result only if the lease covered it. No
 * two threads wait for each other for long.
 */
public final class WorkCheck {
  private static final long MILLI = 1_000_000;

  /** A thread waits for a second in its client's cache before it asks the service. */
  private static final long DEADLOCK_MILLIS_MAX = 3_000;

  private final SimWorld world;
  private final Ledger ledger;
  private final Calm calm;
  private final CacheCheck cache;
  private final SessionCheck sessions;

  /** How long a call waits for the response to its release, on the fastest clock. */
  private final long releaseNanos;

  /** Calls inside another call's work that wait without a limit. */
  private final List<Work> nested = new ArrayList<>();

  /** One call. */
  public static final class Work {
    private final Use use;
    private final @Nullable Work outer;
    private final long askedNanos;
    private @Nullable Lease lease;
    private @Nullable Object outcome;
    private long endedNanos;
    private boolean validAtEnd;
    private boolean heldAtEnd;
    private boolean returned;

    private Work(Use use, @Nullable Work outer, long askedNanos) {
      this.use = use;
      this.outer = outer;
      this.askedNanos = askedNanos;
    }

    @Override
    public String toString() {
      return "the work of " + use;
    }
  }

  WorkCheck(
      SimWorld world,
      Ledger ledger,
      Plan plan,
      Calm calm,
      CacheCheck cache,
      SessionCheck sessions) {
    this.world = world;
    this.ledger = ledger;
    this.calm = calm;
    this.cache = cache;
    this.sessions = sessions;
    this.releaseNanos = plan.client().requestTimeoutMillis() * MILLI * 3 / 10;
  }

  /**
   * @param outer the call whose work makes this one, or null
   */
  public Work asks(Use use, @Nullable Work outer, boolean unbounded) {
    Work work = new Work(use, outer, world.now());
    if (outer != null && unbounded) {
      nested.add(work);
    }
    return work;
  }

  public void began(Work work, Lease lease) {
    if (work.lease != null || work.returned || !lease.isValid()) {
      world.violate("work", work + " begins twice, after its call has ended, or without a lease");
    }
    work.lease = lease;
    nested.remove(work);
    cache.leased(work.use, lease);
  }

  /**
   * @param outcome what the work returns or throws
   */
  public void ended(Work work, Lease lease, Object outcome) {
    if (lease.isReleased()) {
      world.violate("work", work + " lost " + lease + " to a release before its end");
    }
    if (work.use.host.isClosed()) {
      checkKept(work, holdOf(lease));
    }
    Stake delay = holdOf(lease).delay;
    if (delay != null && delay.end != null && delay.end.command() instanceof Command.Release) {
      world.violate("work", work + " still ran when its client reported its end");
    }
    work.outcome = outcome;
    work.endedNanos = world.now();
    work.validAtEnd = lease.isValid();
    work.heldAtEnd = holdOf(lease).end == null;
    cache.ended(work.use);
  }

  private void checkKept(Work work, Stake hold) {
    Command end = hold.end == null ? null : hold.end.command();
    if (end == null) {
      world.coverage().mark("work: keeps its lock in a closing client");
    } else if (end instanceof Command.Release
        || (end instanceof Command.CloseSession
            && !sessions.isClosedByAdministrator(hold.session.id()))) {
      world.violate("work", work + " still ran when its closing client freed " + hold);
    }
  }

  /**
   * Whether deadlock detection knows whose hold the running work has. It does not if the request
   * overtook a withdrawal of its thread, and so named no waiter.
   */
  public boolean hasKnownHolder(Work work) {
    Stake hold = holdOf(Objects.requireNonNull(work.lease));
    boolean known = hold.cached || hold.asked.actor() != null;
    if (!known) {
      world.coverage().exempt("deadlock: the outer request named no waiter");
    }
    return known;
  }

  private Stake holdOf(Lease lease) {
    return ledger.hold(lease.lock(), lease.token()).orElseThrow();
  }

  /**
   * @param result what the call returns or throws
   */
  public void returned(Work work, @Nullable Object result) {
    work.returned = true;
    nested.remove(work);
    Lease lease = work.lease;
    if (lease == null) {
      cache.ended(work.use);
      checkRefusal(work, result);
    } else if (result instanceof CancellationException) {
      world.coverage().mark("work: cancelled while it runs");
    } else if (work.outcome == null) {
      world.violate("work", work + " still runs, but its call ends with " + result);
    } else if (result instanceof LeaseLostException && !(work.outcome instanceof Throwable)) {
      checkLoss(work, holdOf(lease));
    } else if (!work.outcome.equals(result)) {
      world.violate("work", work + " ended with " + work.outcome + ", its call with " + result);
    } else if (!(result instanceof Throwable)) {
      checkCovered(work, holdOf(lease));
    }
  }

  private void checkRefusal(Work work, @Nullable Object result) {
    if (result instanceof DeadlockException && work.outer != null) {
      world.coverage().mark("work: deadlock reported");
    } else if (result instanceof DeadlockException) {
      world.violate("deadlock", work.use + " holds no lease, but gets: " + result);
    } else if (result instanceof AcquireTimeoutException) {
      cache.checkWasBusy(work.use);
    } else if (!(result instanceof HoldfastException || result instanceof CancellationException)) {
      world.violate("work", work + " never ran, but its call ends with " + result);
    }
  }

  private void checkLoss(Work work, Stake hold) {
    world.coverage().mark("work: loss reported");
    if (!work.validAtEnd || hold.isRevoked() || work.use.host.isClosed()) {
      return;
    }
    if (calm.isSteady(work.use.host, work.askedNanos) && ledger.isLiving(hold.session.id())) {
      world.violate("work", work + " was covered by " + hold + ", but its call reports a loss");
    } else {
      world.coverage().exempt("work: loss during the release, in a fault");
    }
  }

  private void checkCovered(Work work, Stake hold) {
    if (!work.validAtEnd) {
      world.violate("work", work + " ended with an invalid lease, but its call succeeds");
    } else if (work.heldAtEnd) {
      world.coverage().mark("work: covered");
    } else if (!work.use.terms.cached()
        && !work.use.host.isClosed()
        && calm.isSteady(work.use.host, work.endedNanos)
        && world.now() - work.endedNanos < releaseNanos) {
      world.violate("work", work + " outlasted " + hold + ", but its call succeeds");
    } else {
      world.coverage().exempt("work: end of the hold unknown, without a response to a release");
    }
  }

  void tick() {
    nested.removeIf(it -> it.use.host.isDead());
    long dueNanos = world.now() - DEADLOCK_MILLIS_MAX * MILLI;
    for (Work one : nested) {
      for (Work other : nested) {
        if (one != other && waitsFor(one, other, dueNanos) && waitsFor(other, one, dueNanos)) {
          world.violate(
              "deadlock",
              "%s and %s have waited for each other for %d ms"
                  .formatted(one.use, other.use, DEADLOCK_MILLIS_MAX));
        }
      }
    }
  }

  private boolean waitsFor(Work waiter, Work other, long sinceNanos) {
    Work holder = other.outer;
    return holder != null
        && holder.lease != null
        && holder.lease.isValid()
        && holdOf(holder.lease).end == null
        && holder.use.terms.excludes(waiter.use.terms)
        && waiter.askedNanos <= sinceNanos
        && calm.isSteady(waiter.use.host, sinceNanos);
  }
}
