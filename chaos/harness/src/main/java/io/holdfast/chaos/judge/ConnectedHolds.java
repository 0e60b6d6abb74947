package io.holdfast.chaos.judge;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.workload.Caller;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The holds of a history whose locks are tied to connections. When a fault breaks a connection, the
 * service may free the lock a moment before any client can know. So a hold that ends without a
 * confirmed release is judged as if it had ended up to {@link #NOTICE_MILLIS} earlier, but not
 * before that fault.
 */
final class ConnectedHolds {
  static final long NOTICE_MILLIS = 1_000;

  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * One hold.
   *
   * @param end the release, or what stands for one
   * @param freeNanos from when the service may grant the lock to another client
   */
  record Hold(Operation grant, Operation end, long freeNanos) {}

  private final History history;
  private final List<Fault> faults;
  private final List<Hold> holds = new ArrayList<>();

  ConnectedHolds(History history, List<Fault> faults) {
    this.history = history;
    this.faults = faults;
    Map<List<Object>, Operation> grants = new HashMap<>();
    Map<Long, Operation> latest = new HashMap<>();
    for (int id = 0; id < history.size(); id++) {
      Operation it = history.operation(id);
      List<Object> holder = List.of(it.process(), history.keyId(id));
      Operation previous = latest.put(it.process(), it);
      if (Recorder.isGrant(it.function()) && it.outcome() == Outcome.OK) {
        grants.put(holder, it);
      } else if (it.function().equals("release")) {
        Operation grant = grants.remove(holder);
        if (grant != null && previous != null) {
          // The calls of a process keep their order.
          long earliest =
              previous.id() == grant.id() ? grant.invokedNanos() : previous.returnedNanos();
          holds.add(new Hold(grant, it, Math.max(earliest, freeNanos(it))));
        }
      }
    }
    holds.sort(Comparator.comparingLong(it -> it.grant().returnedNanos()));
  }

  private long freeNanos(Operation end) {
    long millis = end.invokedNanos() / NANOS_PER_MILLI;
    return faults.stream()
        .filter(it -> end.outcome() == Outcome.UNKNOWN)
        .filter(it -> it.startMillis() <= millis && millis - NOTICE_MILLIS <= it.stopMillis())
        .mapToLong(it -> Math.max(it.startMillis(), millis - NOTICE_MILLIS) * NANOS_PER_MILLI)
        .min()
        .orElse(end.invokedNanos());
  }

  /** Those that have ended, in the order of their grants. */
  List<Hold> all() {
    return holds;
  }

  /**
   * Rewrites the history's file, so that each hold's end begins when its lock may be free. A grant
   * that arrived after that time gets an unknown outcome.
   *
   * @return as read from the rewritten file
   */
  History backdate(Path file) throws IOException {
    List<Hold> early =
        holds.stream().filter(it -> it.freeNanos() < it.end().invokedNanos()).toList();
    if (early.isEmpty()) {
      return history;
    }
    List<ObjectNode> events = new ArrayList<>();
    for (String line : Files.readAllLines(file)) {
      events.add(((ObjectNode) JSON.readTree(line)).without("index"));
    }
    for (Hold hold : early) {
      events.get(history.invokedLine(hold.end().id()) - 1).put("time", hold.freeNanos());
      if (hold.freeNanos() < hold.grant().returnedNanos()) {
        events
            .get(history.returnedLine(hold.grant().id()) - 1)
            .put("time", hold.freeNanos())
            .put("type", "info")
            .put("error", Caller.CONNECTION_LOST)
            .putNull("value");
      }
    }
    events.sort(Comparator.comparingLong(it -> it.path("time").asLong()));
    Files.write(file, events.stream().map(ObjectNode::toString).toList());
    return HistoryPart.read(file);
  }
}
