package io.holdfast.chaos.hold;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.chaos.driver.Answers;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.driver.PortableSession;
import io.holdfast.chaos.history.OpenOperation;
import io.holdfast.chaos.history.Outcomes;
import io.holdfast.chaos.history.Value;
import io.holdfast.chaos.workload.Caller;
import io.holdfast.chaos.workload.Caller.Held;
import io.holdfast.chaos.workload.WorkloadContext;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A holder or a rival. It must not acquire while it holds a lock: some drivers give up their whole
 * session after a failed acquire.
 */
final class Contender {
  /** How a request for a lock ended. */
  enum Answer {
    GRANTED,
    REFUSED,
    NONE
  }

  /** The wait of a request that the service should refuse. */
  static final Duration BRIEF_WAIT = Duration.ofMillis(200);

  private final WorkloadContext context;
  private final Caller caller;
  private final HoldKind kind;
  private final Runnable beforeAnswer;
  private boolean refused;
  private boolean declined;
  private boolean hasRead;
  private long readToken;
  private long answerNanos;

  /**
   * @param beforeAnswer runs before the end of each acquire is recorded
   */
  Contender(WorkloadContext context, HoldKind kind, LockDriver driver, Runnable beforeAnswer) {
    this(context, kind, driver, beforeAnswer, Optional.empty());
  }

  /** One that stays at this peer. The history names it, even if the driver does not. */
  static Contender pinned(WorkloadContext context, LockDriver driver, int peer) {
    String endpoint = context.environment().endpoints().get(peer - 1);
    return new Contender(context, HoldKind.EXCLUSIVE, driver, () -> {}, Optional.of(endpoint));
  }

  private Contender(
      WorkloadContext context,
      HoldKind kind,
      LockDriver driver,
      Runnable beforeAnswer,
      Optional<String> endpoint) {
    this.context = context;
    this.kind = kind;
    this.beforeAnswer = beforeAnswer;
    boolean leased = kind == HoldKind.EXCLUSIVE && context.has(Capability.LEASES);
    this.caller = new Caller(context, new Observed(driver, endpoint), leased);
  }

  /** Acquires as the holder does. */
  CompletableFuture<Optional<Held>> hold(String lock, Duration wait) {
    return caller.acquire(kind.request(true, lock, caller.owner(), wait));
  }

  /** Acquires as a rival does. */
  CompletableFuture<Optional<Held>> acquire(String lock, Duration wait) {
    return caller.acquire(kind.request(false, lock, caller.owner(), wait));
  }

  /** Asks for a lock, and releases it at once if it is granted. */
  CompletableFuture<Answer> ask(String lock, Duration wait) {
    return acquire(lock, wait)
        .thenCompose(
            held ->
                held.isPresent()
                    ? release(held.get()).thenApply(done -> Answer.GRANTED)
                    : completedFuture(refused ? Answer.REFUSED : Answer.NONE));
  }

  /**
   * Tries once. A driver that cannot tell a held lock from other refusals must fail a try, but may
   * report a wait as busy, so a wait follows a try that definitely failed.
   */
  CompletableFuture<Answer> contend(String lock) {
    return ask(lock, Duration.ZERO)
        .thenCompose(
            it -> it == Answer.NONE && declined ? ask(lock, BRIEF_WAIT) : completedFuture(it));
  }

  /** When its last acquire ended. */
  long answerNanos() {
    return answerNanos;
  }

  CompletableFuture<Void> read(String lock) {
    return caller.read(lock);
  }

  /**
   * Reads a lock, or tries for it if the service has no reads.
   *
   * @return whether the service answered
   */
  CompletableFuture<Boolean> look(String lock) {
    return context.canRead()
        ? read(lock).thenApply(done -> hasRead)
        : contend(lock).thenApply(it -> it != Answer.NONE);
  }

  /** Whether its last read showed this hold. */
  boolean hasSeen(Held held) {
    return readToken != 0 && readToken == held.hold().token();
  }

