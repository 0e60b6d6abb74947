package io.holdfast.chaos.run;

import io.holdfast.chaos.judge.Extensions;
import io.holdfast.chaos.plan.FaultPlan;
import io.holdfast.chaos.plan.FaultPlan.Planned;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The one budget for all that a run waits for: five minutes after its time limit. Each wait has a
 * timeout of its own, but those add up to hours.
 *
 * <p>The end of the run gets what this service may need for it, and the faults get the rest. After
 * that, only faults without which the run could not be valid begin. They extend the run, up to the
 * duration that it has stated. All times are on the run's clock.
 *
 * @param beganMillis when the time limit starts
 * @param locksEndMillis until when a fault waits for overdue locks
 * @param faultsEndMillis until when any fault may begin
 * @param endMillis when a run without extensions gives up
 * @param extensionsMillis the most that such faults may add
 * @param scenesMillis what the scenes add if each must outlast the failure detection
 */
record RunBudget(
    long beganMillis,
    long locksEndMillis,
    long faultsEndMillis,
    long endMillis,
    long extensionsMillis,
    long scenesMillis) {
  static final RunBudget UNLIMITED =
      new RunBudget(0, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, 0, 0);

  private static final long MINUTE_MILLIS = 60_000;
  private static final long OVERTIME_MILLIS = 5 * MINUTE_MILLIS;

  /** For collecting the peers' files, and checking the history. */
  static final long REPORT_MILLIS = 30_000;

  /** For the last recovery and for closing the clients. */
  private static final long ENDING_MILLIS = 90_000;

  /** One for the clients' last rounds, and one for the final acquires. */
  private static final int ENDING_DEADLINES = 2;

  /**
   * @param deadline by when the service must free a dead client's lock
   * @param outlastingMillis how long a scene may wait for a successor, if the system states that
   */
  static RunBudget of(
      FaultPlan plan, long beganMillis, Duration limit, Duration deadline, long outlastingMillis) {
    long limitMillis = beganMillis + limit.toMillis();
    long end = limitMillis + OVERTIME_MILLIS - REPORT_MILLIS;
    long scenes = plan.scenes().stream().mapToLong(Planned::lastsMillis).sum();
    long ending = ENDING_MILLIS + ENDING_DEADLINES * deadline.toMillis() + scenes;
    // With very long leases, the end of the run takes up to half of the time limit as well.
    long faultsEnd = Math.max(end - ending, beganMillis + limit.toMillis() / 2);
    long locksEnd = Math.min(faultsEnd, (limitMillis + faultsEnd) / 2);
    return new RunBudget(
        beganMillis,
        locksEnd,
        faultsEnd,
        end,
        extensionsMillis(plan),
        scenesMillis(plan, outlastingMillis));
  }

  /** One fault of each kind, and those that outlast the failure detection. */
  private static long extensionsMillis(FaultPlan plan) {
    Map<String, Long> kinds =
        plan.withTraffic().faults().stream()
            .filter(it -> !it.outlasts())
            .collect(
                Collectors.toMap(
                    Planned::nemesis,
                    it -> Math.max(it.lastsMillis(), Extensions.LASTS_MILLIS_MAX),
                    Math::max));
    return kinds.values().stream().mapToLong(it -> it + FaultDriver.RECOVERY_MILLIS_MAX).sum()
        + plan.faults().stream()
            .filter(Planned::outlasts)
            .mapToLong(
                it ->
                    it.lastsMillis() + FaultDriver.RECOVERY_MILLIS_MAX + Rejoining.WAIT_MILLIS_MAX)
            .sum();
  }

  /** With the recovery from them. */
  private static long scenesMillis(FaultPlan plan, long outlastingMillis) {
    long millis = outlastingMillis * SceneDirector.TRIES_MAX * plan.scenes().size();
    return millis == 0 ? 0 : millis + Rejoining.WAIT_MILLIS_MAX;
  }

  /** A replay leaves out no fault, and its time limit lacks what the faults waited for. */
  RunBudget forReplayOf(FaultPlan plan) {
    long waitsMillis = plan.withTraffic().faults().size() * FaultDriver.RECOVERY_MILLIS_MAX;
    return new RunBudget(
        beganMillis,
        locksEndMillis,
        faultsEndMillis,
        endMillis,
        extensionsMillis + waitsMillis,
        scenesMillis);
  }

  /** Until when a fault may begin that the run needs for a verdict. */
  long extensionsEndMillis() {
    return faultsEndMillis + extensionsMillis;
  }

  /** When the run gives up, if the faults that its verdict needs ended at this time. */
  long endMillis(long neededUntilMillis) {
    return endMillis + Math.min(extensionsMillis, Math.max(0, neededUntilMillis - faultsEndMillis));
  }

  private long minutes(long addedMillis) {
    return Math.floorDiv(endMillis - beganMillis + REPORT_MILLIS + addedMillis - 1, MINUTE_MILLIS)
        + 1;
  }

  String notice() {
    long addedMillis = extensionsMillis + scenesMillis;
    String extended =
        addedMillis == 0
            ? ""
            : ", or %d min if it must be extended to test every fault"
                .formatted(minutes(addedMillis));
    return "from now on, the run should take at most %d min%s".formatted(minutes(0), extended);
  }
}
