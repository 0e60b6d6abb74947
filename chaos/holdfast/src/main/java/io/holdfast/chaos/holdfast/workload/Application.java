package io.holdfast.chaos.holdfast.workload;

import io.holdfast.chaos.driver.Answers.Call;
import io.holdfast.chaos.history.OpenOperation;
import io.holdfast.chaos.history.Value;
import io.holdfast.chaos.workload.Loops;
import io.holdfast.chaos.workload.WorkloadContext;
import io.holdfast.client.Candidate;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * One process that uses the client as applications do: it reuses names, cancels futures, and throws
 * in callbacks. A random source draws its next step, and {@link Beliefs} checks what must hold
 * meanwhile.
 */
final class Application implements Beliefs.Program {
  /** Permits of the semaphore, which are taken one by one. */
  static final int PERMITS = 2;

  private static final List<String> NAMES = List.of("billing", "reports");
  private static final List<String> EXCLUSIVE = List.of("orders", "stock");
  private static final String POOL = "pool";
  private static final String BOOK = "book";
  private static final String OFFICE = "office";
  private static final String DESK = "desk";
  private static final Duration QUICK = Duration.ofSeconds(1);
  private static final long WAIT_MILLIS_MAX = 400;
  private static final long HOLD_MILLIS_MAX = 60;

  /** A grant reaches the client about this long after the release that caused it. */
  private static final long GRANT_MILLIS_MAX = 10;

  private static final long NANOS_PER_MILLI = 1_000_000;

  private final WorkloadContext context;
  private final Beliefs beliefs;
  private final Loops loops;
  private final String name;
  private final TestClient client;
  private final Runnable successor;
  private final CompletableFuture<Void> death = new CompletableFuture<>();
  private long runsSinceNanos;

  /** Thrown by callbacks on purpose. */
  private static final class Deliberate extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /**
   * @param successor starts another process, once this one closes its client or dies
   */
  Application(
      WorkloadContext context, Beliefs beliefs, Loops loops, String name, Runnable successor) {
    this.context = context;
    this.beliefs = beliefs;
    this.loops = loops;
    this.name = name;
    this.successor = successor;
    this.client = HoldfastEnvironment.newClient(context, name);
  }

  /** Every lock that applications use. */
  static List<String> locks(String prefix) {
    return List.of(
        prefix + EXCLUSIVE.get(0),
        prefix + EXCLUSIVE.get(1),
        prefix + BOOK,
        prefix + OFFICE,
        prefix + DESK);
  }

  private RandomGenerator random() {
    return context.environment().random();
  }

  @Override
  public boolean isAlive() {
    return !death.isDone();
  }

  @Override
  public long runsSinceNanos() {
    return runsSinceNanos;
  }

  boolean isPaused() {
    return context.environment().nowNanos() < runsSinceNanos;
  }

  CompletableFuture<Void> close() {
    return client.close();
  }

  /** Does something with locks that an application may do. */
  CompletableFuture<Void> errand() {
    CompletableFuture<?> errand =
        switch (random().nextInt(18)) {
          case 0, 1 -> cancelAndAskAgain();
          case 2 -> giveUpByException();
          case 3 -> releaseInCallback();
          case 4 -> throwInCallback();
          case 5 -> acquireInCallback();
          case 6 -> takeSeveral();
          case 7 -> releaseTwice();
          case 8 -> share();
          case 9 -> takeAPermit();
          case 10 -> standStill();
          case 11 -> closeInTheMiddle();
          case 12 -> die();
          case 13 -> holdForAtMost();
          case 14 -> keepBehind();
          case 15 -> standForElection();
          case 16 -> ask(exclusive().sessionTtl(QUICK), waitTime()).thenCompose(this::use);
          default -> ask(exclusive(), waitTime()).thenCompose(this::use);
        };
    return judged(errand);
  }

  private CompletableFuture<Void> judged(CompletableFuture<?> errand) {
    return errand
        .handle(
            (done, failure) -> {
              if (failure != null && !isOrdinary(failure)) {
                beliefs.violated(this + " met " + failure);
              }
              return null;
            })
        .applyToEither(death, over -> null);
  }

