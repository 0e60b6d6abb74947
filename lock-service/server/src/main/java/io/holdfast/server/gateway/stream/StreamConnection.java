package io.holdfast.server.gateway.stream;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Limits;
import io.holdfast.api.Op;
import io.holdfast.api.ProtocolCodec;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestMessage;
import io.holdfast.api.ServerMessage;
import io.holdfast.server.gateway.access.AuditLog;
import io.holdfast.server.gateway.access.Gatekeeper;
import io.holdfast.server.gateway.connection.Admission;
import io.holdfast.server.gateway.connection.ClientLog;
import io.holdfast.server.gateway.connection.ClientShare;
import io.holdfast.server.gateway.connection.ConnectionState;
import io.holdfast.server.gateway.connection.GatewayCounter;
import io.holdfast.server.gateway.connection.GatewayParts;
import io.holdfast.server.gateway.connection.LoopClient;
import io.holdfast.server.gateway.connection.Outbox;
import io.holdfast.server.security.Principal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * One client's stream: the first request has to be {@code hello}, then many requests may be in
 * flight, and answers and events come as they are ready. Lives on one event loop.
 */
public final class StreamConnection extends LoopClient implements ProtocolCodec.RequestSink {
  /**
   * If a connection has this many requests without an answer, the peer does not read it until it
   * has fewer.
   */
  private static final int READ_AHEAD_REQUESTS_MAX = 1_024;

  private enum State {
    EXPECTING_HELLO,
    OPEN,
    CLOSED
  }

  private final GatewayParts parts;
  private final StreamSocket socket;
  private final Origin origin;
  private final Consumer<StreamConnection> whenClosed;
  private final long openedNanos = System.nanoTime();
  private final List<RequestMessage> arrived = new ArrayList<>();
  private final List<ServerMessage> leaving = new ArrayList<>();

  /** How many requests each of those without an answer counts for. */
  private final Map<Long, Integer> unanswered = new HashMap<>();

  /** Null until the first audited request, which most connections never send. */
  private volatile @Nullable Map<Long, Audited> audited;

  private State state = State.EXPECTING_HELLO;
  private @Nullable Principal permitted;
  private int watches;
  private boolean wroteSinceLastTick;
  private boolean closing;
  private @Nullable ClientShare share;
  private boolean readingPaused;

  /**
   * The id of a hello or openSession in flight. A connection counts once, however many it sends.
   */
  private @Nullable Long opening;

  public StreamConnection(
      GatewayParts parts,
      Outbox outbox,
      StreamSocket socket,
      Origin origin,
      Consumer<StreamConnection> whenClosed) {
    super(outbox, socket.unread(), parts.peer());
    this.parts = parts;
    this.socket = socket;
    this.origin = origin;
    this.whenClosed = whenClosed;
    parts.admission().addHellosOwed(origin.connection().address(), 1);
  }

  private void enter(State next) {
    if (state == State.EXPECTING_HELLO) {
      parts.admission().addHellosOwed(address(), -1);
    }
    state = next;
  }

  /**
   * What is known about the client before it says hello.
   *
   * @param token of the upgrade request's Authorization header
   */
  public record Origin(
      ConnectionState connection, @Nullable SSLSession tls, @Nullable String token) {}

  @Override
  public String address() {
    return origin.connection().address();
  }

  /** Reads requests of a frame or text; {@link #received} hands them over. */
  public void read(byte[] bytes, int offset, int length) {
    origin.connection().understood();
    if (state != State.CLOSED && !closing) {
      ProtocolCodec.decodeRequests(bytes, offset, length, this);
    }
  }

  /** Everything that arrived together was read: hands it to the peer in one go. */
  public void received() {
    if (!arrived.isEmpty()) {
      List<RequestMessage> batch = List.copyOf(arrived);
      arrived.clear();
      if (!parts.peer().submit(this, principal(), batch)) {
        parts.metrics().add(GatewayCounter.OVERLOADED, batch.size());
        parts.clientLog().overloaded("the peer is stopping, or its mailbox is full");
        batch.forEach(request -> answer(request.id(), Admission.peerIsBusy()));
      }
    }
    if (!readingPaused && unanswered.size() >= READ_AHEAD_REQUESTS_MAX) {
      readingPaused = true;
      socket.pauseReading();
    }
    deliverEnd();
  }

  /** If a client asks faster than it is served, the peer reads it more slowly. */
  private void readOn() {
    if (readingPaused && unanswered.size() <= READ_AHEAD_REQUESTS_MAX / 2) {
      readingPaused = false;
      socket.resumeReading();
    }
  }

