package io.holdfast.chaos.holdfast.workload;

import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.workload.Observed;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Each acquire is a hold of its own, with a token that no other one ever got. */
final class GrantedOnce {
  private GrantedOnce() {}

  private record Grant(String lock, long token) {}

  static List<Finding> findings(History history) {
    List<Finding> wrong = new ArrayList<>();
    Map<Grant, Operation> holders = new HashMap<>();
    for (int id = 0; id < history.size(); id++) {
      if (history.outcome(id) != Outcome.OK
          || !history.functions().get(history.functionId(id)).equals("acquire")) {
        continue;
      }
      Operation operation = history.operation(id);
      Grant grant = new Grant(operation.key(), Observed.token(operation.output()));
      Operation other = holders.putIfAbsent(grant, operation);
      if (other != null) {
        wrong.add(
            Finding.between(
                other.invokedNanos(),
                operation.returnedNanos(),
                "token %d of %s was granted to process %s, and again to process %s at %s ms"
                    .formatted(
                        grant.token(),
                        grant.lock(),
                        other.process(),
                        operation.process(),
                        operation.returnedNanos() / 1_000_000)));
      }
    }
    return wrong;
  }
}
