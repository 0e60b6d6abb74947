package io.holdfast.service.history;

import io.holdfast.api.Event;
import io.holdfast.api.Holder;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.view.LockView;
import io.holdfast.locks.view.SessionView;
import io.holdfast.service.context.PeerContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All that the event loop does for the history: it passes on the events of each turn, and looks up
 * a lock's holders for a reader. Without a recorder, as in the simulator, it collects nothing.
 */
public final class HoldFeed {
  /**
   * An event of the log.
   *
   * @param millis the leader's wall clock in its entry, or 0
   * @param cause why a hold has ended, where the event does not say
   */
  public record Timed(LockEvent event, long millis, Event.@Nullable Cause cause) {}

  /**
   * The events of all entries above {@code after}, up to {@code through}. If the next slice does
   * not begin where this one ends, events were missed.
   *
   * @param founding the identity of the cluster, as in its configuration
   */
  public record Slice(long after, long through, long founding, List<Timed> events) {}

  /**
   * The holds of a lock at a log index.
   *
   * @param more whether there are too many to list
   */
  public record OpenHolds(long index, List<HoldRow> holds, boolean more) {}

  private final PeerContext context;
  private @Nullable Consumer<Slice> recorder;

  /** Those of the entries above {@link #after}. */
  private List<Timed> events = new ArrayList<>();

  private long after;

  public HoldFeed(PeerContext context) {
    this.context = context;
  }

  /**
   * Call this before the node starts.
   *
   * @param taker runs on the loop, and must return at once
   */
  public void recordWith(Consumer<Slice> taker) {
    recorder = taker;
  }

  public void event(LockEvent event, Event.@Nullable Cause cause) {
    if (recorder != null) {
      events.add(new Timed(event, context.machine().entryWallMillis(), cause));
    }
  }

  /** Events up to the index were missed. The slice that was begun counts as missed too. */
  public void skipTo(long index) {
    events.clear();
    after = index;
  }

  /** Passes on what was applied since the last call. Not within an entry. */
  public void flush() {
    long through = context.reachedIndex();
    if (recorder != null && through > after) {
      recorder.accept(new Slice(after, through, context.founding(), events));
      events = new ArrayList<>();
      after = through;
    }
  }

  /** The recorder has all events up to the index of the result. A revoked hold has ended. */
  public OpenHolds openHolds(LockName lock) {
    flush();
    Optional<LockView> view = context.machine().locks().find(lock);
    List<HoldRow> holds = new ArrayList<>();
    for (Holder holder : view.map(LockView::holders).orElse(List.of())) {
      if (!holder.revoked()) {
        holds.add(0, HoldRow.of(holder, clientOf(lock, holder)));
      }
    }
    boolean more = view.map(LockView::holderCount).orElse(0) > LockView.LISTED_MAX;
    return new OpenHolds(context.reachedIndex(), holds, more);
  }

  private String clientOf(LockName lock, Holder holder) {
    return holder.kept()
        ? context.machine().locks().keptBy(new HoldRef(lock, holder.token()))
        : context.machine().sessions().find(holder.session()).map(SessionView::metadata).orElse("");
  }
}
