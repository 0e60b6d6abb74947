package io.holdfast.experiments;

import io.holdfast.client.DistributedLock;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LockSet;
import io.holdfast.client.ThreadLock;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The rows of the plain Java client. */
final class JavaLocking {
  private JavaLocking() {}

  private static DistributedLock lock(HoldfastClient client, String name, Locking.Terms terms) {
    DistributedLock lock = client.lock(name);
    return terms.way() == Locking.Way.EXPIRE ? lock.maxHold(terms.timeOf(terms.way())) : lock;
  }

  private static LockSet locks(HoldfastClient client, List<String> names, Locking.Terms terms) {
    LockSet locks = client.locks(names.toArray(String[]::new));
    return terms.way() == Locking.Way.EXPIRE ? locks.maxHold(terms.timeOf(terms.way())) : locks;
  }

  record Blocking(HoldfastClient client) implements Locking {
    @Override
    public void under(List<String> names, Terms terms, Callable<?> work) throws Exception {
      if (names.size() > 1) {
        locks(client, names, terms).run(terms.timeOf(Way.LIMIT), leases -> work.call());
      } else {
        lock(client, names.get(0), terms).run(terms.timeOf(Way.LIMIT), lease -> work.call());
      }
    }
  }

  /** Another thread cancels the future or times it out, and nobody waits for a release. */
  record Futures(HoldfastClient client) implements Locking {
    @Override
    public boolean isInterruptible() {
      return false;
    }

    @Override
    public void under(List<String> names, Terms terms, Callable<?> work) throws Exception {
      if (names.size() > 1) {
        try (AutoCloseable unused = await(locks(client, names, terms).acquireAsync(), terms)) {
          work.call();
        }
        return;
      }
      String waiter = Thread.currentThread().getName();
      Lease lease = await(lock(client, names.get(0), terms).waiter(waiter).acquireAsync(), terms);
      try {
        work.call();
      } finally {
        CompletableFuture<Void> unused = lease.releaseAsync();
      }
    }

    @Override
    public void scoped(String name, Callable<?> work) throws Exception {
      Runnable task = new FutureTask<>(work);
      client.lock(name).callAsync(LONG, lease -> CompletableFuture.runAsync(task)).get();
    }

    private static <T> T await(CompletableFuture<T> future, Terms terms) throws Exception {
      long nanos = terms.time().toNanos();
      if (terms.way() == Way.CANCEL) {
        CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, Runnable::run)
            .execute(() -> future.cancel(true));
      }
      try {
        return (terms.way() == Way.LIMIT ? future.orTimeout(nanos, TimeUnit.NANOSECONDS) : future)
            .get();
      } catch (ExecutionException failed) {
        throw failed.getCause() instanceof Exception cause ? cause : failed;
      }
    }
  }

  /** A {@code Lock} has no multi-lock, so it takes the first of the names. */
  record AsLock(HoldfastClient client) implements Locking {
    @Override
    public void under(List<String> names, Terms terms, Callable<?> work) throws Exception {
      ThreadLock lock = lock(client, names.get(0), terms).asLock();
      if (terms.way() != Way.LIMIT) {
        lock.lockInterruptibly();
      } else if (!lock.tryLock(terms.time().toNanos(), TimeUnit.NANOSECONDS)) {
        throw new TimeoutException();
      }
      try {
        work.call();
      } finally {
        lock.unlock();
      }
    }
  }
}
