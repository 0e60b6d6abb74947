package io.holdfast.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.api.Lengths;
import io.holdfast.api.Names;
import io.holdfast.api.Times;
import io.holdfast.cli.common.Connection;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.common.Table;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.cli.http.LockHistory;
import io.holdfast.cli.http.Response;
import java.io.PrintWriter;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast history}: who held a lock, and why each hold ended. */
@Command(
    name = "history",
    description = "List the holds of a lock: who had it, when, and why each hold ended.",
    footer = {
      "",
      "Holds are listed in the order of their tokens. Times are in UTC, by the clock of the leader of"
          + " that moment. A hold ends as released, session expired, session closed, maximum hold or"
          + " forced.",
      "",
      "Each peer keeps its own history. Holds that were released within a second are only in its"
          + " memory, and all others on its disk. The last lines say what may be missing; another"
          + " peer may have it. Requires the read permission on the lock.",
      "",
      "Examples:",
      "  holdfast history orders/42",
      "  holdfast history deploy/prod --since 1d --until 8h"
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
      names = "--since",
      paramLabel = "TIME",
      description =
          "Only holds that had not ended by then: a time with its offset, such as"
              + " 2026-03-29T01:00:00Z, or how long ago, such as 12h.")
  private @Nullable String since;

  @Option(
      names = "--until",
      paramLabel = "TIME",
      description = "Only holds that had begun by then.")
  private @Nullable String until;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "50000",
      description = "List only the latest N holds. Default: ${DEFAULT-VALUE}.")
  private int limit;

  @Option(
      names = "--json",
      description = "Print one JSON object, without the fields that are unknown.")
  private boolean json;

  private final DateTimeFormatter withMillis =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter();

  /** By token. */
  private final Map<Long, Response<LockHistory.Hold>> holds = new TreeMap<>();

  /** By message, which every page repeats. */
  private final Map<String, JsonNode> missing = new LinkedHashMap<>();

  @Override
  public Integer call() throws InterruptedException {
    String problem = Names.lockProblem(lock);
    if (problem != null) {
      throw misuse("LOCK " + problem);
    }
    Instant now = Instant.now();
    Instant from = instant("--since", since, now);
    Instant to = instant("--until", until, now);
    if (from != null && to != null && from.isAfter(to)) {
      throw misuse("--since is " + from + ", which is later than --until, " + to);
    }
    if (limit < 1) {
      throw misuse("--limit is " + limit + "; it must be 1 or more");
    }
    AdminClient admin = connection.admin();
    boolean more = read(admin, from, to);
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      ObjectNode all = HttpApi.object().put("lock", lock).put("more", more);
      all.putArray("holds").addAll(holds.values().stream().map(Response::body).toList());
      all.putArray("missing").addAll(missing.values());
      out.println(HttpApi.text(all));
      return ExitCodes.OK;
    }
    if (holds.isEmpty()) {
      out.println(
          "No hold of "
              + lock
              + " is on record"
              + (from == null && to == null ? "." : " for that time."));
    } else {
      asTable().print(out);
    }
    if (more) {
      out.println("There are earlier holds; use --until, or raise --limit.");
    }
    missing.keySet().forEach(out::println);
    return ExitCodes.OK;
  }

  /** Returns whether the limit has left holds out. */
  private boolean read(AdminClient admin, @Nullable Instant from, @Nullable Instant to)
      throws InterruptedException {
    String cursor = null;
    do {
      Response<LockHistory> response = admin.history(lock, from, to, cursor);
      LockHistory page = response.reply();
      for (int i = 0; i < page.missing().size(); i++) {
        missing.put(page.missing().get(i).message(), response.body().path("missing").path(i));
      }
      for (int i = 0; i < page.holds().size(); i++) {
        if (holds.size() == limit) {
          return true;
        }
        LockHistory.Hold hold = page.holds().get(i);
        holds.put(hold.token(), new Response<>(hold, response.body().path("holds").path(i)));
      }
      cursor = page.next();
    } while (cursor != null);
    return false;
  }

  private @Nullable Instant instant(String option, @Nullable String text, Instant now) {
    try {
      return text == null
          ? null
          : Lengths.parse(text)
              .map(now::minus)
              .orElseGet(() -> Instant.ofEpochMilli(Times.instantMillis(option, text)));
    } catch (IllegalArgumentException | DateTimeException | ArithmeticException invalid) {
      throw misuse(
          option
              + " is '"
              + text
              + "'; it must be a time with its offset, such as 2026-03-29T01:00:00Z, or how long"
              + " ago, such as 12h");
    }
  }

  private ParameterException misuse(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  private Table asTable() {
    Table table = new Table("TOKEN", "GRANTED", "ENDED", "WHY", "SESSION", "OWNER", "CLIENT");
    for (Response<LockHistory.Hold> row : holds.values()) {
      LockHistory.Hold hold = row.reply();
      String cause = hold.cause();
      table.row(
          hold.token(),
          shown(hold.grantedAt()),
          cause == null ? "-" : shown(hold.endedAt()),
          cause == null ? "still held" : CAUSES.getOrDefault(cause, cause),
          hold.session(),
          hold.owner(),
          Objects.requireNonNullElse(hold.client(), UNKNOWN));
    }
    return table;
  }

  private String shown(@Nullable String time) {
    return time == null ? UNKNOWN : withMillis.format(Instant.parse(time));
  }
}