  /** Exceptions that an application must expect, or that it caused itself. */
  private static boolean isOrdinary(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause instanceof HoldfastException
        || cause instanceof CancellationException
        || cause instanceof TimeoutException
        || cause instanceof Deliberate;
  }

  private String owner() {
    return NAMES.get(random().nextInt(NAMES.size()));
  }

  private DistributedLock exclusive() {
    String lock = EXCLUSIVE.get(random().nextInt(EXCLUSIVE.size()));
    return client.api().lock(context.prefix() + lock).owner(owner());
  }

  private Duration waitTime() {
    return Duration.ofMillis(random().nextLong(WAIT_MILLIS_MAX));
  }

  private CompletableFuture<Void> pause(long millisMax) {
    return loops.pause(random().nextLong(millisMax * NANOS_PER_MILLI));
  }

  /** Waits for a lock and records the result. */
  private CompletableFuture<Optional<Lease>> ask(DistributedLock lock, Duration wait) {
    long process = context.recorder().newProcess();
    OpenOperation open =
        context
            .recorder()
            .invoke(process, "acquire", lock.name(), null)
            .answeredBy(context.peerOf(client.answers(), Call.ACQUIRE, lock.name()));
    return beliefs
        .ends(this, "a wait of " + wait.toMillis() + " ms", wait, lock.tryAcquireAsync(wait))
        .whenComplete(
            (lease, failure) -> {
              if (failure != null) {
                open.failed(failure, JavaLocks::isDefinite);
              } else if (lease.isEmpty()) {
                open.fail("NotInTime");
              } else {
                open.ok(Value.token(lease.get().token()));
                beliefs.relies(this, lease.get());
              }
            });
  }

  private CompletableFuture<Void> use(Optional<Lease> lease) {
    return Loops.ifPresent(
        lease, held -> pause(HOLD_MILLIS_MAX).thenCompose(over -> release(held)));
  }

  private CompletableFuture<Void> release(Lease lease) {
    beliefs.drops(lease);
    return beliefs
        .ends(this, "a release", context.load().requestTimeout(), lease.releaseAsync())
        .whenComplete((done, failure) -> isOver(lease));
  }

  private void isOver(Lease lease) {
    if (lease.isValid()) {
      beliefs.violated(lease + " was released but reports that it is valid");
    }
  }

  /** Stops waiting. If the lock was granted before that, the application releases it. */
  private static CompletableFuture<Void> abandon(
      CompletableFuture<Lease> asked, Function<CompletableFuture<Lease>, Boolean> stop) {
    return stop.apply(asked)
        ? CompletableFuture.completedFuture(null)
        : asked.thenCompose(Lease::releaseAsync);
  }

  private CompletableFuture<Void> cancelAndAskAgain() {
    DistributedLock lock = exclusive();
    CompletableFuture<Lease> first = lock.acquireAsync();
    return pause(1 + random().nextLong(WAIT_MILLIS_MAX))
        .thenCompose(
            over -> {
              CompletableFuture<Void> given =
                  abandon(first, it -> it.cancel(random().nextBoolean()));
              return ask(lock, waitTime()).thenCompose(this::use).thenCompose(done -> given);
            });
  }

  private CompletableFuture<Void> giveUpByException() {
    DistributedLock lock = exclusive();
    CompletableFuture<Lease> first = lock.acquireAsync();
    return pause(WAIT_MILLIS_MAX)
        .thenCompose(
            over -> abandon(first, it -> it.completeExceptionally(new TimeoutException("my own"))))
        .thenCompose(done -> ask(lock, waitTime()))
        .thenCompose(this::use);
  }

  /**
   * Stops waiting as the lock becomes free, so that the grant may cross the withdrawal. A hold that
   * the client then forgets lasts as long as its session.
   */
  CompletableFuture<Void> giveUpAsGranted() {
    DistributedLock desk = client.api().lock(context.prefix() + DESK);
    return judged(
        ask(desk.owner(NAMES.get(0)), waitTime())
            .thenCompose(
                lease ->
                    Loops.ifPresent(
                        lease,
                        held -> giveUpAsReleased(held, desk.owner(NAMES.get(1)).acquireAsync()))));
  }

