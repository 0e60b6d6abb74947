package io.holdfast.cli.admin;

import io.holdfast.api.Reply;
import io.holdfast.cli.common.OneCallCommand;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Response;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code holdfast resize}: sets the limit of a semaphore. */
@Command(
    name = "resize",
    description = "Change the limit of a semaphore, even while it is in use.",
    footer = {
      "",
      "Raising the limit grants permits to waiters. Lowering it revokes no"
          + " holds, but cancels waits that could never be granted. Afterwards the"
          + " limit that clients specify is ignored, until 'holdfast forget'. An"
          + " unknown name is created as a semaphore.",
      "",
      "Exit codes: 0 done, 1 refused, 2 usage, 3 outcome unknown, 4 unavailable.",
      "",
      "Example:",
      "  holdfast resize pools/printers 8"
    })
public final class ResizeCommand extends OneCallCommand<Reply.Resized> {
  @Parameters(index = "0", paramLabel = "SEMAPHORE", description = "The semaphore's name.")
  private String lock = "";

  @Parameters(
      index = "1",
      paramLabel = "LIMIT",
      description = "The new number of permits, at least 1.")
  private int limit;

  @Override
  protected Response<Reply.Resized> ask(AdminClient admin) throws InterruptedException {
    if (limit < 1) {
      throw new ParameterException(spec.commandLine(), "LIMIT must be at least 1; it is " + limit);
    }
    return admin.resize(lock, limit);
  }

  @Override
  protected void print(PrintWriter out, Response<Reply.Resized> answer) {
    int previous = answer.reply().previousLimit();
    if (previous == 0) {
      out.printf("created semaphore %s with limit %d%n", lock, limit);
    } else {
      out.printf("changed the limit of %s from %d to %d%n", lock, previous, limit);
    }
    int cancelled = answer.reply().cancelledWaits();
    if (cancelled > 0) {
      out.printf("cancelled %d wait(s) that could never be granted%n", cancelled);
    }
  }
}
