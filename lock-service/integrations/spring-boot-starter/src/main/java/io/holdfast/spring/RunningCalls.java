package io.holdfast.spring;

import io.holdfast.client.LeaseLostException;
import io.holdfast.client.LossReason;
import io.holdfast.client.internal.work.WorkThreads;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;

/**
 * Delays the close of the client until guarded work has ended, for a limited time. Work that runs
 * longer is told to stop, and keeps its locks until it has.
 */
final class RunningCalls implements DisposableBean {
  static final String BEAN = "holdfastRunningCalls";
  private static final System.Logger LOG = System.getLogger("io.holdfast.spring");

  private final Duration timeout;

  /** Each with the thread that runs it, if it is tied to one. */
  private final Map<Object, Optional<Thread>> running = new HashMap<>();

  private boolean closed;

  RunningCalls(Duration timeout) {
    this.timeout = timeout;
  }

  /**
   * @throws IllegalStateException if the application has stopped; the hold is released
   * @throws LeaseLostException if the client is closing; the hold is released
   */
  void admit(Hold hold, @Nullable Thread thread) {
    if (!add(hold, thread)) {
      hold.abandon();
      throw new IllegalStateException("the application has stopped; nothing runs under " + hold);
    }
    hold.onReleased(() -> remove(hold));
    try {
      hold.beginWork(thread);
    } catch (LeaseLostException closing) {
      hold.abandon();
      throw closing;
    }
  }

  synchronized boolean add(Object work, @Nullable Thread thread) {
    if (!closed) {
      running.put(work, Optional.ofNullable(thread));
    }
    return !closed;
  }

  synchronized void remove(Object work) {
    running.remove(work);
    notifyAll();
  }

  @Override
  public void destroy() {
    for (Object work : close()) {
      if (work instanceof Hold hold) {
        hold.lose(LossReason.CLOSED);
      }
    }
  }

  /** Returns the work that has not ended in time. */
  private synchronized List<Object> close() {
    boolean ended = await(work -> true);
    closed = true;
    if (ended) {
      return List.of();
    }
    LOG.log(
        Level.WARNING, "the client is closing while work is still running: " + running.keySet());
    return List.copyOf(running.keySet());
  }

  /** Waits for some of the work. Returns false after the timeout. */
  synchronized boolean await(Predicate<Object> awaited) {
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      while (running.entrySet().stream()
          .filter(it -> awaited.test(it.getKey()))
          .anyMatch(it -> it.getValue().map(WorkThreads::canBeAwaited).orElse(true))) {
        long left = deadline - System.nanoTime();
        if (left <= 0) {
          return false;
        }
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    return true;
  }
}
