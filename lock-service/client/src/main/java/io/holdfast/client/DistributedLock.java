package io.holdfast.client;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Limits;
import io.holdfast.api.LockMode;
import io.holdfast.api.Names;
import io.holdfast.client.internal.acquiring.Acquisition.Wish;
import io.holdfast.client.internal.session.HoldTerms;
import io.holdfast.client.internal.session.SessionCore;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A lock by name and the way to hold it; cheap to create, without state, safe for use by many
 * threads. Each acquire competes for itself, also within one process. Exclusive unless {@link
 * #shared()} or {@link #semaphore(int)} say otherwise.
 */
public final class DistributedLock {
  /** Shared by the locks of one session. */
  record Context(
      Calls calls,
      ThreadHolds threadHolds,
      @Nullable SessionCore session,
      @Nullable LockObserver observer,
      AcquireListeners listeners) {}

  private static final int NAME_CHARS_SHOWN = 80;

  /** Leaves room for a number that makes each hold's owner unique. */
  private static final int OWNER_BYTES_MAX = Limits.OWNER_BYTES_MAX - 32;

  static final Duration FOR_EVER = Duration.ofDays(36_500);

  private final Context context;
  private final String name;
  private final HoldTerms terms;
  private final Keep keep;

  DistributedLock(Context context, String name) {
    this(context, name, HoldTerms.EXCLUSIVE, Keep.NONE);
  }

  private DistributedLock(Context context, String name, HoldTerms terms, Keep keep) {
    this.context = context;
    this.name = name;
    this.terms = terms;
    this.keep = keep;
  }

  private DistributedLock with(HoldTerms other) {
    return with(other, keep);
  }

  private DistributedLock with(HoldTerms other, Keep after) {
    if (other.cached()) {
      refuseCached(other.holdMillis() != 0, "limited by maxHold");
      refuseCached(other.mode().limit() != 0, "a semaphore");
      refuseCached(!after.time().isZero(), "kept by keepFor");
    }
    return new DistributedLock(context, name, other, after);
  }

  private void refuseCached(boolean conflicts, String with) {
    if (conflicts) {
      throw new IllegalStateException(
          "lock '" + name + "' cannot be both cached and " + with + "; remove cached()");
    }
  }

  static String requireName(String name) {
    String problem = Names.lockProblem(name);
    if (problem != null) {
      throw new IllegalArgumentException("lock " + problem + "; it is '" + shortened(name) + "'");
    }
    return name;
  }

  private static String shortened(String name) {
    return name.length() <= NAME_CHARS_SHOWN ? name : name.substring(0, NAME_CHARS_SHOWN) + "...";
  }

  /** The lock's name. */
  public String name() {
    return name;
  }

  /** The same lock, held together with other shared holders and no exclusive one. */
  public DistributedLock shared() {
    return with(terms.in(AcquireMode.shared()));
  }

  /**
   * The same lock, kept by this client after a release, so that its next acquire needs no message.
   * When another client asks for it, the service recalls it, and this client gives it up as soon as
   * its current leases end. Threads of this client exclude each other as usual, and are served in
   * order.
   *
   * <p>All leases between a grant and its recall have the same {@linkplain Lease#token() token}. If
   * this process dies, the lock stays taken for the session's TTL even if it was not in use. The
   * leases cannot {@link Lease#publish}, {@link Lease#endAfter} or {@linkplain
   * Lease#release(Duration) keep the lock taken}.
   *
   * <p>In deadlock detection, a cached lock counts only while it is in use, and only the 16 oldest
   * holds of a thread do. A cycle inside one client, such as a nested {@link #run}, is reported
   * after 1 s; a shorter wait times out instead.
   *
   * <p>Futures are already complete if no message is needed. Holder lists show the owner of the
   * acquire that obtained the hold. A lease that is dropped without a release is not logged.
   *
   * @throws IllegalStateException if it is a semaphore or has a {@link #maxHold} or {@link
   *     #keepFor}; these throw it too if they come later
   * @see ClientBuilder#cacheIdleTime
   * @see ClientBuilder#cachedLocksMax
   */
  public DistributedLock cached() {
    return with(terms.keptBetweenUses());
  }

  /** The name as a semaphore, of which one permit is acquired. */
  public DistributedLock semaphore(int limit) {
    return semaphore(limit, 1);
  }

  /**
   * The name as a semaphore.
   *
   * @param limit permits in all; the first user of the name sets it. Ignored after {@link
   *     HoldfastClient#resize}
   * @param permits permits to acquire, 1 to {@code limit}, also after a resize
   */
  public DistributedLock semaphore(int limit, int permits) {
    if (limit < 1) {
      throw new IllegalArgumentException("limit must be at least 1; it is " + limit);
    }
    if (permits < 1 || permits > limit) {
      throw new IllegalArgumentException(
          "permits must be from 1 to the limit "
              + limit
              + "; it is "
              + permits
              + ". After a resize, pass the new limit");
    }
    return with(terms.in(AcquireMode.semaphore(limit, permits)));
  }

  /**
   * The same lock with a name for its holder, for people who look at the list of holders. It
   * changes nothing else: two acquires with one name compete like any others.
   */
  public DistributedLock owner(String ownerName) {
    return with(terms.by(requireOwner(ownerName)));
  }

  static String requireOwner(String owner) {
    String problem = Names.textProblem(owner, 1, OWNER_BYTES_MAX);
    if (problem != null) {
      throw new IllegalArgumentException("owner " + problem + "; it is '" + owner + "'");
    }
    return owner;
  }

  /**
   * The same lock with a name for the thread that waits: the search for deadlocks joins all holds
   * and waits with the same name. Use it for futures; blocking acquires name their thread.
   *
   * @param waiterName at most 64 bytes
   */
  public DistributedLock waiter(String waiterName) {
    String problem = Names.textProblem(waiterName, 1, Limits.WAITER_BYTES_MAX);
    if (problem != null) {
      throw new IllegalArgumentException("waiter " + problem + "; it is '" + waiterName + "'");
    }
    return with(terms.waitedForBy(waiterName));
  }

  /**
   * The same lock for a lease that another thread will release: a worker that gets it from a
   * dispatcher, or a coroutine that changes threads. Its acquires and holds take no part in
   * deadlock detection, even with a {@link #waiter}, so give them a time limit.
   */
  public DistributedLock forAnotherThread() {
    return with(terms.releasedBy(HoldTerms.Releaser.OTHER_THREAD));
  }

  DistributedLock forACandidate() {
    return with(terms.releasedBy(HoldTerms.Releaser.CANDIDATE));
  }

  /**
   * The same lock, held in a session with a TTL of its own: the time after which it is free when
   * this process dies. Locks of one TTL share a session. Without effect on locks of a {@link
   * Session}.
   *
   * @param ttl from 200 ms to one day; the service may have closer bounds
   */
  public DistributedLock sessionTtl(Duration ttl) {
    return with(terms.inSessionOf(ClientBuilder.ttlMillis(ttl)));
  }

  /**
   * The same lock with a longest hold, even if this process hangs. Then the lease is lost with
   * {@link LossReason#HOLD_EXPIRED}.
   *
   * @param time from 1 ms to 365 days
   */
  public DistributedLock maxHold(Duration time) {
    return with(terms.forAtMost(Durations.millis("maxHold", time, 1, Limits.HOLD_MILLIS_MAX)));
  }

  /**
   * The same lock, which stays taken for a time after its work has succeeded, even if this process
   * ends. That limits how often work runs; for a scheduled job, use {@link #oncePer}. If the work
   * throws or its future fails, the lock is free at once, so that a retry can run.
   *
   * <p>It applies to {@link #run}, {@link #call}, {@link #callAsync} and {@link #runIfFree}, unless
   * the work releases the lease itself. They wait for the release for up to the request timeout,
   * and log a warning if the service has not confirmed it. The other ways to acquire cannot see how
   * the work ends, and throw {@link IllegalStateException}; use {@link Lease#release(Duration)}.
   *
   * @param time from the end of the work; up to one day
   */
  public DistributedLock keepFor(Duration time) {
    return with(terms, keep.lasting(time));
  }

  /** The same lock, whose {@link #keepFor} also applies after work that failed. */
  public DistributedLock keepAfterFailure() {
    return with(terms, keep.alsoAfterFailure());
  }

  /**
   * The same lock for a job that runs once per period. Acquires without a period, such as a run by
   * hand, still exclude the job, and leave its record alone.
   *
   * @throws IllegalStateException if the lock is shared, a semaphore or cached, or has a {@link
   *     #keepFor}
   */
  public PeriodLock oncePer(JobPeriod period) {
    if (!terms.mode().lockMode().isAlone() || terms.cached() || !keep.time().isZero()) {
      throw new IllegalStateException(
          "a period of lock '"
              + name
              + "' needs an exclusive hold; remove shared(), semaphore(...), cached() and keepFor(...)");
    }
    return new PeriodLock(context, name, terms, Objects.requireNonNull(period, "period"));
  }

  /**
   * As {@link #run}, but skips the work if the lock is not free, and logs that at level INFO. If
   * the service does not answer, that is an exception and no skip.
   *
   * @return whether the work ran
   */
  public <E extends Exception> boolean runIfFree(LockedAction<? super Lease, E> work)
      throws E, InterruptedException {
    LockedFunction<? super Lease, Boolean, E> function = LockedWork.function(work);
    Optional<Lease> lease = forWork(terms.onOneThread()).tryAcquire();
    return lease.isPresent()
        ? LockedWork.call(lease.get(), List.of(lease.get()), keep, function)
        : LockedWork.skip(name);
  }

  /** For the methods that run the work, and so apply {@link #keep} themselves. */
  private DistributedLock forWork(HoldTerms other) {
    return with(other, Keep.NONE);
  }

  /**
   * Acquires the lock, runs the work on this thread, and releases the lock however the work ends.
   * During the work the lease is also the {@link CurrentLease}.
   *
   * <p>Java discards the value of a lambda here, so {@code lease -> startsFuture()} compiles, and
   * the lock is released while that future runs. Use {@link #call} or {@link #callAsync} for it.
   *
   * <p>Work whose lease is lost is not interrupted; it can ask {@link Lease#isValid()} or listen
   * with {@link Lease#onLost}. The release waits as {@link Lease#close()} does.
   *
   * @param wait how long to wait for the lock; not negative
   * @throws E as the work threw it, with a loss of the lease as a suppressed exception
   * @throws AcquireTimeoutException if the lock was not granted in time; the work has not run
   * @throws InterruptedException if interrupted while waiting; the work has not run
   * @throws LeaseLostException if the lease was lost: the work may have overlapped with that of
   *     another holder
   */
  public <E extends Exception> void run(Duration wait, LockedAction<? super Lease, E> work)
      throws E, InterruptedException {
    call(wait, LockedWork.function(work));
  }

  /** As {@link #run(Duration, LockedAction)}, and waits without a time limit. */
  public <E extends Exception> void run(LockedAction<? super Lease, E> work)
      throws E, InterruptedException {
    run(FOR_EVER, work); // As a member, it hides Kotlin's own run, which takes no lock.
  }

  /**
   * As {@link #run}, with a result. If that is a {@code Future} or {@code CompletionStage}, this
   * method keeps the lock and waits until it is complete; {@link #callAsync} does not block. The
   * same holds for futures inside a future, an array, or a collection, map or optional of the JDK.
   *
   * @throws IllegalStateException if the result is a publisher, which would run after the release
   */
  public <T extends @Nullable Object, E extends Exception> T call(
      Duration wait, LockedFunction<? super Lease, T, E> work) throws E, InterruptedException {
    Objects.requireNonNull(work, "work");
    Lease lease = forWork(terms.onOneThread()).acquire(wait);
    return LockedWork.call(lease, List.of(lease), keep, work);
  }

  /**
   * As {@link #call}, without blocking. The lock is held until the work's future is complete. The
   * returned future completes after the release, and fails as {@code call} throws.
   *
   * <p>Cancelling the returned future, or completing it in any other way, withdraws the wait. Work
   * that has begun is not cancelled, and keeps the lock until it ends.
   *
   * @param work starts the work and returns its future; runs as a callback of the client
   */
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Duration wait, Function<? super Lease, ? extends CompletionStage<T>> work) {
    Competition<Lease> competition = forWork(terms).competition(waitMillis(wait));
    return LockedWork.<Lease, T>callAsync(
        granted -> competition.start(this::required, granted), List::of, keep, work);
  }

  /**
   * Waits for the lock without a time limit.
   *
   * @throws InterruptedException if interrupted; the wait is withdrawn
   * @throws HoldfastException if it is refused or the session is lost
   */
  public Lease acquire() throws InterruptedException {
    return required(await(Limits.WAIT_FOR_EVER));
  }

  /**
   * Waits for the lock.
   *
   * @param wait how long; not negative
   * @throws AcquireTimeoutException if it was not granted in time
   * @throws InterruptedException if interrupted; the wait is withdrawn
   * @throws HoldfastException if it is refused or the session is lost
   */
  public Lease acquire(Duration wait) throws InterruptedException {
    return required(await(waitMillis(wait)));
  }

  /**
   * Waits for the lock, and holds it for at most a time; see {@link #maxHold}.
   *
   * @throws AcquireTimeoutException if it was not granted in time
   */
  public Lease acquire(Duration wait, Duration maxHold) throws InterruptedException {
    return maxHold(maxHold).acquire(wait);
  }

  Lease acquireUninterruptibly() {
    return required(competition(Limits.WAIT_FOR_EVER).awaitUninterruptibly());
  }

  Optional<Lease> tryAcquireUninterruptibly() {
    return competition(0).awaitUninterruptibly();
  }

  /**
   * Takes the lock if it is free.
   *
   * @return empty if it is not
   */
  public Optional<Lease> tryAcquire() throws InterruptedException {
    return await(0);
  }

  /**
   * Waits for the lock.
   *
   * @param wait how long; not negative
   * @return empty if it was not granted in time
   */
  public Optional<Lease> tryAcquire(Duration wait) throws InterruptedException {
    return await(waitMillis(wait));
  }

  /**
   * Waits for the lock without a time limit. Cancelling the future, or completing it in any other
   * way, withdraws the wait. If the lock was granted in the meantime, the client releases it.
   */
  public CompletableFuture<Lease> acquireAsync() {
    return start(Limits.WAIT_FOR_EVER, this::required);
  }

  /** As {@link #acquireAsync()}, failing with {@link AcquireTimeoutException}. */
  public CompletableFuture<Lease> acquireAsync(Duration wait) {
    return start(waitMillis(wait), this::required);
  }

  /** As {@link #acquireAsync()}, but empty if the lock was not granted in time. */
  public CompletableFuture<Optional<Lease>> tryAcquireAsync(Duration wait) {
    return start(waitMillis(wait), lease -> lease);
  }

  /** This lock as a {@code java.util.concurrent} lock. */
  public ThreadLock asLock() {
    keep.requireNone();
    return new LockView(this, context.threadHolds());
  }

  /**
   * This lock as a {@code java.util.concurrent} lock for readers and writers.
   *
   * @throws IllegalStateException if it is shared or a semaphore already
   */
  public ThreadLock.ReadWrite asReadWriteLock() {
    if (terms.mode().lockMode() != LockMode.EXCLUSIVE) {
      throw new IllegalStateException(
          this + " already has a mode; start again from client.lock(name)");
    }
    keep.requireNone();
    return LockView.halves(this, context.threadHolds());
  }

  /** Distinguishes the holds of one thread by their mode. */
  String holdKey() {
    AcquireMode mode = terms.mode();
    String what = mode.lockMode().wireName() + " lock '" + name + "'";
    return mode.limit() == 0 ? what : what + " " + mode.permits() + " of " + mode.limit();
  }

  private Lease required(Optional<Lease> lease) {
    return lease.orElseThrow(() -> Failures.timeout(name));
  }

  /** Rounded up. More than a century means for ever. */
  static long waitMillis(Duration wait) {
    if (wait.isNegative()) {
      throw new IllegalArgumentException("wait must not be negative; it is " + wait);
    }
    if (wait.compareTo(FOR_EVER) >= 0) {
      return Limits.WAIT_FOR_EVER;
    }
    boolean fraction = wait.toNanosPart() % 1_000_000 != 0;
    return wait.toMillis() + (fraction ? 1 : 0);
  }

  private Competition<Lease> competition(long waitMillis) {
    keep.requireNone();
    return new Competition<>(
        context,
        new Wish(List.of(name), false, terms, waitMillis),
        leases -> leases.get(0),
        Lease::releaseUnheard);
  }

  private Optional<Lease> await(long waitMillis) throws InterruptedException {
    return competition(waitMillis).await();
  }

  private <R> CompletableFuture<R> start(
      long waitMillis, Function<Optional<Lease>, ? extends R> result) {
    return competition(waitMillis).start(result);
  }

  @Override
  public String toString() {
    return "DistributedLock["
        + name
        + ", "
        + terms.mode().lockMode().wireName()
        + (terms.cached() ? ", cached]" : "]");
  }
}
