package io.holdfast.chaos.report;

import io.holdfast.chaos.report.RunRecord.Call;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.report.RunRecord.Violation;
import java.util.List;

/** Places a counterexample on the run's clock. */
final class ViolationTimes {
  private ViolationTimes() {}

  static Finding finding(Violation violation) {
    List<Call> events = events(violation);
    Call last = events.get(events.size() - 1);
    double from = events.stream().mapToDouble(Call::invokedMillis).min().orElseThrow();
    double at = Math.max(last.invokedMillis(), last.returnedMillis());
    String check = violation.key() + ": " + violation.title();
    return new Finding(check, (long) from, Math.round(at), last.peer(), violation.summary());
  }

  /**
   * The checker orders grants by token, so it may accuse any early grant of being above a later
   * one. Only the later grant then says when the tokens went back.
   */
  private static List<Call> events(Violation violation) {
    List<Call> operations = violation.operations();
    boolean accusesEarlyGrant =
        violation.title().equals("token regression")
            && operations.size() == 2
            && operations.get(0).invokedMillis() > operations.get(1).returnedMillis();
    return accusesEarlyGrant ? operations.subList(0, 1) : operations;
  }
}
