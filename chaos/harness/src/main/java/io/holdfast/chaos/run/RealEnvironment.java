package io.holdfast.chaos.run;

import io.holdfast.chaos.clients.ClientProcesses;
import io.holdfast.chaos.clients.Daemons;
import io.holdfast.chaos.driver.CallKind;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.hold.HoldClients;
import io.holdfast.chaos.workload.Environment;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** One thread for all workloads, real time, real clients. */
final class RealEnvironment implements Environment, HoldClients, CallKind.Source, AutoCloseable {
  private final long originNanos = System.nanoTime();
  private final ScheduledThreadPoolExecutor loop;
  private final List<String> addresses;
  private final RandomGenerator random;
  private final LockDriver.Factory drivers;
  private final Consumer<Throwable> broken;

  /**
   * @param broken called when a task of a workload throws, which is a defect
   */
  RealEnvironment(
      List<String> addresses, LockDriver.Factory drivers, long seed, Consumer<Throwable> broken) {
    this.addresses = List.copyOf(addresses);
    this.random = new SplittableRandom(seed);
    this.broken = broken;
    this.loop = new ScheduledThreadPoolExecutor(1, Daemons.named("chaos-workloads"));
    this.loop.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    this.drivers = drivers;
  }

  @Override
  public long nowNanos() {
    return System.nanoTime() - originNanos;
  }

  @Override
  public void after(long delayNanos, Runnable task) {
    try {
      var unused = loop.schedule(() -> guarded(task), delayNanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException ended) {
      // The run is over, so later tasks do not matter.
    }
  }

  private void execute(Runnable task) {
    try {
      loop.execute(() -> guarded(task));
    } catch (RejectedExecutionException ended) {
      // The run is over.
    }
  }

  private void guarded(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error thrown) {
      broken.accept(thrown);
    }
  }

  /** Runs a task and waits for its result. */
  <T> T inside(Supplier<T> task) throws InterruptedException {
    CompletableFuture<T> result = new CompletableFuture<>();
    execute(
        () -> {
          try {
            result.complete(task.get());
          } catch (RuntimeException | Error thrown) {
            result.completeExceptionally(thrown);
          }
        });
    try {
      return result.get();
    } catch (ExecutionException failed) {
      throw new IllegalStateException("a workload failed", failed.getCause());
    }
  }

  /**
   * Starts a task and waits for its end.
   *
   * @return whether it ended in time
   */
  boolean await(Supplier<CompletableFuture<Void>> task, long millis) throws InterruptedException {
    CompletableFuture<Void> future = inside(task);
    try {
      future.get(millis, TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException late) {
      return false;
    } catch (ExecutionException failed) {
      broken.accept(failed.getCause());
      return true;
    }
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public List<String> endpoints() {
    return addresses;
  }

  @Override
  public LockDriver newDriver(ClientOptions options) {
    return new LoopDriver(drivers.open(addresses, options, this::execute), this::execute);
  }

  @Override
  public void moveHolders() {
    if (drivers instanceof ClientProcesses processes) {
      processes.moveHolders();
    }
  }

  @Override
  public LockDriver newHolder(ClientOptions options) {
    return drivers instanceof ClientProcesses processes
        ? new LoopDriver(processes.openHolder(addresses, options, this::execute), this::execute)
        : newDriver(options);
  }

  @Override
  public LockDriver newRival(ClientOptions options) {
    return drivers instanceof ClientProcesses processes
        ? new LoopDriver(processes.openRival(addresses, options, this::execute), this::execute)
        : newDriver(options);
  }

  /** Empty unless the client has a relay. */
  @Override
  public Optional<LockDriver> newRivalAt(ClientOptions options, int peer) {
    return drivers instanceof ClientProcesses && drivers.staysAtOnePeer()
        ? Optional.of(newPinned(peer, options))
        : Optional.empty();
  }

  /** Needs {@link LockDriver.Factory#staysAtOnePeer}. */
  LockDriver newPinned(int peer, ClientOptions options) {
    return new LoopDriver(
        drivers.openPinned(addresses.get(peer - 1), addresses, options, this::execute),
        this::execute);
  }

  @Override
  public Set<Capability> capabilities() {
    return drivers.capabilities();
  }

  @Override
  public Set<CallKind> callKinds() {
    return drivers instanceof ClientProcesses processes ? processes.callKinds() : Set.of();
  }

  @Override
  public boolean isDefinite(Throwable failure) {
    return drivers.isDefinite(failure);
  }

  @Override
  public void close() {
    loop.shutdownNow();
    try {
      // The loop may be in the middle of a line of the history.
      boolean unused = loop.awaitTermination(10, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
