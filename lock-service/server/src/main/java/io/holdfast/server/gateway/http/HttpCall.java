package io.holdfast.server.gateway.http;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Names;
import io.holdfast.api.ProtocolCodec;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestMessage;
import io.holdfast.api.ServerMessage;
import io.holdfast.server.gateway.access.AuditLog;
import io.holdfast.server.gateway.connection.Admission;
import io.holdfast.server.gateway.connection.ClientShare;
import io.holdfast.server.gateway.connection.ConnectionState;
import io.holdfast.server.gateway.connection.GatewayCounter;
import io.holdfast.server.gateway.connection.GatewayParts;
import io.holdfast.server.gateway.connection.LoopClient;
import io.holdfast.server.gateway.connection.Outbox;
import io.holdfast.server.gateway.connection.OverloadResponse;
import io.holdfast.server.gateway.connection.UnreadBytes;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request from its head to the end of its answer. The peer treats it as a client, so that
 * a watch or a wait that it began ends with it. Lives on one event loop.
 */
public final class HttpCall extends LoopClient {
  private static final CharSequence JSON = HttpHeaders.createOptimized("application/json");
  private static final CharSequence PROBLEM =
      HttpHeaders.createOptimized("application/problem+json");
  private static final CharSequence NO_STORE = HttpHeaders.createOptimized("no-store");

  private static final int REASON_BYTES_MAX = 500;

  /** The only request of this client has this id. */
  static final long REQUEST_ID = 1;

  /** Handles what the peer sends for this call. */
  interface Responder {
    /** The peer's answer. */
    void answer(HttpCall call, Reply reply);

    /** An event that the peer pushed. */
    default void event(HttpCall call, Event event) {}

    /** The last of the messages that arrived together was delivered. */
    default void delivered(HttpCall call) {}

    /** An interval passed. */
    default void heartbeat(HttpCall call) {}

    /** The peer is stopping. */
    default void goAway(HttpCall call) {}

    /** The client went away before the end of the answer. */
    default void abandoned(HttpCall call) {}

    /** The call ends with a problem, or because its connection does. */
    default void aborted(HttpCall call, Reply.Failed why) {}
  }

  /** The plain way: the answer ends the call. */
  static final Responder ANSWER_ENDS = (call, reply) -> call.end(reply);

  private enum State {
    /** The body is arriving. */
    READING,
    /** The peer has the request. */
    ASKED,
    /** The answer may take as long as it needs: a long poll or an event stream. */
    LASTING,
    ENDED
  }

  private final GatewayParts parts;
  private final HttpServerRequest request;
  private final ConnectionState connection;
  private final long beganNanos;
  private Responder responder = ANSWER_ENDS;
  private State state = State.READING;
  private @Nullable ClientShare share;

  /** How many requests in flight it counts for. */
  private int weight;

  private boolean unanswered;
  private boolean remembered;
  private @Nullable Request audited;

  /** Written by the peer before an answer crosses, so the outbox publishes it. */
  private long answeredIndex;

  /** Written before the peer gets the request, so its mailbox publishes it. */
  private boolean resumable = true;

  private boolean isProbe;
  private String reason = "";
  private long bodyBytes;

  public HttpCall(
      GatewayParts parts, Outbox outbox, HttpServerRequest request, ConnectionState connection) {
    super(
        outbox,
        new UnreadBytes(
            parts.settings().bounds().unreadBytes(), connection::unread, parts.clientLog()),
        parts.peer());
    this.parts = parts;
    this.request = request;
    this.connection = connection;
    this.beganNanos = System.nanoTime();
    connection.callBegan(this);
    request.response().closeHandler(unused -> closed());
    request
        .response()
        .exceptionHandler(
            fault -> {
              parts.clientLog().connectionFailed(fault);
              closed();
            });
  }

  @Override
  public String address() {
    return connection.address();
  }

  @Override
  public boolean canResume() {
    return resumable;
  }

  /** The client does not expect an early end, so a peer that is cut off lets the call run on. */
  void cannotResume() {
    resumable = false;
  }

  HttpServerRequest request() {
    return request;
  }

  HttpServerResponse response() {
    return request.response();
  }

  GatewayParts parts() {
    return parts;
  }

  public long beganNanos() {
    return beganNanos;
  }

  boolean isHead() {
    return request.method().equals(HttpMethod.HEAD);
  }

  public boolean isReading() {
    return state == State.READING;
  }

  public boolean isLasting() {
    return state == State.LASTING;
  }

  boolean isEnded() {
    return state == State.ENDED;
  }

  String remote() {
    return String.valueOf(request.remoteAddress());
  }

