package io.holdfast.service.admission;

import io.holdfast.api.Op;
import io.holdfast.api.Request;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Limits how often the same request is refused at once. A client that keeps repeating it has no
 * other peer to go to, and may have no pause between its attempts.
 */
final class PromptRefusals {
  static final int IN_A_ROW_MAX = 3;

  /** The same for all locks together, because a loop may ask for a new one in each attempt. */
  static final int ACROSS_LOCKS_MAX = 30;

  private static final int REQUESTS_MAX = 10_000;

  /** Without ids, because a shell loop may use a new one in each attempt. */
  private record Key(String client, Op op, long session, @Nullable String lock) {}

  private record Row(int attempts, long lastNanos) {}

  private final long forgetNanos;

  /** The most recent last. */
  private final Map<Key, Row> rows = new LinkedHashMap<>();

  /**
   * @param forgetNanos a request that arrives this long after the previous one is no repetition
   */
  PromptRefusals(long forgetNanos) {
    this.forgetNanos = forgetNanos;
  }

  /** Counts an attempt, and returns whether it may be refused at once. */
  boolean admit(String client, Request request, long nowNanos) {
    forgetOld(nowNanos);
    int ofAnyLock = count(new Key(client, request.op(), request.session(), null), nowNanos);
    int ofThisLock =
        request.lock() == null
            ? ofAnyLock
            : count(new Key(client, request.op(), request.session(), request.lock()), nowNanos);
    return ofThisLock < IN_A_ROW_MAX && ofAnyLock < ACROSS_LOCKS_MAX;
  }

  private void forgetOld(long nowNanos) {
    Iterator<Row> oldest = rows.values().iterator();
    while (oldest.hasNext() && nowNanos - oldest.next().lastNanos() >= forgetNanos) {
      oldest.remove();
    }
  }

  /** Returns the number of attempts in a row before this one. */
  private int count(Key key, long nowNanos) {
    Row row = rows.remove(key);
    int before = row == null ? 0 : row.attempts();
    if (rows.size() >= REQUESTS_MAX) {
      rows.remove(rows.keySet().iterator().next());
    }
    rows.put(key, new Row(Math.min(before + 1, ACROSS_LOCKS_MAX), nowNanos));
    return before;
  }

  void clear() {
    rows.clear();
  }
}
