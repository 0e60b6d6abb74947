package io.holdfast.cli.admin;

import io.holdfast.api.ErrorCode;
import io.holdfast.cli.common.Connection;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Problem;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast watch}: prints what happens to locks, one JSON object a line. */
@Command(
    name = "watch",
    description = "Print lock events, one JSON object per line, until Ctrl-C.",
    footer = {
      "",
      "If a peer stops, the stream resumes at the same position on another peer. If the"
          + " credentials of a running watch are refused, it warns and resumes once they are accepted.",
      "",
      "Example:",
      "  holdfast watch orders/"
    })
public final class WatchCommand implements Callable<Integer> {
  private static final String DATA = "data:";
  private static final String ID = "id:";
  private static final String GOING_AWAY = "event: goingAway";
  private static final long REFUSED_RETRY_MILLIS = 1_000;

  @Spec private CommandSpec spec;
  @Mixin private Connection connection;

  @Parameters(
      paramLabel = "PREFIX",
      defaultValue = "",
      description = "Only locks whose names start with this prefix (default: all locks).")
  private String prefix;

  @Option(
      names = "--from",
      paramLabel = "INDEX",
      defaultValue = "0",
      description = "Start at this log index, if the service still has it (default: now).")
  private long from;

  @Option(
      names = "--count",
      paramLabel = "N",
      defaultValue = "0",
      description = "Exit after this many events (default: never).")
  private long count;

  @Override
  public Integer call() throws InterruptedException {
    AdminClient admin = connection.admin();
    PrintWriter out = spec.commandLine().getOut();
    Optional<String> lastEventId = Optional.empty();
    long printed = 0;
    // A goingAway and the next stream's opening must not use up the count during an outage.
    int uncounted = 0;
    for (boolean running = false; ; running = true) {
      InputStream events =
          running ? resume(admin, lastEventId) : admin.watch(prefix, from, lastEventId);
      try (BufferedReader reader =
          new BufferedReader(new InputStreamReader(events, StandardCharsets.UTF_8))) {
        Optional<String> id = lastEventId;
        for (String line = reader.readLine(); line != null; line = reader.readLine()) {
          if (line.startsWith(ID)) {
            id = Optional.of(line.substring(ID.length()).strip());
          } else if (line.isEmpty()) {
            lastEventId = id; // An event that breaks off after its id has not been seen.
          } else if (line.equals(GOING_AWAY)) {
            uncounted = 2;
          } else if (line.startsWith(DATA)) {
            out.println(line.substring(DATA.length()).strip());
            if (uncounted > 0) {
              uncounted--;
            } else if (++printed == count) {
              return ExitCodes.OK;
            }
          }
        }
      } catch (IOException broken) {
        spec.commandLine().getErr().println("the stream was interrupted; resuming on another peer");
      }
    }
  }

  private InputStream resume(AdminClient admin, Optional<String> lastEventId)
      throws InterruptedException {
    for (boolean warned = false; ; warned = true) {
      try {
        return admin.watch(prefix, from, lastEventId);
      } catch (Problem problem) {
        if (!problem.code().equals(ErrorCode.UNAUTHORIZED.wireName())) {
          throw problem;
        }
        if (!warned) {
          PrintWriter err = spec.commandLine().getErr();
          err.println(
              "holdfast: warning: the watch waits for valid credentials: " + problem.detail());
        }
      }
      Thread.sleep(REFUSED_RETRY_MILLIS);
    }
  }
}
