package io.holdfast.chaos.driver;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Runs a blocking client on a thread of its own. */
final class ThreadedDriver implements LockDriver {
  private final Callable<BlockingLockDriver> connector;
  private final ExecutorService thread;
  private volatile @Nullable BlockingLockDriver client;

  ThreadedDriver(String name, Callable<BlockingLockDriver> connector) {
    this.connector = connector;
    this.thread =
        Executors.newSingleThreadExecutor(
            work -> {
              Thread made = new Thread(work, "chaos-" + name);
              made.setDaemon(true);
              return made;
            });
  }

  @Override
  public CompletableFuture<Optional<Hold>> acquire(LockRequest request) {
    return acquire(request, result -> {});
  }

  @Override
  public CompletableFuture<Optional<Hold>> acquire(LockRequest request, LateRelease listener) {
    return submit(
        () ->
            connected()
                .acquire(request)
                .map(hold -> new ThreadedHold(request.lock(), hold, listener)));
  }

  @Override
  public CompletableFuture<Reading> read(String lock) {
    return submit(() -> connected().read(lock));
  }

  @Override
  public void pause(long nanos) {
    BlockingLockDriver current = client;
    if (current != null) {
      current.pause(Duration.ofNanos(nanos));
    }
  }

  @Override
  public void crash() {
    BlockingLockDriver current = client;
    if (current != null) {
      current.crash();
    }
    thread.shutdownNow();
  }

  /** A failure to close is no operation of the history, so it is not reported. */
  @Override
  public CompletableFuture<Void> close() {
    CompletableFuture<Boolean> closed =
        submit(
            () -> {
              BlockingLockDriver current = client;
              if (current != null) {
                current.close();
              }
              return true;
            });
    thread.shutdown();
    return closed.exceptionally(failure -> false).thenAccept(unused -> {});
  }

  private BlockingLockDriver connected() {
    BlockingLockDriver current = client;
    if (current == null) {
      try {
        current = connector.call();
      } catch (Exception e) {
        throw new OutcomeException(true, "NotConnected", e.toString());
      }
      client = current;
    }
    return current;
  }

  private <T> CompletableFuture<T> submit(Callable<T> call) {
    CompletableFuture<T> result = new CompletableFuture<>();
    try {
      thread.execute(
          () -> {
            try {
              result.complete(call.call());
            } catch (Exception | Error e) {
              result.completeExceptionally(e);
            }
          });
    } catch (RejectedExecutionException e) {
      result.completeExceptionally(new OutcomeException(true, "Closed", "the client is closed"));
    }
    return result;
  }

  private final class ThreadedHold implements Hold {
    private final String lock;
    private final BlockingLockDriver.Hold hold;
    private final LateRelease listener;

    ThreadedHold(String lock, BlockingLockDriver.Hold hold, LateRelease listener) {
      this.lock = lock;
      this.hold = hold;
      this.listener = listener;
    }

    @Override
    public String lock() {
      return lock;
    }

    @Override
    public long token() {
      return hold.token();
    }

    @Override
    public long remainingNanos() {
      return hold.remainingNanos();
    }

    @Override
    public boolean renews() {
      return hold.renews();
    }

    @Override
    public CompletableFuture<Void> release() {
      return submit(
              () -> {
                hold.release();
                return true;
              })
          .thenAccept(unused -> {});
    }

    @Override
    public void abandon() {
      listener.sent(release());
    }
  }
}
