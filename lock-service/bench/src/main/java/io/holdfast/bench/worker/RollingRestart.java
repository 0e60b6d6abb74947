package io.holdfast.bench.worker;

import java.io.Serializable;

/**
 * What clients noticed of one graceful restart of all members.
 *
 * @param longestMillis of any acquire, from its due time to its grant or failure
 * @param firstError empty if no call failed
 */
public record RollingRestart(
    double longestMillis,
    long acquires,
    long failedAcquires,
    long failedReleases,
    String firstError)
    implements Serializable {
  /** Acquires that are due each second meanwhile. */
  public static final int PER_SECOND = 100;

  /** Restarts the followers and then the leader, each as soon as the previous one serves. */
  public static RollingRestart measure(LockSystem system, ArrivalLoad load) throws Exception {
    int leader = system.leader();
    ArrivalLoad.Outcome outcome =
        load.measure(
            PER_SECOND,
            () -> {
              for (int step = 1; step <= LockSystem.MEMBERS; step++) {
                int member = (leader + step) % LockSystem.MEMBERS;
                system.stop(member);
                system.restart(member);
              }
            });
    Measured measured = outcome.measured();
    return new RollingRestart(
        measured.percentileMillis(100),
        measured.operations(),
        outcome.failedAcquires(),
        measured.errors() - outcome.failedAcquires(),
        measured.firstError());
  }
}
