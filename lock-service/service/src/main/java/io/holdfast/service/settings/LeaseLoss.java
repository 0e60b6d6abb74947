package io.holdfast.service.settings;

import io.holdfast.api.Event;
import io.holdfast.locks.command.LockEvent;
import java.util.List;

/**
 * Holds of one session that have ended in one log entry, although their client did not give them
 * up.
 *
 * @param holds at least one, all with the same session, client and index
 * @param timeMillis the leader's wall clock in the entry, or 0
 * @param replayed whether it happened before this peer started, which may have reported it then
 */
public record LeaseLoss(
    List<LockEvent.Freed> holds, Event.Cause cause, long timeMillis, boolean replayed) {
  public LeaseLoss {
    holds = List.copyOf(holds);
  }

  /**
   * Lost holds that were not reported, because there were too many, and the entries among which
   * they are.
   */
  public record Omitted(long holds, long firstIndex, long lastIndex, boolean replayed) {}
}
