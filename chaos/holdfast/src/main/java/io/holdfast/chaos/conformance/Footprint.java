package io.holdfast.chaos.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.chaos.clients.DriverProcess;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;

/** The threads, descriptors and the like of a driver's process, by the names that it gives them. */
record Footprint(Map<String, Long> counts) {
  /**
   * @param any a client of that process, open or closed
   */
  static Footprint now(Client any) throws InterruptedException {
    Map<String, Long> counts = new TreeMap<>();
    JsonNode answer = any.send(DriverProcess.request("resources")).answer();
    answer
        .path("counts")
        .properties()
        .forEach(it -> counts.put(it.getKey(), it.getValue().asLong()));
    Violation.require(!counts.isEmpty(), "the response to 'resources' has no counts");
    return new Footprint(counts);
  }

  /** Waits for two equal readings, so that threads that are about to end do not count. */
  static Footprint settled(Client any) throws InterruptedException {
    AtomicReference<Footprint> last = new AtomicReference<>(new Footprint(Map.of()));
    Stage.await(
        () -> {
          Footprint next = now(any);
          return next.equals(last.getAndSet(next));
        },
        "the counts of an idle driver keep changing");
    return Objects.requireNonNull(last.get());
  }

  /** Names a count that is higher than in the first footprint. */
  Optional<String> growthSince(Footprint first) {
    return counts.entrySet().stream()
        .filter(it -> it.getValue() > first.counts.getOrDefault(it.getKey(), 0L))
        .map(
            it ->
                "%s %s, up from %s"
                    .formatted(it.getValue(), it.getKey(), first.counts.get(it.getKey())))
        .findFirst();
  }
}
