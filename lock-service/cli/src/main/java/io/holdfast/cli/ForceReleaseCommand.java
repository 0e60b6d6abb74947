package io.holdfast.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.http.HttpApi;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.UUID;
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
final class ForceReleaseCommand extends OneCallCommand {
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
  JsonNode ask(HttpApi http) throws InterruptedException {
    ObjectNode body = HttpApi.object();
    body.put("requestId", UUID.randomUUID().toString());
    return http.call(
        "POST", reason.addTo(HttpApi.lockPath(lock) + "/force-release"), body, Duration.ZERO);
  }

  @Override
  void print(PrintWriter out, JsonNode answer) {
    out.printf("revoked %s from %d holder(s)%n", lock, answer.path("released").asInt());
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
