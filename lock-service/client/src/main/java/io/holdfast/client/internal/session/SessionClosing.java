package io.holdfast.client.internal.session;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Grant;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.api.RunOutcome;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.routing.Call;
import io.holdfast.client.internal.routing.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Closes a session at the service after it has ended here. That frees kept locks and records runs
 * as lost, so <b>whatever must end differently is settled first</b>: a pending release that keeps
 * its lock or ends a run, and every period that the application has not received.
 *
 * <p>All requests share one timeout. If one gets no answer in it, or its credentials are refused
 * throughout, the session ends with its TTL.
 */
public final class SessionClosing {
  private final SessionCore session;
  private final Link link;
  private final long startedNanos;
  private final long timeoutNanos;
  private final Completion<Reply> completion;
  private final List<Runnable> firstSteps = new ArrayList<>();
  private int unanswered = 1;
  private @Nullable CallFailure unsettled;

  SessionClosing(SessionCore session, Link link, long timeoutNanos, Completion<Reply> completion) {
    this.session = session;
    this.link = link;
    this.startedNanos = session.nanoTime();
    this.timeoutNanos = timeoutNanos;
    this.completion = completion;
  }

  /** Adds a release. */
  void release(RequestId id, RequestSequence.Template release) {
    firstSteps.add(() -> sendRelease(id, release));
  }

  /** Adds a hold whose work will not begin. */
  public void giveBack(Grant hold, String owner) {
    release(session.sequence().take(), givingBack(hold, owner));
  }

  /**
   * Adds an acquire of a period, whose outcome is unknown.
   *
   * @param mayArrive whether it may still be on its way; then its id is used up first
   */
  public void withdraw(RequestId id, String lock, String owner, boolean mayArrive) {
    Runnable cancel = () -> cancel(id, owner);
    Supplier<Request> useUp = () -> EarlierAttempts.useUp(session.id(), id, lock);
    Completion<Reply> cancelIfItRan = EarlierAttempts.usedUp(() -> {}, cancel, this::failed);
    firstSteps.add(mayArrive ? () -> send(useUp, cancelIfItRan) : cancel);
  }

  /** Sends all that was added at once, and closes the session after the last answer. */
  void start() {
    firstSteps.forEach(Runnable::run);
    answered();
  }

  private void cancel(RequestId id, String owner) {
    send(
        () -> new Request.CancelWait(session.id(), id),
        reply -> {
          for (Grant hold : ((Reply.WaitCancelled) reply).grants()) {
            sendRelease(session.sequence().take(), givingBack(hold, owner));
          }
        });
  }

  private RequestSequence.Template givingBack(Grant hold, String owner) {
    return (id, below) ->
        new Request.Release(
            session.id(), id, below, hold.lock(), owner, hold.token(), 0, RunOutcome.GIVEN_BACK);
  }

  /** These releases have no window, so one may evict another. Its token makes a new id safe. */
  private void sendRelease(RequestId id, RequestSequence.Template release) {
    Consumer<CallFailure> retryIfEvicted =
        failure -> {
          if (failure.detail().error() == ErrorCode.REQUEST_TOO_OLD) {
            sendRelease(session.sequence().take(), release);
          } else {
            failed(failure);
          }
        };
    send(() -> release.make(id, 0), Completion.of(reply -> {}, retryIfEvicted));
  }

  private void send(Supplier<Request> request, Consumer<Reply> onReply) {
    send(request, Completion.of(onReply, this::failed));
  }

  private void send(Supplier<Request> request, Completion<Reply> step) {
    unanswered++;
    submit(
        request,
        Completion.of(
            reply -> {
              step.succeeded(reply);
              answered();
            },
            failure -> {
              step.failed(failure);
              answered();
            }));
  }

  private void failed(CallFailure failure) {
    if (failure.kind() != CallFailure.Kind.REFUSED) {
      unsettled = failure;
    }
  }

  private void answered() {
    if (--unanswered > 0) {
      return;
    }
    if (unsettled == null) {
      submit(() -> new Request.CloseSession(session.id()), completion);
    } else {
      completion.failed(unsettled);
    }
  }

  private void submit(Supplier<Request> request, Completion<Reply> answer) {
    attempt(request, answer, 1);
  }

  /** Refused credentials are retried, because they may be renewed. */
  private void attempt(Supplier<Request> request, Completion<Reply> answer, int number) {
    Consumer<CallFailure> retryIfRefused =
        failure -> {
          if (!Call.refusesCredentials(failure.detail())) {
            answer.failed(failure);
            return;
          }
          long pauseNanos = session.backoffNanos(number);
          if (session.nanoTime() + pauseNanos - startedNanos < timeoutNanos) {
            session.schedule(pauseNanos, () -> attempt(request, answer, number + 1));
          } else {
            answer.failed(CallFailure.unavailable(failure.detail().message()));
          }
        };
    Completion<Reply> response = Completion.of(answer::succeeded, retryIfRefused);
    link.submit(new Call(request, true, startedNanos, timeoutNanos, response));
  }
}
