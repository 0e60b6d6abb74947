package io.holdfast.server.gateway.http;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Limits;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.server.gateway.access.GatewaySettings;
import io.holdfast.server.gateway.connection.GatewayCounter;
import io.vertx.core.Vertx;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * An acquire over HTTP that waits. The wait itself is a place in the lock's queue. This class only
 * delays the answer until the lock is granted or the poll has lasted long enough.
 */
final class LongPoll implements HttpCall.Responder {
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Vertx vertx;
  private final long askedSession;
  private final RequestId requestId;
  private final boolean withdrawnWhenAbandoned;
  private final long patienceMillis;
  private Reply.@Nullable Queued queued;
  private @Nullable PollRenewal renewal;
  private long timer = -1;

  /**
   * @param askedSession the session of the request; 0 if it asks for a new one
   */
  private LongPoll(
      Vertx vertx, long askedSession, RequestId requestId, boolean ownId, long patienceMillis) {
    this.vertx = vertx;
    this.askedSession = askedSession;
    this.requestId = requestId;
    this.withdrawnWhenAbandoned = ownId;
    this.patienceMillis = patienceMillis;
  }

  /** Hands over an acquire, of one lock or of several, that may wait. */
  static void acquire(HttpCall call, Vertx vertx, Request asked) {
    long waitMillis = asked.waitMillis();
    if (waitMillis == 0) {
      call.ask(asked, HttpCall.ANSWER_ENDS);
      return;
    }
    RequestId given = asked.requestId();
    RequestId id = given == null ? idFor(call, waitMillis) : given;
    if (fitsOnePoll(call, waitMillis)) {
      call.cannotResume(); // Its client expects 200 or 409, and 'curl -f' takes 202 for a grant.
    }
    call.ask(
        given == null ? asked.identified(id, 0) : asked,
        new LongPoll(vertx, asked.session(), id, given == null, patience(call, waitMillis)));
  }

  private static RequestId idFor(HttpCall call, long waitMillis) {
    long pollMillis = call.parts().settings().timeouts().longPollMillis();
    if (waitMillis < 0 || waitMillis > pollMillis) {
      throw HttpProblem.invalid(
          "requestId",
          null,
          "is required to wait longer than "
              + pollMillis
              + " ms, because the request must then be repeated; add it, or an"
              + " Idempotency-Key header");
    }
    byte[] random = new byte[16];
    RANDOM.nextBytes(random);
    return RequestId.of("http-" + HexFormat.of().formatHex(random));
  }

  /**
   * The peer ends a wait whose time is over. The poll ends here only if the peer's message does not
   * come.
   */
  private static long patience(HttpCall call, long waitMillis) {
    GatewaySettings.Timeouts timeouts = call.parts().settings().timeouts();
    return fitsOnePoll(call, waitMillis)
        ? waitMillis + timeouts.requestMillis()
        : timeouts.longPollMillis();
  }

  private static boolean fitsOnePoll(HttpCall call, long waitMillis) {
    return waitMillis != Limits.WAIT_FOR_EVER
        && waitMillis <= call.parts().settings().timeouts().longPollMillis();
  }

  @Override
  public void answer(HttpCall call, Reply reply) {
    if (renewal != null) {
      renewal.answer(reply);
    } else if (reply instanceof Reply.Queued place) {
      queued = place;
      call.last();
      call.parts().metrics().add(GatewayCounter.LONG_POLLS);
      timer = vertx.setTimer(patienceMillis, unused -> finish(call, place));
      if (askedSession == 0) {
        renewal = new PollRenewal(vertx, call, place.session());
        renewal.renew();
      }
    } else {
      call.end(reply);
    }
  }

  @Override
  public void event(HttpCall call, Event event) {
    switch (event.type()) {
      case GRANTED -> {
        Event.Granted granted = (Event.Granted) event;
        if (isMine(granted.session(), granted.requestId())) {
          finish(
              call,
              new Reply.Granted(
                  granted.lock(),
                  granted.token(),
                  granted.session(),
                  granted.index(),
                  false,
                  granted.ended() ? false : null,
                  false,
                  granted.attempt()));
        }
      }
      case GRANTED_ALL -> {
        Event.GrantedAll granted = (Event.GrantedAll) event;
        if (isMine(granted.session(), granted.requestId())) {
          finish(
              call,
              new Reply.GrantedAll(
                  granted.grants(),
                  granted.session(),
                  granted.index(),
                  false,
                  granted.ended() ? false : null));
        }
      }
      case WAIT_ENDED -> {
        Event.WaitEnded ended = (Event.WaitEnded) event;
        if (isMine(ended.session(), ended.requestId())) {
          finish(call, end(ended));
        }
      }
      case SESSION_ENDED -> {
        Event.SessionEnded ended = (Event.SessionEnded) event;
        if (queued != null && queued.session() == ended.session()) {
          finish(call, sessionEnded(ended.session()));
        }
      }
      case GOING_AWAY -> goAway(call);
      case LOCK_CHANGED, WATCH_RESET, LEADER_CHANGED, REVOKED, HOLDS_RESET, RECALL, CYCLE -> {
        // A wait does not depend on it.
      }
    }
  }

  private static Reply end(Event.WaitEnded ended) {
    if (ended.skip() != null) {
      return new Reply.Skipped(ended.lock(), ended.skip(), ended.session(), false);
    }
    return switch (ended.reason()) {
      case TIMEOUT, CANCELLED, REPLACED ->
          new Reply.Busy(ended.lock(), ended.holders(), ended.session());
      case SESSION_ENDED -> sessionEnded(ended.session());
    };
  }

  private static Reply.Failed sessionEnded(long session) {
    return Reply.Failed.of(
        ErrorCode.SESSION_EXPIRED,
        "session",
        Long.toString(session),
        "the session ended while the request was waiting; open a new one");
  }

  private boolean isMine(long session, RequestId id) {
    return queued != null && queued.session() == session && id.equals(requestId);
  }

  private void finish(HttpCall call, Reply reply) {
    stopTimers();
    if (renewal != null && (reply instanceof Reply.Granted || reply instanceof Reply.Queued)) {
      call.end(reply, "renewedMillis", renewal.renewedMillis());
    } else {
      call.end(reply);
    }
  }

  private void stopTimers() {
    vertx.cancelTimer(timer);
    if (renewal != null) {
      renewal.stop();
    }
  }

  @Override
  public void goAway(HttpCall call) {
    if (queued != null) {
      finish(call, queued);
    }
  }

  @Override
  public void abandoned(HttpCall call) {
    stopTimers();
    long session = queued == null ? askedSession : queued.session();
    if (withdrawnWhenAbandoned && session != 0) {
      // The answer may still be under way. The peer serves the requests of one client in order.
      call.askAgain(new Request.CancelWait(session, requestId));
    }
  }
}
