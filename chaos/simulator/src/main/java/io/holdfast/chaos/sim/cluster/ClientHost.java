package io.holdfast.chaos.sim.cluster;

import io.holdfast.chaos.driver.Answers;
import io.holdfast.chaos.holdfast.workload.AnswerListener;
import io.holdfast.chaos.holdfast.workload.CurrentSession;
import io.holdfast.chaos.sim.plan.JobCaller;
import io.holdfast.client.ClientListener;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.spi.ClientRuntime;
import io.holdfast.client.spi.Connector;
import io.holdfast.raft.sim.EventQueue;
import io.holdfast.raft.sim.PeerClock;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** One life of a client process: time, turns and connections for the production client. */
public final class ClientHost implements ClientRuntime, Connector {
  private static final long TURN_NANOS = 1_000;
  private static final String NAME = "client-";

  /**
   * The settings of a client process.
   *
   * @param number of the client, the same for all its lives
   * @param wallAheadMillis how wrong its wall clock is, besides the faults of {@code clock}
   */
  public record Settings(
      int number,
      List<String> endpoints,
      Duration sessionTtl,
      Duration requestTimeout,
      PeerClock clock,
      long wallAheadMillis,
      Windows windows,
      JobCaller caller) {
    /** Settings of today's client, with a wall clock that is set correctly. */
    public Settings(
        int number,
        List<String> endpoints,
        Duration sessionTtl,
        Duration requestTimeout,
        PeerClock clock) {
      this(
          number, endpoints, sessionTtl, requestTimeout, clock, 0, Windows.DEFAULT, JobCaller.FULL);
    }
  }

  /** A moment by the clocks of the client's machine. */
  public record Time(long monotonicNanos, long wallNanos) {}

  private final SimWorld world;
  private final TimerEffects timers;
  private ClientNetwork network;
  private final Settings settings;
  private final RandomGenerator random;
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final Answers answers = new Answers();
  private final ClientAccess access = new ClientAccess();
  private final List<ApplicationThread> blockedThreads = new ArrayList<>();
  private final Duration cacheIdleTime;
  private final int cachedLocksMax;
  private final HoldfastClient client;
  private final CurrentSession session;
  private long pausedUntilNanos;
  private EventQueue.@Nullable Planned plannedDrain;
  private boolean dead;
  private long sleptNanos;
  private @Nullable Long stoppedClockNanos;

  /** Timers whose time came while the clock stood still. */
  private final List<Timer> asleep = new ArrayList<>();

  private boolean closed;
  private boolean blocked;

  public ClientHost(
      SimWorld world,
      ClientNetwork network,
      Settings settings,
      RandomGenerator random,
      ClientListener listener) {
    this.world = world;
    this.timers = new TimerEffects(world.coverage());
    this.network = network;
    this.settings = settings;
    this.random = new SplittableRandom(random.nextLong());
    RandomGenerator cache = world.random().of("cache", settings.number());
    this.cacheIdleTime = Duration.ofMillis(SeededRandom.oneOf(cache, 200L, 10_000L, 10_000L));
    this.cachedLocksMax = SeededRandom.oneOf(cache, 1, 2, 1_024, 1_024);
    this.client =
        HoldfastClient.builder()
            .endpoints(settings.endpoints().toArray(String[]::new))
            .sessionTtl(settings.sessionTtl())
            .requestTimeout(settings.requestTimeout())
            .ownerName(name())
            .bearerToken(access.token())
            .cacheIdleTime(cacheIdleTime)
            .cachedLocksMax(cachedLocksMax)
            .listener(listener)
            .transport(this, this)
            .callbackExecutor(this::execute)
            .build();
    this.session = new CurrentSession(client);
  }

  public HoldfastClient client() {
    return client;
  }

  public ClientAccess access() {
    return access;
  }

  public Duration cacheIdleTime() {
    return cacheIdleTime;
  }

  public int cachedLocksMax() {
    return cachedLocksMax;
  }

  public Answers answers() {
    return answers;
  }

  public CurrentSession session() {
    return session;
  }

  public String name() {
    return NAME + settings.number();
  }

  /** The number of the client of this name; -1 if it is no client's. */
  public static int numberOf(String name) {
    return name.startsWith(NAME) ? Integer.parseInt(name.substring(NAME.length())) : -1;
  }

  public int number() {
    return settings.number();
  }

  public JobCaller caller() {
    return settings.caller();
  }

  @Override
  public Windows windows() {
    return settings.windows();
  }

  /** Another cluster has the addresses from now on. */
  public void meet(ClientNetwork next) {
    network = next;
  }

  /** Pauses until then. Timers that are due wait. */
  public void pauseUntil(long nanos) {
    pausedUntilNanos = Math.max(pausedUntilNanos, nanos);
  }

  /** Pauses, and stops the monotonic clock meanwhile. */
  public void suspend(long nanos) {
    if (stoppedClockNanos == null) {
      stoppedClockNanos = nanoTime();
      world.after(nanos, this::wakeUp);
      pauseUntil(world.now() + nanos + TURN_NANOS);
    }
  }

  private void wakeUp() {
    sleptNanos = wallNanos() - nanoTime();
    stoppedClockNanos = null;
    asleep.forEach(timer -> timer.planned = timer.plan());
    asleep.clear();
  }

