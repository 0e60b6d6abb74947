package io.holdfast.cli.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.common.Connection;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.common.Table;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.cli.http.RecentEvents;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast history}: who held a lock, and why each hold ended. */
@Command(
    name = "history",
    description = "List the recent holds of a lock: who had it, when, and why each hold ended.",
    footer = {
      "",
      "Holds are listed in the order of their tokens. Times are in UTC, by the clock of the leader of"
          + " that moment. A hold ends as released, session expired, session closed, maximum hold or"
          + " forced. What an older peer does not report is shown as unknown.",
      "",
      "The history comes from one peer's memory, which all locks share, and the last line says how far"
          + " back that reaches. For older losses, see the audit trail and 'Why a lease was"
          + " lost' in docs/troubleshooting.md. Requires the read permission on the lock.",
      "",
      "Example:",
      "  holdfast history orders/42"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the arguments
public final class HistoryCommand implements Callable<Integer> {
  private static final String UNKNOWN = "unknown";
  private static final Map<String, String> CAUSES =
      Map.of(
          "session-expired", "session expired",
          "session-closed", "session closed",
          "max-hold", "maximum hold");

  @Spec private CommandSpec spec;
  @Mixin private Connection connection;

  @Parameters(paramLabel = "LOCK", description = "The lock's name.")
  private String lock;

  @Option(
      names = "--json",
      description = "Print one JSON object, without the fields that are unknown.")
  private boolean json;

  private final DateTimeFormatter withMillis =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter();

  @Override
  public Integer call() throws InterruptedException {
    LockHistory history = LockHistory.read(connection.admin(), lock);
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(HttpApi.text(asJson(history)));
      return ExitCodes.OK;
    }
    if (history.holds().isEmpty()) {
      out.println("No hold of " + lock + " is remembered.");
    } else {
      asTable(history).print(out);
    }
    out.println(reach(history));
    return ExitCodes.OK;
  }

  private Table asTable(LockHistory history) {
    Table table = new Table("TOKEN", "GRANTED", "ENDED", "WHY", "SESSION", "OWNER", "CLIENT");
    for (LockHistory.Hold hold : history.holds()) {
      String cause = hold.cause();
      table.row(
          hold.token,
          hold.grant == null ? "earlier" : shown(hold.grant.time()),
          hold.end == null ? "-" : shown(hold.end.time()),
          cause == null ? "still held" : CAUSES.getOrDefault(cause, cause),
          hold.session,
          hold.owner,
          Objects.requireNonNullElse(hold.client, UNKNOWN));
    }
    return table;
  }

  private String shown(@Nullable String time) {
    return time == null ? UNKNOWN : withMillis.format(Instant.parse(time));
  }

  private String reach(LockHistory history) {
    if (history.firstIndex() == null) {
      return "This peer runs an older version, which reports at most 200 events of a lock.";
    }
    String since = history.firstTime() == null ? "" : ", " + shown(history.firstTime());
    return "This peer remembers events from log index " + history.firstIndex() + since + ".";
  }

  private ObjectNode asJson(LockHistory history) {
    ObjectNode all = HttpApi.object().put("lock", lock);
    all.put("firstIndex", history.firstIndex()).put("firstTime", history.firstTime());
    ArrayNode rows = withoutNulls(all).putArray("holds");
    for (LockHistory.Hold hold : history.holds()) {
      ObjectNode row = rows.addObject().put("token", hold.token).put("session", hold.session);
      row.put("owner", hold.owner).put("client", hold.client);
      put(row, "granted", hold.grant);
      put(row, "ended", hold.end);
      withoutNulls(row.put("cause", hold.cause()));
    }
    return all;
  }

  private static void put(ObjectNode row, String name, RecentEvents.@Nullable Event event) {
    if (event != null) {
      row.put(name + "At", event.time()).put(name + "Index", event.index());
    }
  }

  private static ObjectNode withoutNulls(ObjectNode object) {
    object.properties().removeIf(field -> field.getValue().isNull());
    return object;
  }
}
