package io.holdfast.spring;

import io.holdfast.client.AccessDeniedException;
import io.holdfast.client.LockInfo;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks whether anybody leads an election, since a follower is not told when the service goes down.
 * Calls in quick succession share an answer. Safe for use by many threads.
 */
final class LeaderLookup {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** Without the read permission, each question is a denial in the service's log. */
  private static final Duration PAUSE_IF_DENIED = Duration.ofSeconds(10);

  private final Supplier<CompletableFuture<LockInfo>> read;
  private @Nullable CompletableFuture<Optional<String>> latest;
  private long askedNanos;
  private volatile boolean denied;

  LeaderLookup(Supplier<CompletableFuture<LockInfo>> read) {
    this.read = read;
  }

  /** Why no leader is known; empty if there is one, or if the service is up but does not say. */
  synchronized CompletableFuture<Optional<String>> doubt() {
    long now = System.nanoTime();
    if (latest == null || now - askedNanos >= (denied ? PAUSE_IF_DENIED : PAUSE).toNanos()) {
      askedNanos = now;
      latest =
          CompletableFuture.completedFuture(read)
              .thenCompose(Supplier::get)
              .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
              .handle(this::doubt);
    }
    return latest;
  }

  private Optional<String> doubt(LockInfo lock, @Nullable Throwable failure) {
    denied = failure != null && Hold.cause(failure) instanceof AccessDeniedException;
    if (failure == null) {
      return lock.holders().stream().allMatch(LockInfo.Holder::kept)
          ? Optional.of("nobody holds its lock")
          : Optional.empty();
    }
    return denied
        ? Optional.empty()
        : Optional.of("the service is unavailable (" + Hold.cause(failure) + ")");
  }
}
