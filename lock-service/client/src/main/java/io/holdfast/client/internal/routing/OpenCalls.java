package io.holdfast.client.internal.routing;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.client.internal.common.Backoff;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.CoreSettings;
import io.holdfast.client.internal.common.Moment;
import io.holdfast.client.spi.ClientRuntime;
import io.holdfast.client.spi.ClientRuntime.Cancellable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The calls that have no final answer yet. Each is sent over the line in use; and again, with the
 * same request id, when that line broke or its peer owes the answer for long.
 */
final class OpenCalls {
  /** Most calls without an answer; more are refused. */
  static final int CALLS_MAX = 1 << 16;

  private static final int SWEEPS_PER_ATTEMPT = 8;
  private static final int PATIENCE_DOUBLINGS_MAX = 4;

  /**
   * This many of the requests that a peer allows in flight are reserved for keep-alives and
   * attachments.
   */
  private static final int RESERVED_IN_FLIGHT = 8;

  /** What carries the calls. */
  interface Carrier {
    /** The line in use if it is ready, or null. */
    @Nullable Line readyLine();

    /** A request was sent on the line in use. */
    void sent();

    /** Why no peer serves, in brackets after a space; empty if one does. */
    String trouble();
  }

  private final ClientRuntime runtime;
  private final CoreSettings settings;
  private final Carrier carrier;
  private final Set<Call> open = new LinkedHashSet<>();

  /** A set, because a forgotten call is removed from the middle. */
  private final Set<Call> unsent = new LinkedHashSet<>();

  private final Map<Long, Call> underWay = new HashMap<>();
  private final Map<Long, Consumer<Reply>> oneShots = new HashMap<>();
  private long lastId = Line.PROBE_ID;
  private @Nullable Cancellable sweep;
  private boolean stopped;

  OpenCalls(ClientRuntime runtime, CoreSettings settings, Carrier carrier) {
    this.runtime = runtime;
    this.settings = settings;
    this.carrier = carrier;
  }

  void submit(Call call) {
    if (stopped) {
      call.fail(CallFailure.closed());
      return;
    }
    if (open.size() >= CALLS_MAX && !givesUp(call.request())) {
      call.fail(
          new CallFailure(
              CallFailure.Kind.REFUSED,
              Reply.Failed.of(
                  ErrorCode.LIMIT_EXCEEDED,
                  CALLS_MAX + " requests of this client are in flight; send fewer at once")));
      return;
    }
    open.add(call);
    if (!call.heldBack) {
      sendInTurn(call);
    }
    sweepIfNeeded();
  }

  void sendHeldBack(Call call) {
    call.heldBack = false;
    if (open.contains(call)) {
      sendInTurn(call);
    }
  }

  private void sendInTurn(Call call) {
    Line line = unsent.isEmpty() ? lineWithRoom() : null;
    if (line == null) {
      unsent.add(call);
    } else {
      send(line, call);
    }
  }

  /** The holds, waits and sessions that such requests end are bounded themselves. */
  private static boolean givesUp(Request request) {
    return request instanceof Request.Release
        || request instanceof Request.CancelWait
        || request instanceof Request.CloseSession;
  }

  void forget(Call call) {
    open.remove(call);
    unsent.remove(call);
    if (call.wireId != 0) {
      underWay.remove(call.wireId);
      call.wireId = 0;
      pump();
    }
  }

  /** Sends a waiting request again, to learn whether it still waits. */
  void repeat(Call call) {
    if (call.waiting && call.wireId == 0 && call.retry == null && open.contains(call)) {
      unsent.add(call);
      pump();
    }
  }

  boolean isOpen(Call call) {
    return open.contains(call);
  }

  boolean isEmpty() {
    return open.isEmpty();
  }

  /** The time until the first caller gives up, or {@link Call#NO_DEADLINE}. */
  long nanosLeft(long nowNanos) {
    return open.stream().mapToLong(it -> it.nanosLeft(nowNanos)).min().orElse(Call.NO_DEADLINE);
  }

