package io.holdfast.client.internal.net;

import io.holdfast.client.internal.common.ClientLog;
import io.holdfast.client.spi.ClientRuntime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One daemon thread that waits for the network and for timers. Tasks run on it or on the thread
 * that brings them, one at a time. Their messages leave together when no task is left.
 */
public final class NioRuntime implements ClientRuntime {
  private static final int READ_BUFFER_BYTES = 64 << 10;
  private static final long NEVER = Long.MAX_VALUE;

  /**
   * The thread checks the tasks at least this often, because a caller with a full stack could not
   * wake it.
   */
  private static final long LOOK_MILLIS = 1_000;

  private static final int TIMERS_CANCELLED_MIN = 64;

  /** Pause between attempts to deal with a failure. */
  private static final long RECOVERY_MILLIS = 10;

  private final long originNanos = System.nanoTime();
  private final Selector selector;
  private final Thread thread;
  private final SerialTasks tasks;
  private final ByteBuffer readBuffer = ByteBuffer.allocateDirect(READ_BUFFER_BYTES);

  /** Not a generator that is seeded once: copies of a process snapshot would draw equal nonces. */
  private final RandomGenerator random = new SecureRandom();

  /** Only inside tasks. */
  private final PriorityQueue<Timer> timers = new PriorityQueue<>();

  /** Only inside tasks. */
  private final List<NioConnection> unflushed = new ArrayList<>();

  private long timersMade;
  private int timersCancelled;

  /** When the thread must check the timers, by {@link #nanoTime}. */
  private volatile long wakeAtNanos = NEVER;

  private volatile boolean closed;
  private volatile FailureHandler failureHandler = (task, thrown) -> {};

  private NioRuntime(String name) {
    try {
      selector = Selector.open();
    } catch (IOException broken) {
      throw new UncheckedIOException("cannot open a selector", broken);
    }
    tasks = new SerialTasks(new TaskOwner());
    thread = new Thread(this::run, name);
    thread.setDaemon(true);
  }

  /** A runtime whose thread runs until {@link #close}. */
  public static NioRuntime start(String name) {
    NioRuntime runtime = new NioRuntime(name);
    runtime.thread.start();
    return runtime;
  }

  private static void report(Throwable thrown) {
    ClientLog.log(Level.ERROR, "internal client error; please report it", thrown);
  }

  @Override
  public long nanoTime() {
    return System.nanoTime() - originNanos;
  }

  @Override
  public long wallClockMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public void execute(Runnable task) {
    tasks.execute(task);
  }

  @Override
  public Cancellable schedule(long delayNanos, Runnable task) {
    Timer timer = new Timer(nanoTime() + Math.max(0, delayNanos), ++timersMade, task);
    timers.add(timer);
    if (timer.dueNanos < wakeAtNanos) {
      wakeAtNanos = timer.dueNanos;
      if (Thread.currentThread() != thread) {
        selector.wakeup();
      }
    }
    return timer;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public void close() {
    closed = true;
    selector.wakeup();
  }

  /** The thread that runs until {@link #close}. */
  public Thread thread() {
    return thread;
  }

  /** Calls a connection's {@code flush} when no task is left. Inside a task. */
  void flushLater(NioConnection connection) {
    unflushed.add(connection);
  }

  private void flush() {
    for (int at = 0; at < unflushed.size(); at++) {
      unflushed.get(at).flush();
    }
    unflushed.clear();
  }

  /** Makes this runtime's thread report when a connection is ready. */
  SelectionKey register(SocketChannel channel, int interest, NioConnection connection)
      throws IOException {
    SelectionKey key = channel.register(selector, interest, connection);
    if (Thread.currentThread() != thread) {
      selector.wakeup();
    }
    return key;
  }

  /** Applies a change of a key's interest set. */
  void interestChanged() {
    if (Thread.currentThread() != thread) {
      selector.wakeup();
    }
  }

  @Override
  public void onFailure(FailureHandler handler) {
    failureHandler = handler;
  }

  /** No exception may end this thread, because it reports the loss of leases. */
  private void run() {
    while (!closed) {
      try {
        turn();
      } catch (Throwable thrown) {
        tasks.fail(thrown);
      }
    }
    tasks.takeOver();
    closeSelector();
  }

  private final class TaskOwner implements SerialTasks.Owner {
    @Override
    public void afterRound() {
      flush();
    }

    @Override
    public boolean wake() {
      selector.wakeup();
      return !closed;
    }

    @Override
    public void failed(@Nullable Runnable task, Throwable thrown) {
      timers.clear();
      unflushed.clear();
      failureHandler.failed(task, thrown);
      report(thrown);
    }
  }

  private void turn() throws IOException {
    tasks.takeOver();
    long untilTimer = wakeAtNanos - nanoTime();
    if (tasks.hasFailed()) {
      selector.select(RECOVERY_MILLIS);
    } else if (wakeAtNanos != NEVER && untilTimer <= 0) {
      // Unset first, so that this thread does not spin while another one runs the tasks.
      wakeAtNanos = NEVER;
      execute(this::runTimers);
      selector.selectNow();
    } else {
      long millis = wakeAtNanos == NEVER ? LOOK_MILLIS : untilTimer / 1_000_000 + 1;
      selector.select(Math.min(millis, LOOK_MILLIS));
    }
    Iterator<SelectionKey> keys = selector.selectedKeys().iterator();
    while (keys.hasNext()) {
      SelectionKey key = keys.next();
      keys.remove();
      try {
        ((NioConnection) key.attachment()).ready(key, readBuffer);
      } catch (CancelledKeyException closedMeanwhile) {
        // Its owner closed the connection and needs no report.
      }
    }
  }

  private void runTimers() {
    long now = nanoTime();
    Timer next = timers.peek();
    while (next != null && (next.task == null || next.dueNanos <= now)) {
      timers.poll();
      Runnable task = next.task;
      timersCancelled -= task == null ? 1 : 0;
      if (task != null) {
        next.task = null;
        task.run();
      }
      next = timers.peek();
    }
    if (next != null) {
      wakeAtNanos = next.dueNanos;
      interestChanged();
    }
  }

  private void closeSelector() {
    try {
      selector.close();
    } catch (IOException broken) {
      report(broken);
    }
  }

  /** Cancelled timers are removed once they are the majority. */
  private void cancelled() {
    if (++timersCancelled > TIMERS_CANCELLED_MIN && timersCancelled > timers.size() / 2) {
      timers.removeIf(timer -> timer.task == null);
      timersCancelled = 0;
    }
  }

  private final class Timer implements Cancellable, Comparable<Timer> {
    private final long dueNanos;
    private final long number;

    /** Null when run or cancelled. */
    private @Nullable Runnable task;

    Timer(long dueNanos, long number, Runnable task) {
      this.dueNanos = dueNanos;
      this.number = number;
      this.task = task;
    }

    @Override
    public void cancel() {
      if (task != null) {
        task = null;
        cancelled();
      }
    }

    @Override
    public int compareTo(Timer other) {
      int byTime = Long.compare(dueNanos, other.dueNanos);
      return byTime != 0 ? byTime : Long.compare(number, other.number);
    }

    @Override
    public boolean equals(Object other) {
      return this == other;
    }

    @Override
    public int hashCode() {
      return Long.hashCode(number);
    }
  }
}
