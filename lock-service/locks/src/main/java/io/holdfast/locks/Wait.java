package io.holdfast.locks;

import io.holdfast.api.Limits;
import io.holdfast.api.RequestId;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.PeriodClaim;
import io.holdfast.locks.view.WaitView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request that waits: one entry in the queue of each of its locks, in the order of names. */
final class Wait {
  final Requester requester;
  final int fingerprint;
  final boolean all;
  final long queuedAt;
  final QueueEntry[] entries;
  RequestId request;
  long waitMillis;
  final long holdMillis;
  final RecordedTime.Start start;
  final boolean cached;
  final @Nullable PeriodClaim period;

  /** Cached holds that count as holds of its actor until this wait ends. */
  final List<HoldRef> using;

  /** Whether it asked not to wait, and is queued only for a recall. */
  boolean trying;

  Wait(
      AcquireRequest acquire,
      RequestId request,
      long queuedAt,
      LockRecord[] locks,
      RecordedTime.Start start) {
    this.requester = acquire.requester();
    this.fingerprint = acquire.fingerprint();
    this.all = acquire.all();
    this.request = request;
    this.waitMillis = acquire.waitMillis();
    this.holdMillis = acquire.holdMillis();
    this.queuedAt = queuedAt;
    this.start = start;
    this.cached = acquire.cached();
    this.period = acquire.period();
    this.using = acquire.using();
    this.entries = new QueueEntry[locks.length];
    for (int at = 0; at < locks.length; at++) {
      entries[at] = new QueueEntry(this, locks[at], acquire.mode(at));
    }
  }

  /** Gives the cached holds in its way time to be recalled, however short its own wait is. */
  void awaitRecall() {
    trying = waitMillis == Command.NO_WAIT;
    waitMillis = Limits.RECALL_WAIT_MILLIS;
  }

  /** Whether it asks for the same locks in the same way. */
  boolean asksTheSame(AcquireRequest acquire) {
    if (all != acquire.all() || entries.length != acquire.size()) {
      return false;
    }
    for (int at = 0; at < entries.length; at++) {
      if (!entries[at].lock.name.equals(acquire.lock(at))
          || !entries[at].mode.equals(acquire.mode(at))) {
        return false;
      }
    }
    return true;
  }

  /** Whether it is a multi-lock, and not a try, which soon ends by itself. */
  boolean canBeOvertaken() {
    return entries.length > 1 && !trying;
  }

  boolean isFor(LockRecord lock) {
    for (QueueEntry entry : entries) {
      if (entry.lock == lock) {
        return true;
      }
    }
    return false;
  }

  /** Requests before it, of several queues the most. */
  int position() {
    int position = 0;
    for (QueueEntry entry : entries) {
      position = Math.max(position, entry.position());
    }
    return position;
  }

  LockEvent.RequestRef ref() {
    return new LockEvent.RequestRef(requester.session().id, request);
  }

  List<LockName> lockNames() {
    List<LockName> names = new ArrayList<>(entries.length);
    for (QueueEntry entry : entries) {
      names.add(entry.lock.name);
    }
    return names;
  }

  /** With the limits that the request named, which a resize does not change. */
  List<Command.Item> requested() {
    return Arrays.stream(entries).map(it -> new Command.Item(it.lock.name, it.mode)).toList();
  }

  WaitView view() {
    List<Command.Item> items = new ArrayList<>(entries.length);
    for (QueueEntry entry : entries) {
      items.add(new Command.Item(entry.lock.name, entry.lock.inForce(entry.mode)));
    }
    return new WaitView(request, requester.owner(), items, waitMillis, queuedAt);
  }
}
