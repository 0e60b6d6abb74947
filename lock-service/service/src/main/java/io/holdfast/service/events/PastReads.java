package io.holdfast.service.events;

import io.holdfast.api.Event;
import io.holdfast.service.context.PeerContext;
import io.holdfast.service.settings.Batch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reads the past events of single locks from the window. A turn serves a bounded part of the
 * readers, who then rest as watches do, so that they hold up neither the loop nor the gateway.
 */
final class PastReads {
  static final int PENDING_MAX = 4_096;

  /** A page exceeds it by the further events of one entry, so that the next begins at an index. */
  static final int PAGE_EVENTS = 200;

  /** Finding where a page begins, and sending an empty one. */
  private static final int COST_OF_READING = 64;

  private record Read(String lock, long before, Consumer<PastEvents> taker) {}

  private final PeerContext context;
  private final WatchWindow window;
  private final Predicate<Runnable> loop;
  private final AtomicInteger pending = new AtomicInteger();
  private final Deque<Read> waiting = new ArrayDeque<>();
  private boolean rests;
  private long restsUntilNanos;

  /**
   * @param loop runs a task on the loop, or returns false
   */
  PastReads(PeerContext context, WatchWindow window, Predicate<Runnable> loop) {
    this.loop = loop;
    this.context = context;
    this.window = window;
  }

  /** Returns false if too many reads are pending, or the loop takes no more. Any thread. */
  boolean request(String lock, long before, Consumer<PastEvents> taker) {
    if (pending.incrementAndGet() <= PENDING_MAX
        && loop.test(() -> waiting.add(new Read(lock, before, taker)))) {
      return true;
    }
    pending.decrementAndGet();
    return false;
  }

  void endTurn() {
    rests &= restsUntilNanos - context.nowNanos() > 0;
    int left = context.sizeOf(Batch.WATCH_STEPS);
    while (!rests && !waiting.isEmpty()) {
      pending.decrementAndGet();
      left -= serve(waiting.remove());
      rests = left <= 0;
      restsUntilNanos = context.nowNanos() + Watches.REST_NANOS;
    }
  }

  /** Until a turn can serve more; {@link Long#MAX_VALUE} if no reader waits. */
  long untilNextWakeNanos() {
    return waiting.isEmpty() ? Long.MAX_VALUE : Math.max(0, restsUntilNanos - context.nowNanos());
  }

  /** Gives a reader its page, and returns what that cost. */
  private int serve(Read read) {
    LockIndex.Search search = window.search(Selection.ofLock(read.lock()));
    List<PastEvent> found = new ArrayList<>();
    long first = window.numberOf(window.firstIndex());
    long number = search.previous(window.numberOf(read.before()));
    long index = 0;
    while (number >= first && (found.size() < PAGE_EVENTS || window.indexOf(number) == index)) {
      Event.LockChanged event = window.get(number);
      found.add(new PastEvent(event, millisSince(event)));
      index = event.index();
      number = search.previous(number);
    }
    long firstTimeMillis = first < window.nextNumber() ? window.get(first).timeMillis() : 0;
    read.taker()
        .accept(new PastEvents(found, number >= first, window.firstIndex(), firstTimeMillis));
    return COST_OF_READING + search.steps() + found.size() * Watches.COST_OF_SENDING;
  }

  /** A peer that replays its log has only just seen events that are hours old. */
  private long millisSince(Event.LockChanged event) {
    long logged = event.timeMillis() == 0 ? 0 : context.wallMillis() - event.timeMillis();
    return Math.max(context.millisSince(event.index()), logged);
  }
}
