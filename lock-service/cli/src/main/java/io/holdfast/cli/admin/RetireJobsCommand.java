package io.holdfast.cli.admin;

import io.holdfast.api.Reply;
import io.holdfast.cli.common.Connection;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.http.AdminClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast retire-jobs}. */
@Command(
    name = "retire-jobs",
    description = "Remove the records of all jobs with a prefix, except those that are running.",
    footer = {
      "",
      "Stop their schedules first: any of their periods can be granted again. 'holdfast jobs"
          + " PREFIX' shows which jobs are meant. This needs the admin permission on the prefix,"
          + " and is recorded in the audit trail.",
      "",
      "Exit codes: 0 retired, 1 refused or some jobs are running, 2 usage, 3 outcome unknown, 4"
          + " unavailable.",
      "",
      "Example:",
      "  holdfast retire-jobs billing/customer- --reason 'replaced by one job'"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the arguments
public final class RetireJobsCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private Connection connection;
  @Mixin private AuditReason reason;

  @Parameters(paramLabel = "PREFIX", description = "What the names of the jobs' locks start with.")
  private String prefix;

  @Override
  public Integer call() throws InterruptedException {
    AdminClient admin = connection.admin();
    int retired = 0;
    int running = 0;
    String after = "";
    do {
      Reply.JobsRetired batch = admin.retireJobs(prefix, after, reason.text()).reply();
      retired += batch.retired();
      running += batch.running();
      after = batch.after();
    } while (!after.isEmpty());
    spec.commandLine()
        .getOut()
        .println(
            "jobs retired: "
                + retired
                + (running == 0 ? "" : "; kept because they are running: " + running));
    return running == 0 ? ExitCodes.OK : ExitCodes.REFUSED;
  }
}