  /**
   * Takes the reason that an administrator gives.
   *
   * @throws HttpProblem if it cannot stand in the audit trail
   */
  void because(@Nullable String given) {
    String problem = given == null ? null : Names.textProblem(given, 1, REASON_BYTES_MAX);
    if (problem != null) {
      throw HttpProblem.invalid(Parameters.REASON, given, "field 'reason' " + problem);
    }
    reason = given == null ? "" : given;
  }

  @Override
  protected void answeredAt(long id, long index) {
    answeredIndex = Math.max(answeredIndex, index);
  }

  /** The highest log index of the answers so far. */
  long answeredIndex() {
    return answeredIndex;
  }

  /** Who makes this call, for the audit trail. */
  AuditLog.Actor actor() {
    return new AuditLog.Actor(principal(), remote(), reason);
  }

  /** Counts the connection as in use by the client; refuses the call when it uses too many. */
  void enter(boolean isScrape) {
    ClientShare entered = parts.admission().enter(principal().isEmpty() ? address() : principal());
    share = entered;
    Reply.Failed refusal = connection.use(entered);
    if (refusal != null) {
      connection.closeAfterAnswer();
      if (!isScrape || !connection.spareForScrape()) {
        parts.refusedConnection(remote());
        throw new HttpProblem(refusal);
      }
    }
  }

  /** A part of its body arrived, which is kept until the call ends. */
  void keep(int bytes) {
    bodyBytes += bytes;
    connection.unfinished(bytes);
    connection.understood();
  }

  /** Counts the call as one in flight; refuses it when there are too many. */
  void admit() {
    if (share == null) {
      throw new IllegalStateException("a call is admitted after its client is known");
    }
    Reply.Failed refusal = parts.admission().requestsBegan(share, 1);
    if (refusal != null) {
      parts.refusedRequest();
      throw new HttpProblem(refusal);
    }
    weight = 1;
  }

  private Reply.@Nullable Failed weigh(Request asked) {
    int more = parts.admission().weight(asked) - weight;
    if (share == null || weight == 0 || more == 0) {
      return null;
    }
    Reply.Failed refusal = parts.admission().requestsBegan(share, more);
    if (refusal == null) {
      weight += more;
    }
    return refusal;
  }

  /** Hands a request to the peer. */
  void ask(Request asked, Responder with) {
    Reply.Failed tooMuch = weigh(asked);
    if (tooMuch != null) {
      parts.refusedRequest();
      end(tooMuch);
      return;
    }
    responder = with;
    state = State.ASKED;
    isProbe = asked.isProbe();
    unanswered = true;
    remembered = asked.op().isFollowedByEvents();
    audited = parts.isAudited(principal(), asked) ? asked : null;
    if (!parts.peer().submit(this, principal(), List.of(new RequestMessage(REQUEST_ID, asked)))) {
      unanswered = false;
      remembered = false;
      parts.metrics().add(GatewayCounter.OVERLOADED);
      parts.clientLog().overloaded("the peer is stopping, or its mailbox is full");
      end(Admission.peerIsBusy());
    }
  }

  /**
   * Hands over several requests, with ids from {@link #REQUEST_ID} on; the responder ends the call.
   */
  boolean askAll(List<Request> asked) {
    remembered = true;
    List<RequestMessage> messages = new ArrayList<>(asked.size());
    for (Request request : asked) {
      messages.add(new RequestMessage(REQUEST_ID + messages.size(), request));
    }
    return parts.peer().submit(this, principal(), messages);
  }

  /** Lets other code than the peer's protocol answer the call and end it. */
  void expect(Responder with) {
    responder = with;
    state = State.LASTING;
  }

  /**
   * Sends a further request to the peer. The responder gets its answer, unless the call has ended.
   *
   * @return false if the peer takes none
   */
  boolean askAgain(Request asked) {
    return parts
        .peer()
        .submit(this, principal(), List.of(new RequestMessage(REQUEST_ID + 1, asked)));
  }

  /** From now on only the responder ends the call. */
  void last() {
    state = State.LASTING;
  }

  @Override
  protected void work(Runnable something) {
    connection.work(something);
  }

  @Override
  protected void deliver(ServerMessage message) {
    if (state == State.ENDED) {
      return;
    }
    if (message instanceof ServerMessage.Answer answer) {
      unanswered = false;
      audit(answer.reply());
      responder.answer(this, answer.reply());
    } else if (message instanceof Event event) {
      responder.event(this, event);
    }
  }

  private void audit(Reply result) {
    if (audited != null) {
      AuditLog.answered(actor(), audited, result, answeredIndex);
      audited = null;
    }
  }

  private void abort(Reply.Failed why) {
    if (state != State.ENDED) {
      audit(why);
      responder.aborted(this, why);
    }
  }

  @Override
  protected void deliverEnd() {
    if (state != State.ENDED) {
      responder.delivered(this);
    }
  }

