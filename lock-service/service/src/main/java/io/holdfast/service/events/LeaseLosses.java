package io.holdfast.service.events;

import io.holdfast.api.Event;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.service.context.PeerContext;
import io.holdfast.service.metrics.PeerCounter;
import io.holdfast.service.settings.LeaseLoss;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Reports the holds that end by a session's expiry or their maximum hold time to the audit trail,
 * which outlasts the window of events.
 *
 * <p>Clients decide how many there are, so <b>a minute has a bound, and each client a part of
 * it</b>. Otherwise a mass expiry would occupy the event loop and the log's queue, and one careless
 * client would hide the losses of all others. The rest is counted. A start replays hours of the log
 * within seconds, so replays have an instance of their own.
 */
final class LeaseLosses {
  static final int HOLDS_PER_CLIENT_MAX = 500;
  static final int HOLDS_MAX = 2_000;
  static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final PeerContext context;
  private final boolean replayed;

  /**
   * Holds that were reported in this interval, by principal or address. Empty between intervals.
   */
  private final Map<String, Integer> reportedOf = new LinkedHashMap<>();

  /** Those of the current entry, by session. */
  private final Map<Long, List<LockEvent.Freed>> ofEntry = new LinkedHashMap<>();

  private int reported;
  private long beganNanos;
  private long omitted;
  private long firstOmittedIndex;
  private long lastOmittedIndex;

  LeaseLosses(PeerContext context, boolean replayed) {
    this.context = context;
    this.replayed = replayed;
  }

  /** Takes a hold that has ended in the current entry, by an expiry or its maximum hold time. */
  void lost(LockEvent.Freed freed) {
    if (freed.holder().kept()) {
      return; // Its work ended at its release, and its keeper names no client.
    }
    endIntervalIfDue();
    if (reported == 0) {
      beganNanos = context.nowNanos();
    }
    LockEvent.Client client = freed.client();
    String name = client.principal().isEmpty() ? client.address() : client.principal();
    if (reported < HOLDS_MAX && reportedOf.getOrDefault(name, 0) < HOLDS_PER_CLIENT_MAX) {
      reported++;
      reportedOf.merge(name, 1, Integer::sum);
      ofEntry.computeIfAbsent(freed.holder().session(), unused -> new ArrayList<>()).add(freed);
    } else {
      if (omitted++ == 0) {
        firstOmittedIndex = freed.index();
      }
      lastOmittedIndex = freed.index();
      if (!replayed) {
        context.metrics().add(PeerCounter.LOST_HOLDS_UNRECORDED);
      }
    }
  }

  void endEntry() {
    if (ofEntry.isEmpty()) {
      return;
    }
    long timeMillis = context.machine().entryWallMillis();
    for (List<LockEvent.Freed> holds : ofEntry.values()) {
      boolean hasExpired = holds.get(0).cause() == LockEvent.FreeCause.EXPIRED;
      Event.Cause cause = hasExpired ? Event.Cause.SESSION_EXPIRED : Event.Cause.MAX_HOLD;
      context.settings().authority().leasesLost(new LeaseLoss(holds, cause, timeMillis, replayed));
    }
    ofEntry.clear();
  }

  void endIntervalIfDue() {
    if (reported > 0 && context.nowNanos() - beganNanos >= INTERVAL_NANOS) {
      reportOmitted();
      reported = 0;
      reportedOf.clear();
    }
  }

  void reportOmitted() {
    if (omitted > 0) {
      context
          .settings()
          .authority()
          .leasesOmitted(
              new LeaseLoss.Omitted(omitted, firstOmittedIndex, lastOmittedIndex, replayed));
      omitted = 0;
    }
  }
}
