package io.holdfast.locks.codec;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Attempt;
import io.holdfast.api.FencingToken;
import io.holdfast.api.Holder;
import io.holdfast.api.Limits;
import io.holdfast.api.SessionEnd;
import io.holdfast.api.WaitEnd;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.CommandResult.Granted;
import io.holdfast.locks.command.CommandResult.WaitLink;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LimitsInForce;
import io.holdfast.locks.command.LockName;
import io.holdfast.raft.wire.WireException;
import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Results as bytes: a number for the result, its fields in order. Canonical like {@link
 * CommandCodec}; results stand in snapshots, where equal states must have equal bytes.
 */
public final class ResultCodec {
  /** Characters kept of a {@link CommandResult.Malformed} problem. */
  public static final int PROBLEM_BYTES_MAX = 1_024;

  private static final int FIELD_BYTES_MAX = 64;

  /** Marks a holder that is done; comes before its mode. */
  private static final int KEPT = 3;

  /** Marks a cached hold, in the same place. */
  private static final int CACHED = 4;

  /** Marks a hold that is kept because it was revoked, in the same place. */
  private static final int REVOKED = 5;

  /** In the place of a result's number: an attempt follows, and then its grant. */
  private static final int GRANTED_PERIOD = 22;

  /** The same for an attempt that is unconfirmed. */
  private static final int GRANTED_UNCONFIRMED = 23;

  private static final SessionEnd[] SESSION_ENDS = {SessionEnd.EXPIRED, SessionEnd.CLOSED};
  private static final WaitEnd[] WAIT_ENDS = {
    WaitEnd.CANCELLED, WaitEnd.TIMEOUT, WaitEnd.SESSION_ENDED, WaitEnd.REPLACED
  };

  private static final CommandResult.Kind[] KINDS = CommandResult.Kind.values();

  private ResultCodec() {}

  public static void write(WireWriter out, CommandResult result) {
    if (result instanceof CommandResult.Refusal refusal) {
      RefusalCodec.write(out, refusal);
      return;
    }
    if (result instanceof Granted granted && granted.attempt() != null) {
      out.u8(granted.attempt().unconfirmed() ? GRANTED_UNCONFIRMED : GRANTED_PERIOD);
      PeriodCodec.attempt(out, granted.attempt());
    } else {
      out.oneOf(result.kind());
    }
    switch (result.kind()) {
      case GRANTED -> granted(out, (Granted) result);
      case RELEASED -> {
        CommandResult.Released released = (CommandResult.Released) result;
        lockAndToken(out, released.lock(), released.token());
      }
      case QUEUED -> out.number(((CommandResult.Queued) result).position());
      case BUSY -> {
        CommandResult.Busy busy = (CommandResult.Busy) result;
        holders(out.text(busy.lock().value()), busy.holders());
        out.number(busy.holderCount()).number(busy.waiterCount());
      }
      case GRANTED_ALL -> {
        List<Granted> grants = ((CommandResult.GrantedAll) result).grants();
        out.number(grants.size());
        grants.forEach(granted -> granted(out, granted));
      }
      case WAIT_CANCELLED -> {
        CommandResult.WaitCancelled cancelled = (CommandResult.WaitCancelled) result;
        Fields.requestId(out, cancelled.request());
        out.u8(indexOf(WAIT_ENDS, cancelled.reason()));
      }
      case PUBLISHED -> {
        CommandResult.Published published = (CommandResult.Published) result;
        lockAndToken(out, published.lock(), published.token());
      }
      case SESSION_OPENED -> {
        CommandResult.SessionOpened opened = (CommandResult.SessionOpened) result;
        out.number(opened.session()).number(opened.ttlMillis());
      }
      case SESSION_CLOSED -> out.number(((CommandResult.SessionClosed) result).session());
      case SESSIONS_EXPIRED -> {
        List<Long> sessions = ((CommandResult.SessionsExpired) result).sessions();
        out.number(sessions.size());
        sessions.forEach(out::number);
      }
      case FORCE_RELEASED -> {
        CommandResult.ForceReleased forced = (CommandResult.ForceReleased) result;
        out.text(forced.lock().value()).number(forced.holders());
      }
      case RESIZED -> {
        CommandResult.Resized resized = (CommandResult.Resized) result;
        out.text(resized.lock().value()).number(resized.limit());
        out.number(resized.previousLimit()).number(resized.cancelledWaits());
      }
      case FORGOTTEN -> {
        CommandResult.Forgotten forgotten = (CommandResult.Forgotten) result;
        out.text(forgotten.lock().value()).number(forgotten.tokenFloor());
      }
      case CONFIGURED -> limits(out, ((CommandResult.Configured) result).limits());
      case TOKEN_FLOOR_RAISED -> out.number(((CommandResult.TokenFloorRaised) result).tokenFloor());
      case ACTIVATED -> out.number(((CommandResult.Activated) result).level());
      case HOLDS_ENDED -> out.number(((CommandResult.HoldsEnded) result).count());
      case TIME_RECORDED -> out.number(((CommandResult.TimeRecorded) result).index());
      case SKIPPED -> {
        CommandResult.Skipped skipped = (CommandResult.Skipped) result;
        PeriodCodec.skip(out.text(skipped.lock().value()), skipped.skip());
      }
      case JOB_RESET -> {
        CommandResult.JobReset reset = (CommandResult.JobReset) result;
        PeriodCodec.record(out.text(reset.lock().value()), reset.removed());
      }
      case STARTED -> out.text(((CommandResult.Started) result).lock().value());
      case JOB_REPAIRED -> {
        CommandResult.JobRepaired repaired = (CommandResult.JobRepaired) result;
        out.text(repaired.lock().value()).number(repaired.periodMillis());
      }
      case JOBS_RETIRED -> {
        CommandResult.JobsRetired done = (CommandResult.JobsRetired) result;
        out.number(done.retired()).number(done.running()).text(done.after());
      }
      case REPEATED -> throw new IllegalStateException("a repeated result cannot be stored");
      case REFUSED -> throw new IllegalStateException("a refusal needs the refusal codec");
    }
  }

