package io.holdfast.checker.bench;

import static io.holdfast.checker.history.LockValue.NONE;

import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.verdict.Evidence;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Histories of one client, for every model, in which no state repeats if the model allows that. As
 * a program it checks a valid and an invalid one of each model, with as many operations as its
 * argument says, and prints the CPU time of the check.
 */
public final class SequentialHistories {
  private final HistoryBuilder builder = new HistoryBuilder();
  private long now;

  private SequentialHistories() {}

  /** Runs all models. */
  public static void main(String[] arguments) {
    for (String model : Models.NAMES) {
      for (boolean valid : new boolean[] {true, false}) {
        History history = history(model, Integer.parseInt(arguments[0]), valid);
        long began = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        Evidence evidence =
            new LinearizabilityChecker(CheckOptions.defaults().withThreads(1))
                .check(Models.named(model), history)
                .partitions()
                .get(0)
                .evidence();
        long nanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - began;
        System.out.printf(
            "%-22s %-15s %6d ms%n", model, evidence.getClass().getSimpleName(), nanos / 1_000_000);
      }
    }
  }

  /** So many operations, in pairs; in an invalid history the very last one is wrong. */
  public static History history(String model, int operations, boolean valid) {
    SequentialHistories history = new SequentialHistories();
    for (long round = 1; round <= operations / 2; round++) {
      history.pair(model, round, !valid && round == operations / 2);
    }
    return history.builder.build();
  }

  private void pair(String model, long round, boolean isWrong) {
    long seen = isWrong ? round - 1 : round;
    switch (model) {
      case "register", "cas-register" -> {
        done("write", round, null);
        done("read", null, seen);
      }
      case "multi-register" -> {
        List<?> write = List.of(List.of("w", round % 100, round));
        List<?> read = List.of(List.of("r", round % 100, seen));
        done("txn", write, write);
        done("txn", read, read);
      }
      case "kv" -> {
        done("put", "v" + round, null);
        done("get", null, "v" + seen);
      }
      case "queue", "unordered-queue" -> {
        done("enqueue", round, null);
        done("dequeue", null, seen);
      }
      case "set" -> {
        done("add", round, null);
        done("contains", round, !isWrong);
      }
      case "counter" -> {
        done("add", 1L, null);
        done("read", null, seen);
      }
      default -> lockPair(model, round, isWrong);
    }
  }

  private void lockPair(String model, long round, boolean isWrong) {
    LockValue token = model.endsWith("mutex") ? null : LockValue.lease(round, 1_000);
    done(
        "acquire",
        model.equals("semaphore") ? new LockValue(NONE, NONE, NONE, null, 1, 3) : null,
        token);
    builder.invoke(0, "release", "", token == null ? null : LockValue.token(round), now++);
    if (isWrong) {
      builder.fail(0, null, now++);
    } else {
      builder.ok(0, null, now++);
    }
  }

  private void done(String function, @Nullable Object input, @Nullable Object output) {
    builder.invoke(0, function, "", input, now++);
    builder.ok(0, output, now++);
  }
}
