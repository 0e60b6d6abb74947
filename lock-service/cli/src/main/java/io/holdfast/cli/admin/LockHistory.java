package io.holdfast.cli.admin;

import io.holdfast.api.Event;
import io.holdfast.api.Holder;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.RecentEvents;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The holds of a lock that a peer remembers.
 *
 * @param holds in the order of their tokens, which is that of their grants
 * @param firstIndex the log index from which on none is missing; null from an older peer
 * @param firstTime the time of the oldest event that the peer remembers
 */
record LockHistory(List<Hold> holds, @Nullable Long firstIndex, @Nullable String firstTime) {
  private static final Set<String> ENDS = Set.of("released", "expired", "forced");

  /** One hold. Its grant may be older than the peer's memory, and it may not have ended. */
  static final class Hold {
    final long token;
    long session;
    String owner = "";
    @Nullable String client;
    RecentEvents.@Nullable Event grant;
    RecentEvents.@Nullable Event end;

    private Hold(long token) {
      this.token = token;
    }

    /** Null while it lasts. An older peer does not say why a hold has expired. */
    @Nullable String cause() {
      if (end == null) {
        return null;
      }
      return Objects.requireNonNullElse(
          end.cause(), end.type().equals("expired") ? "unknown" : end.type());
    }
  }

  /**
   * The holders are read first, so that the events include the end of one that leaves meanwhile.
   */
  static LockHistory read(AdminClient admin, String lock) throws InterruptedException {
    Map<Long, Hold> holds = new TreeMap<>();
    for (Holder holder : admin.staleLock(lock).holders()) {
      Hold hold = holds.computeIfAbsent(holder.token().value(), Hold::new);
      hold.session = holder.session();
      hold.owner = holder.owner();
      hold.client = holder.client().isEmpty() ? null : holder.client();
    }
    long before = 0;
    while (true) {
      RecentEvents page = admin.recentEvents(lock, before);
      for (RecentEvents.Event event : page.events()) {
        add(event, holds);
        before = event.index();
      }
      if (page.events().isEmpty() || !Boolean.TRUE.equals(page.more())) {
        return new LockHistory(List.copyOf(holds.values()), page.firstIndex(), page.firstTime());
      }
    }
  }

  private static void add(RecentEvents.Event event, Map<Long, Hold> holds) {
    boolean isEnd =
        ENDS.contains(event.type()) && !Event.Cause.DELAY_ENDED.wireName().equals(event.cause());
    if (event.token() == null || !(isEnd || event.type().equals("granted"))) {
      return;
    }
    Hold hold = holds.computeIfAbsent(event.token(), Hold::new);
    hold.session = Objects.requireNonNullElse(event.session(), hold.session);
    hold.owner = Objects.requireNonNullElse(event.owner(), hold.owner);
    if (event.client() != null) {
      hold.client = event.client();
    }
    if (isEnd) {
      hold.end = event;
    } else {
      hold.grant = event;
    }
  }
}
