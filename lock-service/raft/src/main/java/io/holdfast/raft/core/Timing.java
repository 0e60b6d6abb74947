package io.holdfast.raft.core;

import java.util.concurrent.TimeUnit;

/**
 * The times by which peers notice and replace a dead leader.
 *
 * @param heartbeatMillis between two signs of life of a leader; 1 or more
 * @param electionTimeoutMinMillis the shortest silence after which a follower campaigns, and the
 *     time for which a voter that heard a leader ignores campaigns; at least twice the heartbeat
 * @param electionTimeoutMaxMillis every election timeout is drawn from [min, max); above min. Also
 *     the time after which a leader that hears no majority steps down, by when every follower that
 *     does not hear it has campaigned
 * @param commitNotifyMicros a leader with nothing else to send tells its followers of a new commit
 *     index after this time; 0 tells them at once
 * @param disconnectDelayMaxMillis if the campaign after a leader's closed connection fails, a few
 *     more follow at two to seven times this. A follower of a silent leader campaigns within this
 *     time after it has refused a shorter log; 1 or more
 * @param gatherMicrosMax a busy leader lets an entry wait for others for so long at most, so that
 *     they share messages and forced writes; 0 for no waiting. It is cut to one heartbeat. A
 *     follower that the majority does without gets its entries up to six times as late
 */
public record Timing(
    long heartbeatMillis,
    long electionTimeoutMinMillis,
    long electionTimeoutMaxMillis,
    long commitNotifyMicros,
    long disconnectDelayMaxMillis,
    long gatherMicrosMax) {
  private static final long GATHER_MICROS_DEFAULT = 5_000;

  /** Heartbeats every 50 ms, election timeouts from [300, 600) ms. */
  public static final Timing DEFAULT = new Timing(50, 300, 600, 2_000, 30, GATHER_MICROS_DEFAULT);

  private static final long HOUR_MILLIS = 3_600_000;

  public Timing {
    require(heartbeatMillis >= 1, "heartbeatMillis", heartbeatMillis, "1 or more");
    require(
        electionTimeoutMinMillis >= 2 * heartbeatMillis,
        "electionTimeoutMinMillis",
        electionTimeoutMinMillis,
        "at least twice heartbeatMillis (" + heartbeatMillis + ")");
    require(
        electionTimeoutMaxMillis > electionTimeoutMinMillis
            && electionTimeoutMaxMillis <= HOUR_MILLIS,
        "electionTimeoutMaxMillis",
        electionTimeoutMaxMillis,
        "above electionTimeoutMinMillis (" + electionTimeoutMinMillis + ") and at most one hour");
    require(
        commitNotifyMicros >= 0 && commitNotifyMicros <= heartbeatMillis * 1_000,
        "commitNotifyMicros",
        commitNotifyMicros,
        "0 to one heartbeat");
    require(
        disconnectDelayMaxMillis >= 1 && disconnectDelayMaxMillis <= electionTimeoutMinMillis,
        "disconnectDelayMaxMillis",
        disconnectDelayMaxMillis,
        "1 to electionTimeoutMinMillis (" + electionTimeoutMinMillis + ")");
    require(
        gatherMicrosMax >= 0
            && gatherMicrosMax <= Math.max(heartbeatMillis * 1_000, GATHER_MICROS_DEFAULT),
        "gatherMicrosMax",
        gatherMicrosMax,
        "0 to one heartbeat, or to " + GATHER_MICROS_DEFAULT);
  }

  private static void require(boolean holds, String field, long value, String wanted) {
    if (!holds) {
      throw new IllegalArgumentException(field + " is " + value + "; it must be " + wanted);
    }
  }

  public long heartbeatNanos() {
    return TimeUnit.MILLISECONDS.toNanos(heartbeatMillis);
  }

  public long electionTimeoutMinNanos() {
    return TimeUnit.MILLISECONDS.toNanos(electionTimeoutMinMillis);
  }

  public long electionTimeoutMaxNanos() {
    return TimeUnit.MILLISECONDS.toNanos(electionTimeoutMaxMillis);
  }

  /**
   * A connection that delivers nothing for this time is replaced. It is at least a second, so that
   * TCP can repeat a lost packet.
   */
  public long silenceNanos() {
    return Math.max(
        TimeUnit.SECONDS.toNanos(1), electionTimeoutMinNanos() + electionTimeoutMaxNanos());
  }

  public long commitNotifyNanos() {
    return TimeUnit.MICROSECONDS.toNanos(commitNotifyMicros);
  }

  public long gatherNanosMax() {
    return Math.min(TimeUnit.MICROSECONDS.toNanos(gatherMicrosMax), heartbeatNanos());
  }

  public long disconnectDelayMaxNanos() {
    return TimeUnit.MILLISECONDS.toNanos(disconnectDelayMaxMillis);
  }
}