  public static CommandResult read(WireReader in) {
    if (in.next("result") >= RefusalCodec.FIRST_NUMBER) {
      return RefusalCodec.read(in);
    }
    if (in.next("result") == GRANTED_PERIOD || in.next("result") == GRANTED_UNCONFIRMED) {
      return granted(PeriodCodec.attempt(in, in.u8("result") == GRANTED_UNCONFIRMED), in);
    }
    return switch (in.oneOf("result", KINDS)) {
      case GRANTED -> granted(null, in);
      case RELEASED -> new CommandResult.Released(Fields.lock(in), Fields.token(in));
      case QUEUED -> new CommandResult.Queued(in.number("position", Integer.MAX_VALUE));
      case BUSY -> new CommandResult.Busy(Fields.lock(in), holders(in), count(in), count(in));
      case GRANTED_ALL -> new CommandResult.GrantedAll(grants(in));
      case WAIT_CANCELLED ->
          new CommandResult.WaitCancelled(
              Fields.requestId(in), WAIT_ENDS[in.number("reason", WAIT_ENDS.length - 1)]);
      case PUBLISHED -> new CommandResult.Published(Fields.lock(in), Fields.token(in));
      case SESSION_OPENED ->
          new CommandResult.SessionOpened(in.number("session"), in.number("ttlMillis"));
      case SESSION_CLOSED -> new CommandResult.SessionClosed(in.number("session"));
      case SESSIONS_EXPIRED -> new CommandResult.SessionsExpired(sessions(in));
      case FORCE_RELEASED -> new CommandResult.ForceReleased(Fields.lock(in), count(in));
      case RESIZED -> new CommandResult.Resized(Fields.lock(in), count(in), count(in), count(in));
      case FORGOTTEN -> new CommandResult.Forgotten(Fields.lock(in), in.number("tokenFloor"));
      case CONFIGURED -> new CommandResult.Configured(limits(in));
      case TOKEN_FLOOR_RAISED -> new CommandResult.TokenFloorRaised(in.number("tokenFloor"));
      case ACTIVATED -> new CommandResult.Activated(count(in));
      case HOLDS_ENDED -> new CommandResult.HoldsEnded(count(in));
      case TIME_RECORDED -> new CommandResult.TimeRecorded(in.number("index"));
      case SKIPPED -> new CommandResult.Skipped(Fields.lock(in), PeriodCodec.skip(in));
      case JOB_RESET -> new CommandResult.JobReset(Fields.lock(in), PeriodCodec.record(in));
      case STARTED -> new CommandResult.Started(Fields.lock(in));
      case JOB_REPAIRED -> new CommandResult.JobRepaired(Fields.lock(in), in.number("period"));
      case JOBS_RETIRED ->
          new CommandResult.JobsRetired(
              count(in), count(in), in.text("after", Limits.LOCK_NAME_BYTES_MAX));
      case REPEATED -> throw new WireException("a repeated result cannot be stored");
      case REFUSED -> throw new WireException("a refusal has no reason");
    };
  }

