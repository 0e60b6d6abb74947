package io.holdfast.locks.codec;

import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.CommandResult.Refusal;
import io.holdfast.locks.command.LockKind;
import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;

/** The refusals among the results; the other half of {@link ResultCodec}. */
final class RefusalCodec {
  static final int FIRST_NUMBER = 32;

  private static final CommandResult.Why[] WHYS = CommandResult.Why.values();

  private RefusalCodec() {}

  static void write(WireWriter out, Refusal refusal) {
    out.oneOf(refusal.why());
    switch (refusal.why()) {
      case SESSION_EXPIRED -> {
        CommandResult.SessionExpired expired = (CommandResult.SessionExpired) refusal;
        ResultCodec.sessionEnd(out.number(expired.session()), expired.reason());
      }
      case UNKNOWN_SESSION -> out.number(((CommandResult.UnknownSession) refusal).session());
      case STALE_TERM -> {
        CommandResult.StaleTerm stale = (CommandResult.StaleTerm) refusal;
        out.number(stale.judgedIn()).number(stale.entryTerm());
      }
      case REQUEST_TOO_OLD -> {
        CommandResult.RequestTooOld old = (CommandResult.RequestTooOld) refusal;
        Fields.requestId(out, old.request());
        out.number(old.acknowledgedBelow());
      }
      case REQUEST_ID_REUSED ->
          Fields.requestId(out, ((CommandResult.RequestIdReused) refusal).request());
      case NO_SUCH_WAIT -> Fields.requestId(out, ((CommandResult.NoSuchWait) refusal).request());
      case NOT_HOLDER -> {
        CommandResult.NotHolder not = (CommandResult.NotHolder) refusal;
        ResultCodec.lockAndToken(out, not.lock(), not.token());
        ResultCodec.holders(out, not.holders());
        out.number(not.holderCount());
      }
      case LIMIT_EXCEEDED -> {
        CommandResult.LimitExceeded exceeded = (CommandResult.LimitExceeded) refusal;
        out.text(exceeded.field()).number(exceeded.value()).number(exceeded.limit());
      }
      case LIMIT_MISMATCH -> {
        CommandResult.LimitMismatch mismatch = (CommandResult.LimitMismatch) refusal;
        out.text(mismatch.lock().value());
        out.number(mismatch.limitInForce()).number(mismatch.limitAsked());
      }
      case KIND_MISMATCH -> {
        CommandResult.KindMismatch mismatch = (CommandResult.KindMismatch) refusal;
        out.text(mismatch.lock().value()).flag(mismatch.kindInForce() == LockKind.SEMAPHORE);
      }
      case HELD_OTHERWISE -> {
        CommandResult.HeldOtherwise held = (CommandResult.HeldOtherwise) refusal;
        ResultCodec.lockAndToken(out, held.lock(), held.token());
        Fields.mode(out, held.held());
      }
      case PARTLY_HELD -> {
        CommandResult.PartlyHeld partly = (CommandResult.PartlyHeld) refusal;
        ResultCodec.lockAndToken(out, partly.lock(), partly.token());
      }
      case DEADLOCK -> ResultCodec.cycle(out, ((CommandResult.Deadlock) refusal).cycle());
      case IN_USE -> {
        CommandResult.InUse inUse = (CommandResult.InUse) refusal;
        out.text(inUse.lock().value()).number(inUse.holders()).number(inUse.waiters());
      }
      case HAS_JOB -> out.text(((CommandResult.HasJob) refusal).lock().value());
      case MALFORMED -> out.text(((CommandResult.Malformed) refusal).problem());
    }
  }

  static Refusal read(WireReader in) {
    return switch (in.oneOf("result", WHYS)) {
      case SESSION_EXPIRED ->
          new CommandResult.SessionExpired(in.number("session"), ResultCodec.sessionEnd(in));
      case UNKNOWN_SESSION -> new CommandResult.UnknownSession(in.number("session"));
      case STALE_TERM -> new CommandResult.StaleTerm(in.number("judgedIn"), in.number("entryTerm"));
      case REQUEST_TOO_OLD ->
          new CommandResult.RequestTooOld(Fields.requestId(in), in.number("acknowledged"));
      case REQUEST_ID_REUSED -> new CommandResult.RequestIdReused(Fields.requestId(in));
      case NO_SUCH_WAIT -> new CommandResult.NoSuchWait(Fields.requestId(in));
      case NOT_HOLDER ->
          new CommandResult.NotHolder(
              Fields.lock(in), Fields.token(in), ResultCodec.holders(in), ResultCodec.count(in));
      case LIMIT_EXCEEDED ->
          new CommandResult.LimitExceeded(
              ResultCodec.field(in), in.number("value"), in.number("limit"));
      case LIMIT_MISMATCH ->
          new CommandResult.LimitMismatch(
              Fields.lock(in), ResultCodec.count(in), ResultCodec.count(in));
      case KIND_MISMATCH ->
          new CommandResult.KindMismatch(
              Fields.lock(in), in.flag("kind") ? LockKind.SEMAPHORE : LockKind.READ_WRITE);
      case HELD_OTHERWISE ->
          new CommandResult.HeldOtherwise(Fields.lock(in), Fields.token(in), Fields.mode(in));
      case PARTLY_HELD -> new CommandResult.PartlyHeld(Fields.lock(in), Fields.token(in));
      case DEADLOCK -> new CommandResult.Deadlock(ResultCodec.cycle(in));
      case IN_USE ->
          new CommandResult.InUse(Fields.lock(in), ResultCodec.count(in), ResultCodec.count(in));
      case HAS_JOB -> new CommandResult.HasJob(Fields.lock(in));
      case MALFORMED ->
          new CommandResult.Malformed(in.text("problem", ResultCodec.PROBLEM_BYTES_MAX));
    };
  }
}
