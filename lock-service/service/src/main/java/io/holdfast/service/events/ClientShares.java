package io.holdfast.service.events;

import io.holdfast.api.Reply;
import io.holdfast.locks.LargestCount;
import io.holdfast.service.call.Refusals;
import io.holdfast.service.metrics.LimitUse;
import io.holdfast.service.settings.Share;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts what this peer keeps of one kind for its clients, and leaves each client a share of it. A
 * client is a principal, or an address if clients need no credentials.
 */
final class ClientShares {
  private final int countMax;
  private final int shareMax;
  private final Map<String, Integer> countByClient = new LinkedHashMap<>();
  private final LargestCount largest = new LargestCount();
  private int count;

  ClientShares(int countMax, int sharePercent) {
    this.countMax = countMax;
    this.shareMax = (int) Share.of(countMax, sharePercent);
  }

  boolean hasRoomFor(String client) {
    return count < countMax && countByClient.getOrDefault(client, 0) < shareMax;
  }

  /**
   * Why the client gets no more, or null if there is room.
   *
   * @param field of the request that asks for more
   * @param what is counted, in the plural
   */
  Reply.@Nullable Failed refusal(String client, String field, String what) {
    if (hasRoomFor(client)) {
      return null;
    }
    return count >= countMax
        ? Refusals.limit(field, countMax, what)
        : Refusals.limit(field, shareMax, what + " of one client (limit.share-percent)");
  }

  void add(String client, int more) {
    count += more;
    largest.changed(countByClient.merge(client, more, Integer::sum), more);
    countByClient.remove(client, 0);
  }

  LimitUse use(String what) {
    return new LimitUse(what, "this peer", count, countMax);
  }

  LimitUse largestShare(String what) {
    return new LimitUse(what, "one client of this peer", largest.get(), shareMax);
  }

  int count() {
    return count;
  }
}
