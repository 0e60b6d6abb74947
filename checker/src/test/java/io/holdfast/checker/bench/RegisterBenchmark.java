package io.holdfast.checker.bench;

import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.fuzz.WriteHistories;
import io.holdfast.checker.fuzz.WriteHistories.Shape;
import io.holdfast.checker.history.History;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.verdict.Conclusion;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Prints the CPU time of checking and explaining registers with unique values, beside that of a
 * {@code fenced-lock} history of the same size: in the first round, and the median of all rounds.
 */
public final class RegisterBenchmark {
  private static final int CLIENTS = 50;
  private static final int OPERATIONS = 100_000;
  private static final int ROUNDS = 41;

  private record Row(String model, History history, double[] millis) {
    Row(String model, History history) {
      this(model, history, new double[ROUNDS]);
    }
  }

  private RegisterBenchmark() {}

  /** Takes no arguments. */
  public static void main(String[] arguments) {
    List<Row> rows =
        List.of(
            new Row("fenced-lock", LockHistories.history(CLIENTS, OPERATIONS, 1)),
            new Row("register", register(0)),
            new Row("register", register(0.0001)),
            new Row("register", register(0.01)));
    Conclusion[] conclusions = new Conclusion[rows.size()];
    LinearizabilityChecker checker =
        new LinearizabilityChecker(CheckOptions.defaults().withThreads(1));
    for (int round = 0; round < ROUNDS; round++) {
      for (int i = 0; i < rows.size(); i++) {
        Row row = rows.get(i);
        long began = cpuNanos();
        conclusions[i] = checker.check(Models.named(row.model()), row.history()).conclusion();
        row.millis()[round] = (cpuNanos() - began) / 1e6;
      }
    }
    for (int i = 0; i < rows.size(); i++) {
      double[] millis = rows.get(i).millis();
      double first = millis[0];
      Arrays.sort(millis);
      System.out.printf(
          "%-12s %-8s first %6.1f ms, p50 %6.1f ms%n",
          rows.get(i).model(), conclusions[i].word(), first, millis[ROUNDS / 2]);
    }
  }

  private static History register(double stale) {
    Shape shape = new Shape(CLIENTS, OPERATIONS, 0, 0.02, stale);
    return WriteHistories.history("register", shape, new SplittableRandom(1));
  }

  private static long cpuNanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }
}
