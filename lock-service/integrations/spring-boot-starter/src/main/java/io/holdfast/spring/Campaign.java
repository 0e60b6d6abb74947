package io.holdfast.spring;

import io.holdfast.client.Candidate;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Leadership;
import io.holdfast.client.Lease;
import io.holdfast.client.TermWork;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A candidate, and whether its outcome is known: it leads, or waits behind another one.
 *
 * <p>A candidate reports only a win. To learn of the other outcome, this tries the lock without
 * waiting. The try follows the candidate's request in the same session, so if it finds the lock
 * taken and the candidate has not won, another one leads. Safe for use by many threads.
 */
final class Campaign {
  private static final long PAUSE_MILLIS = 200;

  private final HoldfastClient client;
  private final String election;
  private volatile CompletableFuture<Boolean> decided = new CompletableFuture<>();
  private final AtomicBoolean asking = new AtomicBoolean();
  private volatile @Nullable Candidate candidate;
  private volatile @Nullable Throwable lastFailure;
  private volatile boolean overdue;

  Campaign(HoldfastClient client, String election) {
    this.client = client;
    this.election = election;
  }

  /**
   * @param elected gets each win; calls can use that win when it has returned
   */
  void lead(Function<Leadership, TermWork> elected) {
    candidate =
        client
            .election(election)
            .leadWith(
                won -> {
                  TermWork work = elected.apply(won);
                  decided.complete(true);
                  return work;
                });
  }

  /**
   * A term has ended. After this time the next outcome counts as known, whatever the service says.
   */
  void reopenFor(Duration time) {
    overdue = false;
    decided =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, time.toNanos(), TimeUnit.NANOSECONDS);
  }

  /**
   * Fails with an {@link IllegalStateException} if the outcome is not known in time. After one such
   * failure calls hardly wait, so that they leave a scheduler's thread to the other jobs.
   */
  CompletableFuture<Boolean> outcome(Duration limit) {
    if (decided.isDone()) {
      return decided;
    }
    CompletableFuture<Boolean> outcome =
        decided.copy().orTimeout(overdue ? PAUSE_MILLIS : limit.toMillis(), TimeUnit.MILLISECONDS);
    askUntil(outcome);
    return outcome.exceptionally(
        late -> {
          overdue = true;
          throw new IllegalStateException(
              "election '%s' is undecided after %d s, so the call can neither run nor be skipped"
                  .formatted(election, limit.toSeconds()),
              lastFailure);
        });
  }

  private void askUntil(CompletableFuture<Boolean> outcome) {
    if (outcome.isDone()) {
      return;
    }
    if (!hasWon() && asking.compareAndSet(false, true)) {
      CompletableFuture<?> unused =
          client
              .lock(election)
              .tryAcquireAsync(Duration.ZERO)
              .thenCompose(this::tried)
              .whenComplete(
                  (done, failure) -> {
                    if (failure != null) {
                      lastFailure = Hold.cause(failure);
                    }
                    asking.set(false);
                  });
    }
    CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
        .execute(() -> askUntil(outcome));
  }

  /** The next try waits for the release, or it would take this one for another leader. */
  private CompletableFuture<Void> tried(Optional<Lease> lease) {
    if (lease.isPresent()) { // The candidate is pausing after a failure.
      return lease.get().releaseAsync();
    }
    if (!hasWon()) {
      decided.complete(true);
    }
    return CompletableFuture.allOf();
  }

  private boolean hasWon() {
    Candidate own = candidate;
    return own != null && own.isLeader();
  }

  void close() {
    Candidate own = candidate;
    if (own != null) {
      own.closeOn(Runnable::run);
    }
    if (!decided
        .isDone()) { // Waiting calls go on elsewhere, so that they do not delay the shutdown.
      CompletableFuture<Boolean> unused = decided.completeAsync(() -> true);
    }
  }
}
