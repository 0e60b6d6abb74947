package io.holdfast.server.history;

import io.holdfast.api.Event;
import io.holdfast.api.FencingToken;
import io.holdfast.api.WaitEnd;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockEvent.RequestRef;
import io.holdfast.raft.Configuration;
import io.holdfast.server.history.HistoryRecord.Ended;
import io.holdfast.server.history.HistoryRecord.Granted;
import io.holdfast.server.history.HistoryRecord.OfLock;
import io.holdfast.server.history.HistoryRecord.Progress;
import io.holdfast.service.history.HoldFeed.Slice;
import io.holdfast.service.history.HoldFeed.Timed;
import io.holdfast.service.history.HoldRow;
import io.holdfast.service.history.HoldRow.Cause;
import io.holdfast.service.history.HoldRow.Position;
import io.holdfast.service.history.HoldRow.Start;
import io.holdfast.service.history.Missing;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns the events of the log into holds. An ended hold goes to the memory if its start is known,
 * and to the file, unless it was released within a second.
 */
final class HoldTracker {
  static final long QUICK_MILLIS = 1_000;

  /** Bounds each map below. A start that they lose is in the file; a wait becomes unknown. */
  static final int TRACKED_MAX = 32_768;

  private static final int RECORDS_TO_FLUSH = 1_024;

  private record Young(Start start, long seenNanos) {}

  private final Consumer<Batch> store;
  private final RecentHolds recent = new RecentHolds();

  /** When each waiting request joined its queue, or 0 if that is unknown. */
  private final Map<RequestRef, Long> queuedMillis = new LinkedHashMap<>();

  /** Open holds whose grant is not written yet, the oldest first. */
  private final Map<HoldRef, Young> young = new LinkedHashMap<>();

  /** Open holds whose grant is written. */
  private final Map<HoldRef, Start> starts = new LinkedHashMap<>();

  /** When the wait began that the previous event replaced; null after any other event. */
  private @Nullable Long replacedMillis;

  private Position lastEnd = new Position(0, 0);

  /** When the events resumed after the last gap. */
  private long gapMillis;

  /** How far the events are taken. */
  private Progress progress = new Progress(0, 0, 0);

  /** With the next two fields, the {@link Batch} that is not passed on yet. */
  private List<OfLock> records = new ArrayList<>();

  private long after;
  private long beganMillis;

  HoldTracker(Consumer<Batch> store) {
    this.store = store;
  }

  /**
   * @param wallMillis this peer's clock, which dates a gap that no event follows
   */
  void take(Slice slice, long nowNanos, long wallMillis) {
    long logged = slice.events().isEmpty() ? 0 : slice.events().get(0).millis();
    long firstMillis = logged == 0 ? wallMillis : logged;
    if (slice.after() != progress.index()) {
      flush();
      after = slice.after();
      queuedMillis.clear();
      gapMillis = firstMillis;
      recent.missedUntil(firstMillis);
    }
    if (after == slice.after()) {
      beganMillis = firstMillis;
    }
    long millis = progress.millis();
    for (Timed timed : slice.events()) {
      take(timed, nowNanos);
      millis = timed.millis();
    }
    long founding = slice.founding() == Configuration.RESTORED ? 0 : slice.founding();
    progress = new Progress(slice.through(), millis, founding);
    writeGrants(nowNanos - TimeUnit.MILLISECONDS.toNanos(QUICK_MILLIS));
    if (records.size() >= RECORDS_TO_FLUSH) {
      flush();
    }
  }

  /** Adds the grants that were seen by this time to the batch. */
  void writeGrants(long seenNanos) {
    Iterator<Map.Entry<HoldRef, Young>> oldestFirst = young.entrySet().iterator();
    while (oldestFirst.hasNext()) {
      Map.Entry<HoldRef, Young> oldest = oldestFirst.next();
      if (oldest.getValue().seenNanos() - seenNanos > 0 && young.size() <= TRACKED_MAX) {
        return;
      }
      HoldRef hold = oldest.getKey();
      Start start = oldest.getValue().start();
      records.add(new Granted(hold.lock().value(), hold.token().value(), start));
      putBounded(starts, hold, start);
      oldestFirst.remove();
    }
  }

  boolean hasRecords() {
    return !records.isEmpty();
  }

