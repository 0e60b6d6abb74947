package io.holdfast.client;

import io.holdfast.api.JobOptions;
import io.holdfast.api.Limits;
import io.holdfast.api.PeriodRequest;
import io.holdfast.api.Skip;
import io.holdfast.client.internal.acquiring.Acquisition.Wish;
import io.holdfast.client.internal.acquiring.ScheduleMismatch;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.ClientLog;
import io.holdfast.client.internal.session.HoldTerms;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The lock of a job that runs once per period. At most one success is recorded for a period, and
 * then nobody is granted it again, however late they ask. Cheap to create, without state, safe for
 * use by many threads.
 *
 * <p>A caller that waits is a standby: it gets the period if the holder fails, gives it back or
 * dies, and is told <em>done</em> as soon as the holder succeeds. A wait of zero only tries.
 *
 * <p>A job runs again if it crashes between its effects and its release. To close that gap, write
 * {@link Lease#period()} as a unique key in the job's transaction.
 *
 * <p>Every method throws {@link InvalidRequestException}, and runs nothing, if the period lies far
 * ahead of the leader's clock.
 *
 * @see DistributedLock#oncePer
 */
public final class PeriodLock {
  private final DistributedLock.Context context;
  private final String name;
  private final HoldTerms terms;
  private final JobPeriod period;
  private final Options options;

  /**
   * @param maxAttempts 0 for no limit
   */
  private record Options(int maxAttempts, boolean standsBy, JobOptions job) {
    static final Options DEFAULT = new Options(0, false, JobOptions.NONE.confirmingEveryStart());
  }

  PeriodLock(DistributedLock.Context context, String name, HoldTerms terms, JobPeriod period) {
    this(context, name, terms, period, Options.DEFAULT);
  }

  private PeriodLock(
      DistributedLock.Context context,
      String name,
      HoldTerms terms,
      JobPeriod period,
      Options options) {
    this.context = context;
    this.name = name;
    this.terms = terms;
    this.period = period;
    this.options = options;
  }

  /**
   * The same lock, whose period is done after so many attempts, even without a success. A limit of
   * 1 means at most once. There is no limit by default.
   */
  public PeriodLock maxAttempts(int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("maxAttempts must be at least 1; it is " + limit);
    }
    return with(new Options(limit, options.standsBy(), options.job()));
  }

  /**
   * The same lock, whose wait covers an absent service as well as a busy lock. Until the wait ends,
   * the client retries for the same period after every failure that time can cure, and {@linkplain
   * ClientListener#standbyRetries warns} once. If the service is still away then, the last failure
   * is thrown. A refused token, certificate or request fails at once, as does the loss of a {@link
   * Session} that you opened yourself.
   *
   * <p>When the client closes or the JVM begins to shut down, the standby withdraws, starts no
   * work, and throws {@link ClientClosedException}.
   */
  public PeriodLock standBy() {
    return with(new Options(options.maxAttempts(), true, options.job()));
  }

  /**
   * The same lock, which the service keeps taken for this time after a failed attempt that is not
   * the last one allowed. So the next attempt waits, on every host. A request for a later period
   * ends the delay.
   *
   * @param delay up to one day; zero by default
   */
  public PeriodLock retryDelay(Duration delay) {
    long millis = Durations.millis("retryDelay", delay, 0, Limits.KEEP_MILLIS_MAX);
    return with(options.job().withRetryDelay(millis));
  }

  /**
   * The same lock with another grace period: the job is reported as late if it has not started, or
   * is being retried, when this time has passed since its period began. With a cron expression, a
   * later start logs a warning.
   *
   * @param grace from 1 ms to 366 days; 5 minutes by default
   */
  public PeriodLock lateAfter(Duration grace) {
    long millis = Durations.millis("lateAfter", grace, 1, JobOptions.LATE_AFTER_MILLIS_MAX);
    return with(options.job().withLateAfter(millis));
  }

  private PeriodLock with(JobOptions job) {
    return with(new Options(options.maxAttempts(), options.standsBy(), job));
  }

  private PeriodLock with(Options changed) {
    return new PeriodLock(context, name, terms, period, changed);
  }

  /** As {@link #run} with a wait of zero. */
  public <E extends Exception> PeriodResult runIfFree(LockedAction<? super Lease, E> work)
      throws E, InterruptedException {
    return run(Duration.ZERO, work);
  }

  /**
   * Runs the work on this thread if the period is granted. Records a success if the work returns,
   * and a failure if it throws. Work that returns with the thread's interrupt flag set, or that has
   * released its lease, has failed too; that is logged as a warning. The work may call {@link
   * Lease#giveBack} instead. After a {@linkplain HoldfastClient#close close}, work has failed
   * unless it calls {@link Lease#succeed}. A skip is logged at level INFO, or as a warning if the
   * period is superseded.
   *
   * <p>Work that only starts a future has ended when it returns; use {@link #runAsync} for it.
   *
   * @param wait how long to stand by while the lock is taken; not negative
   * @throws E as the work threw it
   * @throws InterruptedException if interrupted while waiting; the work has not run
   * @throws LeaseLostException if the lease was lost: the success is not recorded
   * @throws OutcomeUnknownException if the success may be unrecorded, as in {@link Lease#succeed};
   *     or, before the work, if the acquire got no answer
   */
  public <E extends Exception> PeriodResult run(Duration wait, LockedAction<? super Lease, E> work)
      throws E, InterruptedException {
    Objects.requireNonNull(work, "work");
    PeriodResult result = logged(new Ask(terms.onOneThread(), wait).await());
    if (!result.granted()) {
      return result;
    }
    if (Thread.interrupted()) {
      result.lease().releaseUnheard();
      throw new InterruptedException("interrupted before the work of '" + name + "' began");
    }
    return LockedWork.<Lease, PeriodResult, E>call(
        result.lease(),
        List.of(result.lease()),
        Keep.NONE,
        lease -> {
          PeriodWork.run(result, work);
          return result;
        });
  }

  /** As {@link #run(Duration, LockedAction)}, and stands by without a time limit. */
  public <E extends Exception> PeriodResult run(LockedAction<? super Lease, E> work)
      throws E, InterruptedException {
    return run(DistributedLock.FOR_EVER, work);
  }

  /**
   * As {@link #run}, without blocking. The work has succeeded when its future has, and all futures
   * in its value. If only one of those fails, the result fails with an {@link
   * IllegalStateException} that lacks the cause; join them with {@code thenCompose} to keep it.
   * Cancelling the returned future withdraws the wait; work that has begun is not cancelled.
   *
   * @param work starts the work and returns its future; runs as a callback of the client
   */
  public CompletableFuture<PeriodResult> runAsync(
      Duration wait, Function<? super Lease, ? extends CompletionStage<?>> work) {
    Objects.requireNonNull(work, "work");
    Ask ask = new Ask(terms, wait);
    return LockedWork.<PeriodResult, PeriodResult>callAsync(
        granted -> ask.competition.start(found -> logged(ask.result(found)), granted),
        result -> result.granted() ? List.of(result.lease()) : List.of(),
        Keep.NONE,
        result ->
            result.granted()
                ? PeriodWork.start(result, work)
                : CompletableFuture.completedStage(result));
  }

  /**
   * Asks for the period. End a granted lease with {@link Lease#succeed} or {@link Lease#giveBack};
   * any other release records a failure. A superseded period is logged as a warning.
   *
   * @param wait how long to stand by while the lock is taken; not negative
   * @throws InterruptedException if interrupted; the wait is withdrawn
   */
  public PeriodResult acquire(Duration wait) throws InterruptedException {
    return PeriodWork.claimed(new Ask(terms, wait).await());
  }

  /**
   * As {@link #acquire}, without blocking. Cancelling the future, or completing it in any other
   * way, withdraws the wait. If the period was granted in the meantime, the client gives it back.
   */
  public CompletableFuture<PeriodResult> acquireAsync(Duration wait) {
    Ask ask = new Ask(terms, wait);
    return ask.competition.start(found -> PeriodWork.claimed(ask.result(found)));
  }

  private static PeriodResult logged(PeriodResult result) {
    if (!result.granted() && result.status() != PeriodResult.Status.SUPERSEDED) {
      ClientLog.log(Level.INFO, "the work was skipped: " + result, null);
    }
    return result;
  }

  /** One acquire. Its period is fixed here, before any waiting. */
  private final class Ask {
    private final PeriodRequest request =
        period.request(context.calls().wallMillis(), options.maxAttempts(), options.job());
    private final Competition<Lease> competition;

    Ask(HoldTerms held, Duration wait) {
      Wish wish =
          new Wish(List.of(name), false, held, DistributedLock.waitMillis(wait), null, request);
      this.competition =
          new Competition<>(
              context, wish, leases -> leases.get(0), Lease::releaseUnheard, options.standsBy());
    }

    PeriodResult await() throws InterruptedException {
      return result(competition.await());
    }

    PeriodResult result(Optional<Lease> lease) {
      PeriodResult result = answer(lease);
      ScheduleMismatch.warnOf(name, request, result.period());
      return result;
    }

    private PeriodResult answer(Optional<Lease> lease) {
      if (lease.isPresent()) {
        CallFailure stopping = options.standsBy() ? context.calls().shutdown().reason() : null;
        if (stopping != null) {
          lease.get().releaseUnheard();
          throw Failures.exception(stopping);
        }
        return new PeriodResult(lease.get());
      }
      Skip said = competition.skip();
      PeriodResult result =
          new PeriodResult(
              name,
              said != null ? said : new Skip(Skip.Reason.RUNNING, request.periodMillis(), null));
      if (result.status() == PeriodResult.Status.SUPERSEDED) {
        ClientLog.log(
            Level.WARNING, result + "; the job started very late, or a clock is wrong", null);
      }
      return result;
    }
  }

  @Override
  public String toString() {
    return "PeriodLock[" + name + ", " + period + "]";
  }
}
