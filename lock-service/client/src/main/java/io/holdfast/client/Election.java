package io.holdfast.client;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Holder;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.session.LeaseCore;
import io.holdfast.client.internal.watch.WatchCore;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An election: the holder of the exclusive lock with that name leads, and publishes a value for
 * observers. Candidates lead in the order in which they came. Safe for use by many threads.
 */
public final class Election {
  private static final long REREAD_NANOS = 500_000_000;

  private final DistributedLock.Context context;
  private final DistributedLock lock;

  Election(DistributedLock.Context context, DistributedLock lock) {
    this.context = context;
    this.lock = lock;
  }

  /** Waits to lead without a time limit; see {@link DistributedLock#acquire()}. */
  public Leadership campaign() throws InterruptedException {
    return new Leadership(lock.acquire());
  }

  /** Waits to lead; see {@link DistributedLock#tryAcquire(Duration)}. */
  public Optional<Leadership> campaign(Duration wait) throws InterruptedException {
    return lock.tryAcquire(wait).map(Leadership::new);
  }

  /**
   * Waits to lead without a time limit. Cancelling the future withdraws the candidate; see {@link
   * DistributedLock#acquireAsync()}.
   */
  public CompletableFuture<Leadership> campaignAsync() {
    CompletableFuture<Lease> lease = lock.forACandidate().acquireAsync();
    CompletableFuture<Leadership> leadership = new CompletableFuture<>();
    CompletableFuture<Lease> unusedWin =
        lease.whenComplete(
            (held, failure) -> {
              if (failure != null) {
                leadership.completeExceptionally(failure);
              } else if (!leadership.complete(new Leadership(held))) {
                held.releaseUnheard();
              }
            });
    CompletableFuture<Leadership> unusedEnd =
        leadership.whenComplete((ignored, failure) -> lease.cancel(false));
    return leadership;
  }

  /**
   * Runs work on a daemon thread of its own whenever this client leads, until the candidate, its
   * session or the client is closed. Returns at once.
   *
   * <p>When the term ends, {@link Leadership#isLeader} turns false and the thread is interrupted.
   * The candidate neither releases the lock nor campaigns again before the work has ended.
   *
   * <p>If the work throws, the candidate resigns and campaigns again after a pause, which doubles
   * from 1 s to 30 s until a term lasts 30 s. If the work returns while it still leads, it is
   * complete, and the candidate closes.
   */
  public Candidate lead(LeaderWork work) {
    Objects.requireNonNull(work, "work");
    return tiedTo((leadership, term) -> new BlockingWork(work, leadership, term));
  }

  /**
   * As {@link #lead(LeaderWork)}, for work that runs on other threads, such as a consumer. If that
   * work fails, it should call {@link Leadership#resign}.
   *
   * @param start called after each win, and interrupted if the term ends meanwhile. The term
   *     continues when it returns, and ends when it throws
   * @param stop called once at the end of each term, after {@code start} has returned or thrown. It
   *     must wait until the work has stopped, because the lock is released when it returns or
   *     throws
   */
  public Candidate lead(LeaderWork start, LeaderWork stop) {
    Objects.requireNonNull(start, "start");
    Objects.requireNonNull(stop, "stop");
    return leadWith(
        leadership ->
            new TermWork() {
              @Override
              public void start() throws Exception {
                start.run(leadership);
              }

              @Override
              public CompletionStage<?> stop(LossReason reason) throws Exception {
                stop.run(leadership);
                return CompletableFuture.allOf();
              }
            });
  }

  /**
   * The general form of {@link #lead(LeaderWork, LeaderWork)}, for frameworks.
   *
   * @param work called after each win; it must not start the work itself
   */
  public Candidate leadWith(Function<Leadership, TermWork> work) {
    Objects.requireNonNull(work, "work");
    return tiedTo((leadership, term) -> work.apply(leadership));
  }

  private Candidate tiedTo(BiFunction<Leadership, WorkTerm, TermWork> work) {
    return candidate(
        won -> {
          won.stayValidWhileClosing(); // The stop may need the lease for its last writes.
          return new WorkTerm(context.calls(), won, work);
        });
  }

