package io.holdfast.server.history;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.FencingToken;
import io.holdfast.api.Holder;
import io.holdfast.api.RequestId;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockEvent.FreeCause;
import io.holdfast.locks.command.LockEvent.RequestRef;
import io.holdfast.locks.command.LockName;
import io.holdfast.service.history.HistoryQuery;
import io.holdfast.service.history.HoldFeed.Slice;
import io.holdfast.service.history.HoldFeed.Timed;
import java.util.Arrays;
import java.util.function.Consumer;

/** Makes up the events of a log, one entry per slice. A hold's token is the index of its grant. */
final class ScriptedLog {
  static final long FIRST_MILLIS = 1_800_000_000_000L;

  private static final LockEvent.Client CLIENT = new LockEvent.Client("billing on web-1", "", "");

  private final Consumer<Slice> taker;
  long index;
  long millis = FIRST_MILLIS;
  long founding = 7;

  ScriptedLog(Consumer<Slice> taker) {
    this.taker = taker;
  }

  static HistoryQuery all(String lock) {
    return new HistoryQuery(
        LockName.of(lock), Long.MIN_VALUE, Long.MAX_VALUE, 1_000, HistoryQuery.FIRST);
  }

  static RequestRef request(long number) {
    return new RequestRef(3, new RequestId.Sequence(number));
  }

  static Holder holder(long token) {
    return new Holder(
        3,
        "main",
        new FencingToken(token),
        AcquireMode.exclusive(),
        token,
        false,
        0,
        "",
        false,
        0,
        false);
  }

  /** The events must have the index {@link #index} + 1. */
  void entry(LockEvent... events) {
    index++;
    taker.accept(
        new Slice(
            index - 1,
            index,
            founding,
            Arrays.stream(events).map(it -> new Timed(it, millis, null)).toList()));
  }

  long grant(String lock) {
    return grant(lock, request(1), false);
  }

  long grant(String lock, RequestRef request, boolean waited) {
    entry(
        new LockEvent.Granted(
            index + 1, request, holder(index + 1), LockName.of(lock), waited, CLIENT));
    return index;
  }

  /** Ends the holds in one entry. */
  void free(String lock, FreeCause cause, long... tokens) {
    entry(
        Arrays.stream(tokens)
            .mapToObj(
                it -> new LockEvent.Freed(index + 1, LockName.of(lock), holder(it), cause, CLIENT))
            .toArray(LockEvent[]::new));
  }

  /** A hold that is released after this time. Returns its token. */
  long hold(String lock, long forMillis) {
    long token = grant(lock);
    millis += forMillis;
    free(lock, FreeCause.RELEASED, token);
    return token;
  }
}
