package io.holdfast.chaos.holdfast.workload;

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

  static List<String> violations(History history) {
    List<String> wrong = new ArrayList<>();
    Map<Grant, Long> holders = new HashMap<>();
    for (int id = 0; id < history.size(); id++) {
      if (history.outcome(id) != Outcome.OK
          || !history.functions().get(history.functionId(id)).equals("acquire")) {
        continue;
      }
      Operation operation = history.operation(id);
      Grant grant = new Grant(operation.key(), Observed.token(operation.output()));
      Long other = holders.putIfAbsent(grant, operation.process());
      if (other != null) {
        wrong.add(
            "token %d of %s was granted to process %s, and again to process %s at %s ms"
                .formatted(
                    grant.token(),
                    grant.lock(),
                    other,
                    operation.process(),
                    operation.returnedNanos() / 1_000_000));
      }
    }
    return wrong;
  }
}