  private CompletableFuture<Void> giveUpAsReleased(Lease lease, CompletableFuture<Lease> next) {
    return pause(2 * HOLD_MILLIS_MAX)
        .thenCompose(
            over -> {
              CompletableFuture<Void> released = release(lease);
              return pause(GRANT_MILLIS_MAX)
                  .thenCompose(granted -> abandon(next, it -> it.cancel(false)))
                  .thenCompose(done -> released);
            });
  }

  private CompletableFuture<Void> releaseInCallback() {
    return ask(exclusive(), waitTime()).thenCompose(lease -> Loops.ifPresent(lease, this::release));
  }

  private CompletableFuture<Void> throwInCallback() {
    CompletableFuture<Optional<Lease>> asked = ask(exclusive(), waitTime());
    CompletableFuture<Void> unused =
        asked.thenAccept(
            lease -> {
              throw new Deliberate();
            });
    return asked.thenCompose(this::use);
  }

  private CompletableFuture<Void> acquireInCallback() {
    DistributedLock inner = exclusive();
    return ask(exclusive(), waitTime())
        .thenCompose(
            outer -> ask(inner, waitTime()).thenCompose(this::use).handle((done, failure) -> outer))
        .thenCompose(this::use);
  }

  private CompletableFuture<Void> takeSeveral() {
    Duration wait = waitTime();
    String[] names = EXCLUSIVE.stream().map(lock -> context.prefix() + lock).toArray(String[]::new);
    CompletableFuture<Optional<LeaseGroup>> asked = client.api().locks(names).tryAcquireAsync(wait);
    return beliefs
        .ends(this, "a wait for several locks", wait, asked)
        .thenCompose(found -> Loops.ifPresent(found, this::useAll));
  }

  private CompletableFuture<Void> useAll(LeaseGroup group) {
    group.leases().forEach(lease -> beliefs.relies(this, lease));
    return pause(HOLD_MILLIS_MAX)
        .thenCompose(over -> release(group.leases().get(0)))
        .handle((done, failure) -> null)
        .thenCompose(
            done -> {
              group.leases().forEach(beliefs::drops);
              return group
                  .releaseAsync()
                  .whenComplete((all, failure) -> group.leases().forEach(this::isOver));
            });
  }

  private CompletableFuture<Void> releaseTwice() {
    return ask(exclusive(), waitTime())
        .thenCompose(lease -> Loops.ifPresent(lease, this::releaseTwice));
  }

  private CompletableFuture<Void> releaseTwice(Lease lease) {
    CompletableFuture<Void> first = release(lease);
    CompletableFuture<Void> unused = lease.publishAsync("too late");
    return CompletableFuture.allOf(first, release(lease));
  }

  private CompletableFuture<Void> share() {
    DistributedLock book = client.api().lock(context.prefix() + BOOK).owner(owner());
    return ask(random().nextInt(3) == 0 ? book : book.shared(), waitTime()).thenCompose(this::use);
  }

  private CompletableFuture<Void> takeAPermit() {
    DistributedLock pool = client.api().lock(context.prefix() + POOL).semaphore(PERMITS);
    return ask(pool.owner(owner()), waitTime()).thenCompose(this::use);
  }

  /** It goes on using the lock after that time. */
  private CompletableFuture<Void> holdForAtMost() {
    Duration most = Duration.ofMillis(1 + random().nextLong(HOLD_MILLIS_MAX));
    return ask(exclusive().maxHold(most), waitTime())
        .thenCompose(lease -> pause(2 * HOLD_MILLIS_MAX).thenCompose(over -> use(lease)));
  }

  private CompletableFuture<Void> keepBehind() {
    return ask(exclusive(), waitTime())
        .thenCompose(lease -> Loops.ifPresent(lease, this::keepBehind));
  }

