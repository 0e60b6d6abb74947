package io.holdfast.client;

import io.holdfast.api.Limits;
import io.holdfast.client.internal.acquiring.Acquisition.Wish;
import io.holdfast.client.internal.session.HoldTerms;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Several exclusive locks that are acquired together, all or nothing. While the request waits it
 * holds none of them and stands in all their queues. So two requests for the same locks in
 * different order cannot block each other. Safe for use by many threads.
 */
public final class LockSet {
  private final DistributedLock.Context context;
  private final List<String> names;
  private final HoldTerms terms;
  private final Keep keep;

  LockSet(DistributedLock.Context context, Collection<String> names) {
    Set<String> distinct = new LinkedHashSet<>();
    names.forEach(name -> distinct.add(DistributedLock.requireName(name)));
    if (distinct.isEmpty() || distinct.size() > Limits.LOCKS_PER_ACQUIRE_MAX) {
      throw new IllegalArgumentException(
          "1 to "
              + Limits.LOCKS_PER_ACQUIRE_MAX
              + " locks can be acquired at once, not "
              + distinct.size());
    }
    this.context = context;
    this.names = List.copyOf(distinct);
    this.terms = HoldTerms.EXCLUSIVE;
    this.keep = Keep.NONE;
  }

  private LockSet(LockSet other, HoldTerms terms, Keep keep) {
    this.context = other.context;
    this.names = other.names;
    this.terms = terms;
    this.keep = keep;
  }

  /** The same locks with a name for their holder; see {@link DistributedLock#owner}. */
  public LockSet owner(String ownerName) {
    return new LockSet(this, terms.by(DistributedLock.requireOwner(ownerName)), keep);
  }

  /** The same locks with a longest hold; see {@link DistributedLock#maxHold}. */
  public LockSet maxHold(Duration time) {
    long millis = Durations.millis("maxHold", time, 1, Limits.HOLD_MILLIS_MAX);
    return new LockSet(this, terms.forAtMost(millis), keep);
  }

  /** The same locks for another thread to release; see {@link DistributedLock#forAnotherThread}. */
  public LockSet forAnotherThread() {
    return new LockSet(this, terms.releasedBy(HoldTerms.Releaser.OTHER_THREAD), keep);
  }

  /** The same locks, which all stay taken after the work; see {@link DistributedLock#keepFor}. */
  public LockSet keepFor(Duration time) {
    return new LockSet(this, terms, keep.lasting(time));
  }

  /** The same locks, whose {@link #keepFor} also applies after work that failed. */
  public LockSet keepAfterFailure() {
    return new LockSet(this, terms, keep.alsoAfterFailure());
  }

  /** For the methods that run the work, and so apply {@link #keep} themselves. */
  private LockSet forWork() {
    return new LockSet(this, terms, Keep.NONE);
  }

  /** The locks' names, each once. */
  public List<String> names() {
    return names;
  }

  /**
   * Acquires all locks, runs the work, and releases them; see {@link DistributedLock#run}.
   *
   * @throws LeaseLostException if one of the leases was lost
   */
  public <E extends Exception> void run(Duration wait, LockedAction<? super LeaseGroup, E> work)
      throws E, InterruptedException {
    call(wait, LockedWork.function(work));
  }

  /** As {@link #run(Duration, LockedAction)}, and waits without a time limit. */
  public <E extends Exception> void run(LockedAction<? super LeaseGroup, E> work)
      throws E, InterruptedException {
    run(DistributedLock.FOR_EVER, work);
  }

  /**
   * As {@link #run}, but only if all locks are free; see {@link DistributedLock#runIfFree}.
   *
   * @return whether the work ran
   */
  public <E extends Exception> boolean runIfFree(LockedAction<? super LeaseGroup, E> work)
      throws E, InterruptedException {
    LockedFunction<? super LeaseGroup, Boolean, E> function = LockedWork.function(work);
    Optional<LeaseGroup> group = forWork().tryAcquire(Duration.ZERO);
    return group.isPresent()
        ? LockedWork.call(group.get(), group.get().leases(), keep, function)
        : LockedWork.skip(String.join("' or '", names));
  }

  /** As {@link #run}, with a result; see {@link DistributedLock#call}. */
  public <T extends @Nullable Object, E extends Exception> T call(
      Duration wait, LockedFunction<? super LeaseGroup, T, E> work) throws E, InterruptedException {
    Objects.requireNonNull(work, "work");
    LeaseGroup group = forWork().acquire(wait);
    return LockedWork.call(group, group.leases(), keep, work);
  }

  /** As {@link #call}, without blocking; see {@link DistributedLock#callAsync}. */
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Duration wait, Function<? super LeaseGroup, ? extends CompletionStage<T>> work) {
    Competition<LeaseGroup> competition = forWork().competition(DistributedLock.waitMillis(wait));
    return LockedWork.<LeaseGroup, T>callAsync(
        granted -> competition.start(this::required, granted), LeaseGroup::leases, keep, work);
  }

  /**
   * Waits for all locks without a time limit.
   *
   * @throws InterruptedException if interrupted; the wait is withdrawn
   * @throws HoldfastException if it is refused or the session is lost
   */
  public LeaseGroup acquire() throws InterruptedException {
    return required(competition(Limits.WAIT_FOR_EVER).await());
  }

  /**
   * Waits for all locks.
   *
   * @param wait how long
   * @throws AcquireTimeoutException if they were not granted in time; then none is held
   * @throws InterruptedException if interrupted; the wait is withdrawn
   * @throws HoldfastException if it is refused or the session is lost
   */
  public LeaseGroup acquire(Duration wait) throws InterruptedException {
    return required(competition(DistributedLock.waitMillis(wait)).await());
  }

  /**
   * Waits for all locks.
   *
   * @param wait how long; 0 takes them if all are free
   * @return empty if they were not granted in time
   */
  public Optional<LeaseGroup> tryAcquire(Duration wait) throws InterruptedException {
    return competition(DistributedLock.waitMillis(wait)).await();
  }

  /**
   * Waits for all locks without a time limit. Cancelling the future, or completing it in any other
   * way, withdraws the wait. If the locks were granted in the meantime, the client releases them.
   */
  public CompletableFuture<LeaseGroup> acquireAsync() {
    return competition(Limits.WAIT_FOR_EVER).start(this::required);
  }

  /** As {@link #acquireAsync()}, failing with {@link AcquireTimeoutException}. */
  public CompletableFuture<LeaseGroup> acquireAsync(Duration wait) {
    return competition(DistributedLock.waitMillis(wait)).start(this::required);
  }

  /** As {@link #acquireAsync()}, but empty if they were not granted in time. */
  public CompletableFuture<Optional<LeaseGroup>> tryAcquireAsync(Duration wait) {
    return competition(DistributedLock.waitMillis(wait)).start(found -> found);
  }

  private Competition<LeaseGroup> competition(long waitMillis) {
    keep.requireNone();
    return new Competition<>(
        context, new Wish(names, true, terms, waitMillis), this::group, LeaseGroup::releaseUnheard);
  }

  private LeaseGroup group(List<Lease> leases) {
    Map<String, Lease> byName = new HashMap<>();
    leases.forEach(lease -> byName.put(lease.lock(), lease));
    return new LeaseGroup(
        names.stream().flatMap(name -> Optional.ofNullable(byName.get(name)).stream()).toList());
  }

  private LeaseGroup required(Optional<LeaseGroup> found) {
    return found.orElseThrow(() -> Failures.timeout(String.join("', '", names)));
  }

  @Override
  public String toString() {
    return "LockSet" + names;
  }
}