  private Candidate candidate(Function<LeaseCore, WorkTerm> terms) {
    return new Candidate(context, lock.name(), terms).begin();
  }

  /**
   * As {@link #lead(LeaderWork, LeaderWork)} without a stop, so the lock does not wait for work
   * that the callback has started on other threads.
   *
   * @param elected the start, which runs as a callback of the client; see {@link Leadership#onLost}
   */
  public Candidate stand(Consumer<Leadership> elected) {
    Objects.requireNonNull(elected, "elected");
    Calls calls = context.calls();
    return candidate(
        won -> new WorkTerm(calls, won, (me, term) -> new StandCallback(calls, elected, me)));
  }

  /** Who leads now. */
  public Optional<Leader> leader() throws InterruptedException {
    Request request = new Request.GetLock(lock.name(), false);
    Reply state = context.calls().<Reply>await(it -> context.calls().core().call(request, it));
    return leader((Reply.LockState) state);
  }

  /** Reports the leader, now and after every change, until closed. */
  public Watch observe(ElectionListener listener) {
    Observation observation = new Observation(listener);
    context.calls().inside(observation::start);
    return () -> context.calls().inside(observation::stop);
  }

  private static Optional<Leader> leader(Reply.LockState state) {
    if (state.holders().isEmpty() || state.holders().get(0).revoked()) {
      return Optional.empty();
    }
    Holder holder = state.holders().get(0);
    return Optional.of(
        new Leader(
            holder.session(),
            holder.owner(),
            holder.token().value(),
            Optional.ofNullable(state.value())));
  }

  /**
   * Reads the lock after each event instead of computing its state from events. Several events
   * during a read cause only one more read, and no change can be missed.
   */
  private final class Observation implements WatchCore.Listener, Completion<Reply> {
    private final ElectionListener listener;
    private final Executor lane;
    private @Nullable WatchCore watch;
    private Optional<Leader> told = Optional.empty();
    private boolean toldOnce;
    private boolean reading;
    private boolean readAgain;
    private boolean stopped;

    Observation(ElectionListener listener) {
      this.listener = listener;
      this.lane =
          context.calls().callbacks().newLane("an observer of election '" + lock.name() + "'");
    }

    void start() {
      watch = context.calls().core().watch(lock.name(), null, 0, this);
      read();
    }

    void stop() {
      stopped = true;
      if (watch != null) {
        context.calls().core().unwatch(watch);
      }
    }

    private void read() {
      if (stopped) {
        return;
      }
      if (reading) {
        readAgain = true;
        return;
      }
      reading = true;
      context.calls().core().call(new Request.GetLock(lock.name(), false), this);
    }

    @Override
    public void changed(Event.LockChanged change) {
      if (change.change() != Event.Change.QUEUED) {
        read();
      }
    }

    @Override
    public void reset(long index) {
      read();
    }

    @Override
    public boolean handlesRefusal() {
      return WatchDelivery.overridesRefused(listener, ElectionListener.class);
    }

    @Override
    public void refused(CallFailure failure) {
      stopped = true;
      lane.execute(() -> listener.refused(Failures.exception(failure)));
    }

    @Override
    public void succeeded(Reply reply) {
      reading = false;
      Optional<Leader> leader = leader((Reply.LockState) reply);
      if (!stopped && !(toldOnce && leader.equals(told))) {
        toldOnce = true;
        told = leader;
        lane.execute(() -> listener.leader(leader));
      }
      if (readAgain) {
        readAgain = false;
        read();
      }
    }

    @Override
    public void failed(CallFailure failure) {
      reading = false;
      switch (failure.kind()) {
        // A read is tried for the whole request timeout, so this is no busy loop.
        case UNAVAILABLE, UNKNOWN -> read();
        case CLOSED, SESSION_LOST -> stopped = true;
        case REFUSED -> {
          if (failure.detail().error() == ErrorCode.UNAUTHORIZED) {
            // The watch decides how long to wait for new credentials.
            context.calls().later(REREAD_NANOS, this::read);
          } else if (!stopped) {
            stop();
            refused(failure);
          }
        }
      }
    }
  }
}
