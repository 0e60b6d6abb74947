package io.holdfast.cli;

import io.holdfast.api.Reply;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Response;
import java.io.PrintWriter;
import java.time.Instant;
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
final class RepairJobCommand extends OneCallCommand<Reply.JobRepaired> {
  @Parameters(paramLabel = "LOCK", description = "The name of the job's lock.")
  private String lock = "";

  @Option(
      names = "--period",
      paramLabel = "TIME",
      description =
          "The period, as 'holdfast jobs --history' prints it. Default: the newest one that"
              + " failed, was missed or is late.")
  private @Nullable String period;

  @Mixin private AuditReason reason = new AuditReason();

  @Override
  Response<Reply.JobRepaired> ask(AdminClient admin) throws InterruptedException {
    return admin.repairJob(lock, period, reason.text());
  }

  @Override
  void print(PrintWriter out, Response<Reply.JobRepaired> answer) {
    out.printf(
        "period %s of %s is marked as repaired%n",
        Instant.ofEpochMilli(answer.reply().periodMillis()), lock);
  }
}
