package io.holdfast.chaos.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.chaos.clients.DriverProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A running driver, and the events that it has sent.
 *
 * @param events by the id of the call that granted the lease or began the observation
 */
record Subject(List<String> command, DriverProcess process, Map<Long, List<String>> events) {
  static Subject start(List<String> command, Path log) throws IOException, InterruptedException {
    Map<Long, List<String>> events = new ConcurrentHashMap<>();
    return new Subject(command, DriverProcess.start(command, log, it -> note(events, it)), events);
  }

  private static void note(Map<Long, List<String>> events, JsonNode event) {
    String kind = event.path("event").asText();
    boolean observed = kind.equals("leader");
    JsonNode detail = event.path(observed ? "token" : "reason");
    events
        .computeIfAbsent(
            event.path(observed ? "call" : "lease").asLong(), id -> new CopyOnWriteArrayList<>())
        .add(detail.isMissingNode() ? kind : kind + ":" + detail.asText());
  }

  /** In their order, as {@code atRisk}, {@code lost:REASON} or {@code leader:TOKEN}. */
  List<String> eventsOf(long call) {
    return List.copyOf(events.getOrDefault(call, List.of()));
  }

  boolean offers(String feature) {
    return process.features().contains(feature);
  }
}
