package io.holdfast.server.gateway.http;

import io.holdfast.api.Holder;
import io.holdfast.api.LockRow;
import io.holdfast.api.Reply;
import io.vertx.core.http.HttpHeaders;

/**
 * Leaves the countdown of kept locks out of reads that do not ask for it, because programs compare
 * such reads. They ask in the {@code Accept} header, which earlier peers ignore, while they reject
 * an unknown parameter.
 */
final class Countdown {
  private Countdown() {}

  static Reply ifAccepted(HttpCall call, Reply reply) {
    if (reply instanceof Reply.LockState lock && !isAccepted(call)) {
      return new Reply.LockState(
          lock.lock(),
          lock.limit(),
          lock.token(),
          lock.holders().stream().map(Countdown::without).toList(),
          lock.waiters(),
          lock.waiting(),
          lock.value(),
          lock.index());
    }
    if (reply instanceof Reply.LockPage page && !isAccepted(call)) {
      return new Reply.LockPage(
          page.locks().stream().map(Countdown::without).toList(), page.more(), page.index());
    }
    return reply;
  }

  private static boolean isAccepted(HttpCall call) {
    String accepted = call.header(HttpHeaders.ACCEPT);
    return accepted != null && accepted.contains("countdown=true");
  }

  private static LockRow without(LockRow row) {
    Holder holder = row.holder();
    return holder == null
        ? row
        : new LockRow(
            row.lock(),
            row.limit(),
            row.token(),
            row.holders(),
            row.waiting(),
            without(holder),
            row.waiter());
  }

  private static Holder without(Holder holder) {
    return holder.seen(holder.heldMillis(), holder.client(), 0);
  }
}
