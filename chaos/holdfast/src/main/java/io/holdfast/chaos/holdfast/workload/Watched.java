package io.holdfast.chaos.holdfast.workload;

import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.workload.Observed;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Mark;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Compares what watchers were told with what clients were granted. */
final class Watched {
  private final List<Finding> wrong = new ArrayList<>();

  /** Tokens that clients were granted, by lock, with the time of their answer. */
  private final Map<String, Map<Long, Long>> granted = new TreeMap<>();

  private final Map<String, Watcher> watchers = new TreeMap<>();

  private Watched() {}

  /** One watcher's view. */
  private static final class Watcher {
    private final Map<String, Long> lastToken = new HashMap<>();
    private final Set<String> seen = new HashSet<>();
    private long lastIndex;
    private boolean hasGap;
    private long firstNanos = Long.MAX_VALUE;
  }

  static List<Finding> findings(History history) {
    Watched watched = new Watched();
    for (int id = 0; id < history.size(); id++) {
      if (history.outcome(id) == Outcome.OK) {
        watched.look(history.operation(id));
      }
    }
    watched.compare(isCutShort(history));
    return watched.wrong;
  }

  /** Whether the run stopped before its final phase, in which the watchers catch up. */
  private static boolean isCutShort(History history) {
    List<String> phases =
        history.marks().stream()
            .filter(it -> it.function().equals("phase"))
            .map(Mark::detail)
            .toList();
    return !phases.isEmpty() && !phases.contains("final reads");
  }

  private void look(Operation operation) {
    switch (operation.function()) {
      case "acquire" ->
          granted
              .computeIfAbsent(operation.key(), key -> new TreeMap<>())
              .put(Observed.token(operation.output()), operation.invokedNanos());
      case "event" -> told(watcher(operation), operation);
      case "reset" -> watcher(operation).hasGap = true;
      default -> {
        // Releases and reads say nothing about what watchers must be told.
      }
    }
  }

  private Watcher watcher(Operation operation) {
    return watchers.computeIfAbsent(operation.key(), key -> new Watcher());
  }

  private void told(Watcher watcher, Operation operation) {
    String when = "at " + operation.returnedNanos() / 1_000_000 + " ms ";
    if (!(operation.output() instanceof Map<?, ?> event)
        || !(event.get("at") instanceof Long index)
        || !(event.get("granted") instanceof Long token)) {
      wrong.add(
          Finding.at(
              operation.returnedNanos(),
              when + operation.key() + " received a malformed event: " + operation.output()));
      return;
    }
    watcher.firstNanos = Math.min(watcher.firstNanos, operation.invokedNanos());
    if (index < watcher.lastIndex) {
      wrong.add(
          Finding.at(
              operation.returnedNanos(),
              when
                  + operation.key()
                  + " received index "
                  + index
                  + " after index "
                  + watcher.lastIndex));
    }
    watcher.lastIndex = Math.max(watcher.lastIndex, index);
    if (!"granted".equals(event.get("change"))) {
      return;
    }
    String lock = String.valueOf(event.get("lock"));
    long before = watcher.lastToken.getOrDefault(lock, 0L);
    if (token <= before) {
      wrong.add(
          Finding.at(
              operation.returnedNanos(),
              "%s%s received the grant of %s with token %s after token %s"
                  .formatted(when, operation.key(), lock, token, before)));
    }
    watcher.lastToken.put(lock, Math.max(before, token));
    watcher.seen.add(lock + " " + token);
  }

  /**
   * The watcher must have been told of every grant after its first event.
   *
   * @param isCutShort whether only a later grant of the lock shows that one was left out
   */
  private void compare(boolean isCutShort) {
    for (Map.Entry<String, Watcher> entry : watchers.entrySet()) {
      Watcher watcher = entry.getValue();
      if (watcher.hasGap) {
        continue;
      }
      for (Map.Entry<String, Map<Long, Long>> lock : granted.entrySet()) {
        for (Map.Entry<Long, Long> grant : lock.getValue().entrySet()) {
          boolean isPassed = grant.getKey() < watcher.lastToken.getOrDefault(lock.getKey(), 0L);
          boolean due = grant.getValue() > watcher.firstNanos && (isPassed || !isCutShort);
          if (due && !watcher.seen.contains(lock.getKey() + " " + grant.getKey())) {
            wrong.add(
                Finding.at(
                    grant.getValue(),
                    "%s missed the grant of %s with token %s at %s ms"
                        .formatted(
                            entry.getKey(),
                            lock.getKey(),
                            grant.getKey(),
                            grant.getValue() / 1_000_000)));
          }
        }
      }
    }
  }
}