  @Override
  public void request(long id, Request request) {
    parts.metrics().add(GatewayCounter.STREAM_REQUESTS);
    Reply.Failed refusal = admit(id, request);
    if (refusal == null) {
      arrived.add(new RequestMessage(id, request));
    } else {
      leaving.add(new ServerMessage.Answer(id, refusal));
    }
  }

  @Override
  public void rejected(long id, Reply.Failed failure) {
    parts.metrics().add(GatewayCounter.MALFORMED);
    parts.clientLog().malformed(socket.remote(), ClientLog.Fault.REQUEST);
    leaving.add(new ServerMessage.Answer(id, parts.undecodable(failure)));
    if (id == 0 || state == State.EXPECTING_HELLO) {
      closing = true;
    }
  }

  private Reply.@Nullable Failed admit(long id, Request request) {
    if (closing) {
      return Reply.Failed.of(ErrorCode.UNAVAILABLE, "this connection is being closed");
    }
    Reply.Failed refusal =
        request.op() == Op.HELLO ? greet((Request.Hello) request) : authorize(request);
    if (refusal != null) {
      return refusal;
    }
    if (unanswered.containsKey(id)) {
      return Reply.Failed.of(
          ErrorCode.INVALID_REQUEST,
          "id",
          Long.toString(id),
          "a request with this id is still in flight; give each request a unique id");
    }
    if (unanswered.size() >= parts.settings().bounds().requestsPerConnection()) {
      parts.metrics().add(GatewayCounter.OVERLOADED);
      return parts.admission().tooManyOnThisConnection();
    }
    int weight = parts.admission().weight(request);
    Reply.Failed tooMany = parts.admission().requestsBegan(share(), weight);
    if (tooMany != null) {
      parts.refusedRequest();
      return tooMany;
    }
    unanswered.put(id, weight);
    if (opening == null && (request.op() == Op.HELLO || request.op() == Op.OPEN_SESSION)) {
      opening = id;
      parts.admission().openingBegan();
    }
    if (parts.isAudited(principal(), request)) {
      Map<Long, Audited> open = audited == null ? new ConcurrentHashMap<>() : audited;
      open.put(id, new Audited(request, 0));
      audited = open;
    }
    return null;
  }

  private Reply.@Nullable Failed greet(Request.Hello hello) {
    if (state != State.EXPECTING_HELLO) {
      return Reply.Failed.of(
          ErrorCode.INVALID_REQUEST, "op", "hello", "hello was already sent; send it once");
    }
    if (hello.protocol() != Limits.PROTOCOL_VERSION) {
      closing = true;
      return Reply.Failed.of(
          ErrorCode.INVALID_REQUEST,
          "protocol",
          Integer.toString(hello.protocol()),
          "this peer speaks protocol " + Limits.PROTOCOL_VERSION + "; use a client that does");
    }
    if (parts.gatekeeper().asks()) {
      String token = hello.token() == null ? origin.token() : hello.token();
      Gatekeeper.Credentials shown = Gatekeeper.Credentials.of(token, origin.tls());
      permitted = parts.gatekeeper().identify(shown).orElse(null);
      if (permitted == null) {
        closing = true;
        parts.refusedClient(socket.remote());
        return Gatekeeper.unknown();
      }
      identify(shown, permitted);
    }
    ClientShare entered = parts.admission().enter(permitted == null ? address() : principal());
    share = entered;
    Reply.Failed tooMany = origin.connection().use(entered);
    if (tooMany != null) {
      closing = true;
      parts.refusedConnection(socket.remote());
      return tooMany;
    }
    enter(State.OPEN);
    parts.peer().opened(this);
    return null;
  }

  private ClientShare share() {
    if (share == null) {
      throw new IllegalStateException("a request is admitted after hello");
    }
    return share;
  }

  private Reply.@Nullable Failed authorize(Request request) {
    if (state == State.EXPECTING_HELLO) {
      closing = true;
      return Reply.Failed.of(
          ErrorCode.INVALID_REQUEST,
          "op",
          request.op().wireName(),
          "the first request on a stream must be hello");
    }
    Reply.Failed refusal = parts.gatekeeper().refusal(permitted, request);
    if (refusal != null) {
      parts.refusedPermission(principal(), socket.remote(), refusal);
      return refusal;
    }
    if (request.op() == Op.WATCH && watches >= parts.settings().bounds().watchesPerConnection()) {
      parts.metrics().add(GatewayCounter.WATCHES_REFUSED);
      parts.clientLog().tooManyWatches(socket.remote());
      return Reply.Failed.of(
          ErrorCode.LIMIT_EXCEEDED,
          "watches",
          Integer.toString(watches),
          "this connection has reached its limit of watches (limit.watches-per-connection);"
              + " end one with unwatch, or watch a prefix");
    }
    return null;
  }

