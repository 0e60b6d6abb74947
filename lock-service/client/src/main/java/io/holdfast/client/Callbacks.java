package io.holdfast.client;

import io.holdfast.client.internal.common.ClientLog;
import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Runs code of the application, which may block, throw, or call the client again. It never runs
 * inside the core, and the news of a loss never waits behind another callback. All threads are
 * daemons.
 */
final class Callbacks {
  /** Threads for futures and listeners; one more for each that waits for another future. */
  private static final int THREADS = 4;

  private static final int THREADS_MAX = 256;

  /** This many listeners of danger can block before another must wait. */
  private static final int WARNING_THREADS_MAX = 32;

  private static final long IDLE_SECONDS = 10;

  private final Executor futures;
  private final Executor warnings;
  private final Executor losses;
  private final Runnable shutdown;

  /** All threads that were made for it; weak and synchronized. */
  private final Set<Thread> threads;

  private volatile Executor stallTimer = task -> {};

  private Callbacks(
      Executor futures,
      Executor warnings,
      Executor losses,
      Runnable shutdown,
      Set<Thread> threads) {
    Backlog backlog =
        backlog(
            "no future or listener has started for a request timeout, because all callback threads are busy; move blocking work to an executor of your own");
    this.futures = callback -> futures.execute(backlog.add(callback));
    this.warnings = warnings;
    this.losses = losses;
    this.shutdown = shutdown;
    this.threads = threads;
  }

  /** Runs everything in the executor of a simulator or a test. */
  static Callbacks on(Executor executor) {
    return new Callbacks(executor, executor, executor, () -> {}, Set.of());
  }

  /**
   * Runs alarms on their own threads, and the rest in the application's executor if there is one. A
   * thread of the client calls that executor, because it may run the callback at once or refuse it.
   * A refused callback runs on the client's thread.
   */
  static Callbacks onThreads(@Nullable Executor executor) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    Set<Thread> threads =
        Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
    ForkJoinPool pool = pool(loader, threads);
    Executor afterClose =
        new OnDemandThreads(factory("holdfast-callbacks", loader, threads), THREADS_MAX);
    Executor own =
        callback -> {
          try {
            pool.execute(callback);
          } catch (RejectedExecutionException closed) {
            afterClose.execute(callback);
          }
        };
    ThreadFactory alarms = factory("holdfast-alarms", loader, threads);
    return new Callbacks(
        executor == null ? own : callback -> own.execute(() -> offer(executor, callback)),
        new OnDemandThreads(alarms, WARNING_THREADS_MAX),
        new OnDemandThreads(alarms, Integer.MAX_VALUE),
        pool::shutdown,
        threads);
  }

  /**
   * This kind of pool starts another thread if one waits for a future that the pool must complete.
   */
  private static ForkJoinPool pool(@Nullable ClassLoader loader, Set<Thread> threads) {
    return new ForkJoinPool(
        THREADS,
        pool -> {
          CallbackThread thread = new CallbackThread(pool, loader);
          threads.add(thread);
          return thread;
        },
        null,
        true,
        THREADS,
        THREADS_MAX,
        1,
        full -> true,
        IDLE_SECONDS,
        TimeUnit.SECONDS);
  }

  private static final class CallbackThread extends ForkJoinWorkerThread {
    CallbackThread(ForkJoinPool pool, @Nullable ClassLoader loader) {
      super(pool);
      setName("holdfast-callbacks");
      setContextClassLoader(loader);
    }
  }

  private static ThreadFactory factory(
      String name, @Nullable ClassLoader loader, Set<Thread> threads) {
    return work -> {
      Thread thread = new Thread(work, name);
      thread.setDaemon(true);
      thread.setContextClassLoader(loader);
      threads.add(thread);
      return thread;
    };
  }

  static void offer(Executor executor, Runnable callback) {
    AtomicBoolean begun = new AtomicBoolean();
    try {
      executor.execute(
          () -> {
            begun.set(true);
            callback.run();
          });
    } catch (Throwable refused) {
      if (!begun.get()) {
        callback.run();
      }
    }
  }

  /** From now on, warns if callbacks wait and none starts within the timer's delay. */
  void reportStalls(Executor timer) {
    stallTimer = timer;
  }

  private Backlog backlog(String warning) {
    return new Backlog(warning, task -> stallTimer.execute(task));
  }

  /** Completes a future. */
  void complete(Runnable completion) {
    futures.execute(() -> run(completion));
  }

  /** Runs a listener for a lease that is in danger. */
  void warn(Runnable listener) {
    warnings.execute(() -> run(listener));
  }

  /** Runs a listener for a lease or session that is lost, or starts or stops a leader's work. */
  void alarm(Runnable listener) {
    losses.execute(() -> run(listener));
  }

  /** From now on each thread ends as soon as it has nothing to do. Callbacks still run. */
  void close() {
    shutdown.run();
  }

  /** The threads that run now; none if the caller is one of them, for they may wait for it. */
  List<Thread> liveThreads() {
    List<Thread> live =
        Arrays.stream(threads.toArray(new Thread[0])).filter(Thread::isAlive).toList();
    return live.contains(Thread.currentThread()) ? List.of() : live;
  }

  private static void run(Runnable callback) {
    try {
      callback.run();
    } catch (Throwable thrown) {
      ClientLog.log(Level.WARNING, "an application listener threw an exception", thrown);
    }
  }

  /** Runs callbacks one after the other, in order. Lanes do not wait for each other. */
  Executor newLane(String listener) {
    Backlog backlog =
        backlog(
            listener
                + " has taken none of its pending events for a request timeout; a thread dump shows where it is blocked");
    Lane lane = new Lane();
    return callback -> lane.execute(backlog.add(callback));
  }

  private final class Lane implements Executor {
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger size = new AtomicInteger();

    @Override
    public void execute(Runnable callback) {
      waiting.add(callback);
      if (size.getAndIncrement() == 0) {
        futures.execute(this::runNext);
      }
    }

    /** One at a time, so that a busy lane leaves room for others. */
    private void runNext() {
      Runnable next = waiting.poll();
      if (next != null) {
        run(next);
      }
      if (size.decrementAndGet() > 0) {
        futures.execute(this::runNext);
      }
    }
  }
}
