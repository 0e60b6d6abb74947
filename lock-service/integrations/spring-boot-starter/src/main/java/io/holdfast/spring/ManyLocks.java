package io.holdfast.spring;

import io.holdfast.client.AcquireTimeoutException;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseGroup;
import io.holdfast.client.LockSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Acquires any number of locks, all or none, in as many multi-lock requests as they need.
 *
 * <p>Only the first request of an attempt, which holds nothing, waits for long. If a later one is
 * not granted, the call releases everything and starts again with that request, so it waits in the
 * queues of the busy locks and leaves the others free. A later request waits briefly if it follows
 * the first in the order of names, and otherwise not at all, so two such calls never wait for each
 * other. The requests name no waiter, so the service reports no deadlock through them.
 */
final class ManyLocks {
  /** The default of the peers' {@code limit.locks-per-request}. */
  static final int PER_REQUEST_MAX = 64;

  /** How long a request waits while earlier ones hold their locks. */
  private static final Duration HOLDING_WAIT_MAX = Duration.ofMillis(500);

  private final Function<String[], LockSet> locks;

  /** The names of each request, in the order of names. */
  private final List<String[]> requests = new ArrayList<>();

  private final Duration wait;
  private final long startNanos = System.nanoTime();
  private final CompletableFuture<List<Lease>> result = new CompletableFuture<>();

  /** The latest request, which a cancellation of the result withdraws. */
  private volatile CompletableFuture<?> pending = new CompletableFuture<>();

  private ManyLocks(Function<String[], LockSet> locks, String[] names, Duration wait) {
    this.locks = locks;
    this.wait = wait;
    String[] sorted = Arrays.stream(names).sorted().toArray(String[]::new);
    for (int from = 0; from < sorted.length; from += PER_REQUEST_MAX) {
      requests.add(
          Arrays.copyOfRange(sorted, from, Math.min(sorted.length, from + PER_REQUEST_MAX)));
    }
  }

  /**
   * Fails as {@link LockSet#acquireAsync(Duration)} does. Cancelling the future withdraws the
   * request, and releases what was granted.
   */
  static CompletableFuture<List<Lease>> acquireAsync(
      Function<String[], LockSet> locks, String[] names, Duration wait) {
    ManyLocks many = new ManyLocks(locks, names, wait);
    many.ask(0, 0, List.of());
    CompletableFuture<?> unused =
        many.result.whenComplete((leases, failure) -> many.pending.cancel(false));
    return many.result;
  }

  /** As {@link #acquireAsync}, and blocks. */
  static List<Lease> acquire(Function<String[], LockSet> locks, String[] names, Duration wait)
      throws InterruptedException {
    CompletableFuture<List<Lease>> request = acquireAsync(locks, names, wait);
    try {
      Hold.await(request);
    } catch (InterruptedException interrupted) {
      request.cancel(false);
      CompletableFuture<Void> unused = request.thenAccept(ManyLocks::release);
      throw interrupted;
    }
    return request.join();
  }

  /** Sends request {@code index} of the attempt that began with request {@code first}. */
  private void ask(int first, int index, List<Lease> held) {
    Duration limit = index < first ? Duration.ZERO : timeLeft();
    if (index > first && limit.compareTo(HOLDING_WAIT_MAX) > 0) {
      limit = HOLDING_WAIT_MAX;
    }
    CompletableFuture<LeaseGroup> request;
    try {
      request = locks.apply(requests.get(index)).acquireAsync(limit);
    } catch (RuntimeException refused) {
      release(held);
      result.completeExceptionally(refused);
      return;
    }
    pending = request;
    if (result.isDone()) {
      request.cancel(false);
    }
    CompletableFuture<?> unused =
        request.whenComplete(
            (group, failure) -> {
              if (failure == null) {
                granted(
                    first, index, Stream.concat(held.stream(), group.leases().stream()).toList());
                return;
              }
              release(held);
              boolean isBusy = Hold.cause(failure) instanceof AcquireTimeoutException;
              if (isBusy && index != first && !timeLeft().isZero()) {
                ask(index, index, List.of());
              } else {
                result.completeExceptionally(Hold.cause(failure));
              }
            });
  }

  private Duration timeLeft() {
    Duration left = wait.minusNanos(System.nanoTime() - startNanos);
    return left.isNegative() ? Duration.ZERO : left;
  }

  private void granted(int first, int index, List<Lease> held) {
    int next = (index + 1) % requests.size();
    if (next != first) {
      ask(first, next, held);
    } else if (!result.complete(held)) {
      release(held);
    }
  }

  private static void release(List<Lease> leases) {
    for (Lease lease : leases) {
      CompletableFuture<Void> unused = lease.releaseAsync();
    }
  }
}
