package io.holdfast.chaos.holdfast.workload;

import io.holdfast.chaos.clients.DriverServer;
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
import io.holdfast.client.LossReason;
import io.holdfast.client.RefusedException;
import io.holdfast.client.Session;
import io.holdfast.client.SessionLostException;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Locks through the Java client. */
public sealed class JavaLocks implements LockDriver permits ExtendedJavaLocks {
  /** Opens clients of a real cluster. */
  public static final Factory FACTORY =
      new Factory() {
        @Override
        public Set<Capability> capabilities() {
          return EnumSet.complementOf(EnumSet.of(Capability.CONNECTIONS));
        }

        @Override
        public LockDriver open(List<String> endpoints, ClientOptions options, Executor loop) {
          return new JavaLocks(new RealTestClient(endpoints, options, loop));
        }

        @Override
        public boolean staysAtOnePeer() {
          return true;
        }

        /** The library would follow the leader, and cannot use a session at two peers. */
        @Override
        public LockDriver openPinned(
            String endpoint, List<String> endpoints, ClientOptions options, Executor loop) {
          return PinnedHttp.open(endpoint, options, loop);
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
  public CompletableFuture<Optional<Hold>> acquire(LockRequest request) {
    return inSession(
        open -> lock(open, request).tryAcquireAsync(request.timeout()),
        lease -> CompletableFuture.completedFuture(lease.map(LeaseHold::new)));
  }

  CompletableFuture<Session> session() {
    return session.get();
  }

  static DistributedLock lock(Session session, LockRequest request) {
    DistributedLock named = session.lock(request.lock()).owner(request.owner());
    DistributedLock lock = request.cached() ? named.cached() : named;
    return switch (request.mode()) {
      case EXCLUSIVE -> lock;
      case SHARED -> lock.shared();
      case SEMAPHORE -> lock.semaphore(request.limit(), request.permits());
    };
  }

  /**
   * Cancelling a dependent future does not reach the library's own, so this passes it on. A grant
   * that was already on its way through this driver is released.
   */
  final <T> CompletableFuture<Optional<Hold>> inSession(
      Function<Session, CompletableFuture<T>> ask,
      Function<T, CompletableFuture<Optional<Hold>>> finish) {
    CompletableFuture<Optional<Hold>> result = new CompletableFuture<>();
    var unused =
        session()
            .thenCompose(
                open -> {
                  CompletableFuture<T> asked = ask.apply(open);
                  var unusedCancel = result.whenComplete((hold, failure) -> asked.cancel(false));
                  return asked.thenCompose(finish);
                })
            .whenComplete(
                (hold, failure) -> {
                  if (failure != null) {
                    result.completeExceptionally(failure);
                  } else if (!result.complete(hold) && hold.isPresent()) {
                    var unusedRelease = hold.get().release();
                  }
                });
    return result;
  }

  /** Presents a lease as a hold, which {@code end} releases. */
  record LeaseHold(Lease lease, Supplier<CompletableFuture<Void>> end)
      implements DriverServer.Notifying {
    LeaseHold(Lease lease) {
      this(lease, lease::releaseAsync);
    }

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
    public boolean renews() {
      return true;
    }

    @Override
    public CompletableFuture<Void> release() {
      return end.get();
    }

    @Override
    public void listen(Runnable atRisk, Consumer<String> lost) {
      lease.onAtRisk(atRisk).onLost(reason -> lost.accept(word(reason)));
    }

    static String word(LossReason reason) {
      return reason.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  @Override
  public CompletableFuture<Reading> read(String lock) {
    return client.api().reads().lockAsync(lock).thenApply(JavaLocks::reading);
  }

  static Reading reading(LockInfo state) {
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
