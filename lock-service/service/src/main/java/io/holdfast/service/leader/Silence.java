package io.holdfast.service.leader;

import io.holdfast.api.Reply;
import io.holdfast.api.SessionRow;

/** Adds to sessions for how long the leader has not heard from them. */
final class Silence {
  private Silence() {}

  static Reply addTo(Reply reply, SessionClock clock) {
    if (reply instanceof Reply.SessionState state) {
      return new Reply.SessionState(
          row(state.session(), clock), state.held(), state.awaited(), state.index());
    }
    if (reply instanceof Reply.SessionPage page) {
      return new Reply.SessionPage(
          page.sessions().stream().map(row -> row(row, clock)).toList(), page.more(), page.index());
    }
    return reply;
  }

  private static SessionRow row(SessionRow row, SessionClock clock) {
    SessionRow timed = row.silentFor(clock.silentMillis(row.session()));
    return clock.isUntouched(row.session()) ? timed.withoutKeepAlive() : timed;
  }
}
