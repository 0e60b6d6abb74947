package io.holdfast.chaos.workload;

import io.holdfast.chaos.driver.Answers.Call;
import io.holdfast.chaos.driver.CallKind;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockDriver.Hold;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.driver.OutcomeException;
import io.holdfast.chaos.history.LockMark;
import io.holdfast.chaos.history.OpenOperation;
import io.holdfast.chaos.history.Outcomes;
import io.holdfast.chaos.history.Value;
import io.holdfast.checker.history.History;
import io.holdfast.pages.Html;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One sequential client: does lock operations one after the other and records each. After an
 * unknown outcome it goes on as a new process, with a new owner.
 */
public final class Caller {
  /** The error of the release that is recorded after an acquire with an unknown outcome. */
  public static final String UNSEEN_RELEASE = "release not observed";

  /** The error of the release that stands for a client's report of a lost connection. */
  public static final String CONNECTION_LOST = "connection lost";

  /** The error of the release that stands for the death of a client with such a hold. */
  public static final String CLIENT_DIED = "client died";

  private static final String LOST_CLAIM = "lease already lost";
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final WorkloadContext context;
  private final LockDriver driver;
  private final boolean judgedByLeases;

  /** The locks of the late releases that are in flight. */
  private final List<String> releasing = new ArrayList<>();

  private long lateReleases;

  /** The end of the lease that was recorded last. */
  private long claimedUntilNanos;

  private long process;
  private long unknown;

  /** The holds that are tied to a connection, and whose end has not been recorded. */
  private final Set<Held> connected = new HashSet<>();

  private boolean isReading;

  public Caller(WorkloadContext context, LockDriver driver) {
    this(context, driver, context.has(Capability.LEASES));
  }

  /** Without leases, the model ends an exclusive hold only by a recorded release. */
  public Caller(WorkloadContext context, LockDriver driver, boolean judgedByLeases) {
    this.context = context;
    this.driver = driver;
    this.judgedByLeases = judgedByLeases;
    this.process = context.recorder().newProcess();
  }

  /**
   * A hold and its process.
   *
   * @param process which must release it
   * @param token as recorded
   */
  public record Held(Hold hold, long process, LockRequest wish, long token) {}

  public LockDriver driver() {
    return driver;
  }

  public long process() {
    return process;
  }

  /** Closes the clients of callers. */
  public static CompletableFuture<Void> closeAll(Stream<Caller> callers) {
    return CompletableFuture.allOf(
        callers.map(caller -> caller.driver.close()).toArray(CompletableFuture[]::new));
  }

  /** The owner name of this process; reads identify the process by it. */
  public String owner() {
    return "p" + process;
  }

  /** The number of operations so far with an unknown outcome. */
  public long unknown() {
    return unknown;
  }

  /** From now on earlier holds and waits belong to another process. */
  public void becomeAnother() {
    process = context.recorder().newProcess();
  }

  /** Acquires and records it; empty if it was refused, not granted or unknown. */
  public CompletableFuture<Optional<Held>> acquire(LockRequest wish) {
    return acquire(wish, wish);
  }

  /**
   * Records a request of any mode as exclusive, because only exclusive holds have a model with
   * leases. All recorded holds of its lock must exclude each other. Needs {@link
   * Capability#LEASES}.
   */
  CompletableFuture<Optional<Held>> acquireAsExclusive(LockRequest sent) {
    return acquire(LockRequest.exclusive(sent.lock(), sent.owner(), sent.timeout()), sent);
  }

  /**
   * Lets the library wait, but records a single try, whose refusal claims that the lock is held.
   *
   * @param isInDoubt asked at the refusal, which then claims nothing
   */
  CompletableFuture<Optional<Held>> acquireAsTry(LockRequest sent, BooleanSupplier isInDoubt) {
    return acquire(
        LockRequest.exclusive(sent.lock(), sent.owner(), Duration.ZERO), sent, isInDoubt);
  }

  private CompletableFuture<Optional<Held>> acquire(LockRequest wish, LockRequest sent) {
    return acquire(wish, sent, () -> sent.timeout().isZero() && mayQueue());
  }

  private CompletableFuture<Optional<Held>> acquire(
      LockRequest wish, LockRequest sent, BooleanSupplier isInDoubt) {
    boolean tokenless =
        lacksTokens(wish)
            || (sent.mode() == LockRequest.Mode.SEMAPHORE && wish.mode() != sent.mode());
    String function = wish.timeout().isZero() ? "tryAcquire" : "acquire";
    long asking = process;
    OpenOperation open =
        context
            .recorder()
            .invoke(asking, function, wish.lock(), asked(wish))
            .answeredBy(context.peerOf(driver.answers(), Call.ACQUIRE, wish.lock()));
    long invokedNanos = context.environment().nowNanos();
    context.leases().refusals().asked(wish.lock(), invokedNanos, wish.timeout().toNanos());
    boolean isReleasing = releasing.contains(wish.lock());
    return driver
        .acquire(sent, result -> markLateRelease(asking, wish.lock(), result))
        .handle(
            (hold, failure) -> {
              context.leases().refusals().answered(wish.lock());
              if (failure != null) {
                end(open, failure, wish);
                return Optional.empty();
              }
              if (hold.isEmpty()) {
                refused(open, wish, isReleasing || isInDoubt.getAsBoolean());
                return Optional.empty();
              }
              long token =
                  context.has(Capability.TOKENS) && !tokenless
                      ? hold.get().token()
                      : context.environment().nowNanos();
              if (tokenless && hold.get().remainingNanos() <= 0) {
                hold.get().abandon();
                end(open, new OutcomeException(false, "lease-lost", "granted too late"), wish);
                return Optional.empty();
              }
              Held held = new Held(hold.get(), asking, wish, token);
              open.ok(orNothing(granted(held, invokedNanos), wish));
              if (context.tiesToConnections()) {
                connected.add(held);
                held.hold().onLoss(loss -> recordLoss(held, loss));
              }
              return Optional.of(held);
            });
  }

