package io.holdfast.cli.admin;

import io.holdfast.api.Reply;
import io.holdfast.cli.common.OneCallCommand;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Response;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code holdfast forget}: removes the record of an idle lock. */
@Command(
    name = "forget",
    description = "Delete the record of an idle lock, including its kind and limit.",
    footer = {
      "",
      "Rarely needed: at limit.locks the service evicts the least recently used"
          + " idle lock. Afterwards the name of a semaphore can be used for a lock or"
          + " with another limit, and any resize is undone. New tokens are greater"
          + " than every token that the lock has granted. A job with a record of periods"
          + " needs 'holdfast reset-job' first.",
      "",
      "Exit codes: 0 forgotten or never known, 1 refused, 2 usage, 3 outcome unknown, 4"
          + " unavailable.",
      "",
      "Example:",
      "  holdfast forget pools/printers"
    })
public final class ForgetCommand extends OneCallCommand<Reply.Forgotten> {
  @Parameters(paramLabel = "LOCK", description = "The lock's name.")
  private String lock;

  @Override
  protected Response<Reply.Forgotten> ask(AdminClient admin) throws InterruptedException {
    return admin.forget(lock);
  }

  @Override
  protected void print(PrintWriter out, Response<Reply.Forgotten> answer) {
    out.printf("%s is forgotten; its next token is above %d%n", lock, answer.reply().tokenFloor());
  }
}
