package io.holdfast.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.cli.text.Durations;
import java.io.PrintWriter;
import java.time.Duration;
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
final class RenewCommand extends OneCallCommand {
  @Option(names = "--session", paramLabel = "ID", required = true, description = "The session.")
  private long session;

  @Override
  JsonNode ask(HttpApi http) throws InterruptedException {
    return http.call("POST", "/v1/sessions/" + session + "/keepalive", null, Duration.ZERO);
  }

  @Override
  void print(PrintWriter out, JsonNode answer) {
    out.printf(
        "renewed session %d for %s%n", session, Durations.exact(answer.path("ttlMillis").asLong()));
  }
}
