package io.holdfast.cli.admin;

import static io.holdfast.cli.admin.JobsCommand.NOTHING;
import static io.holdfast.cli.admin.JobsCommand.time;

import io.holdfast.api.JobRow;
import io.holdfast.api.JobStatus;
import io.holdfast.api.PeriodEntry;
import io.holdfast.api.Run;
import io.holdfast.cli.common.Table;
import java.util.Objects;

/** The tables of {@code holdfast jobs} that show states and periods. */
final class JobTables {
  private JobTables() {}

  static Table states() {
    return new Table("JOB", "STATE", "SCHEDULE", "LAST PERIOD", "DUE", "NEXT PERIOD", "RECENT");
  }

  static void addState(Table table, JobRow row) {
    JobStatus status = Objects.requireNonNull(row.status());
    Run last = row.job().lastAttempt();
    StringBuilder recent = new StringBuilder();
    status.periods().forEach(period -> recent.append(mark(period)));
    table.row(
        row.lock(),
        status.state().wireName(),
        status.schedule().isEmpty() ? NOTHING : status.schedule(),
        time(last.periodMillis(), last),
        time(status.dueMillis(), last),
        time(status.nextMillis(), last),
        recent);
  }

  private static String mark(JobStatus.Period period) {
    String mark =
        switch (period.entry().outcome()) {
          case SUCCEEDED -> "+";
          case FAILED -> "F";
          case MISSED -> "M";
          case REPAIRED -> "R";
          case RUNNING -> ">";
          case PENDING -> ".";
        };
    return period.count() > 1 ? mark + "(" + period.count() + ")" : mark;
  }

  static Table periods() {
    return new Table("JOB", "PERIOD", "OUTCOME", "PERIODS", "ATTEMPTS", "DURATION", "EXIT CODE");
  }

  static void addPeriods(Table table, JobRow row) {
    for (JobStatus.Period period : Objects.requireNonNull(row.status()).periods()) {
      PeriodEntry entry = period.entry();
      table.row(
          row.lock(),
          time(entry.periodMillis(), row.job().lastAttempt()),
          entry.outcome().wireName(),
          period.count() == 0 ? NOTHING : period.count(),
          entry.attempts(),
          entry.durationMillis() == 0 ? NOTHING : JobsCommand.took(entry.durationMillis()),
          Objects.toString(entry.exitCode(), NOTHING));
    }
  }
}
