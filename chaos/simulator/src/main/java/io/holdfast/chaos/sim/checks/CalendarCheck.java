package io.holdfast.chaos.sim.checks;

import io.holdfast.api.Schedule;
import io.holdfast.chaos.sim.plan.JobCalendar;
import io.holdfast.raft.sim.SimWorld;
import java.util.List;

/**
 * The hosts of a run have one schedule, which covers little of the cron dialect. So each run also
 * compares further schedules directly with the service's calendars.
 */
public final class CalendarCheck {
  private static final int CALENDARS = 12;
  private static final int PERIODS = 20;

  private CalendarCheck() {}

  /** Draws the schedules, and compares their first periods. */
  public static void run(SimWorld world) {
    for (int number = 0; number < CALENDARS; number++) {
      JobCalendar model = new JobCalendar(world.random().of("further-calendar", number));
      compare(world, model, model.inService());
    }
  }

  private static void compare(SimWorld world, JobCalendar model, Schedule real) {
    long period = model.firstMillis();
    for (long count = 1; count <= PERIODS; count++) {
      long next = model.next(period);
      long edge = next - model.earlyMillis();
      List<Long> expected = List.of(next, period, period, next, count);
      List<Long> found =
          List.of(
              real.next(period),
              real.beginning(next - 1),
              real.periodFor(edge - 1),
              real.periodFor(edge),
              real.count(model.firstMillis(), next));
      if (!found.equals(expected)) {
        world.violate(
            "job-report",
            "%s has %s instead of %s as a period's end and beginning, the periods on both sides of its margin, and their count"
                .formatted(real, found, expected));
        return;
      }
      period = next;
    }
  }
}