  boolean sendOnce(Request request, Consumer<Reply> answer) {
    Line line = carrier.readyLine();
    if (line == null) {
      return false;
    }
    long id = ++lastId;
    oneShots.put(id, answer);
    line.send(id, request);
    carrier.sent();
    return true;
  }

  /** A new line is in use. A pause that the former peer caused does not apply to it. */
  void sendAll() {
    unsent.clear();
    for (Call call : open) {
      call.cancelRetry();
      if (!call.heldBack) {
        unsent.add(call);
      }
    }
    pump();
  }

  /** The peer has a leader again, so the calls that it has refused need not wait any longer. */
  void retryNow() {
    for (Call call : open) {
      if (call.retry != null) {
        call.cancelRetry();
        unsent.add(call);
      }
    }
    pump();
  }

  /** No answer will come on this line any more. */
  void interrupted() {
    for (Call call : underWay.values()) {
      call.maybeEffective = true;
      call.wireId = 0;
    }
    underWay.clear();
    oneShots.clear();
  }

  /** Takes and sends no call any more. */
  void stop() {
    stopped = true;
    if (sweep != null) {
      sweep.cancel();
    }
  }

  /**
   * Each is forgotten when it was told, so that a second call goes on where the first broke off.
   */
  void abandon(CallFailure failure) {
    while (!open.isEmpty()) {
      Call call = open.iterator().next();
      call.fail(unknownIfSent(call, failure));
      open.remove(call);
    }
  }

  void answered(long id, Reply reply) {
    Call call = underWay.remove(id);
    if (call != null) {
      answeredOn(call, id, reply);
      pump();
    } else {
      Consumer<Reply> oneShot = oneShots.remove(id);
      if (oneShot != null) {
        oneShot.accept(reply);
      }
    }
  }

  /**
   * The answer to an earlier attempt is as good as that to the last one, unless it asks for a
   * retry.
   */
  private void answeredOn(Call call, long id, Reply reply) {
    boolean latest = call.wireId == id;
    boolean conclusive = !(reply instanceof Reply.Failed failed && failed.error().retryable());
    if (!open.contains(call) || !(latest || conclusive)) {
      return;
    }
    if (!latest) {
      underWay.remove(call.wireId);
      unsent.remove(call);
    } else if (reply instanceof Reply.Queued) {
      call.waitingAsOf = call.attemptSent;
    }
    call.wireId = 0;
    conclude(call, reply);
    call.onResponse.run();
  }

  private void conclude(Call call, Reply reply) {
    if (reply instanceof Reply.Failed failed && failed.error().retryable()) {
      if (!failed.error().definite()) {
        call.maybeEffective = true;
      }
      retryLater(call, failed);
      return;
    }
    if (reply instanceof Reply.Failed failed && call.insistsAfter(failed)) {
      retryLater(call, failed);
      call.stalled(failed);
      return;
    }
    if (reply instanceof Reply.Queued queued) {
      call.queued(queued);
      return;
    }
    open.remove(call);
    call.waiting = false;
    if (reply instanceof Reply.Failed failed) {
      call.fail(call.failure(failed));
    } else {
      call.succeed(reply);
    }
  }

  /** A first unknown outcome needs no pause: the peer keeps the retry until there is a leader. */
  private void retryLater(Call call, Reply.Failed failed) {
    call.refusals++;
    boolean atOnce = call.refusals == 1 && failed.error() == ErrorCode.OUTCOME_UNKNOWN;
    long delay = atOnce ? 0 : Backoff.retryNanos(call.refusals, runtime.random());
    call.retry =
        runtime.schedule(
            delay,
            () -> {
              call.retry = null;
              if (open.contains(call)) {
                unsent.add(call);
                pump();
              }
            });
  }

