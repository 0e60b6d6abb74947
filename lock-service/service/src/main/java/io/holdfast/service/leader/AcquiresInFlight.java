package io.holdfast.service.leader;

import io.holdfast.locks.command.Command;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The sessions with acquires that this leader has proposed, and that its state does not show yet.
 */
final class AcquiresInFlight {
  private final Map<Long, Integer> counts = new LinkedHashMap<>();

  void proposed(Command command) {
    add(command, 1);
  }

  /** The proposal is applied or has failed. */
  void settled(Command command) {
    add(command, -1);
  }

  boolean hasAnyOf(long session) {
    return counts.containsKey(session);
  }

  private void add(Command command, int change) {
    if (command instanceof Command.Acquire one) {
      add(one.request().session(), change);
    } else if (command instanceof Command.AcquireAll all) {
      add(all.request().session(), change);
    }
  }

  private void add(long session, int change) {
    counts.merge(session, change, (count, more) -> count + more == 0 ? null : count + more);
  }
}
