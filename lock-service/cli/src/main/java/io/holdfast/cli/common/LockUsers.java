package io.holdfast.cli.common;

import io.holdfast.api.Holder;
import io.holdfast.api.Reply;
import io.holdfast.api.Waiter;
import io.holdfast.cli.text.Durations;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;

/** Shows who holds a lock, who waits for it, and for how long. */
public final class LockUsers {
  private static final String NOTHING = "-";

  private LockUsers() {}

  public static Table table() {
    return new Table("LOCK", "WHO", "FOR AT LEAST", "TOKEN", "SESSION", "OWNER", "CLIENT");
  }

  public static void addRows(Table table, Reply.LockState state) {
    String lock = state.lock();
    for (Holder holder : state.holders()) {
      table.row(
          lock,
          heldBy(holder),
          rounded(holder.heldMillis()),
          holder.token().value(),
          holder.session(),
          holder.owner(),
          clientOf(holder));
    }
    for (Waiter waiter : state.waiters()) {
      table.row(
          lock,
          "wanted by",
          rounded(waiter.waitedMillis()),
          NOTHING,
          waiter.session(),
          waiter.owner(),
          clientOf(waiter.client()));
    }
    int unlisted = state.waiting() - state.waiters().size();
    if (unlisted > 0) {
      table.row(lock, "and " + unlisted + " more", NOTHING, NOTHING, NOTHING, NOTHING, NOTHING);
    }
    if (state.holders().isEmpty() && state.waiters().isEmpty()) {
      table.row(lock, "free", NOTHING, state.token(), NOTHING, NOTHING, NOTHING);
    }
  }

  /** One holder, as a part of a sentence. */
  public static String describe(Holder holder) {
    return "%s session %d (%s), owner %s, token %d"
        .formatted(
            heldBy(holder),
            holder.session(),
            clientOf(holder.client()),
            holder.owner(),
            holder.token().value());
  }

  /** A cached hold may not be in use. */
  public static String heldBy(Holder holder) {
    if (holder.kept()) {
      return holder.revoked() ? "revoked from" : "kept by";
    }
    return holder.cached() ? "cached by" : "held by";
  }

  public static String rounded(long millis) {
    return Durations.rounded(Duration.ofMillis(millis));
  }

  /** A holder's client and, for a kept lock, when that becomes free if the peer says so. */
  public static String clientOf(Holder holder) {
    long secondsLeft = (holder.keptMillisLeft() + 999) / 1_000;
    return clientOf(holder.client())
        + (secondsLeft == 0 ? "" : " (ends in " + Durations.exact(secondsLeft * 1_000) + ")");
  }

  /** How the client behind a hold or a wait describes itself. */
  public static String clientOf(String description) {
    return description.isEmpty() ? NOTHING : description;
  }

  public static String hostName() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      return "unknown host";
    }
  }
}
