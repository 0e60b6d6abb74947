package io.holdfast.cli.admin;

import io.holdfast.api.Holder;
import io.holdfast.api.JobFilter;
import io.holdfast.api.JobRow;
import io.holdfast.api.Run;
import io.holdfast.api.RunOutcome;
import io.holdfast.api.Waiter;
import io.holdfast.cli.common.Connection;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.common.LockUsers;
import io.holdfast.cli.common.Table;
import io.holdfast.cli.http.Response;
import io.holdfast.cli.text.Durations;
import java.io.PrintWriter;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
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
      "With --state, --search or --check, each job has one line that ends with its recent periods,"
          + " oldest first: + succeeded, F failed, M missed, R repaired, > running, . pending.",
      "",
      "Examples:",
      "  holdfast jobs",
      "  holdfast jobs --check",
      "  holdfast jobs reports/daily --history",
      "  holdfast jobs reports/ --json"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the arguments
public final class JobsCommand implements Callable<Integer> {
  static final String NOTHING = "-";

  @Spec private CommandSpec spec;
  @Mixin private Connection connection;

  @Parameters(
      paramLabel = "NAME",
      arity = "0..1",
      description = "Only jobs whose locks start with this prefix.")
  private String prefix = "";

  @Option(names = "--json", description = "Print one JSON object per line.")
  private boolean json;

  @Option(
      names = "--state",
      paramLabel = "STATE",
      description =
          "Only jobs in this state: failing, late, overrunning, missed, trouble (any of these"
              + " four), running, retrying, ok or all.")
  private @Nullable String state;

  @Option(
      names = "--search",
      paramLabel = "TEXT",
      description = "Only jobs whose names contain this text, in any case.")
  private String search = "";

  @Option(names = "--history", description = "Print a line for each recent period.")
  private boolean history;

  @Option(
      names = "--check",
      description =
          "Print the jobs in trouble, or those of --state, and exit with 1 if there are any."
              + " Otherwise print nothing.")
  private boolean check;

  private boolean foundAny;

  private final Table table =
      new Table("JOB", "WHAT", "PERIOD", "ATTEMPT", "OUTCOME", "SINCE", "DURATION", "CLIENT");

  @Override
  public Integer call() throws InterruptedException {
    if (history) {
      list(filter(), JobTables.periods(), JobTables::addPeriods);
    } else if (check || state != null || !search.isEmpty()) {
      list(filter(), JobTables.states(), JobTables::addState);
    } else {
      list(null, table, (unused, row) -> addRows(row));
    }
    if (check && !foundAny && !connection.admin().hasJobs(prefix)) {
      spec.commandLine()
          .getErr()
          .println(
              "holdfast: warning: nothing was checked, because no job has run"
                  + (prefix.isEmpty() ? "" : " with the prefix '" + prefix + "'"));
    }
    return check && foundAny ? ExitCodes.REFUSED : ExitCodes.OK;
  }

  private JobFilter filter() {
    try {
      return new JobFilter(
          Objects.requireNonNullElse(state, check ? JobFilter.TROUBLE : JobFilter.ALL),
          search,
          false);
    } catch (IllegalArgumentException invalid) {
      throw new ParameterException(
          spec.commandLine(), "--" + invalid.getMessage() + "; it is '" + state + "'", invalid);
    }
  }

  private void list(@Nullable JobFilter filter, Table shown, BiConsumer<Table, JobRow> add)
      throws InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    Consumer<Response<JobRow>> each =
        job -> {
          foundAny = true;
          if (json) {
            out.println(job.json());
          } else {
            add.accept(shown, job.reply());
            shown.printIfLong(out);
          }
        };
    if (filter == null) {
      connection.admin().eachJob(prefix, each);
    } else {
      connection.admin().eachJob(prefix, filter, each);
    }
    if (!json && (foundAny || !check)) {
      shown.print(out);
    }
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
      addUser(lock, LockUsers.heldBy(holder), holder.heldMillis(), LockUsers.clientOf(holder));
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

  static String took(long millis) {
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
