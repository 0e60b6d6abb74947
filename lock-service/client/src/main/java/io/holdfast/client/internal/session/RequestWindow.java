package io.holdfast.client.internal.session;

import io.holdfast.client.internal.routing.Call;
import io.holdfast.client.internal.routing.Link;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A sliding window over the numbers of a session. The service evicts a response once it has {@link
 * #size} responses to higher numbers, and a retry could then not learn its outcome. So a request is
 * held back while it is that far ahead of the lowest unanswered one.
 */
final class RequestWindow {

  private final Link link;
  private final int size;
  private final NavigableMap<Long, Call> unanswered = new TreeMap<>();

  RequestWindow(Link link, int size) {
    this.link = link;
    this.size = size;
  }

  void add(long number, Call call) {
    unanswered.put(number, call);
    call.heldBack = number >= unanswered.firstKey() + size;
  }

  /** The request is answered or given up. Sends those that only it has held back. */
  void remove(long number) {
    if (unanswered.remove(number) != null
        && !unanswered.isEmpty()
        && number < unanswered.firstKey()
        && unanswered.lastKey() >= number + size) {
      List.copyOf(unanswered.subMap(number + size, unanswered.firstKey() + size).values())
          .forEach(link::sendHeldBack);
    }
  }

  /** What is still held back will never be sent. */
  void clear() {
    unanswered.clear();
  }
}
