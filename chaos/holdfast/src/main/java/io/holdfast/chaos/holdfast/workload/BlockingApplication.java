package io.holdfast.chaos.holdfast.workload;

import io.holdfast.chaos.workload.WorkloadContext;
import io.holdfast.client.ClientBuilder;
import io.holdfast.client.ClientListener;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * A process with many threads, which block in the client, are interrupted there, share a {@code
 * Lock}, and give it executors that refuse work or run it at once. Tasks start the threads and
 * judge what they saw.
 */
final class BlockingApplication implements Beliefs.Program {
  private static final int THREADS = 3;
  private static final long WAIT_MILLIS_MAX = 400;
  private static final long HOLD_MILLIS_MAX = 20;
  private static final int SESSIONS_MAX = 1_000;

  /** If a session's close() got lost, it ends by its TTL, and later after a change of leader. */
  private static final Duration STAYS_MAX = Duration.ofSeconds(20);

  /** The names of such processes begin with this. */
  static final String NAME = "threads-";

  private static final String SHARED = "till";
  private static final String ALONE = "desk";

  private final WorkloadContext context;
  private final HoldfastEnvironment.Threads threads;
  private final Beliefs beliefs;
  private final String name;
  private final HoldfastClient client;
  private final Set<Visit> inside = new LinkedHashSet<>();

  /** The time of a thread between {@code lock()} and {@code unlock()}. */
  private static final class Visit {
    private final List<Visit> others;
    private boolean wasProtected;

    private Visit(Set<Visit> others) {
      this.others = new ArrayList<>(others);
    }
  }

  /** A call that blocks. */
  private interface Blocking {
    void run() throws Exception;
  }

  BlockingApplication(
      WorkloadContext context, HoldfastEnvironment.Threads threads, Beliefs beliefs, String name) {
    this.context = context;
    this.threads = threads;
    this.beliefs = beliefs;
    this.name = name;
    this.client = newClient(options -> options);
  }

  /** Every lock that is used here. */
  static List<String> locks(String prefix) {
    return List.of(prefix + SHARED, prefix + ALONE);
  }

  private HoldfastClient newClient(UnaryOperator<ClientBuilder> more) {
    return threads.newClient(
        options ->
            more.apply(
                options
                    .sessionTtl(context.load().sessionTtl())
                    .requestTimeout(context.load().requestTimeout())
                    .ownerName(context.prefix() + name)
                    .listener(new ClientListener() {})));
  }

  /** Does something that blocks, and ends when its threads have. */
  CompletableFuture<Void> errand() {
    RandomGenerator random = context.environment().random();
    long wait = random.nextLong(WAIT_MILLIS_MAX);
    return switch (random.nextInt(4)) {
      case 0 -> interrupted(wait, random.nextLong(WAIT_MILLIS_MAX));
      case 1 -> shareALock();
      case 2 -> strangeExecutor(random.nextInt(3));
      default -> closeByTwoThreads();
    };
  }

