package io.holdfast.chaos.judge;

import io.holdfast.chaos.history.Recorder;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence;
import io.holdfast.checker.verdict.PartitionVerdict;
import io.holdfast.checker.verdict.Verdict;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The calls that no model has judged: those after a lock's first violation, and all of a lock whose
 * check was skipped or did not finish. They may hide further violations, so no promise that they
 * could break has held during them.
 */
final class UncheckedCalls {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** The time from the first to the last unchecked call of one lock, and what they could break. */
  private record Stretch(String workload, Span time, Set<Promise> promises) {}

  private final List<Stretch> stretches = new ArrayList<>();

  /** Notes what a model's verdict leaves unchecked. */
  void add(String workload, String model, History history, Verdict verdict) {
    for (PartitionVerdict partition : verdict.partitions()) {
      if (partition.conclusion() != Conclusion.VALID) {
        int lastChecked =
            partition.evidence() instanceof Evidence.Counterexample why
                ? Arrays.stream(why.contradicting()).max().orElse(-1)
                : -1;
        add(workload, model, history, partition.key(), lastChecked);
      }
    }
  }

  /** Notes a history that its model has refused. */
  void addAll(String workload, String model, History history) {
    history.keys().forEach(key -> add(workload, model, history, key, -1));
  }

  private void add(String workload, String model, History history, String key, int lastChecked) {
    int[] ids =
        Arrays.stream(history.operationsOfKey(history.keys().indexOf(key)))
            .filter(id -> id > lastChecked && history.outcome(id) == Outcome.OK)
            .toArray();
    if (ids.length > 0) {
      long toNanos = Arrays.stream(ids).mapToLong(history::returnedNanos).max().orElseThrow();
      Span time =
          new Span(history.invokedNanos(ids[0]) / NANOS_PER_MILLI, toNanos / NANOS_PER_MILLI);
      stretches.add(new Stretch(workload, time, promises(model, key, history, ids)));
    }
  }

  private static Set<Promise> promises(String model, String key, History history, int[] ids) {
    Promise own = Promise.ofModel(model);
    Set<Promise> promises = EnumSet.of(own);
    if (own != Promise.OTHER && own != Promise.PERIODS) {
      for (int id : ids) {
        String function = history.functions().get(history.functionId(id));
        if (function.equals("read")) {
          promises.add(Promise.READS);
        } else if (Recorder.isGrant(function)) {
          promises.addAll(List.of(Promise.TOKENS, Promise.LEASES, Promise.CONNECTIONS));
        }
      }
      Promise.ofMode(key).ifPresent(promises::add);
    }
    return promises;
  }

  /** Why the promise cannot be said to have held at the times that pass the test, if so. */
  Optional<String> why(Promise promise, Predicate<Span> times) {
    List<String> workloads =
        stretches.stream()
            .filter(it -> it.promises().contains(promise) && times.test(it.time()))
            .map(Stretch::workload)
            .distinct()
            .toList();
    return workloads.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "calls of %s went unchecked at that time, because its check stopped at a violation or did not finish"
                .formatted(String.join(", ", workloads)));
  }
}
