package io.holdfast.client;

import io.holdfast.api.Limits;
import io.holdfast.client.internal.Acquisition.Wish;
import io.holdfast.client.internal.CallFailure;
import io.holdfast.client.internal.ClientLog;
import io.holdfast.client.internal.Completion;
import io.holdfast.client.internal.HoldTerms;
import io.holdfast.client.internal.Ignored;
import io.holdfast.client.internal.LeaseCore;
import io.holdfast.client.internal.PendingAcquire;
import io.holdfast.client.internal.SessionCore;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stands for an election until it is closed: after a loss or a resignation it campaigns again,
 * behind the waiting candidates. Safe for use by many threads.
 */
public final class Candidate implements AutoCloseable {
  private static final long PAUSE_NANOS = 1_000_000_000L;

  private final DistributedLock.Context context;
  private final Wish wish;
  private final Consumer<Leadership> elected;
  private final Executor lane;

  /** The other fields belong to the core; any thread may read the lease. */
  private @Nullable PendingAcquire campaign;

  private volatile @Nullable LeaseCore lease;
  private boolean closed;

  Candidate(DistributedLock.Context context, String name, Consumer<Leadership> elected) {
    this.context = context;
    this.wish = new Wish(List.of(name), false, HoldTerms.EXCLUSIVE, Limits.WAIT_FOR_EVER);
    this.elected = elected;
    this.lane = context.calls().callbacks().newLane();
    context.calls().inside(this::campaign);
  }

  /** Whether this is certainly the leader now. Never waits. */
  public boolean isLeader() {
    LeaseCore held = lease;
    return held != null && held.isValid();
  }

  /** Withdraws, and resigns if it leads. Does not wait for the service. */
  @Override
  public void close() {
    context.calls().inside(this::withdraw);
  }

  private void withdraw() {
    closed = true;
    if (campaign != null) {
      campaign.withdraw();
    }
    LeaseCore held = lease;
    if (held != null) {
      held.release(0, Ignored.INSTANCE);
    }
  }

  private void campaign() {
    SessionCore own = context.session();
    closed |= own != null && own.hasEnded();
    if (!closed) {
      campaign = context.calls().core().acquire(context.session(), wish, null, new Outcome());
    }
  }

  private final class Outcome implements Completion<List<LeaseCore>> {
    @Override
    public void succeeded(List<LeaseCore> leases) {
      if (leases.isEmpty()) {
        campaignLater();
        return;
      }
      LeaseCore won = leases.get(0);
      lease = won;
      lane.execute(() -> elected.accept(new Leadership(new Lease(context.calls(), won))));
      won.onEnd(
          () -> {
            lease = null;
            if (won.loss() != null) {
              // A deposed leader need not resign. It gets a TTL to stop.
              context.calls().later(won.session().ttlNanos(), won::leaveLost);
            }
            context.calls().inside(Candidate.this::campaign);
          });
    }

    @Override
    public void failed(CallFailure failure) {
      switch (failure.kind()) {
        case CLOSED -> closed = true;
        case UNAVAILABLE, UNKNOWN, SESSION_LOST -> campaignLater();
        case REFUSED -> {
          ClientLog.log(
              Level.WARNING,
              "cannot join election " + wish.locks().get(0) + ": " + failure.detail().message(),
              null);
          campaignLater();
        }
      }
    }
  }

  private void campaignLater() {
    context.calls().later(PAUSE_NANOS, this::campaign);
  }

  @Override
  public String toString() {
    return "Candidate[" + wish.locks().get(0) + (isLeader() ? ", leads]" : "]");
  }
}
