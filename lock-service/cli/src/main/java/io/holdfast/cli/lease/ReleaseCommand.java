package io.holdfast.cli.lease;

import io.holdfast.api.Reply;
import io.holdfast.cli.common.OneCallCommand;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Response;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast release}: gives a hold back. */
@Command(
    name = "release",
    description = "Release a lock that was acquired with 'holdfast acquire'.",
    footer = {
      "",
      "Exit codes: 0 released, 1 not the holder (any more), 2 usage, 3 outcome unknown, 4"
          + " unavailable.",
      "",
      "Example:",
      "  holdfast release orders/42 --session 17 --token 8"
    })
public final class ReleaseCommand extends OneCallCommand<Reply.Released> {
  @Parameters(paramLabel = "LOCK", description = "The lock's name.")
  private String lock;

  @Option(names = "--session", paramLabel = "ID", required = true, description = "Its session.")
  private long session;

  @Option(
      names = "--token",
      paramLabel = "TOKEN",
      required = true,
      description = "The fencing token of the grant.")
  private long token;

  @Option(
      names = "--owner",
      paramLabel = "NAME",
      defaultValue = "main",
      description = "The owner that acquired the lock (default: ${DEFAULT-VALUE}).")
  private String owner;

  @Option(
      names = "--close-session",
      description = "Also close the session, releasing all its locks.")
  private boolean closeSession;

  @Override
  protected Response<Reply.Released> ask(AdminClient admin) throws InterruptedException {
    Response<Reply.Released> answer = admin.release(lock, session, owner, token);
    if (closeSession) {
      admin.closeSession(session);
    }
    return answer;
  }

  @Override
  protected void print(PrintWriter out, Response<Reply.Released> answer) {
    out.println("released " + lock);
  }
}
