package io.holdfast.cli.admin;

import io.holdfast.api.JobRecord;
import io.holdfast.api.Reply;
import io.holdfast.api.Run;
import io.holdfast.cli.common.OneCallCommand;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Response;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code holdfast reset-job}. */
@Command(
    name = "reset-job",
    description = "Remove the record of a job's periods, so that any period can be granted again.",
    footer = {
      "",
      "Use it for a job that is retired, or to run a period again. It needs the admin permission"
          + " on the lock, is refused while a period runs, and is recorded in the audit trail."
          + " Fencing tokens are not affected.",
      "",
      "Exit codes: 0 reset or without a record, 1 refused, 2 usage, 3 outcome unknown, 4"
          + " unavailable.",
      "",
      "Example:",
      "  holdfast reset-job jobs/report --reason 'the report had wrong figures'"
    })
public final class ResetJobCommand extends OneCallCommand<Reply.JobReset> {
  @Parameters(paramLabel = "LOCK", description = "The name of the job's lock.")
  private String lock = "";

  @Mixin private AuditReason reason = new AuditReason();

  @Override
  protected Response<Reply.JobReset> ask(AdminClient admin) throws InterruptedException {
    return admin.resetJob(lock, reason.text());
  }

  @Override
  protected void print(PrintWriter out, Response<Reply.JobReset> answer) {
    JobRecord removed = answer.reply().removed();
    if (removed == null) {
      out.printf("%s has no record of periods, so nothing was changed%n", lock);
      return;
    }
    Run success = removed.lastSuccess();
    out.printf(
        "%s is reset, and any period can be granted again; %s%n",
        lock,
        success == null
            ? "it had no success"
            : "its last success was period " + JobsCommand.time(success.periodMillis(), success));
  }
}