  /** Resumes a paused or suspended process. */
  public void resume() {
    wakeUp();
    pausedUntilNanos = Math.min(pausedUntilNanos, world.now());
    if (plannedDrain != null) {
      plannedDrain.cancel();
      planDrain();
    }
  }

  /** The end of its latest pause. */
  public long pausedUntilNanos() {
    return pausedUntilNanos;
  }

  public boolean isPaused() {
    return world.now() < pausedUntilNanos;
  }

  /** Ends the process; no task runs any more, its connections break. */
  public void crash() {
    exit();
    network.died(this);
  }

  /** Ends the process and its threads, unnoticed by the peers. */
  public void exit() {
    dead = true;
    tasks.clear();
    while (!blockedThreads.isEmpty()) {
      blockedThreads.remove(0).unwind();
    }
  }

  /** Closes the client, as an application does before it exits. */
  public CompletableFuture<Void> closeClient() {
    closed = true;
    return client.closeAsync();
  }

  public boolean isClosed() {
    return closed;
  }

  public boolean isDead() {
    return dead;
  }

  @Override
  public long nanoTime() {
    Long stopped = stoppedClockNanos;
    return stopped != null ? stopped : wallNanos() - sleptNanos;
  }

  @Override
  public long wallClockMillis() {
    return WallClocks.START_MILLIS + settings.wallAheadMillis() + wallNanos() / 1_000_000;
  }

  /** This machine's time including its sleep, which counts against {@code maxHold}. */
  public long wallNanos() {
    return settings.clock().local(world.now());
  }

  /** Makes a blocking call on a thread of the application, which runs until the call blocks. */
  public <T> CompletableFuture<T> onThread(Callable<T> call) {
    CompletableFuture<T> result = new CompletableFuture<>();
    ApplicationThread thread =
        new ApplicationThread(
            () -> {
              try {
                T value = call.call();
                execute(() -> result.complete(value));
              } catch (Throwable thrown) {
                execute(() -> result.completeExceptionally(thrown));
              }
            });
    thread.start();
    thread.proceed();
    return result;
  }

  /** Blocks a thread of {@link #onThread} in virtual time, until the future is done. */
  public void block(CompletableFuture<?> future) {
    if (future.isDone()) {
      return;
    }
    ApplicationThread thread = (ApplicationThread) Thread.currentThread();
    if (!dead) {
      blockedThreads.add(thread);
    }
    Runnable wake =
        () -> {
          blockedThreads.remove(thread);
          thread.proceed();
        };
    var unused = future.whenComplete((value, failure) -> execute(wake));
    thread.block();
  }

  @Override
  public <T> T await(CompletableFuture<T> future) throws InterruptedException, ExecutionException {
    block(future);
    return future.get();
  }

  @Override
  public <T> T await(CompletableFuture<T> future, long timeoutNanos)
      throws InterruptedException, ExecutionException, TimeoutException {
    CompletableFuture<Boolean> timeout = new CompletableFuture<>();
    Cancellable timer = new Timer(nanoTime() + timeoutNanos, () -> timeout.complete(true));
    block(CompletableFuture.anyOf(future, timeout));
    timer.cancel();
    if (!future.isDone()) {
      throw new TimeoutException();
    }
    return future.get();
  }

  /** Makes a call that waits for one task of the client's core, by running that task at once. */
  public void blocking(Runnable call) {
    blocked = true;
    try {
      call.run();
    } finally {
      blocked = false;
    }
  }

  @Override
  public void execute(Runnable task) {
    timers.note();
    if (dead) {
      return;
    }
    if (blocked) {
      blocked = false;
      task.run();
      return;
    }
    tasks.add(task);
    if (plannedDrain == null) {
      planDrain();
    }
  }

  private void planDrain() {
    plannedDrain = world.at(Math.max(world.now() + TURN_NANOS, pausedUntilNanos), this::drain);
  }

  private void drain() {
    if (world.now() < pausedUntilNanos) {
      planDrain();
      return;
    }
    Runnable next = tasks.poll();
    while (next != null && !dead) {
      next.run();
      next = tasks.poll();
    }
    plannedDrain = null;
  }

  @Override
  public Cancellable schedule(long delayNanos, Runnable task) {
    return new Timer(nanoTime() + Math.max(0, delayNanos), timers.counted(task));
  }

  /** Runs by the monotonic clock, so it is late by the time that the machine sleeps. */
  private final class Timer implements Cancellable {
    private final long dueNanos;
    private final Runnable task;
    private EventQueue.Planned planned;
    private boolean cancelled;

    private Timer(long dueNanos, Runnable task) {
      this.dueNanos = dueNanos;
      this.task = task;
      this.planned = plan();
    }

    private EventQueue.Planned plan() {
      return world.at(settings.clock().world(wallNanos() + dueNanos - nanoTime()), this::fire);
    }

    private void fire() {
      if (nanoTime() >= dueNanos) {
        execute(this::run);
      } else if (stoppedClockNanos == null) {
        planned = plan();
      } else {
        asleep.add(this);
      }
    }

    /** An earlier task may cancel a timer that is already due, as after a pause. */
    private void run() {
      if (!cancelled) {
        task.run();
      }
    }

    @Override
    public void cancel() {
      cancelled = true;
      planned.cancel();
      asleep.remove(this);
    }
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public void close() {
    // There is nothing to release.
  }

  @Override
  public Connection connect(String address, Listener listener) {
    return timers.opened(
        network.connect(this, address, new AnswerListener(listener, address, answers)));
  }
}