  /** The line in use if it may carry another request, or null. */
  private @Nullable Line lineWithRoom() {
    Line line = stopped ? null : carrier.readyLine();
    return line != null
            && underWay.size() < Math.max(1, line.requestsInFlightMax() - RESERVED_IN_FLIGHT)
        ? line
        : null;
  }

  private void pump() {
    Line line = lineWithRoom();
    while (line != null && !unsent.isEmpty()) {
      Call next = unsent.iterator().next();
      unsent.remove(next);
      send(line, next);
      line = lineWithRoom();
    }
  }

  private void send(Line line, Call call) {
    long now = runtime.nanoTime();
    call.wireId = ++lastId;
    call.attemptSentNanos = now;
    call.attemptSent = Moment.now(runtime);
    if (!call.wasSent) {
      call.wasSent = true;
      call.firstSentNanos = now;
    }
    underWay.put(call.wireId, call);
    line.send(call.wireId, call.request());
    carrier.sent();
  }

  private void sweepIfNeeded() {
    if (sweep == null && !open.isEmpty() && !stopped) {
      sweep = runtime.schedule(settings.attemptTimeoutNanos() / SWEEPS_PER_ATTEMPT, this::sweep);
    }
  }

  /** Finds calls whose time is over, and attempts without an answer. */
  private void sweep() {
    sweep = null;
    long now = runtime.nanoTime();
    List<Call> overdue = new ArrayList<>();
    List<Call> unanswered = new ArrayList<>();
    for (Call call : open) {
      if (call.overdue(now)) {
        overdue.add(call);
      } else if (call.wireId != 0 && now - call.attemptSentNanos >= patienceNanos(call)) {
        unanswered.add(call);
      }
    }
    for (Call call : overdue) {
      if (call.wireId != 0) {
        call.maybeEffective = true;
      }
      if (!call.isLasting()) {
        forget(call);
      }
      call.timeOut(carrier.trouble());
    }
    for (Call call : unanswered) {
      if (call.wireId != 0) {
        call.wireId = 0;
        call.maybeEffective = true;
        call.timeouts++;
        unsent.add(call);
      }
    }
    pump();
    sweepIfNeeded();
  }

  /**
   * The time grows with each attempt that timed out, so that an overloaded service does not get the
   * same requests again and again.
   */
  private long patienceNanos(Call call) {
    return settings.attemptTimeoutNanos() << Math.min(call.timeouts, PATIENCE_DOUBLINGS_MAX);
  }

  /** The peer refused the greeting for good. There is no line in use. */
  void refuseAll(Reply.Failed refusal) {
    for (Call call : List.copyOf(open)) {
      if (!open.contains(call)) {
        continue; // The end of another call has ended it.
      }
      if (call.insistsAfter(refusal)) {
        call.stalled(refusal);
      } else {
        forget(call);
        call.fail(call.failure(refusal));
      }
    }
  }

  /**
   * Another cluster answers. Ends the calls that belong to the former one: those that name a
   * session, and those that may have changed something there. There is no line in use.
   */
  void leaveCluster(CallFailure failure) {
    for (Call call : List.copyOf(open)) {
      Request request = call.request();
      boolean bound =
          request.session() != 0
              || (call.hasUnknownOutcome() && !(request instanceof Request.OpenSession));
      if (bound && open.contains(call)) {
        forget(call);
        call.fail(unknownIfSent(call, failure));
      }
    }
  }

  void failAll(CallFailure failure) {
    List<Call> calls = new ArrayList<>(open);
    open.clear();
    unsent.clear();
    underWay.clear();
    oneShots.clear();
    for (Call call : calls) {
      call.fail(unknownIfSent(call, failure));
    }
  }

  private static CallFailure unknownIfSent(Call call, CallFailure failure) {
    return call.hasUnknownOutcome()
        ? CallFailure.unknown("no response was received: " + failure.detail().message())
        : failure;
  }
}
