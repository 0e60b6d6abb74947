package io.holdfast.client.internal.session;

import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.common.Moment;
import io.holdfast.client.internal.routing.Call;
import io.holdfast.client.internal.routing.Link;
import io.holdfast.client.spi.ClientRuntime;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The requests of a session, numbered so that each takes effect once however often it is sent. */
public final class RequestSequence {
  private final ClientRuntime runtime;
  private final Link link;
  private final Consumer<CallFailure> sessionLost;
  private final Map<Long, Call> open = new LinkedHashMap<>();
  private final RequestWindow window;
  private long last;

  /**
   * @param sessionLost called when an answer says that the session has ended
   */
  RequestSequence(ClientRuntime runtime, Link link, Consumer<CallFailure> sessionLost) {
    this.runtime = runtime;
    this.link = link;
    this.window = new RequestWindow(link, runtime.windows().requests());
    this.sessionLost = sessionLost;
  }

  /** Makes a request for one attempt. */
  public interface Template {
    /**
     * The request with its id, which makes it take effect once.
     *
     * @param acknowledgedBelow no number below this one will be asked for again
     */
    Request make(RequestId id, long acknowledgedBelow);
  }

  /** The number the next request will have. */
  public long next() {
    return last + 1;
  }

  /** The id for a request that is sent after the session has ended here. */
  RequestId take() {
    return RequestId.of(++last);
  }

  /**
   * Sends a request whose response the service remembers, once the window allows it.
   *
   * @param timeoutNanos how long the caller waits, or {@link Call#NO_DEADLINE}
   * @param lasting whether it goes on after the caller's time is over
   */
  void send(Template request, long timeoutNanos, boolean lasting, Completion<Reply> completion) {
    Call call = nextCall(request, timeoutNanos, completion);
    window.add(last, call);
    submit(last, lasting ? call.lasting() : call);
  }

  /**
   * An acquire may be queued or refused until a later request has released a lock, so it leaves the
   * window with its first response. It can recover from an evicted one.
   */
  public void sendAcquire(Template request, Completion<Reply> completion) {
    Call call = nextCall(request, Call.NO_DEADLINE, completion).lasting();
    long sequence = last;
    call.onResponse = () -> window.remove(sequence);
    window.add(sequence, call);
    submit(sequence, call);
  }

  /** Sends a request that needs no id, and so no place in the window, until it is answered. */
  public Call sendIdempotent(Request request, Completion<Reply> completion) {
    Call call = nextCall((id, below) -> request, Call.NO_DEADLINE, completion).lasting();
    submit(last, call);
    return call;
  }

  private Call nextCall(Template request, long timeoutNanos, Completion<Reply> completion) {
    long sequence = ++last;
    return new Call(
        () -> request.make(RequestId.of(sequence), acknowledgedBelow(sequence)),
        true,
        runtime.nanoTime(),
        timeoutNanos,
        new Settling(sequence, completion));
  }

  private void submit(long sequence, Call call) {
    open.put(sequence, call);
    link.submit(call);
  }

  private @Nullable Call remove(long sequence) {
    window.remove(sequence);
    return open.remove(sequence);
  }

  /** Sends a waiting request again, to learn whether it still waits. */
  public void repeat(long sequence) {
    Call call = open.get(sequence);
    if (call != null) {
      link.repeat(call);
    }
  }

  /** The latest moment at which a request was still waiting, or null. */
  public @Nullable Moment waitingAsOf(long sequence) {
    Call call = open.get(sequence);
    return call == null ? null : call.waitingAsOf;
  }

  /** Sequences below the first that is still open will never be asked for again. */
  private long acknowledgedBelow(long sequence) {
    return open.isEmpty() ? sequence : Math.min(sequence, open.keySet().iterator().next());
  }

  private final class Settling implements Completion<Reply> {
    private final long sequence;
    private final Completion<Reply> completion;

    Settling(long sequence, Completion<Reply> completion) {
      this.sequence = sequence;
      this.completion = completion;
    }

    @Override
    public void succeeded(Reply reply) {
      if (!(reply instanceof Reply.Queued)) {
        remove(sequence);
      }
      completion.succeeded(reply);
    }

    @Override
    public void failed(CallFailure failure) {
      Call call = open.get(sequence);
      if (call != null && failure.isDoubtfulRefusal()) {
        Consumer<Call> inItsPlace = next -> submit(sequence, next);
        new EarlierAttempts(call, RequestId.of(sequence), failure.asFinal(), inItsPlace, this)
            .settle();
        window.remove(sequence); // That search lasts for as long as the credentials are refused.
        return;
      }
      if (call == null || !link.isOpen(call)) {
        remove(sequence);
      }
      completion.failed(failure);
      if (failure.kind() == CallFailure.Kind.SESSION_LOST) {
        sessionLost.accept(failure);
      }
    }
  }

  /** Whether a request that has no final answer may take effect. */
  public boolean mayTakeEffect(long sequence) {
    Call call = open.get(sequence);
    return call != null && (call.maybeEffective || call.waiting || call.wireId != 0);
  }

  /** The request has ended, so do not send it again. */
  public void settled(long sequence) {
    Call call = remove(sequence);
    if (call != null) {
      link.forget(call);
    }
  }

  /** Whether the end of a request is not known yet. */
  public boolean isOpen(long sequence) {
    return open.containsKey(sequence);
  }

  boolean isEmpty() {
    return open.isEmpty();
  }

  /** Removes each one after its call, so that a second call goes on where the first one failed. */
  void failAll(CallFailure failure) {
    window.clear();
    while (!open.isEmpty()) {
      Map.Entry<Long, Call> first = open.entrySet().iterator().next();
      link.forget(first.getValue());
      first.getValue().fail(failure);
      remove(first.getKey());
    }
  }
}
