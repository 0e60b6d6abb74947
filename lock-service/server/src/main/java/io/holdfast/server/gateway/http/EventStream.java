package io.holdfast.server.gateway.http;

import io.holdfast.api.Event;
import io.holdfast.api.ProtocolCodec;
import io.holdfast.api.Reply;
import io.holdfast.server.gateway.connection.GatewayCounter;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;

/**
 * A watch as server-sent events. An event's id is its log index; the second and later event of one
 * index have "-1", "-2" and so on behind it, so that a client which comes back with the last id it
 * saw misses nothing and sees nothing twice. The opening event has the id of the position from
 * which the stream begins.
 */
final class EventStream implements HttpCall.Responder {
  private static final String CONTENT_TYPE = "text/event-stream";
  private static final int WRITE_BYTES_TARGET = 256 * 1024;

  private final Position resume;
  private Buffer leaving = Buffer.buffer();
  private long lastIndex;
  private int eventsOfLastIndex;

  EventStream(Position resume) {
    this.resume = resume;
  }

  /**
   * The last event that a client saw.
   *
   * @param index log index of the last event it saw; 0 if it saw none
   * @param seen number of events of that index it saw
   */
  record Position(long index, int seen) {
    /** More events than an index can have. A number, so that peers of all releases read it. */
    private static final int ALL = 1_000_000_000;

    /** After all events before this index. */
    static Position before(long index) {
      return new Position(Math.max(0, index - 1), ALL);
    }

    String id() {
      return seen == 1 ? Long.toString(index) : index + "-" + (seen - 1);
    }

    /**
     * Reads a Last-Event-ID header.
     *
     * @throws HttpProblem if this service never sent such an id
     */
    static Position parse(String text) {
      int hyphen = text.indexOf('-');
      try {
        long index = Long.parseLong(hyphen < 0 ? text : text.substring(0, hyphen));
        int before = hyphen < 0 ? 0 : Integer.parseInt(text.substring(hyphen + 1));
        if ((index >= 1 || before == ALL - 1) && before >= 0 && before < Integer.MAX_VALUE) {
          return new Position(index, before + 1);
        }
      } catch (NumberFormatException e) {
        // Falls through to the one message for every wrong id.
      }
      throw HttpProblem.invalid(
          "Last-Event-ID", text, "is not the id of an event; send the last id that was received");
    }
  }

  @Override
  public void answer(HttpCall call, Reply reply) {
    if (!(reply instanceof Reply.Watching watching)) {
      call.end(reply);
      return;
    }
    if (call.isHead()) {
      call.endHead(CONTENT_TYPE);
      return;
    }
    call.last();
    call.parts().metrics().add(GatewayCounter.EVENT_STREAMS);
    HttpServerResponse response = call.response();
    response.setChunked(true);
    response.putHeader(HttpHeaders.CONTENT_TYPE, CONTENT_TYPE);
    response.putHeader(HttpHeaders.CACHE_CONTROL, "no-store");
    // Tells a proxy not to hold events back.
    response.putHeader("x-accel-buffering", "no");
    leaving.appendString("event: watching\ndata: ");
    leaving.appendBuffer(
        Parameters.hasPlusInName(call.request())
            ? JsonBody.extended(watching, "hint", Parameters.PLUS_HINT)
            : Buffer.buffer(ProtocolCodec.encodeBody(watching)));
    // A peer that replays events, or lags behind the client, reports an index before its position.
    Position start =
        watching.index() < resume.index() ? resume : Position.before(watching.index() + 1);
    leaving.appendString("\nid: ").appendString(start.id()).appendString("\n\n");
  }

  @Override
  public void event(HttpCall call, Event event) {
    switch (event.type()) {
      case LOCK_CHANGED -> changed((Event.LockChanged) event);
      case WATCH_RESET -> append("reset", event);
      case LEADER_CHANGED -> append("leader", event);
      case GOING_AWAY -> call.goAway();
      case GRANTED, GRANTED_ALL, WAIT_ENDED, REVOKED, SESSION_ENDED, HOLDS_RESET, RECALL, CYCLE -> {
        // Belongs to no watch.
      }
    }
    if (leaving.length() > WRITE_BYTES_TARGET) {
      delivered(call);
    }
  }

  private void changed(Event.LockChanged change) {
    eventsOfLastIndex = change.index() == lastIndex ? eventsOfLastIndex + 1 : 1;
    lastIndex = change.index();
    if (lastIndex == resume.index() && eventsOfLastIndex <= resume.seen()) {
      return;
    }
    leaving.appendString("id: ").appendString(new Position(lastIndex, eventsOfLastIndex).id());
    leaving.appendString("\n");
    append(change.change().wireName(), change);
  }

  private void append(String name, Event event) {
    leaving.appendString("event: ").appendString(name).appendString("\ndata: ");
    leaving.appendBytes(ProtocolCodec.encodeMessage(event)).appendString("\n\n");
  }

  @Override
  public void delivered(HttpCall call) {
    if (leaving.length() == 0 || !call.isLasting()) {
      return;
    }
    HttpServerResponse response = call.response();
    call.unread().track(leaving.length(), response.write(leaving));
    leaving = Buffer.buffer();
    if (call.unread().isOverfull()) {
      call.parts().metrics().add(GatewayCounter.SLOW_CLIENTS);
      call.parts().clientLog().slow(call.remote(), call.parts().settings().bounds().unreadBytes());
      call.cutOff();
    }
  }

  /** Writes a comment, which clients skip. */
  @Override
  public void heartbeat(HttpCall call) {
    if (call.isLasting()) {
      leaving.appendString(": still here\n\n");
      delivered(call);
    }
  }

  @Override
  public void goAway(HttpCall call) {
    leaving.appendString("event: goingAway\ndata: {\"event\":\"goingAway\"}\n\n");
    delivered(call);
    call.endStarted();
  }
}