  /**
   * The model of leases needs tokens. Without the service's, an instant at which the hold is
   * certain stands in: those of exclusive holds are in the order of their grants.
   */
  private boolean lacksTokens(LockRequest wish) {
    return wish.mode() == LockRequest.Mode.EXCLUSIVE
        && context.has(Capability.LEASES)
        && !context.has(Capability.TOKENS);
  }

  private void markLateRelease(long holder, String lock, CompletableFuture<Void> result) {
    String who = "process " + holder;
    lateReleases++;
    releasing.add(lock);
    LockMark.LATE_RELEASE.record(
        context.recorder(), lock, who + " called release after it had lost the lock");
    var unused =
        result.whenComplete(
            (done, failure) -> {
              releasing.remove(lock);
              String ending =
                  failure == null ? "returned" : "failed with " + Outcomes.failure(failure).error();
              LockMark.LATE_RELEASE_RESULT.record(
                  context.recorder(), lock, who + "'s late release " + ending);
            });
  }

  /** Pauses the client of this hold, and marks that in the history. */
  public void pause(Held held, long nanos) {
    String time = Html.seconds(nanos / NANOS_PER_MILLI);
    LockMark.PAUSED.record(
        context.recorder(),
        held.wish().lock(),
        "process " + held.process() + " was paused for " + time);
    driver.pause(nanos);
  }

  /** A library that waits may refuse a free lock because of its queue, or have no single try. */
  boolean mayQueue() {
    return CallScenes.kindsOf(context).contains(CallKind.WAIT);
  }

  /** A library may also refuse a lock that it is still releasing, which shows no other holder. */
  private static void refused(OpenOperation open, LockRequest wish, boolean mayBeFree) {
    if (wish.timeout().isZero() && !mayBeFree) {
      open.fail();
    } else {
      open.fail("NotInTime");
    }
  }

  private static @Nullable Map<String, Object> asked(LockRequest wish) {
    if (wish.cached()) {
      Map<String, Object> value =
          new TreeMap<>(Value.mode(wish.mode().name().toLowerCase(Locale.ROOT)));
      value.put("owner", processOf(wish.owner())); // The same for all threads of one cache.
      return value;
    }
    return switch (wish.mode()) {
      case EXCLUSIVE -> null;
      case SHARED -> Value.mode("shared");
      case SEMAPHORE -> Value.permits(wish.permits(), wish.limit());
    };
  }

  /**
   * The client is certain of the hold until some instant. The recorded lease is the time from the
   * request to that instant.
   */
  private Map<String, Object> granted(Held held, long invokedNanos) {
    LockRequest wish = held.wish();
    context.leases().refusals().held(wish.lock());
    Map<String, Object> value = new TreeMap<>(token(held));
    boolean timed = wish.mode() == LockRequest.Mode.EXCLUSIVE || wish.cached();
    if (timed && context.has(Capability.LEASES)) {
      value.put("ttl", certainMillis(held.hold(), invokedNanos));
    }
    return value;
  }

  private Map<String, Object> token(Held held) {
    return context.has(Capability.TOKENS) || lacksTokens(held.wish())
        ? Value.token(held.token())
        : Map.of();
  }

  /**
   * Never more than the client claims. A lease that is already lost claims nothing.
   *
   * @param sinceNanos read after the invocation was recorded
   */
  private long certainMillis(Hold hold, long sinceNanos) {
    long now = context.environment().nowNanos();
    long remainingNanos = hold.remainingNanos();
    context.leases().note(remainingNanos);
    if (remainingNanos > 0) {
      claimedUntilNanos = now + remainingNanos;
    }
    return remainingNanos <= 0 ? 0 : (now - sinceNanos + remainingNanos) / NANOS_PER_MILLI;
  }

  /**
   * If the client is certain of the hold, records for how long: no other client may get the lock
   * until then.
   *
   * @return whether it is certain
   */
  public boolean certify(Held held) {
    if (held.hold().remainingNanos() <= 0) {
      return false;
    }
    OpenOperation open =
        context.recorder().invoke(held.process(), "keepAlive", held.hold().lock(), token(held));
    long invokedNanos = context.environment().nowNanos();
    Map<String, Object> lease = granted(held, invokedNanos);
    if (held.hold().remainingNanos() <= 0) {
      open.info(LOST_CLAIM);
      return false;
    }
    open.ok(lease);
    return true;
  }

