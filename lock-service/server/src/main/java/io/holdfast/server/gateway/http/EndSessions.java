package io.holdfast.server.gateway.http;

import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.server.gateway.access.AuditLog;
import io.holdfast.server.gateway.connection.Admission;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Ends every session of one principal, for an administrator: lists the sessions page by page and
 * closes those of the principal. It also ends sessions that the principal opens meanwhile, unless
 * they are opened faster than it can end them.
 */
final class EndSessions implements HttpCall.Responder {
  private static final int PAGE = 1_000;

  private final String principal;
  private final boolean now;

  /** The longest delay so far; null once a session has ended below the level that has delays. */
  private @Nullable Long delayMillis = 0L;

  private long after;
  private boolean hasMore;
  private int unanswered;
  private int ended;
  private Reply.@Nullable Failed failure;

  private EndSessions(String principal, boolean now) {
    this.now = now;
    this.principal = principal;
  }

  /**
   * @param principal whose sessions; required, so that a forgotten parameter cannot end all
   *     sessions
   */
  static void begin(HttpCall call, @Nullable String principal, String now) {
    if (principal == null || principal.isEmpty()) {
      throw HttpProblem.invalid(
          "principal", principal, "is required: the name of the principal whose sessions to end");
    }
    if (!now.equals("true") && !now.equals("false")) {
      throw HttpProblem.invalid("now", now, "must be true or false");
    }
    EndSessions sessions = new EndSessions(principal, now.equals("true"));
    call.admit();
    call.expect(sessions);
    sessions.ask(call, List.of(new Request.ListSessions(0, PAGE, false)));
  }

  private void ask(HttpCall call, List<Request> requests) {
    unanswered = requests.size();
    if (!call.askAll(requests)) {
      call.end(Admission.peerIsBusy());
    }
  }

  @Override
  public void answer(HttpCall call, Reply reply) {
    unanswered--;
    if (reply instanceof Reply.SessionPage page) {
      close(call, page);
      return;
    }
    if (reply instanceof Reply.SessionClosed closed) {
      ended++;
      Long delay = closed.delayMillis();
      delayMillis =
          delay == null || delayMillis == null ? null : Long.valueOf(Math.max(delay, delayMillis));
    } else if (reply instanceof Reply.Failed failed) {
      failure = failed;
    }
    if (unanswered == 0) {
      next(call);
    }
  }

  private void close(HttpCall call, Reply.SessionPage page) {
    List<Request> closings =
        page.sessions().stream()
            .filter(session -> principal.equals(session.principal()))
            .<Request>map(session -> new Request.CloseSession(session.session(), true, now))
            .toList();
    hasMore = page.more();
    if (!page.sessions().isEmpty()) {
      after = page.sessions().get(page.sessions().size() - 1).session();
    }
    if (closings.isEmpty()) {
      next(call);
    } else {
      ask(call, closings);
    }
  }

  private void next(HttpCall call) {
    if (failure == null && hasMore) {
      ask(call, List.of(new Request.ListSessions(after, PAGE, false)));
      return;
    }
    if (failure != null) {
      call.end(failure);
    } else {
      AuditLog.did(call.actor(), "endSessions", progress(), call.answeredIndex());
      String delay = delayMillis == null ? "" : ",\"delayMillis\":" + delayMillis;
      call.end(
          200,
          StatusPages.JSON,
          Buffer.buffer("{\"result\":\"sessionsEnded\",\"sessions\":" + ended + delay + "}"));
    }
  }

  @Override
  public void aborted(HttpCall call, Reply.Failed why) {
    AuditLog.failed(call.actor(), "endSessions", progress(), why, call.answeredIndex());
  }

  private String progress() {
    return ended + " sessions of " + principal + (now ? ", without a delay" : "");
  }
}
