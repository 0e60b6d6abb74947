package io.holdfast.chaos.sim.clients;

import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.plan.ScheduleFilter;
import io.holdfast.raft.sim.SimWorld;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** One sequence of operations inside a client process. */
abstract class Fiber {
  private final Clients clients;
  private final ClientHost host;
  private final int number;
  private final SimWorld world;
  private boolean busy;
  private boolean stopped;
  private String doing = "";

  Fiber(Clients clients, ClientHost host, int number) {
    this.clients = clients;
    this.host = host;
    this.number = number;
    this.world = clients.world();
  }

  /** Begins an operation, which calls {@link #next} when it is over. */
  abstract void begin(RandomGenerator random);

  final boolean isIdle() {
    return !busy;
  }

  final void doing(String what) {
    doing = what;
  }

  @Override
  public final String toString() {
    return host.name() + " with " + doing;
  }

  final void start() {
    later(1 + number, this::next);
  }

  /** Takes no further step; the calls in flight and their work still end. */
  final void stop() {
    stopped = true;
  }

  /** Runs in the client's own process, and pauses with it. */
  final void later(long millis, Runnable step) {
    laterInWork(
        millis,
        () -> {
          if (!stopped) {
            step.run();
          }
        });
  }

  /** A step of work under a lock, for which a closing client waits. */
  final void laterInWork(long millis, Runnable step) {
    world.afterMillis(millis, () -> host.execute(step));
  }

  /** Goes on when a call ends. The future would swallow an exception of the step. */
  final <T> void whenDone(
      CompletableFuture<T> call, BiConsumer<@Nullable T, @Nullable Throwable> step) {
    var unused =
        call.whenComplete(
            (result, failure) -> {
              try {
                step.accept(result, failure);
              } catch (RuntimeException uncaught) {
                world.violate("I17", "uncaught " + uncaught + " in " + this);
              }
            });
  }

  final void next() {
    busy = false;
    if (clients.isFinishing()) {
      return;
    }
    int operation = clients.nextOperation(number);
    RandomGenerator random =
        world.random().of("operation", (long) number * ScheduleFilter.OPERATIONS_MAX + operation);
    long think = random.nextInt((int) clients.plan().client().thinkMillisMax());
    later(
        think,
        () -> {
          if (clients.isFinishing() || clients.isLeftOut(number, operation)) {
            next();
          } else {
            busy = true;
            clients.noteBegun(number, operation);
            begin(random);
          }
        });
  }
}
