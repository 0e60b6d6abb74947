package io.holdfast.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.cli.http.Problem;
import io.holdfast.cli.text.Durations;
import io.holdfast.cli.text.MaskingWriter;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast top}: what the console shows first, in a terminal. */
@Command(
    name = "top",
    description = "Show a live view of the busiest locks, with their holders and waiters.",
    footer = {
      "",
      "Locks are sorted by queue length, then by hold time. Press Ctrl-C to quit.",
      "For more detail, open a peer's address in a browser to use the console.",
      "",
      "Examples:",
      "  holdfast top",
      "  holdfast top orders/ --once"
    })
final class TopCommand implements Callable<Integer> {
  private static final String NOTHING = "-";

  /** Goes to the upper left corner and clears what is below. */
  private static final String CLEAR = "\u001b[H\u001b[J";

  @Spec private CommandSpec spec;
  @Mixin private Connection connection;

  @Parameters(
      paramLabel = "NAME",
      arity = "0..1",
      defaultValue = "",
      description = "Only locks whose names start with this prefix.")
  private String prefix;

  @Option(
      names = "--rows",
      paramLabel = "N",
      defaultValue = "20",
      description = "Number of locks to show (default: ${DEFAULT-VALUE}).")
  private int rows;

  @Option(
      names = "--every",
      paramLabel = "TIME",
      defaultValue = "2s",
      description = "Refresh interval (default: ${DEFAULT-VALUE}).")
  private Duration every;

  @Option(names = "--once", description = "Print once and exit, for pipes and scripts.")
  private boolean once;

  @Override
  public Integer call() throws InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    HttpApi http = connection.http();
    CountDownLatch ended = new CountDownLatch(1);
    do {
      String picture = picture(http);
      out.print(once ? picture : CLEAR + picture);
      out.flush();
    } while (!once && !ended.await(every.toMillis(), TimeUnit.MILLISECONDS));
    return ExitCodes.OK;
  }

  /** Made as a whole before it is shown, so that the terminal does not flicker. */
  private String picture(HttpApi http) throws InterruptedException {
    StringWriter text = new StringWriter();
    PrintWriter out = MaskingWriter.around(new PrintWriter(text));
    try {
      out.printf(
          "%s  %s%n%n",
          LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS), cluster(http));
      Table table =
          new Table(
              "LOCK", "HELD BY", "FOR", "WAITING", "LONGEST WAIT", "TOKEN", "SESSION", "CLIENT");
      busiest(http).forEach(row -> add(table, row));
      table.print(out);
    } catch (Problem problem) {
      if (once) {
        throw problem;
      }
      out.println(problem.getMessage());
    }
    return text.toString();
  }

  private List<JsonNode> busiest(HttpApi http) throws InterruptedException {
    Map<String, JsonNode> found = new LinkedHashMap<>();
    for (String order : List.of("waiting", "held")) {
      String query = "?order=" + order + "&max=" + rows + "&prefix=" + HttpApi.encode(prefix);
      for (JsonNode row :
          http.call("GET", "/v1/locks" + query, null, Duration.ZERO).path("locks")) {
        found.putIfAbsent(row.path("lock").asText(), row);
      }
    }
    return found.values().stream().limit(rows).toList();
  }

  private static void add(Table table, JsonNode row) {
    int others = row.path("holders").asInt() - 1;
    JsonNode holder = row.path("holder");
    String owner =
        holder.path("owner").asText(NOTHING) + (LockUsers.isCached(holder) ? " (cached)" : "");
    table.row(
        row.path("lock").asText(),
        others > 0 ? owner + " and " + others + " more" : owner,
        holder.isMissingNode() ? NOTHING : rounded(holder.path("heldMillis")),
        row.path("waiting").asInt(),
        row.has("waiter") ? rounded(row.path("waiter").path("waitedMillis")) : NOTHING,
        row.path("token").asLong(),
        holder.path("session").asText(NOTHING),
        LockUsers.clientOf(holder));
  }

  private static String rounded(JsonNode millis) {
    return Durations.rounded(Duration.ofMillis(millis.asLong()));
  }

  private static String cluster(HttpApi http) throws InterruptedException {
    JsonNode cluster = http.call("GET", "/v1/cluster", null, Duration.ZERO);
    if (!cluster.has("leader")) {
      return "no leader: nothing can be acquired until a majority is up with its data";
    }
    String summary =
        cluster.path("leader").path("peer").asText()
            + " leads "
            + cluster.path("peers").size()
            + " peer(s)";
    List<String> silent = silent(http);
    return silent.isEmpty()
        ? summary
        : summary + "; " + String.join(", ", silent) + " unresponsive, see 'holdfast status'";
  }

  /** The peers that the leader does not hear; none if the caller may not ask for the members. */
  private static List<String> silent(HttpApi http) throws InterruptedException {
    List<String> silent = new ArrayList<>();
    try {
      for (JsonNode member : http.call("GET", "/v1/members", null, Duration.ZERO).path("members")) {
        if (!ClusterStatus.isHeard(member)) {
          silent.add(member.path("peer").asText());
        }
      }
    } catch (Problem notAllowed) {
      return List.of();
    }
    return silent;
  }
}