  /** Whether {@link #certify} recorded this operation, so that it was no request to the service. */
  public static boolean isClaim(History history, int id) {
    return history.operation(id).function().equals("keepAlive")
        && (history.outputTtlMillis(id) >= 0 || LOST_CLAIM.equals(history.error(id)));
  }

  /**
   * A lost hold is abandoned, and its client goes on as a new process. If the driver then sends a
   * release within the recorded lease, the model must know that the hold may end early.
   */
  public CompletableFuture<Void> giveBack(Held held) {
    if (held.hold().remainingNanos() > 0) {
      return release(held);
    }
    long earlier = lateReleases;
    held.hold().abandon();
    if (lateReleases > earlier && context.environment().nowNanos() < claimedUntilNanos) {
      context
          .recorder()
          .invoke(held.process(), "release", held.hold().lock(), given(held))
          .info("lease-lost");
    }
    becomeAnother();
    return CompletableFuture.completedFuture(null);
  }

  /**
   * The service may learn of it later, so it is a release with an unknown outcome. A process has
   * one call at a time: during a read, the release that follows ends the hold instead.
   */
  private void recordLoss(Held held, LockDriver.Loss loss) {
    if (!isReading && connected.remove(held)) {
      context
          .recorder()
          .invoke(held.process(), "release", held.hold().lock(), given(held))
          .info(loss == LockDriver.Loss.NOTICED ? CONNECTION_LOST : CLIENT_DIED);
      unknown++;
      becomeAnother();
    }
  }

  /** Whether this hold is tied to a connection, and has been neither lost nor released. */
  public boolean isConnected(Held held) {
    return connected.contains(held);
  }

  /** Releases and records it. Never fails. */
  public CompletableFuture<Void> release(Held held) {
    if (context.tiesToConnections() && !connected.remove(held)) {
      held.hold().abandon();
      return CompletableFuture.completedFuture(null);
    }
    OpenOperation open =
        context
            .recorder()
            .invoke(held.process(), "release", held.hold().lock(), given(held))
            .answeredBy(context.peerOf(driver.answers(), Call.RELEASE, held.hold().lock()));
    return held.hold()
        .release()
        .handle(
            (done, failure) -> {
              if (failure == null) {
                open.ok(null);
              } else {
                // A refused release proves that the hold is over, and so does the lease. A release
                // that goes on in the background may still take effect.
                unknown++;
                open.info(Outcomes.failure(failure));
                becomeAnother();
              }
              return null;
            });
  }

  /** A report would print the empty value of a plain lock's operation. */
  private static @Nullable Object orNothing(Map<String, Object> value, LockRequest wish) {
    return value.isEmpty() && wish.mode() == LockRequest.Mode.EXCLUSIVE ? null : value;
  }

  private @Nullable Object given(Held held) {
    LockRequest wish = held.wish();
    return wish.mode() == LockRequest.Mode.SEMAPHORE
        ? Value.permits(wish.permits(), wish.limit())
        : orNothing(token(held), wish);
  }

  /** Reads who holds the lock, and records it. Never fails. */
  public CompletableFuture<Void> read(String lock) {
    if (!context.canRead()) {
      return CompletableFuture.completedFuture(null);
    }
    OpenOperation open =
        context
            .recorder()
            .invoke(process, "read", lock, null)
            .answeredBy(context.peerOf(driver.answers(), Call.READ, lock));
    isReading = true;
    return driver
        .read(lock)
        .handle(
            (reading, failure) -> {
              isReading = false;
              if (failure != null) {
                // A read changes nothing, whatever its outcome.
                open.fail(Outcomes.failure(failure));
              } else if (reading.token() == 0 || reading.owner().isEmpty()) {
                open.ok(Value.token(reading.token()));
              } else {
                open.ok(Value.holder(reading.token(), processOf(reading.owner())));
              }
              return null;
            });
  }

  /** The client numbers holds under one label while another of them is not given back yet. */
  private static long processOf(String owner) {
    String label = owner.split(" #", 2)[0];
    return label.matches("p\\d{1,18}") ? Long.parseLong(label.substring(1)) : -1;
  }

  private void end(OpenOperation open, Throwable failure, LockRequest wish) {
    Outcomes.Failure told = Outcomes.failure(failure, context.environment()::isDefinite);
    open.failed(failure, context.environment()::isDefinite);
    if (told.definite()) {
      return;
    }
    unknown++;
    if (wish.mode() != LockRequest.Mode.EXCLUSIVE || !judgedByLeases) {
      // If it was granted, the client releases it at some time, or it ends with its session.
      // The lease of an exclusive hold covers that.
      Object value =
          wish.mode() == LockRequest.Mode.SEMAPHORE
              ? Value.permits(wish.permits(), wish.limit())
              : null;
      context.recorder().invoke(open.process(), "release", wish.lock(), value).info(UNSEEN_RELEASE);
    }
    becomeAnother();
  }
}
