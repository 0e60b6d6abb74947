package io.holdfast.chaos.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.chaos.conformance.Interceptor.Connection;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Makes the requests with which a client cleans up fail. Each operation has a window of its own,
 * from its first request, so that every request of a longer clean-up meets the failure.
 */
final class FailingCleanUp implements Interceptor.Policy {
  /** An acquire cleans up when it is resent to learn its outcome. */
  private static final Set<String> OPERATIONS =
      Set.of("acquire", "cancelWait", "release", "closeSession");

  enum Failure {
    REFUSAL,
    LOST_RESPONSE,
    BROKEN_CONNECTION
  }

  private final Failure failure;
  private final Duration window;
  private final Map<String, Long> firstFailureNanos = new HashMap<>();
  private boolean begun;

  /**
   * @param window zero fails only the first request of each operation
   */
  FailingCleanUp(Failure failure, Duration window) {
    this.failure = failure;
    this.window = window;
  }

  synchronized void begin() {
    begun = true;
  }

  synchronized boolean wasMet() {
    return !firstFailureNanos.isEmpty();
  }

  private synchronized boolean fails(String operation) {
    if (!begun || !OPERATIONS.contains(operation)) {
      return false;
    }
    long now = System.nanoTime();
    Long first = firstFailureNanos.putIfAbsent(operation, now);
    return first == null || now - first < window.toNanos();
  }

  @Override
  public boolean passes(JsonNode request, Connection connection) throws IOException {
    if (!fails(request.path("op").asText())) {
      return true;
    }
    long id = request.path("id").asLong();
    switch (failure) {
      case REFUSAL -> connection.respond(Interceptor.refusal(id, "unauthorized", false));
      case LOST_RESPONSE -> connection.unanswered().add(id);
      case BROKEN_CONNECTION -> connection.end();
    }
    return failure == Failure.LOST_RESPONSE;
  }
}
