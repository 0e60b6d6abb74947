package io.holdfast.service.call;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.raft.PeerId;
import io.holdfast.service.settings.TracedRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One request without an answer, from a client of this peer or from another peer. */
public final class Call {
  private final Origin origin;
  private Request request;
  private final String principal;
  private final long holdUntilNanos;
  private boolean done;
  private boolean mayHaveEffect;
  private long correlation;
  private @Nullable PeerId forwardedTo;
  private long begunNanos;
  private long deadlineNanos;
  private long proposedNanos;
  private TracedRequest.@Nullable Commit commit;
  private ErrorCode givenUp = ErrorCode.NO_LEADER;

  /**
   * @param principal who asks; empty if clients need no credentials
   * @param holdUntilNanos until when the request may wait for a leader
   */
  public Call(Origin origin, Request request, String principal, long holdUntilNanos) {
    this.origin = origin;
    this.request = request;
    this.principal = principal;
    this.holdUntilNanos = holdUntilNanos;
  }

  /** The sender of the request, who gets the answer. */
  public sealed interface Origin {
    /** A client of this peer. */
    record Client(ClientChannel channel, long id) implements Origin {}

    /**
     * Another peer, on behalf of its client.
     *
     * @param life the random number of the asking peer's life
     * @param address of the client, if it has no principal; empty if the peer does not tell
     */
    record Peer(PeerId peer, long life, long correlation, String address) implements Origin {}
  }

  public Origin origin() {
    return origin;
  }

  public Request request() {
    return request;
  }

  /** Replaces the request by an equivalent one. */
  public void setRequest(Request value) {
    request = value;
  }

  public String principal() {
    return principal;
  }

  /** Where the client is; empty if it has a principal, or if that is not known. */
  public String address() {
    if (!principal.isEmpty()) {
      return "";
    }
    return origin instanceof Origin.Client client
        ? client.channel().address()
        : ((Origin.Peer) origin).address();
  }

  /** Whose shares it uses: those of the principal, or of the address it came from. */
  public String client() {
    return principal.isEmpty() ? address() : principal;
  }

  public int weight() {
    return RequestWeight.of(request);
  }

  public long holdUntilNanos() {
    return holdUntilNanos;
  }

  /** When this peer accepted the request. */
  public long begunNanos() {
    return begunNanos;
  }

  public void begin(long nowNanos) {
    begunNanos = nowNanos;
  }

  /** Its entry is proposed. */
  public void proposed(long nowNanos) {
    proposedNanos = nowNanos;
  }

  /** Its entry is committed, and applied here. */
  public void applied(long index, long nowNanos) {
    commit = new TracedRequest.Commit(index, proposedNanos, nowNanos);
  }

  /** What the spans of a traced request tell of. */
  public TracedRequest traced(String traceparent, Reply reply, long nowNanos) {
    String lock = request.lock();
    boolean failed = reply instanceof Reply.Failed;
    return new TracedRequest(
        request.op(),
        traceparent,
        lock == null ? request.locks() : List.of(lock),
        reply instanceof Reply.Failed refusal
            ? refusal.error().wireName()
            : reply.kind().wireName(),
        failed,
        begunNanos == 0 ? nowNanos : begunNanos,
        nowNanos,
        commit);
  }

  /** When the client is answered at the latest. */
  public long deadlineNanos() {
    return deadlineNanos;
  }

  public void setDeadlineNanos(long value) {
    deadlineNanos = value;
  }

  /** The answer if the call can no longer wait. */
  public ErrorCode givenUp() {
    return givenUp;
  }

  public void setGivenUp(ErrorCode value) {
    givenUp = value;
  }

  public boolean isDone() {
    return done;
  }

  public void done() {
    done = true;
  }

  /** Whether a command of it may be in a log, or may still get there. */
  public boolean mayHaveEffect() {
    return mayHaveEffect;
  }

  public void setMayHaveEffect(boolean value) {
    mayHaveEffect = value && !request.op().isRead();
  }

  /** The number of the request on its way to the leader; 0 if it was not forwarded. */
  public long correlation() {
    return correlation;
  }

  public @Nullable PeerId forwardedTo() {
    return forwardedTo;
  }

  public void setForwarded(long number, @Nullable PeerId leader) {
    correlation = number;
    forwardedTo = leader;
  }
}
