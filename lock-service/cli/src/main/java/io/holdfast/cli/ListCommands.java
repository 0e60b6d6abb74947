package io.holdfast.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.cli.text.Durations;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands that list locks and sessions, page by page. */
final class ListCommands {
  private static final int PAGE_ROWS = 500;

  private ListCommands() {}

  /** Calls {@code row} for each row of every page. */
  private static void eachRow(
      HttpApi http, String path, String rows, String key, Consumer<JsonNode> row)
      throws InterruptedException {
    String after = "";
    while (true) {
      String query = path + "max=" + PAGE_ROWS + (after.isEmpty() ? "" : "&after=" + after);
      JsonNode page = http.call("GET", query, null, Duration.ZERO);
      for (JsonNode each : page.path(rows)) {
        row.accept(each);
        after = HttpApi.encode(each.path(key).asText());
      }
      if (!page.path("more").asBoolean()) {
        return;
      }
    }
  }

  /** {@code holdfast locks}. */
  @Command(
      name = "locks",
      description = {
        "List locks with their latest token, holders and waiters. With a name,"
            + " list each holder and waiter and how long it has held or waited (a lower"
            + " bound)."
      },
      footer = {"", "Examples:", "  holdfast locks orders/42", "  holdfast locks orders/ --json"})
  static final class Locks implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private Connection connection;

    @Parameters(
        paramLabel = "NAME",
        arity = "0..1",
        defaultValue = "",
        description = "Only locks whose names start with this prefix.")
    private String prefix;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
      PrintWriter out = spec.commandLine().getOut();
      HttpApi http = connection.http();
      Table table =
          prefix.isEmpty()
              ? new Table("LOCK", "KIND", "TOKEN", "HOLDERS", "WAITING")
              : LockUsers.table();
      List<JsonNode> locks = new ArrayList<>();
      eachRow(
          http, "/v1/locks?prefix=" + HttpApi.encode(prefix) + "&", "locks", "lock", locks::add);
      for (JsonNode lock : locks) {
        JsonNode shown = prefix.isEmpty() ? lock : LockUsers.read(http, lock.path("lock").asText());
        if (json) {
          out.println(HttpApi.text(shown));
        } else if (prefix.isEmpty()) {
          addSummary(table, lock);
        } else {
          LockUsers.addRows(table, shown);
        }
      }
      if (!json) {
        table.print(out);
      }
      return ExitCodes.OK;
    }

    private static void addSummary(Table table, JsonNode lock) {
      int limit = lock.path("limit").asInt();
      String kind = LockUsers.isCached(lock.path("holder")) ? "lock(cached)" : "lock";
      table.row(
          lock.path("lock").asText(),
          limit > 0 ? "semaphore(" + limit + ")" : kind,
          lock.path("token").asLong(),
          lock.path("holders").asInt(),
          lock.path("waiting").asInt());
    }
  }

  /** {@code holdfast sessions}. */
  @Command(
      name = "sessions",
      description = "List open sessions.",
      footer = {"", "Example:", "  holdfast sessions"})
  static final class Sessions implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private Connection connection;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
      PrintWriter out = spec.commandLine().getOut();
      Table table = new Table("SESSION", "TTL", "HOLDS", "WAITS", "PRINCIPAL", "OWNER");
      eachRow(
          connection.http(),
          "/v1/sessions?",
          "sessions",
          "session",
          row -> {
            if (json) {
              out.println(HttpApi.text(row));
              return;
            }
            table.row(
                row.path("session").asLong(),
                Durations.exact(row.path("ttlMillis").asLong()),
                row.path("holds").asInt(),
                row.path("waits").asInt(),
                row.path("principal").asText("-"),
                row.path("owner").asText());
          });
      if (!json) {
        table.print(out);
      }
      return ExitCodes.OK;
    }
  }
}
