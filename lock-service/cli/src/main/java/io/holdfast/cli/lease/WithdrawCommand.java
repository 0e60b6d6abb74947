package io.holdfast.cli.lease;

import io.holdfast.cli.common.Connection;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.http.AdminClient;
import java.util.UUID;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast withdraw}: finishes the clean-up of a {@code holdfast acquire --session}. */
@Command(
    name = "withdraw",
    description = "Cancel one acquire of a session, and release the lock if it was granted.",
    footer = {
      "",
      "'holdfast acquire --session' prints this command if it gives up while the cluster is"
          + " unavailable. The session's other locks and requests are not affected.",
      "",
      "Exit codes: 0 nothing of it is left, 1 refused, 2 usage, 3 outcome unknown, 4"
          + " unavailable.",
      "",
      "Example:",
      "  holdfast withdraw orders/42 --session 17 --request 0b8e2f6c-1d34-4c55-9a7e-3f2a6d9c8b10"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the arguments
public final class WithdrawCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private Connection connection;

  @Parameters(paramLabel = "LOCK", description = "The lock's name.")
  private String lock;

  @Option(names = "--session", paramLabel = "ID", required = true, description = "The session.")
  private long session;

  @Option(
      names = "--request",
      paramLabel = "UUID",
      required = true,
      description = "The request ID of the acquire.")
  private UUID request;

  @Option(
      names = "--owner",
      paramLabel = "NAME",
      defaultValue = "main",
      description = "The owner of the acquire (default: ${DEFAULT-VALUE}).")
  private String owner;

  /** The line that withdraws this acquire. */
  static String commandLine(AdminClient.Acquire acquire, Connection connection) {
    return connection.commandLine(
        "withdraw",
        "--session=" + acquire.session(),
        "--request=" + acquire.requestId(),
        "--owner=" + acquire.owner(),
        "--",
        acquire.lock());
  }

  @Override
  public Integer call() throws InterruptedException {
    connection.admin().withdraw(lock, session, owner, request);
    spec.commandLine().getOut().println("withdrew the request for " + lock);
    return ExitCodes.OK;
  }
}
