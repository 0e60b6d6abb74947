package io.holdfast.cli;

import io.holdfast.api.Holder;
import io.holdfast.api.JobRow;
import io.holdfast.api.Run;
import io.holdfast.api.RunOutcome;
import io.holdfast.api.Waiter;
import io.holdfast.cli.text.Durations;
import java.io.PrintWriter;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast jobs}. */
@Command(
    name = "jobs",
    description =
        "List the jobs that run once per period, with their last success, their last attempt,"
            + " and who is running or standing by.",
    footer = {
      "",
      "A job is a lock that has granted a period. It is overdue when the period after its last"
          + " success has ended without one. Times have the offset of the job's zone. The durations"
          + " of holders and standbys are lower bounds.",
      "",
      "Examples:",
      "  holdfast jobs",
      "  holdfast jobs reports/ --json"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the arguments
final class JobsCommand implements Callable<Integer> {
  private static final String NOTHING = "-";

  @Spec private CommandSpec spec;
  @Mixin private Connection connection;

  @Parameters(
      paramLabel = "NAME",
      arity = "0..1",
      description = "Only jobs whose locks start with this prefix.")
  private String prefix = "";

  @Option(names = "--json", description = "Print one JSON object per line.")
  private boolean json;

  private final Table table =
      new Table("JOB", "WHAT", "PERIOD", "ATTEMPT", "OUTCOME", "SINCE", "DURATION", "CLIENT");

  @Override
  public Integer call() throws InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      connection.admin().eachJob(prefix, job -> out.println(job.json()));
    } else {
      connection.admin().eachJob(prefix, job -> addRows(job.reply()));
      table.print(out);
    }
    return ExitCodes.OK;
  }

  private void addRows(JobRow row) {
    String lock = row.lock();
    Run attempt = row.job().lastAttempt();
    Run success = row.job().lastSuccess();
    Holder holder = row.holder();
    if (success == null) {
      table.row(lock, "last success", "never", NOTHING, NOTHING, NOTHING, NOTHING, NOTHING);
    } else {
      addRun(lock, "last success", success, null);
    }
    addRun(lock, "last attempt", attempt, holder);
    if (row.overdue()) {
      String since = time(row.job().overdueMillis(), attempt);
      table.row(lock, "overdue", NOTHING, NOTHING, NOTHING, since, NOTHING, NOTHING);
    }
    if (holder != null && attempt.outcome() != RunOutcome.RUNNING) {
      addUser(
          lock,
          holder.kept() ? "kept by" : LockUsers.heldBy(holder),
          holder.heldMillis(),
          LockUsers.clientOf(holder));
    }
    for (Waiter waiter : row.waiters()) {
      addUser(lock, "standby", waiter.waitedMillis(), LockUsers.clientOf(waiter.client()));
    }
    int unlisted = row.waiting() - row.waiters().size();
    if (unlisted > 0) {
      table.row(
          lock,
          "standby",
          NOTHING,
          NOTHING,
          NOTHING,
          NOTHING,
          NOTHING,
          "and " + unlisted + " more");
    }
  }

  private void addRun(String lock, String what, Run run, @Nullable Holder holder) {
    String duration = NOTHING;
    if (run.outcome() == RunOutcome.RUNNING && holder != null) {
      duration = LockUsers.rounded(holder.heldMillis());
    } else if (run.startedMillis() != 0 && run.endedMillis() >= run.startedMillis()) {
      duration = took(run.endedMillis() - run.startedMillis());
    }
    long startedSecond =
        Instant.ofEpochMilli(run.startedMillis()).truncatedTo(ChronoUnit.SECONDS).toEpochMilli();
    table.row(
        lock,
        what,
        time(run.periodMillis(), run),
        run.attempt(),
        run.outcome().wireName(),
        time(startedSecond, run),
        duration,
        LockUsers.clientOf(run.client().isEmpty() ? run.owner() : run.client()));
  }

  private void addUser(String lock, String what, long millis, String client) {
    table.row(lock, what, NOTHING, NOTHING, NOTHING, NOTHING, LockUsers.rounded(millis), client);
  }

  private static String took(long millis) {
    return Durations.exact(millis < 1_000 ? millis : Duration.ofMillis(millis).toSeconds() * 1_000);
  }

  /** An instant in the zone of a run. */
  static String time(long millis, Run run) {
    return millis == 0
        ? NOTHING
        : DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(
            Instant.ofEpochMilli(millis).atZone(zoneOf(run)));
  }

  /** The leader's JDK may know a zone that this one does not. */
  private static ZoneId zoneOf(Run run) {
    try {
      return ZoneId.of(run.zone());
    } catch (DateTimeException none) {
      return ZoneOffset.UTC;
    }
  }
}
