package io.holdfast.chaos.holdfast.workload;

import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Judges the leases of cached locks. The checker's models do not fit, because several leases may
 * carry one token. A lease is certain from the return of its acquire until its release is invoked
 * or its recorded time is over.
 */
final class LocalLeases {
  private static final long MILLI = 1_000_000;

  /** A run needs this many reuses, and as many recalls. */
  private static final int EVIDENCE_MIN = 5;

  /** A hold that a rival gets this soon after a reuse has not ended by its idle time or its TTL. */
  private static final long RECALL_NANOS = 500 * MILLI;

  private final List<Finding> wrong = new ArrayList<>();
  private int reuses;
  private int recalls;

  private static final class Lease {
    private final Operation acquire;
    private final long token;
    private final boolean shared;

    /** The owner that caches the lock; none for a plain acquire. */
    private final long cachedBy;

    private long endNanos;

    private Lease(Operation acquire) {
      this.acquire = acquire;
      this.token = LockValue.tokenOf(acquire.output());
      this.shared = acquire.input() instanceof LockValue asked && "shared".equals(asked.mode());
      this.cachedBy = acquire.input() instanceof LockValue asked ? asked.owner() : LockValue.NONE;
      long millis =
          acquire.output() instanceof LockValue granted ? Math.max(0, granted.ttlMillis()) : 0;
      this.endNanos = acquire.invokedNanos() + millis * MILLI;
    }

    private long beginNanos() {
      return acquire.returnedNanos();
    }

    private boolean conflictsWith(Lease other) {
      return !shared || !other.shared;
    }

    private boolean hasCacheOf(Lease other) {
      return cachedBy != LockValue.NONE && cachedBy == other.cachedBy;
    }

    @Override
    public String toString() {
      return "the %s lease of process %d with token %d"
          .formatted(shared ? "shared" : "exclusive", acquire.process(), token);
    }
  }

  private LocalLeases() {}

  static LocalLeases of(History history) {
    Map<String, List<Lease>> byLock = new TreeMap<>();
    Map<Long, Lease> held = new HashMap<>();
    for (int id = 0; id < history.size(); id++) {
      Operation operation = history.operation(id);
      if (operation.function().equals("release")) {
        Lease lease = held.remove(operation.process());
        if (lease != null) {
          lease.endNanos = Math.min(lease.endNanos, operation.invokedNanos());
        }
      } else if (operation.outcome() == Outcome.OK && !operation.function().equals("read")) {
        Lease lease = new Lease(operation);
        held.put(operation.process(), lease);
        byLock.computeIfAbsent(operation.key(), lock -> new ArrayList<>()).add(lease);
      }
    }
    LocalLeases judged = new LocalLeases();
    for (List<Lease> leases : byLock.values()) {
      leases.sort(Comparator.comparingInt(lease -> lease.acquire.returnedAt()));
      judged.checkHolds(leases);
      judged.checkOrder(leases.stream().filter(it -> it.endNanos > it.beginNanos()).toList());
    }
    return judged;
  }

  /** Only one client's cache repeats a token. */
  private void checkHolds(List<Lease> leases) {
    Map<Long, Lease> firstOfToken = new HashMap<>();
    Lease lastReuse = null;
    for (Lease lease : leases) {
      Lease first = firstOfToken.putIfAbsent(lease.token, lease);
      if (first == null) {
        if (lastReuse != null && lease.conflictsWith(lastReuse)) {
          boolean soon = lease.beginNanos() - lastReuse.beginNanos() < RECALL_NANOS;
          recalls += soon && !lease.hasCacheOf(lastReuse) ? 1 : 0;
          lastReuse = null;
        }
      } else if (lease.hasCacheOf(first) && lease.shared == first.shared) {
        reuses++;
        lastReuse = lease;
      } else {
        report(lease, "repeats the token of", first);
      }
    }
  }

  /** Conflicting leases do not overlap, and their tokens do not decrease. */
  private void checkOrder(List<Lease> leases) {
    List<Lease> current = new ArrayList<>();
    Lease highest = null;
    Lease highestExclusive = null;
    for (Lease lease : leases) {
      current.removeIf(other -> other.endNanos <= lease.beginNanos());
      current.stream().filter(lease::conflictsWith).forEach(it -> report(lease, "overlaps", it));
      current.add(lease);
      Lease bound = lease.shared ? highestExclusive : highest;
      if (bound != null && lease.token < bound.token) {
        report(lease, "begins after", bound);
      }
      highest = higher(highest, lease);
      highestExclusive = lease.shared ? highestExclusive : higher(highestExclusive, lease);
    }
  }

  private static Lease higher(@Nullable Lease known, Lease next) {
    return known == null || next.token > known.token ? next : known;
  }

  private void report(Lease lease, String relation, Lease other) {
    wrong.add(
        Finding.between(
            other.acquire.invokedNanos(),
            lease.beginNanos(),
            "%s: at %d ms %s %s %s"
                .formatted(
                    lease.acquire.key(), lease.beginNanos() / MILLI, lease, relation, other)));
  }

  List<Finding> findings() {
    return wrong;
  }

  Optional<String> missingEvidence() {
    return Math.min(reuses, recalls) >= EVIDENCE_MIN
        ? Optional.empty()
        : Optional.of(
            ("%d leases reused a cached hold and %d holds were recalled, at least %d of each are"
                    + " required")
                .formatted(reuses, recalls, EVIDENCE_MIN));
  }
}
