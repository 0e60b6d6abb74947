package io.holdfast.client;

import io.holdfast.api.Limits;
import io.holdfast.client.internal.acquiring.Acquisition;
import io.holdfast.client.internal.acquiring.Acquisition.Wish;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.ClientLog;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.session.HoldTerms;
import io.holdfast.client.internal.session.LeaseCore;
import io.holdfast.client.internal.session.SessionCore;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Stands for an election until it is closed: after a loss or a resignation it campaigns again,
 * behind the waiting candidates. Safe for use by many threads.
 */
public final class Candidate implements AutoCloseable {
  private final DistributedLock.Context context;
  private final Wish wish;
  private final Function<LeaseCore, WorkTerm> terms;
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private volatile @Nullable WorkTerm term;
  private volatile boolean closed;

  /** The other fields belong to the core. */
  private final CampaignPauses pauses;

  private @Nullable Acquisition campaign;
  private boolean pausing;

  Candidate(DistributedLock.Context context, String name, Function<LeaseCore, WorkTerm> terms) {
    this.context = context;
    this.wish = new Wish(List.of(name), false, HoldTerms.CANDIDATE, Limits.WAIT_FOR_EVER);
    this.terms = terms;
    this.pauses = new CampaignPauses(context.calls().nanoTime());
  }

  Candidate begin() {
    if (!context.calls().candidates().add(this)) {
      closed = true;
    }
    context.calls().inside(this::campaign);
    return this;
  }

  /** Whether this is certainly the leader now. Never waits. */
  public boolean isLeader() {
    WorkTerm current = term;
    return current != null && current.isLeader();
  }

  /**
   * Withdraws, and resigns if it leads. It releases when its work has stopped, and waits for that
   * until one request timeout after the end of the term. It does not wait if the work itself calls.
   */
  @Override
  public void close() {
    beginToClose().ifPresent(WorkTerm::awaitRelease);
  }

  /** Returns the term that it has ended. */
  Optional<WorkTerm> beginToClose() {
    Optional<WorkTerm> last = withdraw();
    last.ifPresent(it -> it.end(context.calls().callbacks()::alarm));
    return last;
  }

  /**
   * As {@link #close}, without waiting.
   *
   * @param stopper stops work that has been started; if it refuses, the calling thread does
   */
  public void closeOn(Executor stopper) {
    Objects.requireNonNull(stopper, "stopper");
    withdraw().ifPresent(last -> last.end(task -> Callbacks.offer(stopper, task)));
  }

  /**
   * Waits until this candidate has left the election and its last term is over. With {@link
   * Election#lead(LeaderWork) lead}, its work has then stopped.
   */
  public void awaitClosed() throws InterruptedException {
    context.calls().get(ended);
  }

  /** Campaigns no more. Returns the term that the caller has to end. */
  private Optional<WorkTerm> withdraw() {
    closed = true;
    Optional<WorkTerm> last = Optional.ofNullable(term);
    context.calls().inside(this::leave);
    return last;
  }

  boolean isIn(SessionCore session) {
    return session.equals(context.session());
  }

  private void leave() {
    closed = true;
    if (campaign != null) {
      campaign.withdraw();
    }
    if (term == null) {
      context.calls().candidates().remove(this);
      ended.complete(true);
    }
  }

  private void campaign() {
    SessionCore own = context.session();
    if (closed || (own != null && own.takesNoCalls())) {
      leave();
    } else {
      campaign = context.calls().core().acquire(own, wish, null, new Outcome());
    }
  }

  private final class Outcome implements Completion<List<LeaseCore>> {
    @Override
    public void succeeded(List<LeaseCore> leases) {
      if (leases.isEmpty()) {
        campaignAfter(CampaignPauses.FIRST_NANOS);
        return;
      }
      long wonAtNanos = context.calls().nanoTime();
      WorkTerm won = terms.apply(leases.get(0));
      term = won;
      if (closed) { // The closing thread may have missed this term.
        won.end(context.calls().callbacks()::alarm);
      }
      won.begin(next -> termIsOver(next, wonAtNanos));
    }

    @Override
    public void failed(CallFailure failure) {
      switch (failure.kind()) {
        case CLOSED -> context.calls().inside(Candidate.this::leave);
        case UNAVAILABLE, UNKNOWN, SESSION_LOST -> campaignAfter(CampaignPauses.FIRST_NANOS);
        case REFUSED -> {
          ClientLog.log(
              Level.WARNING,
              "cannot join election " + wish.locks().get(0) + ": " + failure.detail().message(),
              null);
          campaignAfter(CampaignPauses.FIRST_NANOS);
        }
      }
    }
  }

  private void termIsOver(WorkTerm.Next next, long wonAtNanos) {
    term = null;
    if (next == WorkTerm.Next.CLOSE) {
      closed = true;
    }
    campaignAfter(pauses.nanosAfter(next, wonAtNanos, context.calls().nanoTime()));
  }

  private void campaignAfter(long pauseNanos) {
    pausing = true;
    if (pauseNanos == 0 || closed) {
      context.calls().inside(this::endPause);
    } else {
      context.calls().later(pauseNanos, this::endPause);
    }
  }

  /** Inside the core. */
  void endPause() {
    if (pausing) {
      pausing = false;
      campaign();
    }
  }

  @Override
  public String toString() {
    return "Candidate[" + wish.locks().get(0) + (isLeader() ? ", leads]" : "]");
  }
}
