package io.holdfast.service.leader;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.PeriodRequest;
import io.holdfast.api.Reply;
import io.holdfast.api.Skip;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockEvent.RequestRef;
import io.holdfast.locks.command.LockName;
import io.holdfast.service.call.Call;
import io.holdfast.service.call.Commands;
import io.holdfast.service.context.PeerContext;
import io.holdfast.service.metrics.PeerCounter;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The leader's part in periods. It keeps a period that lies far ahead out of the log, where it
 * would supersede all others until its time has come.
 */
final class PeriodGate {
  private final PeerContext context;

  PeriodGate(PeerContext context) {
    this.context = context;
  }

  /** Why the request is refused, or null if it may be proposed. */
  Reply.@Nullable Failed refusal(Call call) {
    PeriodRequest period = call.request().period();
    if (period == null) {
      return null;
    }
    long now = context.wallMillis();
    long tolerance = context.settings().periods().aheadMillisMax();
    if (period.periodMillis() - now <= tolerance || hasRun(call)) {
      return null;
    }
    context.metrics().add(PeerCounter.PERIODS_AHEAD);
    String begins = Instant.ofEpochMilli(period.periodMillis()).toString();
    return Reply.Failed.of(
        ErrorCode.INVALID_REQUEST,
        "period",
        begins,
        "the period begins at "
            + begins
            + ", but the clock of the leader, "
            + context.self()
            + ", shows "
            + Instant.ofEpochMilli(now)
            + "; correct the clock that is wrong, or raise period.ahead-max-millis from "
            + tolerance);
  }

  /** Another leader's clock may have let an earlier attempt pass, and the log has its answer. */
  private boolean hasRun(Call call) {
    RequestRef acquire = Commands.acquireOf(call.request());
    if (acquire == null) {
      return false;
    }
    return Commands.opensItsSession(call.request())
        ? Commands.nonceOf(acquire)
            .flatMap(nonce -> context.machine().sessions().sessionOpenedBy(call.principal(), nonce))
            .flatMap(session -> context.machine().sessions().answer(session, acquire.id()))
            .isPresent()
        : context.machine().sessions().answer(acquire.session(), acquire.id()).isPresent();
  }

  /** Follows the results of the leader's proposals. */
  void applied(CommandResult result) {
    if (result instanceof CommandResult.Skipped skipped) {
      skipped(skipped.lock(), skipped.skip());
    }
  }

  /** Follows the events of the log. */
  void event(LockEvent event) {
    if (event instanceof LockEvent.WaitEnded ended && ended.skip() != null) {
      skipped(ended.locks().get(0), ended.skip());
    }
  }

  private void skipped(LockName lock, Skip skip) {
    if (skip.reason() == Skip.Reason.SUPERSEDED) {
      context.metrics().add(PeerCounter.PERIODS_SUPERSEDED);
      context.settings().periods().superseded().accept(lock.value(), skip);
    }
  }
}
