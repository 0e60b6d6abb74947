package io.holdfast.cli.admin;

import io.holdfast.cli.common.Connection;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.http.AdminClient;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast end-sessions}: ends sessions of any client. */
@Command(
    name = "end-sessions",
    description = "End sessions of any client. Their locks are free one session TTL later.",
    footer = {
      "",
      "Requires the admin permission on all locks, except for the caller's own sessions by ID. Their holds are revoked as"
          + " by force-release. 'holdfast sessions' lists"
          + " sessions with their principals.",
      "",
      "Exit codes: 0 done, 1 refused, 2 usage, 3 outcome unknown, 4 unavailable.",
      "",
      "Examples:",
      "  holdfast end-sessions 4711",
      "  holdfast end-sessions --principal billing"
    })
public final class EndSessionsCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private Connection connection;
  @Mixin private RevocationDelay delay;
  @Mixin private AuditReason reason;

  @ArgGroup(multiplicity = "1")
  private Which which;

  private static final class Which {
    @Parameters(paramLabel = "SESSION", arity = "1..*", description = "Session IDs.")
    private @Nullable List<Long> sessions;

    @Option(
        names = "--principal",
        paramLabel = "NAME",
        description = "All sessions of a principal.")
    private @Nullable String principal;
  }

  @Override
  public Integer call() throws InterruptedException {
    AdminClient admin = connection.admin();
    AdminClient.SessionsEnded ended = new AdminClient.SessionsEnded(0, 0L);
    if (which.principal != null) {
      ended = admin.endSessionsOf(which.principal, delay.isSkipped(), reason.text());
    } else if (which.sessions != null) {
      for (long session : which.sessions) {
        ended = ended.plus(admin.endSession(session, delay.isSkipped(), reason.text()));
      }
    }
    PrintWriter out = spec.commandLine().getOut();
    out.printf("ended %d session(s)%n", ended.sessions());
    delay.print(out, ended.delayMillis());
    return ExitCodes.OK;
  }
}
