package io.holdfast.cli.admin;

import io.holdfast.api.JobRow;
import io.holdfast.api.JobStatus;
import io.holdfast.api.Reply;
import io.holdfast.cli.common.OneCallCommand;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Problem;
import io.holdfast.cli.http.Response;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast repair-job}. */
@Command(
    name = "repair-job",
    description = "Mark a failed, missed or late period of a job as repaired by hand.",
    footer = {
      "",
      "No host is granted that period afterwards, and it raises no more alerts. A gap of missed"
          + " periods is repaired as a whole. This needs the admin permission on the lock, and is"
          + " recorded in the audit trail.",
      "",
      "Exit codes: 0 repaired, 1 refused or nothing to repair, 2 usage, 3 outcome unknown, 4"
          + " unavailable.",
      "",
      "Example:",
      "  holdfast repair-job jobs/report --reason 'sent the report by hand'"
    })
public final class RepairJobCommand extends OneCallCommand<Reply.JobRepaired> {
  @Parameters(paramLabel = "LOCK", description = "The name of the job's lock.")
  private String lock = "";

  @Option(
      names = "--period",
      paramLabel = "TIME",
      description =
          "A time in the period, or in a gap, which is repaired as a whole. Default: the newest one that"
              + " failed, was missed or is late. Naming a pending one cancels its run, with a warning.")
  private @Nullable String period;

  @Mixin private AuditReason reason = new AuditReason();

  @Override
  protected Response<Reply.JobRepaired> ask(AdminClient admin) throws InterruptedException {
    Optional<JobStatus> before = period == null ? Optional.empty() : status(admin);
    Response<Reply.JobRepaired> answer = admin.repairJob(lock, period, reason.text());
    long repaired = answer.reply().periodMillis();
    if (before.isPresent() && !wasInTrouble(repaired, before.get())) {
      warn(
          "period %s had not failed and was not late, so its run is cancelled; 'holdfast reset-job' allows it again"
              .formatted(Instant.ofEpochMilli(repaired)));
    }
    return answer;
  }

  /** A repair needs no permission to read, so it goes ahead without the status. */
  private Optional<JobStatus> status(AdminClient admin) throws InterruptedException {
    try {
      return admin.job(lock).map(JobRow::status);
    } catch (Problem problem) {
      if (problem.kind() != Problem.Kind.REFUSED) {
        throw problem;
      }
      warn("cannot check whether this cancels a run: " + problem.getMessage());
      return Optional.empty();
    }
  }

  private static boolean wasInTrouble(long periodMillis, JobStatus job) {
    long graceMillis = Math.max(0, job.lateMillis() - job.dueMillis()); // A retry is late earlier.
    boolean isLate =
        job.dueMillis() != 0 && periodMillis + graceMillis <= System.currentTimeMillis();
    return isLate
        || job.periods().stream()
            .map(JobStatus.Period::entry)
            .anyMatch(it -> it.contains(periodMillis) && it.outcome().isBad());
  }

  private void warn(String message) {
    spec.commandLine().getErr().println("holdfast: warning: " + message);
  }

  @Override
  protected void print(PrintWriter out, Response<Reply.JobRepaired> answer) {
    out.printf(
        "period %s of %s is marked as repaired%n",
        Instant.ofEpochMilli(answer.reply().periodMillis()), lock);
  }
}
