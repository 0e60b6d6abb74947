package io.holdfast.cli.admin;

import io.holdfast.api.Reply;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.common.OneCallCommand;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Response;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code holdfast force-release}: takes a lock from its holder. */
@Command(
    name = "force-release",
    description = "Revoke a lock from its holders. The next waiter is granted it immediately.",
    footer = {
      "",
      "The holder is notified but may still be working under the lock; only a"
          + " resource that checks the fencing token rejects its late writes.",
      "",
      "Exit codes: 0 done, 1 refused, 2 usage, 3 outcome unknown, 4 unavailable.",
      "",
      "Example:",
      "  holdfast force-release orders/42 --yes --reason 'worker host is down'"
    })
public final class ForceReleaseCommand extends OneCallCommand<Reply.ForceReleased> {
  @Parameters(paramLabel = "LOCK", description = "The lock's name.")
  private String lock;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not prompt for confirmation.")
  private boolean yes;

  @Mixin private AuditReason reason;

  @Override
  public Integer call() throws InterruptedException, IOException {
    return yes || confirmed() ? super.call() : ExitCodes.REFUSED;
  }

  @Override
  protected Response<Reply.ForceReleased> ask(AdminClient admin) throws InterruptedException {
    return admin.forceRelease(lock, reason.text());
  }

  @Override
  protected void print(PrintWriter out, Response<Reply.ForceReleased> answer) {
    out.printf("revoked %s from %d holder(s)%n", lock, answer.reply().released());
  }

  private boolean confirmed() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    out.printf("Revoke %s from its holder? [y/N] ", lock);
    int answer = System.in.read();
    if (answer < 0) {
      throw new ParameterException(
          spec.commandLine(), "cannot prompt for confirmation without a terminal; use --yes");
    }
    return answer == 'y' || answer == 'Y';
  }
}