  /** Passes on the batch, if it says anything new. */
  void flush() {
    if (hasRecords() || after != progress.index()) {
      store.accept(new Batch(after, beganMillis, records, progress));
      records = new ArrayList<>();
      after = progress.index();
      beganMillis = progress.millis();
    }
  }

  /** Adds what is known without the file. */
  void read(Found found) {
    found.open.replaceAll(
        open -> {
          HoldRef hold = new HoldRef(found.query.lock(), new FencingToken(open.token()));
          Young unwritten = young.get(hold);
          return open.started(unwritten == null ? starts.get(hold) : unwritten.start());
        });
    if (progress.index() < found.index) {
      found.missing.add(new Missing(Missing.Reason.QUICK_HOLDS));
    }
    recent.read(found);
  }

  private void take(Timed timed, long nowNanos) {
    LockEvent event = timed.event();
    Long replaced = replacedMillis;
    replacedMillis = null;
    if (event instanceof LockEvent.Granted granted) {
      Start start = new Start(granted.index(), timed.millis(), waited(granted, timed.millis()));
      young.put(new HoldRef(granted.lock(), granted.holder().token()), new Young(start, nowNanos));
    } else if (event instanceof LockEvent.Freed freed) {
      ended(freed, timed);
    } else if (event instanceof LockEvent.Queued queued) {
      // A request for several locks has an event for each.
      if (!queuedMillis.containsKey(queued.request())) {
        putBounded(queuedMillis, queued.request(), replaced == null ? timed.millis() : replaced);
      }
    } else if (event instanceof LockEvent.WaitGranted granted) {
      queuedMillis.remove(granted.request());
    } else if (event instanceof LockEvent.WaitEnded ended) {
      Long since = queuedMillis.remove(ended.request());
      if (ended.reason() == WaitEnd.REPLACED) {
        replacedMillis = since == null ? 0 : since; // Its owner waits on under a new request id.
      }
    }
  }

  private long waited(LockEvent.Granted granted, long millis) {
    if (!granted.waited()) {
      return 0;
    }
    long since = queuedMillis.getOrDefault(granted.request(), 0L);
    return since == 0 || since > millis ? Start.WAIT_UNKNOWN : millis - since;
  }

  private void ended(LockEvent.Freed freed, Timed timed) {
    Cause cause = causeOf(freed, timed.cause());
    if (cause == null) {
      return;
    }
    HoldRef ref = new HoldRef(freed.lock(), freed.holder().token());
    Young unwritten = young.remove(ref);
    Start start = unwritten == null ? starts.remove(ref) : unwritten.start();
    lastEnd =
        new Position(freed.index(), freed.index() == lastEnd.index() ? lastEnd.ordinal() + 1 : 0);
    HoldRow hold =
        HoldRow.of(freed.holder(), freed.client().description())
            .started(start)
            .ended(new HoldRow.End(lastEnd, timed.millis(), cause));
    Ended ended = new Ended(freed.lock().value(), hold);
    if (start == null) {
      // Only the file can tell whether it had begun by a time, and it lacks a quick hold.
      recent.missedUntil(Math.min(timed.millis(), gapMillis + QUICK_MILLIS));
    } else {
      recent.add(ended);
    }
    // A replay passes through hours in a second, so the times in the log count too.
    boolean quick = unwritten != null && timed.millis() - hold.start().millis() < QUICK_MILLIS;
    if (!quick || cause != Cause.RELEASED) {
      records.add(ended);
    }
  }

  /** Null at the end of a revoked hold's delay: the hold itself ended earlier. */
  private static @Nullable Cause causeOf(LockEvent.Freed freed, Event.@Nullable Cause cause) {
    if (cause == null) {
      return freed.cause() == LockEvent.FreeCause.FORCED ? Cause.FORCED : Cause.RELEASED;
    }
    return switch (cause) {
      case SESSION_EXPIRED -> Cause.SESSION_EXPIRED;
      case SESSION_CLOSED -> Cause.SESSION_CLOSED;
      case MAX_HOLD -> Cause.MAX_HOLD;
      case DELAY_ENDED -> null;
    };
  }

  private static <K, V> void putBounded(Map<K, V> map, K key, V value) {
    map.put(key, value);
    if (map.size() > TRACKED_MAX) {
      map.remove(map.keySet().iterator().next());
    }
  }
}