  /** A thread's work must end within the given time and the request timeout. */
  private CompletableFuture<Void> inThread(String what, Duration time, Blocking work) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    threads.start(
        name + " " + what,
        () -> {
          String wrong = null;
          try {
            work.run();
          } catch (HoldfastException | InterruptedException ordinary) {
            // Exceptions that an application must expect.
          } catch (Exception | Error thrown) {
            wrong = name + ", " + what + ": " + thrown;
          }
          String found = wrong;
          context
              .environment()
              .after(
                  0,
                  () -> {
                    if (found != null) {
                      beliefs.violated(found);
                    }
                    ended.complete(null);
                  });
        });
    Duration most = time.plus(context.load().requestTimeout());
    return beliefs.ends(this, what, most, ended);
  }

  private CompletableFuture<Void> interrupted(long waitMillis, long afterMillis) {
    CompletableFuture<Thread> waiting = new CompletableFuture<>();
    context
        .environment()
        .after(
            TimeUnit.MILLISECONDS.toNanos(afterMillis),
            () -> {
              var unused = waiting.thenAccept(Thread::interrupt);
            });
    return inThread(
        "an interrupted wait",
        Duration.ofMillis(waitMillis),
        () -> {
          waiting.complete(Thread.currentThread());
          Optional<Lease> lease =
              client
                  .lock(context.prefix() + ALONE)
                  .owner("teller")
                  .tryAcquire(Duration.ofMillis(waitMillis));
          lease.ifPresent(Lease::release);
        });
  }

  private CompletableFuture<Void> shareALock() {
    Lock lock = client.lock(context.prefix() + SHARED).owner("teller").asLock();
    List<CompletableFuture<Void>> ends = new ArrayList<>();
    for (int i = 0; i < THREADS; i++) {
      ends.add(inThread("a shared Lock", Duration.ofMillis(WAIT_MILLIS_MAX), () -> visit(lock)));
    }
    return CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new));
  }

  /** If two of them overlap, the lock did not protect both to the end. */
  private void visit(Lock lock) throws InterruptedException {
    if (!lock.tryLock(WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS)) {
      return;
    }
    Visit visit = enter();
    try {
      TimeUnit.MILLISECONDS.sleep(HOLD_MILLIS_MAX);
    } finally {
      leave(visit);
      lock.unlock();
    }
    wasProtected(visit);
  }

  private synchronized Visit enter() {
    Visit visit = new Visit(inside);
    inside.forEach(other -> other.others.add(visit));
    inside.add(visit);
    return visit;
  }

  private synchronized void leave(Visit visit) {
    inside.remove(visit);
  }

  private synchronized void wasProtected(Visit visit) {
    visit.wasProtected = true;
    if (visit.others.stream().anyMatch(other -> other.wasProtected)) {
      throw new IllegalStateException("two threads held one Lock, and both could unlock it");
    }
  }

  /** Refuses everything, runs everything at once, or has one thread that is busy. */
  private CompletableFuture<Void> strangeExecutor(int kind) {
    Executor executor =
        switch (kind) {
          case 0 ->
              callback -> {
                throw new RejectedExecutionException("full");
              };
          case 1 -> Runnable::run;
          default -> callback -> threads.start(name + " callback", callback);
        };
    return inThread(
        "an executor of its own",
        Duration.ofMillis(WAIT_MILLIS_MAX),
        () -> {
          try (HoldfastClient strange = newClient(options -> options.callbackExecutor(executor))) {
            CompletableFuture<Void> done =
                strange
                    .locks(context.prefix() + ALONE, context.prefix() + SHARED)
                    .tryAcquireAsync(Duration.ofMillis(WAIT_MILLIS_MAX))
                    .thenAccept(group -> group.ifPresent(LeaseGroup::release));
            done.handle((released, failure) -> null).join();
          }
        });
  }

  private CompletableFuture<Void> closeByTwoThreads() {
    HoldfastClient closing = newClient(options -> options);
    CompletableFuture<Lease> waiting = closing.lock(context.prefix() + ALONE).acquireAsync();
    Duration time = Duration.ofMillis(WAIT_MILLIS_MAX);
    return CompletableFuture.allOf(
        inThread("close()", time, closing::close),
        inThread("close() by another thread", time, closing::close),
        inThread(
            "a wait that close() ends",
            time,
            () -> waiting.handle((lease, failure) -> null).join()));
  }

  CompletableFuture<Void> close() {
    return client.closeAsync();
  }

  /**
   * After all clients of such processes were closed: no session of theirs and no thread is left.
   */
  CompletableFuture<Void> nothingStays() {
    return inThread(
        "the check for leftovers",
        STAYS_MAX,
        () -> {
          try (HoldfastClient looking = newClient(options -> options.ownerName("looking"))) {
            await(
                "sessions of closed clients",
                () -> {
                  String sessions = String.valueOf(looking.reads().sessions(0, SESSIONS_MAX));
                  return !sessions.contains(context.prefix() + NAME);
                });
          }
          await(
              "threads of closed clients",
              () ->
                  Thread.getAllStackTraces().keySet().stream()
                      .noneMatch(thread -> thread.getName().equals("holdfast-client")));
        });
  }

  /** A condition to wait for. */
  private interface Condition {
    boolean isMet() throws InterruptedException;
  }

  private void await(String what, Condition gone) throws InterruptedException {
    long endNanos = context.environment().nowNanos() + STAYS_MAX.toNanos();
    while (!gone.isMet()) {
      if (context.environment().nowNanos() > endNanos) {
        throw new IllegalStateException(what + " stay");
      }
      TimeUnit.MILLISECONDS.sleep(HOLD_MILLIS_MAX);
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
