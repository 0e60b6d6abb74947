package io.holdfast.client;

import io.holdfast.api.Attempt;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Limits;
import io.holdfast.api.Reply;
import io.holdfast.api.RunOutcome;
import io.holdfast.client.internal.cache.LocalLease;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.common.Ignored;
import io.holdfast.client.internal.session.Holding;
import io.holdfast.client.internal.session.LeaseCore;
import io.holdfast.client.internal.session.ScopedWork;
import io.holdfast.client.internal.work.Workers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A lock that is held, until it is released or lost. It belongs to no thread and is safe for use by
 * many.
 *
 * <p>A lease is kept by the session's keep-alives. {@link #isValid()} answers from the local clock,
 * counted from the sending of the last acknowledged keep-alive. So it turns false before the
 * service can give the lock to another client. But this process can still be paused between that
 * question and your write. Send the {@link #token()} with the write, and let the resource refuse
 * smaller ones.
 */
public final class Lease implements AutoCloseable {
  private final Calls calls;
  private final Holding core;

  /**
   * Whether this user of the hold has released it. Written inside the core, unless the lock is
   * cached.
   */
  private volatile boolean released;

  /** Whether the lease was invalid when its release began, or the release found the hold gone. */
  private volatile boolean lapsed;

  private volatile RunOutcome outcome = RunOutcome.FAILED;

  /** The work that ends with the release, if the lease is {@link #scoped}. */
  private volatile @Nullable ScopedWork work;

  /** The share that reports the outcome in this lease's place, until it is released. */
  private volatile @Nullable Lease reporter;

  /** The lease whose {@link #reporter} this is. */
  private volatile @Nullable Lease reportsFor;

  /** Whether it was released after its loss. Inside the core. */
  private boolean leftLost;

  /** Whether its work is known to have ended, and whether its hold has counted that. */
  private volatile boolean finished;

  private boolean finishCounted;

  /** If the hold belongs to a term, a release of this lease only asks that term to end. */
  private final @Nullable Runnable endTerm;

  Lease(Calls calls, Holding core) {
    this(calls, core, null);
  }

  Lease(Calls calls, Holding core, @Nullable Runnable endTerm) {
    this.endTerm = endTerm;
    this.calls = calls;
    this.core = core;
  }

  /** The lock's name. */
  public String lock() {
    return core.lock();
  }

  /** The mode of the hold. */
  public HoldMode mode() {
    return HoldMode.of(core.mode());
  }

  /**
   * The fencing token: larger than that of every earlier grant of this lock, for ever. Successive
   * leases of a {@linkplain DistributedLock#cached() cached lock} may belong to one grant.
   */
  public long token() {
    return core.token();
  }

  /** The name that holder lists show: the owner if one was named, otherwise the thread. */
  public String owner() {
    return core.owner();
  }

  /** The service's number for the session that holds it. */
  public long session() {
    return core.session().id();
  }

  /** The TTL of that session, which the service may have raised or lowered to its bounds. */
  public Duration sessionTtl() {
    return Duration.ofNanos(core.session().ttlNanos());
  }

  /** The part of {@link #sessionTtl} that {@link ClientBuilder#sessionGrace} has added. */
  public Duration sessionGrace() {
    return Duration.ofNanos(core.session().graceNanos());
  }

  /**
   * The beginning of the period that the lock was granted for; empty if the acquire named none. Use
   * it as a unique key in the job's transaction.
   */
  public Optional<Instant> period() {
    return Optional.ofNullable(core.attempt()).map(it -> Instant.ofEpochMilli(it.periodMillis()));
  }

  /**
   * The number of this attempt at its {@link #period}, from 1; 0 without a period. Above 1, an
   * earlier attempt may have done some or all of the work.
   */
  public int attempt() {
    Attempt attempt = core.attempt();
    return attempt == null ? 0 : attempt.number();
  }

  /**
   * What the release of this lease reported of its run. Empty unless it {@linkplain #isReleased is
   * released} and has a period. It does not say whether the service has recorded that.
   */
  public Optional<JobRun.Outcome> reportedOutcome() {
    return released && core.attempt() != null
        ? Optional.of(JobRun.Outcome.valueOf(outcome.name()))
        : Optional.empty();
  }

  /**
   * Whether the lock is certainly held now, and no {@linkplain HoldfastClient#close close} has told
   * its work to stop. Never waits.
   */
  public boolean isValid() {
    return !released && !isScopedAndClosing() && core.isValid();
  }

  /** Whether this lease was released before any loss. Never waits. */
  public boolean isReleased() {
    return released;
  }

  /**
   * How long the lock will stay taken after the hold's last release: the longest {@code keepFor} of
   * the leases that {@linkplain #share share} it and are released. Never waits.
   */
  public Duration keptFor() {
    return Duration.ofMillis(core instanceof LeaseCore hold ? hold.keepMillis() : 0);
  }

  /** For how long the lock is certainly held without a further keep-alive. Never waits. */
  public Duration remaining() {
    return released || isScopedAndClosing()
        ? Duration.ZERO
        : Duration.ofNanos(core.remainingNanos());
  }

  /**
   * Whether all leases that {@linkplain #share share} the hold were released before any loss, and
   * none kept the lock taken. Never waits.
   */
  public boolean hasFreedLock() {
    return !core.isHeld() && core.loss() == null && keptFor().isZero();
  }

  /**
   * Returns this lease if it is certainly held.
   *
   * @throws LeaseLostException if it is not
   */
  public Lease requireValid() {
    if (!isValid()) {
      throw lost();
    }
    return this;
  }

  /**
   * As {@link #requireValid}, but a close that has only told {@linkplain #scoped scoped} work to
   * stop is no loss. For frameworks that commit work which has already ended.
   *
   * @throws LeaseLostException unless the lock is certainly held now
   */
  public void requireHeld() {
    if (!stands()) {
      throw lost();
    }
  }

  /**
   * Another lease of the same hold, for another user in this client. The lock is free when each of
   * them has released its lease.
   *
   * @throws LeaseLostException if this one is lost or released
   */
  public Lease share() {
    requireValid();
    return new Lease(calls, calls.<Holding>awaitUninterruptibly(core::share, this::exception));
  }

  /**
   * As {@link #share}, for a framework whose transaction can still undo the work of a {@link
   * #period}. While the share is held, a release of this lease records nothing, and {@link
   * #succeed} returns at once. The share's {@code succeed} then records that outcome, and its
   * {@code release} does so with a failure in place of a success.
   */
  public Lease shareToReport() {
    Lease share = share();
    share.reportsFor = this;
    reporter = share;
    return share;
  }

  /** What a release with this outcome tells the hold; null if nothing. Inside the core. */
  @Nullable RunOutcome reportOf(RunOutcome own) {
    Lease share = reporter;
    Lease source = reportsFor;
    if (source == null) {
      return share == null || share.released ? own : null;
    } else if (!source.released) {
      return null; // It will report for itself.
    }
    return source.outcome == RunOutcome.SUCCEEDED ? own : source.outcome;
  }

  /**
   * Declares that work runs under this lease until it is released, so that {@linkplain
   * HoldfastClient#close closing the client} does not free the lock before. For frameworks, which
   * must then release it on every path, also after a loss. A {@link #share} is not scoped.
   *
   * @param thread the thread that runs the work, or null if it is not tied to one
   * @return this
   * @throws LeaseLostException if the close came first; start no work
   */
  public Lease scoped(@Nullable Thread thread) {
    ScopedWork begun = core.beginWork(new Workers(thread == null ? List.of() : List.of(thread)));
    if (begun == null) {
      throw lost();
    }
    ScopedWork former = work;
    work = begun;
    if (former != null) {
      former.end();
    }
    if (released) {
      begun.end();
    }
    return this;
  }

  private void endWork() {
    ScopedWork running = work;
    if (running != null) {
      running.end();
    }
  }

  /** The hold of a term stays valid during a close, but other work under it has to stop. */
  private boolean isScopedAndClosing() {
    return work != null && core.session().isClosing();
  }

  /** Whether a close has told its work to stop before the release. */
  boolean isStopping() {
    return core.session().isClosing() && !released && !isValid();
  }

  /** As {@link #isValid}, but also true while its work stops. */
  boolean stands() {
    return !released && core.stands();
  }

  /**
   * Ends the hold after a time from now if it is not released before. Another call sets another
   * time, so that a hold can be extended. Then the lease is lost with {@link
   * LossReason#HOLD_EXPIRED}, for all who share it. This process sees to it; if it dies, the lock
   * is free after the session's TTL. A longest hold by {@link DistributedLock#maxHold} stays in
   * force.
   *
   * @param time from 0 to 365 days
   * @return this
   * @throws LeaseLostException if the lease is lost or released
   */
  public Lease endAfter(Duration time) {
    long millis = Durations.millis("time", time, 0, Limits.HOLD_MILLIS_MAX);
    requireUncached("endAfter");
    if (released) {
      throw lost();
    }
    Holding unused =
        calls.<Holding>awaitUninterruptibly(
            completion -> core.endAfter(millis, completion), this::exception);
    return this;
  }

  /**
   * Adds a listener that runs, on a thread for alarms, each time the lease is at risk: two thirds
   * of the TTL have passed since the last acknowledged keep-alive was sent.
   *
   * @return this
   */
  public Lease onAtRisk(Runnable listener) {
    calls.inside(
        () ->
            core.onAtRisk(
                () -> {
                  if (!released) {
                    calls.callbacks().warn(listener);
                  }
                }));
    return this;
  }

  /**
   * Adds a listener that runs once, on a thread for alarms, when the lease is lost; at once if it
   * is lost already. It does not run after a release.
   *
   * @return this
   */
  public Lease onLost(Consumer<LossReason> listener) {
    calls.inside(
        () ->
            core.onLost(
                why -> {
                  if (!released) {
                    calls.callbacks().alarm(() -> listener.accept(LossReason.of(why)));
                  }
                }));
    return this;
  }

  /**
   * Releases the lock and waits until the service has done it. An interrupt does not end the wait.
   * Does nothing if the lease was released before. An attempt at a {@link #period} counts as
   * failed; see {@link #succeed}.
   *
   * @throws LeaseLostException if the lease was lost before: then your work may have overlapped
   *     with that of another holder
   * @throws OutcomeUnknownException if no answer came in time; the client goes on trying in the
   *     background, and the lock is free at the latest when the session ends
   * @throws UnavailableException if no peer could be asked in time; the client goes on trying as
   *     well
   * @throws AccessDeniedException if the credentials are refused; the client goes on trying as well
   */
  public void release() {
    release(Duration.ZERO);
  }

  /**
   * As {@link #release()}, but the lock stays taken for a time, even if this process ends. Use it
   * for a job that must not run more often than that.
   *
   * @param keepFor up to one day
   * @throws RefusedException if the service refuses to keep the lock, for instance because of a
   *     limit; the lease is still held, unless this is a {@link LeaseLostException} or an {@link
   *     UnavailableException}
   */
  public void release(Duration keepFor) {
    Calls.join(beginRelease(keepFor));
  }

  /** As {@link #release()}, without waiting. */
  public CompletableFuture<Void> releaseAsync() {
    return releaseAsync(Duration.ZERO);
  }

  /** As {@link #release(Duration)}, without waiting. */
  public CompletableFuture<Void> releaseAsync(Duration keepFor) {
    long millis = keepMillis(keepFor);
    if (releasedLocally()) {
      return CompletableFuture.completedFuture(done());
    }
    return calls.<Reply, Void>async(
        completion -> release(millis, completion), reply -> done(), this::exception);
  }

  /**
   * Releases the lock at the end of its work, as {@link DistributedLock#run} does. For frameworks.
   * It waits as {@link #close()} does, or for the request timeout if it keeps the lock. A release
   * without an answer is no failure, and is retried in the background. After a forced release, it
   * lets the next waiter in, so call it only when the work has ended.
   *
   * @param keepFor see {@link DistributedLock#keepFor}; zero frees the lock
   * @throws LeaseLostException if the lease is invalid now, or the service reports its loss
   */
  public void finish(Duration keepFor) {
    LeaseLostException lost = new FinalRelease(List.of(this), keepFor).await();
    if (lost != null) {
      throw lost;
    }
  }

  /** As {@link #finish}, without waiting. */
  public CompletableFuture<Void> finishAsync(Duration keepFor) {
    CompletableFuture<Void> finished = new CompletableFuture<>();
    new FinalRelease(List.of(this), keepFor)
        .then(
            lost -> {
              if (lost == null) {
                finished.complete(done());
              } else {
                finished.completeExceptionally(lost);
              }
            });
    return finished;
  }

  /**
   * Releases the lock and records the success of its {@link #period}, which is then never granted
   * again. Retries until the service answers or the session is lost, and returns only if the
   * success is recorded. An interrupt does not end the wait. Without a period, this is {@link
   * #release()}.
   *
   * @throws LeaseLostException if the lease was lost or released before: the success is not
   *     recorded, and the period may run again
   * @throws OutcomeUnknownException if the success may be unrecorded: the session was lost before
   *     the answer came, the service no longer has its answer for a retry, or other leases still
   *     {@linkplain #share share} the hold
   */
  public void succeed() {
    endRun(RunOutcome.SUCCEEDED);
  }

  /** As {@link #succeed}, without waiting. */
  public CompletableFuture<Void> succeedAsync() {
    return endRunAsync(RunOutcome.SUCCEEDED);
  }

  /**
   * Releases the lock after none of the work of its {@link #period} was done. A standby gets the
   * period, and the attempt does not count against {@link PeriodLock#maxAttempts}. A {@linkplain
   * #share shared} hold is given back only if all its leases are. Otherwise as {@link #release()}.
   */
  public void giveBack() {
    endRun(RunOutcome.GIVEN_BACK);
  }

  /** As {@link #giveBack}, without waiting. */
  public CompletableFuture<Void> giveBackAsync() {
    return endRunAsync(RunOutcome.GIVEN_BACK);
  }

  /**
   * Sets the exit code that the release reports for the job's history. It does not decide the
   * outcome. Does nothing without a {@link #period}, or after the release. Never waits.
   *
   * @return this
   */
  public Lease reportExitCode(int exitCode) {
    if (core.attempt() != null && !released) {
      hold().reportExitCode(exitCode);
    }
    return this;
  }

  /**
   * Makes the release name the maximum hold time as its cause, for watchers and the lock's history.
   * It is for a caller that ends its work at a limit of its own; {@link DistributedLock#maxHold}
   * and {@link #endAfter} need no call. Does nothing with a cached lock, or after the release.
   * Never waits.
   *
   * @return this
   */
  public Lease reportMaxHold() {
    if (core instanceof LeaseCore hold && !released) {
      hold.reportMaxHold();
    }
    return this;
  }

  private void endRun(RunOutcome outcome) {
    if (core.attempt() == null) {
      release();
    } else {
      RunEnd end = new RunEnd(this, outcome);
      Reply unused = calls.<Reply>awaitUninterruptibly(end::send, end::exception);
    }
  }

  private CompletableFuture<Void> endRunAsync(RunOutcome outcome) {
    if (core.attempt() == null) {
      return releaseAsync();
    }
    RunEnd end = new RunEnd(this, outcome);
    return calls.<Reply, Void>async(end::send, reply -> done(), end::exception);
  }

  /** Sets what the release of this lease says of the run, if it has a period. */
  void endsAs(RunOutcome how) {
    outcome = how;
  }

  /** The service has recorded the success, so the hold stood until then. */
  void confirmed() {
    lapsed = false;
  }

  /** The hold of a lease with a period. */
  LeaseCore hold() {
    return (LeaseCore) core;
  }

  /** Begins to release. The future is for the client itself. */
  CompletableFuture<Reply> beginRelease(Duration keepFor) {
    long millis = keepMillis(keepFor);
    if (releasedLocally()) {
      return CompletableFuture.completedFuture(new Reply.Released(core.lock()));
    }
    CompletableFuture<Reply> done = new CompletableFuture<>();
    calls.<Reply>start(
        Calls.completing(done, this::exception), completion -> release(millis, completion));
    return done;
  }

  /**
   * As {@link #beginRelease}, for a caller that will not come back to the lease. If the service
   * refuses to keep the lock, this process keeps it for that time.
   */
  CompletableFuture<Reply> beginLastRelease(Duration keepFor) {
    long millis = keepMillis(keepFor);
    CompletableFuture<Reply> done = new CompletableFuture<>();
    calls.<Reply>start(
        Calls.completing(done, this::exception),
        completion -> {
          release(millis, completion);
          core.releasedAgain();
        });
    return done;
  }

  private long keepMillis(Duration keepFor) {
    long millis = Durations.millis("keepFor", keepFor, 0, Limits.KEEP_MILLIS_MAX);
    if (millis > 0) {
      requireUncached("keepFor");
    }
    return millis;
  }

  /** Ends a lease of a cached lock on this thread, if the hold stays with the client. */
  private boolean releasedLocally() {
    if (core instanceof LocalLease local && local.releaseLocally()) {
      released = true;
      endWork();
      return true;
    }
    return false;
  }

  private void requireUncached(String option) {
    if (core instanceof LocalLease) {
      throw new IllegalStateException(
          option
              + " does not work on a lease of the cached lock '"
              + core.lock()
              + "', whose hold outlasts the lease; acquire the lock without cached()");
    }
  }

  /** Inside the core. Each user of a shared hold counts once, even if it releases several times. */
  void release(long keepMillis, Completion<Reply> completion) {
    if (released) {
      core.releasedAgain();
      completion.succeeded(new Reply.Released(core.lock()));
      return;
    }
    core.session().checkClock();
    released = core.loss() == null;
    if (endTerm != null) {
      // Adds the user that is removed below.
      core.share(Calls.completing(new CompletableFuture<>(), this::exception));
      endTerm.run();
    } else if (!released && !leftLost) {
      leftLost = true;
      core.leaveLost();
    }
    if (finished && !finishCounted && core instanceof LeaseCore hold) {
      finishCounted = true;
      hold.userFinished();
    }
    endWork();
    lapsed = !core.stands();
    RunOutcome report = core.attempt() == null ? null : reportOf(outcome);
    if (report != null) {
      hold().report(report);
    }
    core.release(
        keepMillis,
        completion.onFailure(
            failure -> {
              lapsed |= isGone(failure) && !isMerelyUnanswered(failure);
              // The lock is still held if the service refuses to keep it.
              if (keepMillis > 0 && !isGone(failure)) {
                released &= !core.isHeld();
              }
            }));
  }

  /**
   * A session that ends here after the work says nothing about it, but a period needs its record.
   */
  private boolean isMerelyUnanswered(CallFailure failure) {
    return failure.kind() == CallFailure.Kind.SESSION_LOST
        && core.session().hasEndedLocally()
        && core.attempt() == null;
  }

  /** Its work has ended, so its next release also frees a lock that was revoked from it. */
  void finished() {
    finished = true;
  }

  boolean hasLapsed() {
    return lapsed;
  }

  /**
   * Releases the lease if it is held. Unlike {@link #release()} it throws nothing if the lease is
   * lost or the service does not answer, and waits for a third of the request timeout at most. The
   * client goes on trying; the lock is free at the latest when the session ends.
   */
  @Override
  public void close() {
    if (!releasedLocally()) {
      close(List.of(this));
    }
  }

  /**
   * As {@link #close()}, for several at once.
   *
   * @param leases at least one, of one client
   */
  static void close(List<Lease> leases) {
    CompletableFuture<?>[] releasing =
        leases.stream()
            .map(lease -> lease.beginRelease(Duration.ZERO))
            .toArray(CompletableFuture<?>[]::new);
    leases.get(0).calls.awaitBriefly(CompletableFuture.allOf(releasing));
  }

  /**
   * Sets the lock's value for others to read; it ends with the hold. Exclusive holds only.
   *
   * @param value at most 64 KiB of UTF-8, or less if the service is configured so
   * @throws LeaseLostException if the lease is lost or released
   * @throws InterruptedException if interrupted; the value may be set all the same
   */
  public void publish(String value) throws InterruptedException {
    requireValue(value);
    calls.<Reply>await(completion -> core.publish(value, completion), this::exception);
  }

  /** As {@link #publish}, without waiting. */
  public CompletableFuture<Void> publishAsync(String value) {
    requireValue(value);
    return calls.<Reply, Void>async(
        completion -> core.publish(value, completion), reply -> done(), this::exception);
  }

  private static @Nullable Void done() {
    return null;
  }

  private void requireValue(String value) {
    requireUncached("publish");
    if (value.length() > Limits.VALUE_BYTES_MAX) {
      throw new IllegalArgumentException(
          "value has " + value.length() + " characters; at most " + Limits.VALUE_BYTES_MAX);
    }
  }

  /** If the session has ended or the service does not know the hold, the lease is lost. */
  private static boolean isGone(CallFailure failure) {
    return failure.kind() == CallFailure.Kind.SESSION_LOST
        || failure.detail().error() == ErrorCode.NOT_HOLDER;
  }

  HoldfastException exception(CallFailure failure) {
    return isGone(failure) ? lost() : Failures.exception(failure);
  }

  Calls calls() {
    return calls;
  }

  LeaseLostException lost() {
    return new LeaseLostException(core.lock(), core.token(), whyLost());
  }

  String whyLost() {
    LeaseCore.Loss loss = core.loss();
    if (loss == null) {
      return core.session().isClosing() ? describe(LossReason.CLOSED) : "it is not held";
    }
    return describe(LossReason.of(loss));
  }

  private static String describe(LossReason reason) {
    return switch (reason) {
      case EXPIRED -> "the session was not kept alive in time";
      case SESSION_ENDED -> "the service ended the session";
      case REVOKED -> "an administrator force-released the lock";
      case HOLD_EXPIRED -> "the maximum hold time elapsed";
      case CLOSED -> "the session was closed";
      case CLIENT_FAILED -> "the client was reset after an internal error";
    };
  }

  void releaseUnheard() {
    endsUnused();
    calls.inside(() -> release(0, Ignored.INSTANCE));
  }

  /** The same inside the core, so that the release begins before any later call. */
  void releaseUnheardNow() {
    endsUnused();
    release(0, Ignored.INSTANCE);
  }

  private void endsUnused() {
    if (core instanceof LeaseCore hold) {
      hold.unclaimRun();
    }
    endsAs(RunOutcome.GIVEN_BACK);
  }

  @Override
  public String toString() {
    return "Lease[" + core.lock() + ", token " + core.token() + (isValid() ? "]" : ", not valid]");
  }
}
