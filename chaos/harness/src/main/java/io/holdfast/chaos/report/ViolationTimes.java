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

  /**
   * Without a decisive pair the span covers every operation, because any fault between them may be
   * the cause.
   */
  static Finding finding(Violation violation) {
    boolean hasPair = !violation.decisive().isEmpty();
    List<Call> calls = hasPair ? violation.decisive() : violation.operations();
    double from = calls.stream().mapToDouble(Call::invokedMillis).min().orElseThrow();
    double at =
        calls.stream()
            .mapToDouble(it -> Math.max(it.invokedMillis(), it.returnedMillis()))
            .max()
            .orElseThrow();
    String check = violation.key() + ": " + violation.title();
    Call exposing =
        hasPair
            ? Collections.max(calls, Comparator.comparingDouble(Call::invokedMillis))
            : calls.get(calls.size() - 1);
    return new Finding(check, (long) from, Math.round(at), exposing.peer(), violation.summary());
  }
}
