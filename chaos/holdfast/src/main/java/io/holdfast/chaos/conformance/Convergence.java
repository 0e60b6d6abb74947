package io.holdfast.chaos.conformance;

import io.holdfast.client.LockInfo;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a client believes, and the rule that the service must come to agree with it.
 *
 * @param valid the leases that the client considers valid
 * @param released the leases that the application has released, whatever the outcome
 * @param awaited the lock of each pending acquire
 */
record Convergence(Set<Hold> valid, Set<Hold> released, List<String> awaited) {
  /** The owner of the holds that are not the client's. */
  static final String RIVAL = "rival";

  record Hold(String lock, long token) {}

  /** How the service's state of one lock breaks the rule; empty if it does not. */
  Optional<String> difference(LockInfo lock) {
    for (LockInfo.Holder holder : lock.holders()) {
      Hold hold = new Hold(lock.name(), holder.token());
      // The client may keep a cached hold until somebody waits.
      boolean kept = holder.cached() && lock.waiting() == 0;
      if (!valid.contains(hold) && !kept && !holder.owner().startsWith(RIVAL)) {
        return Optional.of(
            released.contains(hold)
                ? "the service still has " + hold + ": repeat a release until the hold is gone"
                : "the service has " + hold + ", for which the client has no lease: release it");
      }
    }
    for (Hold lease : valid) {
      if (lease.lock().equals(lock.name())
          && lock.holders().stream().noneMatch(holder -> holder.token() == lease.token())) {
        return Optional.of("the lease of " + lease + " is valid, but the service has no such hold");
      }
    }
    int pending = Collections.frequency(awaited, lock.name());
    // A client may queue its own acquires of a lock behind one request.
    boolean stuck = pending > 0 && lock.holders().isEmpty();
    return lock.waiting() > pending || stuck
        ? Optional.of(
            "'%s' has %s holders and %s waits at the service, and %s pending acquires in the client"
                .formatted(lock.name(), lock.holders().size(), lock.waiting(), pending))
        : Optional.empty();
  }
}
