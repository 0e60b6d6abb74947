package io.holdfast.chaos.report;

import io.holdfast.chaos.report.RunRecord.Call;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.report.RunRecord.Violation;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Places a counterexample on the run's clock. */
final class ViolationTimes {
  private ViolationTimes() {}

  /** The span covers every operation, because any fault between them may be the cause. */
  static Finding finding(Violation violation) {
    List<Call> calls = violation.operations();
    double from = calls.stream().mapToDouble(Call::invokedMillis).min().orElseThrow();
    double at =
        calls.stream()
            .mapToDouble(it -> Math.max(it.invokedMillis(), it.returnedMillis()))
            .max()
            .orElseThrow();
    String check = violation.key() + ": " + violation.title();
    String peer = exposing(violation).peer();
    return new Finding(check, (long) from, Math.round(at), peer, violation.summary());
  }

  /**
   * The checker orders grants by token, so it may accuse an early grant of being above a later one.
   * The tokens went back at the later one.
   */
  private static Call exposing(Violation violation) {
    List<Call> calls = violation.operations();
    return violation.title().equals("token regression")
        ? Collections.max(calls, Comparator.comparingDouble(Call::invokedMillis))
        : calls.get(calls.size() - 1);
  }
}
