package io.holdfast.chaos.judge;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.history.StoredNames;
import io.holdfast.chaos.hold.HoldKind;
import io.holdfast.checker.verdict.Violation;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a service can promise, under the names that a descriptor uses. */
enum Promise {
  EXCLUSION("exclusion", null),
  TOKENS("tokens", Capability.TOKENS),
  LEASES("leases", Capability.LEASES),
  CONNECTIONS("connections", Capability.CONNECTIONS),
  READS("reads", Capability.READS),
  FAIRNESS("fairness", Capability.FAIRNESS),
  SHARED("shared", Capability.SHARED),
  SEMAPHORES("semaphores", Capability.SEMAPHORES),

  /** No driver offers periods, so a run has this promise if {@link #ONCE_PER_PERIOD} judged it. */
  PERIODS("periods", null),

  /** Takes the violations of no promise above, such as differing replicas. */
  OTHER("other checks", null);

  /** The workload that tries {@link #FAIRNESS}. */
  static final String FIFO = "fifo";

  /** The model, and the workload, that try {@link #PERIODS}. */
  static final String ONCE_PER_PERIOD = "once-per-period";

  private final String title;
  private final @Nullable Capability capability;

  Promise(String title, @Nullable Capability capability) {
    this.title = title;
    this.capability = capability;
  }

  String title() {
    return title;
  }

  boolean isMadeBy(Set<Capability> capabilities) {
    if (this == CONNECTIONS) {
      return Capability.tiesToConnections(capabilities);
    }
    return capability == null ? this == EXCLUSION : capabilities.contains(capability);
  }

  /** The promise that a model checks above all; {@link #OTHER} if it is no model of a lock. */
  static Promise ofModel(String model) {
    if (model.equals(ONCE_PER_PERIOD)) {
      return PERIODS;
    } else if (model.equals(HoldKind.SHARED.model())) {
      return SHARED;
    } else if (model.startsWith("semaphore")) {
      return SEMAPHORES;
    }
    return model.endsWith("lock") || model.endsWith("mutex") ? EXCLUSION : OTHER;
  }

  /** The promises that a counterexample of the checker breaks. */
  static Set<Promise> brokenBy(String model, String title, Set<Capability> capabilities) {
    Promise ofModel = ofModel(model);
    if (ofModel == PERIODS || ofModel == OTHER) {
      return EnumSet.of(ofModel);
    }
    Violation violation =
        Arrays.stream(Violation.values())
            .filter(it -> it.title().equals(title))
            .findFirst()
            .orElse(Violation.NOT_LINEARIZABLE);
    // Without tokens of the service, the times of the grants stand in for them.
    boolean tokens = capabilities.contains(Capability.TOKENS);
    return switch (violation) {
      case TOKEN_REGRESSION, TOKEN_REUSE, TOKEN_GAP -> EnumSet.of(tokens ? TOKENS : ofModel);
      case STALE_READ, READ_OF_NOTHING -> EnumSet.of(READS);
      case GRANT_BEFORE_EXPIRY, RENEWAL_AFTER_END -> EnumSet.of(ofModel, LEASES);
      case DOUBLE_GRANT, RELEASE_BY_NON_HOLDER, TOO_MANY_PERMITS -> EnumSet.of(ofModel);
      case RELEASE_REFUSED, BUSY_WHILE_FREE, OUT_OF_ORDER, LOST_UPDATE, NOT_LINEARIZABLE ->
          EnumSet.of(ofModel == EXCLUSION ? OTHER : ofModel);
    };
  }

  /**
   * The promise behind a lock whose holds the history shows as exclusive, although they are not.
   */
  static Optional<Promise> ofMode(String lock) {
    return lock.startsWith("long-holds/shared.")
        ? Optional.of(SHARED)
        : lock.startsWith("long-holds/semaphore.") ? Optional.of(SEMAPHORES) : Optional.empty();
  }

  /** The promise that a finding of a workload's own check breaks. */
  static Promise brokenIn(String workload) {
    return switch (workload) {
      case FIFO -> FAIRNESS;
      case StoredNames.LOST_CONNECTIONS -> CONNECTIONS;
      case "session-expiry", "former-holders", StuckLocks.NAME -> LEASES;
      case ONCE_PER_PERIOD -> PERIODS;
      default -> OTHER;
    };
  }
}
