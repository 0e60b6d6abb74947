package io.holdfast.raft.core;

import java.util.random.RandomGenerator;

/**
 * When a peer that hears no leader campaigns, and how long one that hears a leader ignores
 * campaigns.
 */
final class ElectionClock {
  /**
   * After a closed connection, this many campaigns follow each other quickly, pre-votes included.
   */
  private static final int HASTY_CAMPAIGNS_MAX = 6;

  /** After a split vote, retry after a random delay of MIN to MAX (exclusive) disconnect delays. */
  private static final int HASTY_DELAYS_MIN = 2;

  private static final int HASTY_DELAYS_MAX = 7;

  /** A disk that took longer than this many election timeouts says nothing about the others. */
  private static final int OTHER_DISKS_TIMEOUTS_MAX = 3;

  private final Timing timing;
  private final RandomGenerator random;
  private long deadlineNanos;
  private long leaderHeardNanos;
  private boolean leaderHeard;
  private int hastyCampaigns;

  /** When the term or vote last became durable, and how much longer other disks may need. */
  private long storedNanos;

  private long otherDisksNanos;

  ElectionClock(Timing timing, RandomGenerator random) {
    this.timing = timing;
    this.random = random;
  }

  /** Draws a new timeout (Raft paper §5.2). */
  void rearm(long nowNanos) {
    long spread = timing.electionTimeoutMaxNanos() - timing.electionTimeoutMinNanos();
    deadlineNanos = nowNanos + timing.electionTimeoutMinNanos() + random.nextLong(spread);
  }

  /**
   * A leader that was deposed for a stall has the longest log, so it would win again if the first
   * campaign failed. It waits until every other peer's timeout has passed.
   */
  void letOthersGoFirst() {
    deadlineNanos += timing.electionTimeoutMaxNanos();
  }

  void leaderContact(long nowNanos) {
    leaderHeard = true;
    leaderHeardNanos = nowNanos;
    hastyCampaigns = 0;
    otherDisksNanos = 0;
    rearm(nowNanos);
  }

  /**
   * A campaign begins; sets when the next one follows if this one fails. After a closed connection
   * it follows soon: there is no leader to wait for. After a few tries it waits longer, because the
   * peers may need more time.
   */
  void campaignBegins(long nowNanos) {
    rearm(nowNanos);
    if (hastyCampaigns > 0) {
      hastyCampaigns--;
      long delay = timing.disconnectDelayMaxNanos();
      hasten(
          nowNanos
              + HASTY_DELAYS_MIN * delay
              + random.nextLong((HASTY_DELAYS_MAX - HASTY_DELAYS_MIN) * delay));
    }
  }

  /** This peer's term and vote are durable, after a write that took so long. */
  void hardStateStored(long nowNanos, long writeNanos) {
    storedNanos = nowNanos;
    otherDisksNanos =
        Math.min(writeNanos, OTHER_DISKS_TIMEOUTS_MAX * timing.electionTimeoutMaxNanos());
  }

  /** Whether other peers may still be writing their votes, if their disks are like this one. */
  boolean awaitsOtherDisks(long nowNanos) {
    return otherDisksNanos > 0 && nowNanos - storedNanos < otherDisksNanos;
  }

  /** The leader's connection was closed. */
  void leaderDisconnected() {
    leaderHeard = false;
    hastyCampaigns = HASTY_CAMPAIGNS_MAX;
  }

  /** Whether this is one of the first campaigns after a closed connection. */
  boolean isHasty() {
    return hastyCampaigns > 0;
  }

  /** After a short random delay, because other peers may have the same reason. */
  void campaignSoon(long nowNanos) {
    hasten(nowNanos + random.nextLong(timing.disconnectDelayMaxNanos()));
  }

  private void hasten(long atNanos) {
    if (atNanos - deadlineNanos < 0) {
      deadlineNanos = atNanos;
    }
  }

  /** Whether a leader was heard within the shortest election timeout (thesis §4.2.3). */
  boolean hearsLeader(long nowNanos) {
    return leaderHeard && nowNanos - leaderHeardNanos < timing.electionTimeoutMinNanos();
  }

  boolean isDue(long nowNanos) {
    return nowNanos - deadlineNanos >= 0;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }
}