  /** Answers with a reply of the protocol. */
  void end(Reply reply) {
    if (reply instanceof Reply.Failed failed) {
      end(new HttpProblem(failed));
      return;
    }
    end(reply, Buffer.buffer(ProtocolCodec.encodeBody(Countdown.ifAccepted(this, reply))));
  }

  /** Answers with a reply that is no failure, and one more field that only HTTP has. */
  void end(Reply reply, String field, long value) {
    end(reply, JsonBody.extended(reply, field, Long.toString(value)));
  }

  private void end(Reply reply, Buffer body) {
    int status =
        switch (reply.kind()) {
          case QUEUED -> 202;
          case BUSY, SKIPPED -> 409;
          default -> 200;
        };
    end(status, JSON, body);
  }

  /** Answers with a problem. */
  public void end(HttpProblem problem) {
    abort(problem.failure());
    if (!isProbe) {
      parts.metrics().add(GatewayCounter.HTTP_PROBLEMS);
    }
    int status = problem.status();
    byte[] body = ProtocolCodec.encodeProblem(problem.failure(), status);
    boolean isOverload = problem.failure().error() == ErrorCode.OVERLOADED;
    respond(
        isOverload ? OverloadResponse::setHead : it -> it.setStatusCode(status),
        PROBLEM,
        Buffer.buffer(body));
  }

  /** Answers a HEAD request for a body that would be streamed, and so has no known length. */
  void endHead(CharSequence contentType) {
    end(200, contentType, null);
  }

  /** Answers, and forgets the call. Does nothing the second time. */
  void end(int status, CharSequence contentType, @Nullable Buffer body) {
    respond(it -> it.setStatusCode(status), contentType, body);
  }

  private void respond(
      Consumer<HttpServerResponse> head, CharSequence contentType, @Nullable Buffer body) {
    if (state == State.ENDED) {
      return;
    }
    boolean unread = state == State.READING && !request.isEnded() && sendsMore();
    finish();
    HttpServerResponse response = response();
    if (response.closed() || response.ended()) {
      return;
    }
    head.accept(response);
    response.putHeader(HttpHeaders.CONTENT_TYPE, contentType);
    response.putHeader(HttpHeaders.CACHE_CONTROL, NO_STORE);
    boolean close = connection.isClosing() || unread;
    if (close && request.version() != HttpVersion.HTTP_2) {
      response.putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
    }
    if (body != null && isHead()) {
      response.putHeader(HttpHeaders.CONTENT_LENGTH, Integer.toString(body.length()));
    }
    Buffer sent = body == null || isHead() ? Buffer.buffer(0) : body;
    Future<Void> written = response.end(sent);
    unread().track(sent.length(), written);
    written.onComplete(
        unused -> {
          // Otherwise the server would read the unused body to its end.
          if (close && request.version() != HttpVersion.HTTP_2) {
            BodyDrain.drop(request);
          }
        });
  }

  /** Whether something may follow the request's head that belongs to it. */
  private boolean sendsMore() {
    String length = header(HttpHeaders.CONTENT_LENGTH);
    return header(HttpHeaders.TRANSFER_ENCODING) != null
        || header(HttpHeaders.UPGRADE) != null
        || (length != null && !length.equals("0"));
  }

  /** Ends a response whose head is written already. */
  void endStarted() {
    if (state != State.ENDED) {
      finish();
      response().end();
    }
  }

  /** Cuts the client off. */
  public void cutOff() {
    abort(AuditLog.UNANSWERED);
    finish();
    request.connection().close();
  }

  /** The peer is stopping. */
  public void goAway() {
    if (state == State.LASTING) {
      responder.goAway(this);
    }
  }

  private void closed() {
    if (state != State.ENDED) {
      abort(AuditLog.UNANSWERED);
      responder.abandoned(this);
      finish();
    }
  }

  private void finish() {
    state = State.ENDED;
    connection.unfinished(-bodyBytes);
    bodyBytes = 0;
    connection.callEnded(this);
    if (share != null) {
      parts.admission().requestsEnded(share, weight);
      weight = 0;
      parts.admission().leave(share);
      share = null;
    }
    unread().onTaken(() -> {});
    if (unanswered || remembered) {
      parts.peer().closed(this);
    }
  }

  /** The connection becomes a stream, and the call is over. */
  ConnectionState upgrade() {
    connection.upgraded();
    finish();
    return connection;
  }

  /** An interval passed: a response that may be silent for long gives a sign of life. */
  public void heartbeat() {
    if (state == State.LASTING) {
      responder.heartbeat(this);
    }
  }

  /** For a header that may be missing. */
  @Nullable String header(CharSequence name) {
    return request.getHeader(name);
  }
}
