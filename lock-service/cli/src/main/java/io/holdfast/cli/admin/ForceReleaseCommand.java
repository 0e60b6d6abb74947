package io.holdfast.cli.admin;

import io.holdfast.api.Reply;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.common.OneCallCommand;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Response;
import java.io.IOException;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code holdfast force-release}: takes a lock from its holder. */
@Command(
    name = "force-release",
    description = "Revoke a lock from its holders. The next waiter gets it one session TTL later.",
    footer = {
      "",
      "The holder loses its lease at once. The lock is free when the holder reports that its work"
          + " has ended, or after the TTL of its session. A kept lock is free at once.",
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

  @Option(
      names = "--token",
      paramLabel = "TOKEN",
      description = "Revoke only the hold with this fencing token; refused if it has ended.")
  private @Nullable Long token;

  @Mixin private RevocationDelay delay;
  @Mixin private AuditReason reason;

  @Override
  public Integer call() throws InterruptedException, IOException {
    return yes || confirmed() ? super.call() : ExitCodes.REFUSED;
  }

  @Override
  protected Response<Reply.ForceReleased> ask(AdminClient admin) throws InterruptedException {
    return admin.forceRelease(lock, token, delay.isSkipped(), reason.text());
  }

  @Override
  protected void print(PrintWriter out, Response<Reply.ForceReleased> answer) {
    out.printf("revoked %s from %d holder(s)%n", lock, answer.reply().released());
    delay.print(out, answer.reply().delayMillis());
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
