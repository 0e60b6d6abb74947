package io.holdfast.chaos.clients;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.LockRequest.Mode;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Checks that a driver's grants have the fields that the promises require. Thread-safe. */
final class GrantFields {
  private final Set<Capability> promises;

  /** A driver that has sent a remaining time may later leave out a zero, as some encoders do. */
  private final Set<Mode> timed = ConcurrentHashMap.newKeySet();

  GrantFields(Set<Capability> promises) {
    this.promises = promises;
  }

  /** How the grant breaks the protocol; empty if it does not. */
  Optional<String> breach(Mode mode, JsonNode grant) {
    if (hasNumber(grant, "remainingMillis")) {
      timed.add(mode);
    }
    if (promises.contains(Capability.LEASES) && !timed.contains(mode)) {
      return lacks("remainingMillis", "leases", grant);
    }
    boolean needsToken = promises.contains(Capability.TOKENS) && mode != Mode.SEMAPHORE;
    return needsToken && !hasNumber(grant, "token")
        ? lacks("token", "tokens", grant)
        : Optional.empty();
  }

  /** A number in a string counts. */
  private static boolean hasNumber(JsonNode grant, String field) {
    return grant.path(field).asLong(Long.MIN_VALUE) != Long.MIN_VALUE;
  }

  private static Optional<String> lacks(String field, String promise, JsonNode grant) {
    return Optional.of(
        "the driver granted without %s`%s`, which the promise `%s` requires: %s"
            .formatted(grant.has(field) ? "a number in " : "", field, promise, grant));
  }
}
