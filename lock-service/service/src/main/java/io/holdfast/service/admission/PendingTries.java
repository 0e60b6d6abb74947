package io.holdfast.service.admission;

import io.holdfast.api.Reply;
import io.holdfast.api.RequestId;
import io.holdfast.api.WaitEnd;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockEvent.RequestRef;
import io.holdfast.service.call.Call;
import io.holdfast.service.call.CallSink;
import io.holdfast.service.call.Commands;
import io.holdfast.service.call.Refusals;
import io.holdfast.service.call.Replies;
import io.holdfast.service.context.PeerContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Tries of this peer's clients that are queued while cached holds are recalled. A client that asked
 * not to wait expects one final answer, so its call stays open until this peer applies the end of
 * the wait. The call keeps its deadline, and survives a change of leader.
 */
public final class PendingTries {
  private final PeerContext context;
  private final Replies replies;
  private final CallSink sink;
  private final Map<Call, Try> byCall = new LinkedHashMap<>();

  /** A request has several calls if it was sent again. */
  private final Map<RequestRef, List<Try>> byRequest = new LinkedHashMap<>();

  /**
   * @param index of the state in which the request was seen waiting
   */
  private record Try(Call call, RequestRef request, long index) {}

  PendingTries(PeerContext context, Replies replies, CallSink sink) {
    this.context = context;
    this.replies = replies;
    this.sink = sink;
  }

  void add(Call call, long session, long index) {
    RequestId id = Objects.requireNonNull(call.request().requestId());
    Try pending = new Try(call, new RequestRef(session, id), index);
    byCall.put(call, pending);
    byRequest.computeIfAbsent(pending.request(), key -> new ArrayList<>(1)).add(pending);
    review(pending);
  }

  /** Forgets a call that has ended; returns whether it was here. */
  boolean remove(Call call) {
    Try pending = byCall.isEmpty() ? null : byCall.remove(call);
    if (pending == null) {
      return false;
    }
    byRequest.computeIfPresent(
        pending.request(),
        (request, tries) -> {
          tries.remove(pending);
          return tries.isEmpty() ? null : tries;
        });
    return true;
  }

  public void event(LockEvent event) {
    if (byCall.isEmpty()) {
      return;
    }
    if (event instanceof LockEvent.WaitGranted granted) {
      triesOf(granted.request()).forEach(pending -> answer(pending, granted.answer()));
    } else if (event instanceof LockEvent.WaitEnded ended) {
      for (Try pending : triesOf(ended.request())) {
        if (ended.skip() == null) {
          ended(pending, ended.reason());
        } else {
          answer(pending, new CommandResult.Skipped(ended.locks().get(0), ended.skip()));
        }
      }
    }
  }

  /** Events were lost, so looks up every try in the state. */
  public void reviewAll() {
    List.copyOf(byCall.values()).forEach(this::review);
  }

  /** This peer applies nothing. A retry gets the outcome from the leader. */
  void abandonOlderThan(long nanos, Reply.Failed unknown) {
    for (Try pending : List.copyOf(byCall.values())) {
      if (context.nowNanos() - pending.call().begunNanos() >= nanos) {
        finish(pending, unknown);
      }
    }
  }

  private List<Try> triesOf(RequestRef request) {
    return List.copyOf(byRequest.getOrDefault(request, List.of()));
  }

  /** A follower may apply the end of the wait before the leader's answer arrives. */
  private void review(Try pending) {
    if (context.appliedIndex() < pending.index()) {
      return;
    }
    long session = pending.request().session();
    Optional<CommandResult> answer =
        context.machine().sessions().answer(session, pending.request().id());
    if (answer.isPresent()) {
      if (!(answer.get() instanceof CommandResult.Queued)) {
        answer(pending, answer.get());
      }
    } else if (context.machine().sessions().find(session).isPresent()) {
      finish(pending, Refusals.outcomeUnknown("the response is no longer stored"));
    } else {
      // The leader closes a session that was opened for a try when the try is refused.
      boolean ownSession = Commands.opensItsSession(pending.call().request());
      ended(pending, ownSession ? WaitEnd.TIMEOUT : WaitEnd.SESSION_ENDED);
    }
  }

  private void ended(Try pending, WaitEnd reason) {
    if (reason == WaitEnd.SESSION_ENDED) {
      finish(pending, Replies.sessionEnded(pending.request().session(), "has ended"));
    } else {
      answer(pending, new CommandResult.WaitCancelled(pending.request().id(), reason));
    }
  }

  private void answer(Try pending, CommandResult result) {
    finish(pending, replies.of(pending.call().request(), pending.request().session(), result));
  }

  private void finish(Try pending, Reply reply) {
    sink.finish(pending.call(), reply, context.appliedIndex());
  }
}
