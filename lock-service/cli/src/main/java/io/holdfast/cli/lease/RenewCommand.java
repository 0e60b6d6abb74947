package io.holdfast.cli.lease;

import io.holdfast.api.Reply;
import io.holdfast.cli.common.OneCallCommand;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Response;
import io.holdfast.cli.text.Durations;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code holdfast renew}: one keep-alive. */
@Command(
    name = "renew",
    description = "Send one keep-alive for a session, restarting its TTL.",
    footer = {
      "",
      "Exit codes: 0 renewed, 1 the session has ended, 2 usage, 4 unavailable.",
      "",
      "Example:",
      "  holdfast renew --session 17"
    })
public final class RenewCommand extends OneCallCommand<Reply.KeptAlive> {
  @Option(names = "--session", paramLabel = "ID", required = true, description = "The session.")
  private long session;

  @Override
  protected Response<Reply.KeptAlive> ask(AdminClient admin) throws InterruptedException {
    return admin.keepAlive(session);
  }

  @Override
  protected void print(PrintWriter out, Response<Reply.KeptAlive> answer) {
    out.printf("renewed session %d for %s%n", session, Durations.exact(answer.reply().ttlMillis()));
  }
}
