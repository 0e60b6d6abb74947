package io.holdfast.server.embedded;

import com.google.common.util.concurrent.Uninterruptibles;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads of one peer. Vert.x, Netty and JGroups return from their close methods before their
 * threads have ended. A new thread joins its creator's group, so a peer that is started inside a
 * group of its own can wait for all of them.
 */
final class PeerThreads {
  private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.server");

  /** Bounded, because a library may have created a thread here that the application also uses. */
  private static final long TERMINATION_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  /** The trace exporter's HTTP client, the JDK's or OkHttp, ends its daemon threads only later. */
  private static final Pattern HTTP_CLIENT_THREADS = Pattern.compile("(?i)HttpClient-|OkHttp|Okio");

  private final ThreadGroup group;

  PeerThreads(String name) {
    this.group = new ThreadGroup(name);
  }

  /**
   * Runs the peer's start in the group and waits for it, also if interrupted.
   *
   * @throws IllegalStateException if the start throws an exception
   */
  <T> T start(Callable<T> start) {
    try {
      return call(start);
    } catch (ExecutionException wrapped) {
      Throwable failed = Objects.requireNonNull(wrapped.getCause());
      throw new IllegalStateException(
          "the embedded peer cannot start: " + failed.getMessage(), failed);
    }
  }

  /**
   * Runs the peer's stop in the group and waits for it, also if interrupted. On the caller's thread
   * an interrupt would close the files before their last write.
   */
  void stop(Runnable stop) {
    try {
      boolean unused = call(Executors.callable(stop, true));
    } catch (ExecutionException wrapped) {
      throw (RuntimeException) Objects.requireNonNull(wrapped.getCause());
    }
  }

  private <T> T call(Callable<T> work) throws ExecutionException {
    FutureTask<T> task = new FutureTask<>(work);
    Thread thread = new Thread(group, task, group.getName(), 0, false);
    thread.setDaemon(false);
    thread.start();
    try {
      return Objects.requireNonNull(Uninterruptibles.getUninterruptibly(task));
    } catch (ExecutionException wrapped) {
      if (wrapped.getCause() instanceof Error error) {
        throw error;
      }
      throw wrapped;
    }
  }

  /** Waits until the group's threads have ended, also if interrupted. */
  void awaitTermination() {
    long deadline = System.nanoTime() + TERMINATION_NANOS_MAX;
    for (List<Thread> live = live(); !live.isEmpty(); live = live()) {
      long remaining = deadline - System.nanoTime();
      if (remaining <= 0) {
        LOG.warn("threads that the embedded peer created are still running: {}", live);
        return;
      }
      Uninterruptibles.joinUninterruptibly(live.get(0), remaining, TimeUnit.NANOSECONDS);
    }
  }

  private List<Thread> live() {
    Thread[] threads = new Thread[group.activeCount() + 1];
    return Arrays.stream(threads, 0, group.enumerate(threads))
        .filter(thread -> !thread.equals(Thread.currentThread()))
        .filter(thread -> !HTTP_CLIENT_THREADS.matcher(thread.getName()).lookingAt())
        .toList();
  }
}
