package io.holdfast.chaos.run;

import io.holdfast.chaos.driver.Answers;
import io.holdfast.chaos.driver.CallControl;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.driver.PortableSession;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Moves the results and callbacks of a driver to the workloads' thread. */
record LoopDriver(LockDriver driver, Executor loop) implements LockDriver, CallControl.Source {
  @Override
  public CallControl control() {
    return CallControl.of(driver);
  }

  @Override
  public CompletableFuture<Optional<Hold>> acquire(LockRequest request) {
    return acquire(request, result -> {});
  }

  @Override
  public CompletableFuture<Optional<Hold>> acquire(LockRequest request, LateRelease listener) {
    return onLoop(driver.acquire(request, result -> listener.sent(onLoop(result, loop))), loop)
        .thenApply(granted -> granted.map(hold -> new LoopHold(hold, loop)));
  }

  @Override
  public CompletableFuture<Reading> read(String lock) {
    return onLoop(driver.read(lock), loop);
  }

  @Override
  public void pause(long nanos) {
    driver.pause(nanos);
  }

  @Override
  public boolean canStall() {
    return driver.canStall();
  }

  @Override
  public Stall stallAfter(int roundTrips, Runnable onStalled) {
    return driver.stallAfter(roundTrips, onStalled);
  }

  @Override
  public Answers answers() {
    return driver.answers();
  }

  @Override
  public void crash() {
    driver.crash();
  }

  @Override
  public void onSessionLost(Runnable listener) {
    driver.onSessionLost(() -> loop.execute(listener));
  }

  @Override
  public CompletableFuture<Void> close() {
    return onLoop(driver.close(), loop);
  }

  private static <T> CompletableFuture<T> onLoop(CompletableFuture<T> result, Executor loop) {
    return result.whenCompleteAsync((value, failure) -> {}, loop);
  }

  private record LoopHold(Hold hold, Executor loop) implements Hold {
    @Override
    public String lock() {
      return hold.lock();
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
      return onLoop(hold.release(), loop);
    }

    @Override
    public void abandon() {
      hold.abandon();
    }

    @Override
    public void retain() {
      hold.retain();
    }

    @Override
    public void onLoss(Consumer<Loss> listener) {
      hold.onLoss(loss -> loop.execute(() -> listener.accept(loss)));
    }

    @Override
    public Optional<PortableSession> portableSession() {
      return hold.portableSession().map(it -> new LoopSession(it, loop));
    }
  }

  private record LoopSession(PortableSession session, Executor loop) implements PortableSession {
    @Override
    public CompletableFuture<Void> endAt(String endpoint) {
      return onLoop(session.endAt(endpoint), loop);
    }

    @Override
    public CompletableFuture<Void> renewAt(String endpoint) {
      return onLoop(session.renewAt(endpoint), loop);
    }
  }
}