  private CompletableFuture<Void> keepBehind(Lease lease) {
    Duration keepFor = waitTime();
    long untilNanos = context.environment().nowNanos() + keepFor.toNanos();
    beliefs.drops(lease);
    return lease
        .releaseAsync(keepFor)
        .thenAccept(done -> beliefs.keeps(lease, untilNanos))
        // The lock is still held if an older peer cannot keep it.
        .exceptionallyCompose(refused -> lease.releaseAsync());
  }

  /** Leads each time it is elected, until it withdraws. */
  private CompletableFuture<Void> standForElection() {
    List<Lease> terms = new ArrayList<>();
    CompletableFuture<Void> over = pause(2 * WAIT_MILLIS_MAX);
    Candidate candidate =
        client
            .api()
            .election(context.prefix() + OFFICE)
            .stand(
                elected -> {
                  if (!over.isDone()) {
                    terms.add(elected.lease());
                    beliefs.relies(this, elected.lease());
                  }
                });
    return over.thenRun(
        () -> {
          terms.forEach(beliefs::drops);
          candidate.closeOn(Runnable::run);
        });
  }

  /** For longer than the session lives, so all its locks are lost. */
  private CompletableFuture<Void> standStill() {
    return ask(exclusive(), waitTime())
        .thenCompose(
            lease -> {
              long nanos = random().nextLong(2 * context.load().sessionTtl().toNanos());
              client.pause(nanos);
              runsSinceNanos = Math.max(runsSinceNanos, context.environment().nowNanos() + nanos);
              return loops
                  .pause(nanos + NANOS_PER_MILLI)
                  .thenCompose(over -> hearOfLoss(lease))
                  .thenCompose(heard -> use(lease));
            });
  }

  /** Keeps a lost lease until the application must have been told about the loss. */
  private CompletableFuture<Void> hearOfLoss(Optional<Lease> lease) {
    return lease.isEmpty() || lease.get().isValid()
        ? CompletableFuture.completedFuture(null)
        : loops.pause(beliefs.lossToldNanos());
  }

  /**
   * Closes it twice, as a finally block and a shutdown hook do, while it holds a lock and waits for
   * one.
   */
  private CompletableFuture<Void> closeInTheMiddle() {
    return ask(exclusive(), waitTime())
        .thenCompose(
            lease -> {
              CompletableFuture<Lease> waiting = exclusive().acquireAsync();
              lease.ifPresent(beliefs::drops);
              Duration time = context.load().requestTimeout();
              CompletableFuture<Void> closed =
                  CompletableFuture.allOf(
                      beliefs.ends(this, "close()", time, client.close()),
                      beliefs.ends(this, "a second close()", time, client.close()),
                      beliefs
                          .ends(this, "a wait of a closed client", time, waiting)
                          .handle((granted, failure) -> null));
              successor.run();
              return closed;
            });
  }

  /** Gets a lock and dies with it, as by kill -9. */
  CompletableFuture<Void> die() {
    return ask(exclusive(), waitTime())
        .thenAccept(
            lease -> {
              beliefs.died(this);
              client.crash();
              death.complete(null);
              successor.run();
            });
  }

  /** After everything was released, all permits of the semaphore must be free. */
  CompletableFuture<Void> takeAllPermits(Duration patience) {
    return takeAllPermits(context.environment().nowNanos() + patience.toNanos());
  }

  private CompletableFuture<Void> takeAllPermits(long endNanos) {
    Duration left = Duration.ofNanos(endNanos - context.environment().nowNanos());
    if (left.isNegative() || left.isZero()) {
      beliefs.violated("permits are held that no application owns");
      return CompletableFuture.completedFuture(null);
    }
    DistributedLock all = client.api().lock(context.prefix() + POOL).semaphore(PERMITS, PERMITS);
    return ask(all, left)
        .handle((lease, failure) -> failure == null ? lease : Optional.<Lease>empty())
        .thenCompose(
            lease ->
                lease.isEmpty()
                    ? pause(WAIT_MILLIS_MAX).thenCompose(over -> takeAllPermits(endNanos))
                    : use(lease));
  }

  @Override
  public String toString() {
    return name;
  }
}
