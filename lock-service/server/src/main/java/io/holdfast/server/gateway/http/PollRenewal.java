package io.holdfast.server.gateway.http;

import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.vertx.core.Vertx;
import java.util.concurrent.TimeUnit;

/**
 * Keeps alive the session that a long poll opened, whose id its client does not know yet. One
 * keep-alive is in flight at a time.
 */
final class PollRenewal {
  private static final int RENEWALS_PER_TTL = 4;
  private static final long RETRY_MILLIS = 100;

  private final Vertx vertx;
  private final HttpCall call;
  private final long session;
  private long timer = -1;
  private long sentNanos;
  private long renewedMillis;

  PollRenewal(Vertx vertx, HttpCall call, long session) {
    this.vertx = vertx;
    this.call = call;
    this.session = session;
  }

  void renew() {
    if (!call.isEnded()) {
      sentNanos = System.nanoTime();
      if (!call.askAgain(new Request.KeepAlive(session))) {
        renewAfter(RETRY_MILLIS);
      }
    }
  }

  /** The end of the session is no matter here: it ends the wait, which ends the poll. */
  void answer(Reply reply) {
    if (reply instanceof Reply.KeptAlive kept) {
      renewedMillis = TimeUnit.NANOSECONDS.toMillis(sentNanos - call.beganNanos());
      renewAfter(Math.max(1, kept.ttlMillis() / RENEWALS_PER_TTL));
    } else {
      renewAfter(RETRY_MILLIS);
    }
  }

  private void renewAfter(long millis) {
    timer = vertx.setTimer(millis, unused -> renew());
  }

  /** How long after the arrival of the request the last acknowledged keep-alive was sent. */
  long renewedMillis() {
    return renewedMillis;
  }

  void stop() {
    vertx.cancelTimer(timer);
  }
}