  /** Ends the session of a hold at one peer. If that is confirmed, renews it at another. */
  CompletableFuture<Void> endAndRenew(
      Held held, PortableSession session, int endPeer, int renewPeer) {
    return recorded(held, "release", endPeer, session::endAt)
        .thenCompose(
            isEnded ->
                isEnded
                    ? recorded(held, "keepAlive", renewPeer, session::renewAt)
                    : completedFuture(false))
        .thenRun(() -> {});
  }

  /** Returns whether the peer confirmed the request. */
  private CompletableFuture<Boolean> recorded(
      Held held, String function, int peer, Function<String, CompletableFuture<Void>> request) {
    OpenOperation open =
        context
            .recorder()
            .invoke(held.process(), function, held.hold().lock(), Value.token(held.token()))
            .answeredBy(() -> Optional.of(peer));
    return request
        .apply(context.environment().endpoints().get(peer - 1))
        .handle(
            (done, failure) -> {
              if (failure == null) {
                open.ok(null);
              } else {
                open.failed(failure, context.environment()::isDefinite);
              }
              return failure == null;
            });
  }

  boolean isConnected(Held held) {
    return caller.isConnected(held);
  }

  /** Records for how long the hold is certain, and returns whether it is. */
  boolean certify(Held held) {
    return caller.certify(held);
  }

  /**
   * A driver may end a hold that is no longer certain before the time that it claimed earlier, so
   * that is recorded too, as a release with an unknown outcome.
   */
  CompletableFuture<Void> release(Held held) {
    if (held.hold().remainingNanos() > 0) {
      return caller.release(held);
    }
    LockRequest wish = held.wish();
    Object value = kind == HoldKind.PERMITS ? Value.permits(wish.permits(), wish.limit()) : null;
    context.recorder().invoke(held.process(), "release", wish.lock(), value).info("lease-lost");
    held.hold().abandon();
    caller.becomeAnother();
    return completedFuture(null);
  }

  CompletableFuture<Void> close() {
    return caller.driver().close().exceptionally(failure -> null);
  }

  /** Notes whether the service refused the last acquire, which a caller does not report. */
  private final class Observed implements LockDriver {
    private final LockDriver driver;
    private final Optional<String> endpoint;
    private final Answers answers;

    Observed(LockDriver driver, Optional<String> endpoint) {
      this.driver = driver;
      this.endpoint = endpoint;
      this.answers = driver.answers();
    }

    private void noteAnswer(Answers.Call call, String lock, @Nullable Throwable thrown) {
      endpoint.filter(it -> thrown == null).ifPresent(it -> answers.note(call, lock, it));
    }

    @Override
    public CompletableFuture<Optional<Hold>> acquire(LockRequest request) {
      return acquire(request, result -> {});
    }

    @Override
    public CompletableFuture<Optional<Hold>> acquire(LockRequest request, LateRelease listener) {
      return driver
          .acquire(request, listener)
          .whenComplete(
              (hold, thrown) -> {
                answerNanos = context.environment().nowNanos();
                declined = thrown != null && failure(thrown).definite();
                refused =
                    thrown == null
                        ? hold.isEmpty()
                        : declined && HoldEvidence.isRefusal(failure(thrown).error());
                noteAnswer(Answers.Call.ACQUIRE, request.lock(), thrown);
                beforeAnswer.run();
              });
    }

    private Outcomes.Failure failure(Throwable thrown) {
      return Outcomes.failure(thrown, context.environment()::isDefinite);
    }

    @Override
    public CompletableFuture<Reading> read(String lock) {
      return driver
          .read(lock)
          .whenComplete(
              (reading, thrown) -> {
                hasRead = thrown == null;
                readToken = hasRead ? reading.token() : 0;
                noteAnswer(Answers.Call.READ, lock, thrown);
              });
    }

    @Override
    public Answers answers() {
      return answers;
    }

    @Override
    public CompletableFuture<Void> close() {
      return driver.close();
    }
  }
}
