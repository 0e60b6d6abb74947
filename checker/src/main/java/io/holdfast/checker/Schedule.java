package io.holdfast.checker;

import io.holdfast.checker.time.Deadline;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence;
import io.holdfast.checker.verdict.Evidence.Cause;
import io.holdfast.checker.verdict.Evidence.Undecided;
import io.holdfast.checker.verdict.Method;
import io.holdfast.checker.verdict.PartitionVerdict;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Shares the time among the partitions: smallest first, each for a slice that doubles with every
 * round, so that an easy contradiction is found early, however hard the other partitions are. A
 * partition has a task only from its first slice until its verdict.
 *
 * @param <S> type of the model's states
 */
final class Schedule<S> {
  private static final long FIRST_SLICE_STEPS = 4096;
  private static final long SLICE_STEPS_MAX = 1L << 22;

  /** A partition waiting for its next slice. */
  private record Waiting<S>(int partition, PartitionTask<S> task, long sliceSteps) {}

  private final String model;
  private final Partitions partitions;
  private final IntFunction<PartitionTask<S>> tasks;
  private final CheckOptions options;
  private final Deadline deadline;
  private final int[] smallestFirst;
  private final PartitionVerdict[] verdicts;
  private final AtomicInteger begun = new AtomicInteger();
  private final AtomicInteger decided = new AtomicInteger();
  private final Queue<Waiting<S>> queue = new ConcurrentLinkedQueue<>();

  /** What is left of the time for finding the shortest explanations. */
  private final AtomicLong explanationNanos;

  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private volatile boolean refuted;

  Schedule(
      String model,
      Partitions partitions,
      IntFunction<PartitionTask<S>> tasks,
      CheckOptions options,
      Deadline deadline) {
    this.model = model;
    this.partitions = partitions;
    this.tasks = tasks;
    this.options = options;
    this.deadline = deadline;
    smallestFirst = partitions.smallestFirst();
    verdicts = new PartitionVerdict[partitions.count()];
    explanationNanos = new AtomicLong(TimeUnit.NANOSECONDS.convert(options.explanationLimit()));
  }

  /** Runs until every partition is decided or given up; their verdicts. */
  List<PartitionVerdict> run() {
    int helpers = Math.min(options.threads(), partitions.count()) - 1;
    CountDownLatch done = new CountDownLatch(Math.max(0, helpers));
    for (int i = 0; i < helpers; i++) {
      Thread thread =
          new Thread(
              () -> {
                work();
                done.countDown();
              },
              "checker-" + i);
      // A model in Kotlin or Scala may throw a checked exception.
      thread.setUncaughtExceptionHandler(
          (ended, thrown) -> {
            failure.compareAndSet(null, thrown);
            done.countDown();
          });
      thread.setDaemon(true);
      thread.start();
    }
    work();
    awaitUninterruptibly(done);
    Throwable thrown = failure.get();
    if (thrown instanceof Error error) {
      throw error;
    }
    if (thrown != null) {
      throw new IllegalStateException("the model " + model + " failed: " + thrown, thrown);
    }
    finishTheRest();
    return Arrays.asList(verdicts);
  }

  private void work() {
    try {
      for (Waiting<S> waiting = next(); waiting != null; waiting = next()) {
        PartitionTask<S> task = waiting.task();
        long steps = task.run(waiting.sliceSteps(), deadline, () -> refuted);
        if (task.conclusion() == null) {
          long slice = Math.min(2 * waiting.sliceSteps(), SLICE_STEPS_MAX);
          queue.add(new Waiting<>(waiting.partition(), task, slice));
        } else if (options.failFast() && task.conclusion() == Conclusion.INVALID) {
          // It is explained when the others have stopped and returned their memory.
          decided.incrementAndGet();
          refuted = true;
          queue.add(waiting);
        } else {
          decided.incrementAndGet();
          finish(waiting);
        }
        options.progress().report(decided.get(), partitions.count(), steps);
      }
    } catch (RuntimeException | Error e) {
      failure.compareAndSet(null, e);
    }
  }

  private @Nullable Waiting<S> next() {
    if (refuted || failure.get() != null || deadline.hasPassed()) {
      return null;
    }
    int place = begun.getAndUpdate(count -> Math.min(count + 1, smallestFirst.length));
    if (place == smallestFirst.length) {
      return queue.poll();
    }
    int partition = smallestFirst[place];
    return new Waiting<>(partition, tasks.apply(partition), FIRST_SLICE_STEPS);
  }

  private void finish(Waiting<S> waiting) {
    PartitionTask<S> task = waiting.task();
    if (task.conclusion() == Conclusion.INVALID && !options.explanationLimit().isZero()) {
      long before = deadline.remainingNanos();
      task.explain(deadline.sooner(explanationNanos.get()), deadline);
      explanationNanos.addAndGet(deadline.remainingNanos() - before);
      task.auditModel(deadline);
    }
    task.advise();
    verdicts[waiting.partition()] = task.verdict(partitions.key(waiting.partition()));
  }

  private void finishTheRest() {
    for (Waiting<S> waiting : queue) {
      if (waiting.task().conclusion() == null) {
        waiting.task().giveUp(undecided(waiting.task().steps()));
      }
    }
    queue.forEach(this::finish);
    if (begun.get() < smallestFirst.length) {
      Evidence why = undecided(0);
      for (int place = begun.get(); place < smallestFirst.length; place++) {
        int partition = smallestFirst[place];
        String key = partitions.key(partition);
        int size = partitions.size(partition);
        verdicts[partition] =
            new PartitionVerdict(
                key, Conclusion.UNKNOWN, size, Method.SEARCH, 0, Duration.ZERO, why);
      }
    }
  }

  private Undecided undecided(long steps) {
    return refuted
        ? new Undecided(Cause.STOPPED, "Stopped after " + steps + " steps: another key is invalid.")
        : new Undecided(
            Cause.TIME,
            "No verdict within %s ms, after %s steps; raise the time limit."
                .formatted(options.timeLimit().toMillis(), steps));
  }

  private static void awaitUninterruptibly(CountDownLatch latch) {
    boolean interrupted = false;
    while (true) {
      try {
        latch.await();
        break;
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
