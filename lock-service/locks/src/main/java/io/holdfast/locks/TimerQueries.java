package io.holdfast.locks;

import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.TimedHold;
import io.holdfast.locks.view.Scan;
import io.holdfast.locks.view.WaitView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the holds and waits that end by themselves, for the peers that time them. */
public final class TimerQueries {
  private final ApplyStep step;

  TimerQueries(ApplyStep step) {
    this.step = step;
  }

  /** The holds that end by themselves. */
  public List<TimedHold> timedHolds() {
    return step.state().timed.stream().map(Hold::timed).toList();
  }

  /** The index of the latest {@link Command.RecordTime} that took effect; 0 if there is none. */
  public long timeRecordedAt() {
    return step.state().time.recordedAt;
  }

  /**
   * How long a timed hold, or the keeping of its lock, had run at least when the entry {@link
   * #timeRecordedAt} was proposed; 0 if nothing is recorded for it.
   */
  public long recordedMillis(HoldRef ref) {
    LockRecord lock = step.state().locks.get(ref.lock());
    Hold hold = lock == null ? null : lock.holdOf(ref.token());
    return recordedMillis(hold == null ? null : hold.start);
  }

  /** The same for a bounded wait. */
  public long recordedMillis(LockEvent.RequestRef ref) {
    SessionRecord session = step.state().sessions.get(ref.session());
    Wait wait = session == null ? null : session.waitOf(ref.id());
    return recordedMillis(wait == null ? null : wait.start);
  }

  private long recordedMillis(RecordedTime.@Nullable Start start) {
    return start == null ? 0 : step.state().time.reading().millisSince(start);
  }

  /** The waits that end by themselves. */
  public Map<LockEvent.RequestRef, WaitView> boundedWaits() {
    Map<LockEvent.RequestRef, WaitView> found = new LinkedHashMap<>();
    scanTimers(hold -> {}, found::put).advance(Long.MAX_VALUE);
    return found;
  }

  /** Begins a scan of {@link #timedHolds} and {@link #boundedWaits}. */
  public Scan scanTimers(
      Consumer<TimedHold> holds, BiConsumer<LockEvent.RequestRef, WaitView> waits) {
    SlicedWork work = new SlicedWork();
    work.follow(
        () -> step.state().timed.isEmpty() ? null : step.state().timed.first(),
        hold -> step.state().timed.higher(hold),
        hold -> 1,
        hold -> holds.accept(hold.timed()));
    work.follow(
        () -> step.state().sessions.above(0),
        session -> step.state().sessions.above(session.id),
        session -> 1 + session.waitCount(),
        session ->
            session.waitsByPlace().stream()
                .filter(wait -> wait.waitMillis > 0)
                .forEach(wait -> waits.accept(wait.ref(), wait.view())));
    return work;
  }
}
