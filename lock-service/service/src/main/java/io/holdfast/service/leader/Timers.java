package io.holdfast.service.leader;

import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockEvent.RequestRef;
import io.holdfast.locks.command.TimedHold;
import io.holdfast.locks.view.Scan;
import io.holdfast.locks.view.SessionView;
import io.holdfast.locks.view.WaitView;
import io.holdfast.service.context.PeerContext;
import io.holdfast.service.leader.Countdowns.Stored;
import io.holdfast.service.settings.Batch;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The timers of longest holds, kept locks and bounded waits. Every peer runs them from when it
 * applied their entries, so a new leader continues them. For peers that did not see the start,
 * because they restarted or installed a snapshot, the leader records the elapsed time in the log.
 * Both sources are lower bounds, so no timer ends early.
 *
 * <p>A client ends its hold by its own clock, counted from when it learned of the grant. That may
 * be late by up to the TTL of its session. So a longest hold runs one TTL longer here, and {@link
 * #CLOCK_MARGIN_PERCENT} for the rate of that clock.
 */
public final class Timers {
  /** The time between two records, and the age of a timer at which they begin. */
  static final long RECORD_EVERY_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** A client whose clock is 5% slow needs 5.3% longer to count the same time. */
  private static final int CLOCK_MARGIN_PERCENT = 6;

  private final PeerContext context;
  private final Countdowns<HoldRef> holds;
  private final Countdowns<HoldRef> kept;
  private final Countdowns<RequestRef> waits;
  private boolean outdated;
  private @Nullable Scan reading;

  /** The latest record that this peer knows, and a time by which it had applied it. */
  private long recordedAt = -1;

  private long recordedNanos;

  /** How long that record took to commit, if this peer proposed it. */
  private long commitNanos;

  /** Whether this leader's next record is in flight. */
  private boolean proposed;

  private long proposedNanos;

  public Timers(PeerContext context) {
    this.context = context;
    this.holds = new Countdowns<>(context);
    this.kept = new Countdowns<>(context);
    this.waits = new Countdowns<>(context);
  }

  Countdowns<HoldRef> holds() {
    return holds;
  }

  Countdowns<HoldRef> kept() {
    return kept;
  }

  /** For how long a kept lock is still held. */
  public long keptMillisLeft(HoldRef hold) {
    return kept.leftMillis(hold);
  }

  Countdowns<RequestRef> waits() {
    return waits;
  }

  /** Follows the events of the log, on every peer. */
  public void event(LockEvent event) {
    switch (event.kind()) {
      case QUEUED -> {
        LockEvent.Queued queued = (LockEvent.Queued) event;
        if (queued.waitMillis() > 0) {
          waits.start(queued.request(), queued.index(), queued.waitMillis());
        }
      }
      case WAIT_GRANTED -> waits.stop(((LockEvent.WaitGranted) event).request());
      case WAIT_ENDED -> waits.stop(((LockEvent.WaitEnded) event).request());
      case HOLD_TIMED -> {
        TimedHold hold = ((LockEvent.HoldTimed) event).hold();
        holds.stop(hold.hold());
        (hold.kept() ? kept : holds).start(hold.hold(), 0, millisOf(hold));
      }
      case FREED -> {
        LockEvent.Freed freed = (LockEvent.Freed) event;
        HoldRef hold = new HoldRef(freed.lock(), freed.holder().token());
        (freed.holder().kept() ? kept : holds).stop(hold);
      }
      case SESSION_OPENED, SESSION_ENDED, GRANTED, VALUE_CHANGED, LOCK_FORGOTTEN, EVENTS_LOST -> {
        // Starts and stops no timer.
      }
    }
  }

  private long millisOf(TimedHold hold) {
    if (hold.kept()) {
      return hold.millis();
    }
    long ttlMillis =
        context.machine().sessions().find(hold.session()).map(SessionView::ttlMillis).orElse(0L);
    return hold.millis() + hold.millis() * CLOCK_MARGIN_PERCENT / 100 + ttlMillis;
  }

  /** The next turns read the timers from the state: events were missed, or this peer leads now. */
  public void reread() {
    outdated = true;
  }

  /** This peer stops leading. */
  void rest() {
    holds.rest();
    kept.rest();
    waits.rest();
    proposed = false;
  }

  public void beginTurn() {
    long latest = context.machine().timers().timeRecordedAt();
    if (latest != recordedAt) {
      // No other peer's record is applied while this one leads.
      commitNanos = proposed ? context.nowNanos() - proposedNanos : 0;
      proposed = false;
      recordedAt = latest;
      recordedNanos = context.nowNanos();
    }
    holds.beginTurn();
    kept.beginTurn();
    waits.beginTurn();
    if (outdated) {
      outdated = false;
      List.of(holds, kept, waits).forEach(Countdowns::beginReplacement);
      reading = context.machine().timers().scanTimers(this::adoptHold, this::adoptWait);
    }
    if (reading != null && reading.advance(context.sizeOf(Batch.TIMERS_READ))) {
      reading = null;
      List.of(holds, kept, waits).forEach(Countdowns::endReplacement);
    }
  }

  private void adoptHold(TimedHold hold) {
    long recorded = context.machine().timers().recordedMillis(hold.hold());
    Stored<HoldRef> stored = new Stored<>(hold.hold(), 0, millisOf(hold), recorded);
    (hold.kept() ? kept : holds).adopt(stored, recordedNanos);
  }

  private void adoptWait(RequestRef request, WaitView wait) {
    long recorded = context.machine().timers().recordedMillis(request);
    waits.adopt(new Stored<>(request, wait.queuedAt(), wait.waitMillis(), recorded), recordedNanos);
  }

  /** The record that the leader must propose now; null if none is due. */
  Command.@Nullable RecordTime takeRecord() {
    if (untilRecordNanos() > 0 || recordedAt != context.machine().timers().timeRecordedAt()) {
      return null;
    }
    proposedNanos = context.nowNanos();
    proposed = true;
    long millis = toMillis(proposedNanos - recordedNanos);
    long totalMillis = toMillis(commitNanos + (proposedNanos - recordedNanos));
    return new Command.RecordTime(recordedAt, totalMillis - millis, millis);
  }

  /** The record was certainly not appended to the log. */
  void takeBackRecord() {
    proposed = false;
  }

  private static long toMillis(long nanos) {
    return Math.min(TimeUnit.NANOSECONDS.toMillis(nanos), Command.HOLD_MILLIS_MAX);
  }

  long untilRecordNanos() {
    if (proposed) {
      return Long.MAX_VALUE;
    }
    long oldest = Math.max(waits.oldestNanos(), Math.max(holds.oldestNanos(), kept.oldestNanos()));
    return oldest == 0
        ? Long.MAX_VALUE
        : Math.max(0, RECORD_EVERY_NANOS - Math.min(oldest, context.nowNanos() - recordedNanos));
  }

  /**
   * Whether a timer waits for {@link #beginTurn} to start. A follower must not sleep on it either:
   * if it were paused before its next turn and then elected, the timer would be late by the whole
   * pause.
   */
  public boolean needsTurn() {
    return outdated
        || reading != null
        || recordedAt != context.machine().timers().timeRecordedAt()
        || holds.isStarting()
        || kept.isStarting()
        || waits.isStarting();
  }
}