  private static void granted(WireWriter out, Granted granted) {
    lockAndToken(out, granted.lock(), granted.token());
    out.number(granted.index());
  }

  private static Granted granted(@Nullable Attempt attempt, WireReader in) {
    return new Granted(Fields.lock(in), Fields.token(in), in.number("index"), attempt);
  }

  private static List<Granted> grants(WireReader in) {
    int count = in.number("grants", (int) Limit.LOCKS_PER_REQUEST.max());
    List<Granted> grants = new ArrayList<>(count);
    for (int at = 0; at < count; at++) {
      grants.add(granted(null, in));
    }
    return grants;
  }

  private static List<Long> sessions(WireReader in) {
    int count = in.number("sessions", Command.ExpireSessions.SESSIONS_MAX);
    List<Long> sessions = new ArrayList<>(Math.min(count, in.remaining()));
    for (int at = 0; at < count; at++) {
      sessions.add(in.number("session"));
    }
    return sessions;
  }

  static void lockAndToken(WireWriter out, LockName lock, FencingToken token) {
    out.text(lock.value()).number(token.value());
  }

  public static int count(WireReader in) {
    return in.number("count", Integer.MAX_VALUE);
  }

  static void holders(WireWriter out, List<Holder> holders) {
    out.number(holders.size());
    for (Holder holder : holders) {
      out.number(holder.session()).text(holder.owner()).number(holder.token().value());
      if (holder.kept()) {
        out.u8(holder.revoked() ? REVOKED : KEPT);
      } else if (holder.cached()) {
        out.u8(CACHED);
      }
      Fields.mode(out, holder.mode());
      out.number(holder.grantedAt());
    }
  }

  static List<Holder> holders(WireReader in) {
    int count = in.number("holders", CommandResult.HOLDERS_MAX);
    List<Holder> holders = new ArrayList<>(count);
    for (int at = 0; at < count; at++) {
      long session = in.number("session");
      String owner = Fields.owner(in);
      FencingToken token = Fields.token(in);
      int form = in.u8("mode");
      boolean kept = form == KEPT || form == REVOKED;
      AcquireMode mode = Fields.mode(kept || form == CACHED ? in.u8("mode") : form, in);
      holders.add(
          new Holder(
              session,
              owner,
              token,
              mode,
              in.number("grantedAt"),
              kept,
              0,
              "",
              form == CACHED,
              0,
              form == REVOKED));
    }
    return holders;
  }

  static void cycle(WireWriter out, List<WaitLink> cycle) {
    out.number(cycle.size());
    for (WaitLink link : cycle) {
      out.number(link.session()).text(link.owner()).text(link.lock().value());
    }
  }

  static List<WaitLink> cycle(WireReader in) {
    int count = in.number("cycle", CommandResult.CYCLE_MAX);
    List<WaitLink> cycle = new ArrayList<>(count);
    for (int at = 0; at < count; at++) {
      cycle.add(new WaitLink(in.number("session"), Fields.owner(in), Fields.lock(in)));
    }
    return cycle;
  }

  /** Limits that the first release does not know are left out as long as they are not set. */
  public static void limits(WireWriter out, LimitsInForce limits) {
    int count = limits.isFormer() ? Limit.FORMER_COUNT : Limit.count();
    out.number(count);
    for (int number = 0; number < count; number++) {
      out.number(limits.get(Limit.ofNumber(number)));
    }
  }

  public static LimitsInForce limits(WireReader in) {
    int count = in.number("limits", Limit.count());
    if (count != Limit.count() && count != Limit.FORMER_COUNT) {
      throw new WireException(count + " limits; this version has " + Limit.count());
    }
    LimitsInForce limits = LimitsInForce.DEFAULTS;
    for (int number = 0; number < count; number++) {
      limits = limits.with(Limit.ofNumber(number), in.number("limit"));
    }
    if (limits.isFormer() != (count == Limit.FORMER_COUNT)) {
      throw new WireException("the list of limits ends with unset limits");
    }
    return limits;
  }

  public static void sessionEnd(WireWriter out, SessionEnd reason) {
    out.u8(indexOf(SESSION_ENDS, reason));
  }

  public static SessionEnd sessionEnd(WireReader in) {
    return SESSION_ENDS[in.number("reason", SESSION_ENDS.length - 1)];
  }

  static String field(WireReader in) {
    return in.text("field", FIELD_BYTES_MAX);
  }

  private static int indexOf(Object[] values, Object wanted) {
    for (int at = 0; at < values.length; at++) {
      if (values[at] == wanted) {
        return at;
      }
    }
    throw new IllegalArgumentException("no number for " + wanted);
  }
}
