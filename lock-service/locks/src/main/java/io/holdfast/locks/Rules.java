package io.holdfast.locks;

import io.holdfast.api.Feature;
import io.holdfast.locks.codec.Fingerprint;

/**
 * Every rule of applying a command that depends on the feature level. A stored log is replayed by
 * the rules of the level that was enabled at each entry, so the rules of old levels stay for as
 * long as such a log can exist. {@code GoldenLogsTest} pins them all.
 *
 * <p>The encodings of each level are in {@link SnapshotFormat} and {@link io.holdfast.locks.codec}.
 */
final class Rules {
  /** Holders and queue entries that one search for a deadlock examines at most. */
  static final int DEADLOCK_STEPS_MAX = 2_000;

  private static final int LEVEL_0_DEADLOCK_STEPS_MAX = 10_000;
  private static final int LEVEL_0_DEADLOCK_PASSES_MAX = 100;

  private final int level;

  private Rules(int level) {
    this.level = level;
  }

  static Rules at(int level) {
    return new Rules(level);
  }

  int level() {
    return level;
  }

  /**
   * Whether an owner has one hold and one wait per lock ({@link FormerOwners}), is the waiter for
   * deadlock detection, and must be named to release or publish.
   */
  boolean identifiesByOwner() {
    return !has(Feature.SEPARATE_HOLDS);
  }

  /** Whether a retry matches a request that was remembered with an owner name of level 0. */
  boolean acceptsRewordedRetries() {
    return has(Feature.SEPARATE_HOLDS);
  }

  int deadlockStepsMax() {
    return has(Feature.SEPARATE_HOLDS) ? DEADLOCK_STEPS_MAX : LEVEL_0_DEADLOCK_STEPS_MAX;
  }

  /** Whether the search counts all waits of a waiter's session as steps, or only its own. */
  boolean countsWaitsOfWholeSession() {
    return !has(Feature.SEPARATE_HOLDS);
  }

  /** How many passes over all nodes the search may need to free them, before it gives up. */
  long deadlockPassesMax() {
    return has(Feature.SEPARATE_HOLDS) ? Long.MAX_VALUE : LEVEL_0_DEADLOCK_PASSES_MAX;
  }

  /** Whether idle locks are forgotten when the state has nearly reached its limit in bytes. */
  boolean evictsIdleLocksByBytes() {
    return has(Feature.EVICTION_BY_BYTES);
  }

  /** Whether the TTL ceiling also limits how long a released lock can be kept. */
  boolean limitsKeepingByTtlCeiling() {
    return !has(Feature.RECORDED_TIMERS);
  }

  /** Whether the state has {@link RetainedAnswers}, lost holds and the keys of dropped answers. */
  boolean retains() {
    return has(Feature.RETENTION);
  }

  /** Whether deadlock detection, and a later try, look past a try that waits for a recall. */
  boolean looksPastTries() {
    return has(Feature.TRANSPARENT_TRIES);
  }

  /** Whether lowering a semaphore's limit finds deadlocks that run through cached holds. */
  boolean resizeFollowsCachedHolds() {
    return has(Feature.TRANSPARENT_TRIES);
  }

  /** The fingerprint that is stored with a new answer. */
  Fingerprint fingerprint() {
    return has(Feature.SCRAMBLED_FINGERPRINTS) ? Fingerprint.SCRAMBLED : Fingerprint.LINEAR;
  }

  /** Whether a publish with a used request id and another value is refused. */
  boolean comparesPublishedValues() {
    return has(Feature.SCRAMBLED_FINGERPRINTS);
  }

  /** Whether a multi-lock can be overtaken, so that waiting behind one closes no cycle. */
  boolean overtakesMultiLocks() {
    return has(Feature.OVERTAKING);
  }

  /** Whether a kept lock remembers how its holder described itself. */
  boolean namesHolderOfKeptLock() {
    return has(Feature.PERIODS);
  }

  /** Whether a full state evicts remembered responses, instead of refusing work for them. */
  boolean evictsResponses() {
    return has(Feature.RESPONSE_EVICTION);
  }

  private boolean has(Feature feature) {
    return feature.isIn(level);
  }
}