  @Override
  protected void work(Runnable something) {
    origin.connection().work(something);
  }

  @Override
  protected void deliver(ServerMessage message) {
    if (state == State.CLOSED) {
      return;
    }
    if (message instanceof ServerMessage.Answer answer) {
      answer(answer.id(), answer.reply());
    } else {
      leaving.add(message);
    }
  }

  private record Audited(Request request, long index) {}

  @Override
  protected void answeredAt(long id, long index) {
    Map<Long, Audited> open = audited;
    if (open != null) {
      open.computeIfPresent(id, (unused, asked) -> new Audited(asked.request(), index));
    }
  }

  private void audit(long id, Reply reply) {
    Map<Long, Audited> open = audited;
    Audited asked = open == null ? null : open.remove(id);
    if (asked != null) {
      AuditLog.answered(
          new AuditLog.Actor(principal(), socket.remote(), ""),
          asked.request(),
          reply,
          asked.index());
    }
  }

  private void answer(long id, Reply reply) {
    audit(id, reply);
    Integer weight = unanswered.remove(id);
    if (weight != null) {
      parts.admission().requestsEnded(share(), weight);
      readOn();
    }
    if (opening != null && opening == id) {
      endOpening();
    }
    switch (reply.kind()) {
      case WATCHING -> {
        // Watches that arrive together are admitted before any of them counts.
        if (++watches > parts.settings().bounds().watchesPerConnection()) {
          parts.clientLog().excessWatches(socket.remote());
        }
      }
      case UNWATCHED -> watches--;
      default -> {
        // Nothing else changes what the connection may do.
      }
    }
    leaving.add(new ServerMessage.Answer(id, reply));
  }

  private void endOpening() {
    if (opening != null) {
      opening = null;
      parts.admission().openingEnded();
    }
  }

  @Override
  protected void deliverEnd() {
    if (state == State.CLOSED) {
      return;
    }
    if (!leaving.isEmpty()) {
      parts.metrics().add(GatewayCounter.STREAM_WRITES);
      parts.metrics().add(GatewayCounter.STREAM_MESSAGES, leaving.size());
      socket.write(leaving);
      leaving.clear();
      wroteSinceLastTick = true;
    }
    if (unread().isOverfull()) {
      parts.metrics().add(GatewayCounter.SLOW_CLIENTS);
      parts.clientLog().slow(socket.remote(), parts.settings().bounds().unreadBytes());
      explainClose("this connection has too many unread responses (limit.unread-bytes)");
      close();
    } else if (closing) {
      close();
    }
  }

  /** The socket is about to be closed to make room for others. */
  public void givesWay() {
    explainClose(
        "this client has the most bytes of incomplete requests or unread responses, and the peer"
            + " has no room for more (limit.client-bytes)");
  }

  /** Clients remember an overload across connections, and quote it if a call times out. */
  private void explainClose(String why) {
    if (state != State.CLOSED) {
      socket.writeLast(new ServerMessage.Answer(0, Reply.Failed.of(ErrorCode.OVERLOADED, why)));
    }
  }

  /** Called once an interval: a stream that was silent for one gets a sign of life. */
  public void tick() {
    if (!wroteSinceLastTick && state == State.OPEN) {
      socket.writeSignOfLife();
    }
    wroteSinceLastTick = false;
  }

  /** Whether it has opened without ever saying hello; such a stream is closed by its loop. */
  public boolean isSilent() {
    return state == State.EXPECTING_HELLO;
  }

  public long openedNanos() {
    return openedNanos;
  }

  public boolean hasUnanswered() {
    return !unanswered.isEmpty();
  }

  /** Tells the client to go elsewhere. */
  public void goAway() {
    if (state == State.OPEN) {
      leaving.add(new Event.GoingAway());
      deliverEnd();
    }
  }

  /** Closes the connection, or notes that the client closed it. Does nothing the second time. */
  public void close() {
    if (state == State.CLOSED) {
      return;
    }
    enter(State.CLOSED);
    endOpening();
    if (share != null) {
      parts
          .admission()
          .requestsEnded(share, unanswered.values().stream().mapToInt(Integer::intValue).sum());
      parts.admission().leave(share);
      share = null;
    }
    unanswered.keySet().forEach(id -> audit(id, AuditLog.UNANSWERED));
    unanswered.clear();
    leaving.clear();
    unread().onTaken(() -> {});
    parts.peer().closed(this);
    whenClosed.accept(this);
    socket.close();
  }

  public String remote() {
    return socket.remote();
  }
}
