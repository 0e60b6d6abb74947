package io.holdfast.chaos.sim.clients;

import io.holdfast.chaos.sim.checks.CacheCheck.Use;
import io.holdfast.chaos.sim.checks.Checks;
import io.holdfast.chaos.sim.checks.WorkCheck.Work;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.Lease;
import io.holdfast.raft.sim.SimWorld;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A thread of an application that uses {@code run}, {@code call} and {@code callAsync}. It nests
 * two locks in either order, mostly cached, and often waits without a limit.
 */
final class WorkFiber extends Fiber {
  static final List<String> LOCKS = List.of("cached-work-0", "cached-work-1");

  private static final Duration FOR_EVER = ChronoUnit.FOREVER.getDuration();

  private final SimWorld world;
  private final ClientHost host;
  private final Checks checks;
  private final String thread;
  private final long ttlMillis;

  WorkFiber(Clients clients, ClientHost host, int number) {
    super(clients, host, number);
    this.world = clients.world();
    this.host = host;
    this.checks = clients.checks();
    this.thread = "thread-" + number;
    this.ttlMillis = clients.plan().client().ttlMillis();
  }

  @Override
  void begin(RandomGenerator random) {
    new Call(random.nextInt(LOCKS.size()), null, random, () -> later(1, this::next)).start();
  }

  /** One call with its work. */
  private final class Call {
    private final int lock;
    private final boolean isNested;

    /** The search for deadlocks may miss a hold without a waiter. */
    private final boolean isSearched;

    private final RandomGenerator random;
    private final Runnable then;
    private final Use use;
    private final Duration wait;
    private final Work work;
    private final Object outcome;
    private final long beganNanos = world.now();
    private boolean waiting = true;
    private boolean working;
    private boolean returned;

    private Call(int lock, @Nullable Call outer, RandomGenerator random, Runnable then) {
      this.lock = lock;
      this.isNested = outer != null;
      this.isSearched =
          outer == null || (outer.isSearched && checks.work().hasKnownHolder(outer.work));
      this.random = random;
      this.then = then;
      boolean shared = random.nextInt(8) == 0;
      Use.Terms terms = new Use.Terms(LOCKS.get(lock), shared, random.nextInt(4) != 0);
      this.use = checks.cache().asks(host, terms);
      this.wait =
          switch (random.nextInt(4)) {
            case 0 -> Duration.ZERO;
            case 1 -> Duration.ofMillis(1 + random.nextLong(ttlMillis));
            default -> isSearched ? FOR_EVER : Duration.ofMillis(ttlMillis);
          };
      this.work = checks.work().asks(use, outer == null ? null : outer.work, wait.equals(FOR_EVER));
      this.outcome = random.nextInt(10) == 0 ? new ArithmeticException("the work fails") : thread;
    }

    private void start() {
      doing(work.toString());
      DistributedLock target = use.terms.at(host).waiter(thread);
      CompletableFuture<Object> result =
          switch (random.nextInt(4)) {
            case 0 -> host.onThread(() -> target.call(wait, this::block));
            case 1 ->
                host.onThread(
                    () -> {
                      target.run(wait, this::block);
                      return outcome;
                    });
            default -> callAsync(target);
          };
      whenDone(
          result,
          (value, failure) -> {
            world.note(host.name(), () -> work + " returns " + (failure == null ? value : failure));
            checks.work().returned(work, failure == null ? value : failure);
            waited(failure);
            returned = true;
            continueIfOver();
          });
    }

    /** The wait ends when the work begins, or with a call that fails before that. */
    private void waited(@Nullable Throwable failure) {
      if (waiting && wait.equals(FOR_EVER)) {
        if (failure == null && use.terms.cached()) {
          world.coverage().exempt("progress: wait that a cached hold may have served");
        } else {
          checks.progress().waited(host, beganNanos, failure);
        }
      }
      waiting = false;
    }

    private CompletableFuture<Object> callAsync(DistributedLock target) {
      CompletableFuture<Object> result =
          target.callAsync(wait, lease -> perform(lease).thenApply(done -> finish(lease)));
      if (random.nextInt(10) == 0) {
        later(random.nextInt(60), () -> result.cancel(false));
      }
      return result;
    }

    private Object block(Lease lease) {
      host.block(perform(lease));
      return finish(lease);
    }

    private CompletableFuture<Boolean> perform(Lease lease) {
      checks.work().began(work, lease);
      waited(null);
      working = true;
      CompletableFuture<Boolean> done = new CompletableFuture<>();
      Runnable end = () -> done.complete(true);
      int draw = random.nextInt(20);
      if (draw < 8 && !isNested) {
        laterInWork(random.nextInt(80), () -> new Call(1 - lock, this, random, end).start());
      } else {
        laterInWork(draw == 19 ? random.nextLong(ttlMillis) : random.nextInt(60), end);
      }
      return done;
    }

    private Object finish(Lease lease) {
      checks.work().ended(work, lease, outcome);
      working = false;
      continueIfOver();
      if (outcome instanceof RuntimeException failure) {
        throw failure;
      }
      return outcome;
    }

    /** A cancelled call returns before its work ends. */
    private void continueIfOver() {
      if (returned && !working) {
        laterInWork(1, then);
      }
    }
  }
}
