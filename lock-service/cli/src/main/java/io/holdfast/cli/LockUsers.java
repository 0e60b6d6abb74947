package io.holdfast.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.cli.text.Durations;
import java.time.Duration;

/** Shows who holds a lock, who waits for it, and for how long. */
final class LockUsers {
  private static final String NOTHING = "-";

  private LockUsers() {}

  static Table table() {
    return new Table("LOCK", "WHO", "FOR AT LEAST", "TOKEN", "SESSION", "OWNER", "CLIENT");
  }

  static JsonNode read(HttpApi http, String lock) throws InterruptedException {
    return http.call("GET", HttpApi.lockPath(lock), null, Duration.ZERO);
  }

  static void addRows(Table table, JsonNode state) {
    String lock = state.path("lock").asText();
    JsonNode waiters = state.path("waiters");
    for (JsonNode holder : state.path("holders")) {
      add(
          table,
          lock,
          holder.path("kept").asBoolean() ? "kept by" : heldBy(holder),
          holder,
          "heldMillis");
    }
    for (JsonNode waiter : waiters) {
      add(table, lock, "wanted by", waiter, "waitedMillis");
    }
    int unlisted = state.path("waiting").asInt() - waiters.size();
    if (unlisted > 0) {
      table.row(lock, "and " + unlisted + " more", NOTHING, NOTHING, NOTHING, NOTHING, NOTHING);
    }
    if (state.path("holders").isEmpty() && waiters.isEmpty()) {
      long token = state.path("token").asLong();
      table.row(lock, "free", NOTHING, token, NOTHING, NOTHING, NOTHING);
    }
  }

  /** A cached hold may not be in use. */
  static String heldBy(JsonNode holder) {
    return isCached(holder) ? "cached by" : "held by";
  }

  static boolean isCached(JsonNode holder) {
    return holder.path("cached").asBoolean();
  }

  private static void add(Table table, String lock, String who, JsonNode user, String sinceField) {
    table.row(
        lock,
        who,
        Durations.rounded(Duration.ofMillis(user.path(sinceField).asLong())),
        user.path("token").asText(NOTHING),
        user.path("session").asLong(),
        user.path("owner").asText(),
        clientOf(user));
  }

  /** How the client behind a hold or a wait describes itself. */
  static String clientOf(JsonNode user) {
    return user.path("client").asText(NOTHING);
  }
}
