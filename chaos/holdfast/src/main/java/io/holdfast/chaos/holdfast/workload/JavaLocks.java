package io.holdfast.chaos.holdfast.workload;

import io.holdfast.chaos.driver.Answers;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.client.ClientClosedException;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.LockInfo;
import io.holdfast.client.RefusedException;
import io.holdfast.client.Session;
import io.holdfast.client.SessionLostException;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Locks through the Java client. */
public final class JavaLocks implements LockDriver {
  /** Opens clients of a real cluster. */
  public static final Factory FACTORY =
      new Factory() {
        @Override
        public Set<Capability> capabilities() {
          return EnumSet.allOf(Capability.class);
        }

        @Override
        public LockDriver open(List<String> endpoints, ClientOptions options, Executor loop) {
          return new JavaLocks(new RealTestClient(endpoints, options, loop));
        }

        @Override
        public boolean isDefinite(Throwable failure) {
          return JavaLocks.isDefinite(failure);
        }
      };

  private final TestClient client;
  private final CurrentSession session;
  private Runnable onSessionLost = () -> {};

  JavaLocks(TestClient client) {
    this.client = client;
    this.session = new CurrentSession(client.api(), () -> onSessionLost.run());
  }

  /**
   * A request in an ended session is definitely refused. But an earlier attempt may have taken
   * effect before the session ended, and its effect ended with the session.
   */
  static boolean isDefinite(Throwable cause) {
    if (cause instanceof SessionLostException
        || cause instanceof LeaseLostException
        || cause instanceof ClientClosedException) {
      return false;
    }
    return cause instanceof RefusedException;
  }

  @Override
  public void onSessionLost(Runnable listener) {
    onSessionLost = listener;
  }

  @Override
  public CompletableFuture<Optional<Hold>> acquire(LockRequest wish) {
    return session.get().thenCompose(open -> acquire(open, wish));
  }

  private static CompletableFuture<Optional<Hold>> acquire(Session session, LockRequest wish) {
    DistributedLock named = session.lock(wish.lock()).owner(wish.owner());
    DistributedLock lock = wish.cached() ? named.cached() : named;
    DistributedLock asked =
        switch (wish.mode()) {
          case EXCLUSIVE -> lock;
          case SHARED -> lock.shared();
          case SEMAPHORE -> lock.semaphore(wish.limit(), wish.permits());
        };
    return asked.tryAcquireAsync(wish.timeout()).thenApply(lease -> lease.map(LeaseHold::new));
  }

  /** Presents a lease as a hold. */
  record LeaseHold(Lease lease) implements Hold {
    @Override
    public String lock() {
      return lease.lock();
    }

    @Override
    public long token() {
      return lease.token();
    }

    @Override
    public long remainingNanos() {
      return lease.remaining().toNanos();
    }

    @Override
    public CompletableFuture<Void> release() {
      return lease.releaseAsync();
    }
  }

  @Override
  public CompletableFuture<Reading> read(String lock) {
    return client.api().reads().lockAsync(lock).thenApply(JavaLocks::reading);
  }

  private static Reading reading(LockInfo state) {
    return state.holders().isEmpty()
        ? new Reading(0, "", state.waiting())
        : new Reading(
            state.holders().get(0).token(), state.holders().get(0).owner(), state.waiting());
  }

  @Override
  public void pause(long nanos) {
    client.pause(nanos);
  }

  @Override
  public Answers answers() {
    return client.answers();
  }

  @Override
  public void crash() {
    client.crash();
  }

  @Override
  public CompletableFuture<Void> close() {
    return client.close();
  }
}
