package io.holdfast.client.internal;

import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A sliding window over the numbers of a session. The service evicts a response once it has {@link
 * #SIZE} responses to higher numbers, and a retry could then not learn its outcome. So a request is
 * held back while it is that far ahead of the lowest unanswered one.
 */
final class RequestWindow {
  private static final int SIZE = 1_024;

  private final Link link;
  private final NavigableMap<Long, Call> unanswered = new TreeMap<>();

  RequestWindow(Link link) {
    this.link = link;
  }

  void add(long number, Call call) {
    unanswered.put(number, call);
    call.heldBack = number >= unanswered.firstKey() + SIZE;
  }

  /** The request is answered or given up. Sends those that only it has held back. */
  void remove(long number) {
    if (unanswered.remove(number) != null
        && !unanswered.isEmpty()
        && number < unanswered.firstKey()
        && unanswered.lastKey() >= number + SIZE) {
      List.copyOf(unanswered.subMap(number + SIZE, unanswered.firstKey() + SIZE).values())
          .forEach(link::sendHeldBack);
    }
  }

  /** What is still held back will never be sent. */
  void clear() {
    unanswered.clear();
  }
}
