package io.holdfast.locks.view;

import io.holdfast.api.Event;
import io.holdfast.api.FencingToken;
import io.holdfast.api.Limits;
import io.holdfast.api.LostHold;
import io.holdfast.locks.codec.Fields;
import io.holdfast.locks.command.LockName;
import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The holds that a session has lost and not released since.
 *
 * @param holds the latest {@link Limits#LOST_HOLDS_MAX}, oldest first
 * @param omitted how many were dropped from that list to make room, since the session was opened
 */
public record LostHolds(List<LostHold> holds, long omitted) {
  public static final LostHolds NONE = new LostHolds(List.of(), 0);

  public LostHolds {
    holds = List.copyOf(holds);
  }

  public LostHolds with(LostHold hold) {
    List<LostHold> more = new ArrayList<>(holds);
    more.add(hold);
    int dropped = Math.max(0, more.size() - Limits.LOST_HOLDS_MAX);
    return new LostHolds(more.subList(dropped, more.size()), omitted + dropped);
  }

  public LostHolds without(LockName lock, FencingToken token) {
    List<LostHold> rest = new ArrayList<>(holds);
    return rest.removeIf(hold -> hold.token() == token.value() && hold.lock().equals(lock.value()))
        ? new LostHolds(rest, omitted)
        : this;
  }

  public void write(WireWriter out) {
    out.number(holds.size());
    for (LostHold hold : holds) {
      out.text(hold.lock()).number(hold.token()).flag(hold.reason() == Event.Revocation.FORCED);
    }
    out.number(omitted);
  }

  public static LostHolds read(WireReader in) {
    List<LostHold> holds = new ArrayList<>();
    for (int left = in.number("lost holds", Limits.LOST_HOLDS_MAX); left > 0; left--) {
      holds.add(
          new LostHold(
              Fields.lock(in).value(),
              Fields.token(in).value(),
              in.flag("forced") ? Event.Revocation.FORCED : Event.Revocation.HOLD_EXPIRED));
    }
    LostHolds lost = new LostHolds(holds, in.number("omitted"));
    return lost.equals(NONE) ? NONE : lost;
  }
}
