package io.holdfast.locks.codec;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Feature;
import io.holdfast.api.FencingToken;
import io.holdfast.api.Limits;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.Command.AcquireAll;
import io.holdfast.locks.command.Command.CancelReason;
import io.holdfast.locks.command.Command.ExpireSessions;
import io.holdfast.locks.command.Command.Item;
import io.holdfast.locks.command.Command.Setting;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.LockValue;
import io.holdfast.locks.command.Request;
import io.holdfast.raft.wire.WireException;
import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * Commands as bytes: a version, a number for the command, its fields in order. Canonical: every
 * command has one encoding, and no other bytes are accepted.
 *
 * <p>The version is 1 for what the first release understands, and one more for each {@link
 * Command.Activate feature level}. A new field is written only where it is used, so that everything
 * else stays readable for older peers.
 *
 * <p>From {@link Feature#PERIODS} on, the leader puts its wall clock in front of a command. It
 * dates the runs of jobs for people, and decides nothing.
 */
public final class CommandCodec {
  /** The highest feature level that this version of the code understands. */
  public static final int LEVEL_MAX = Limits.FEATURE_LEVEL;

  /** Bytes of an encoded command at most. */
  public static final int BYTES_MAX = 256 * 1024;

  private static final Command.Kind[] KINDS = Command.Kind.values();

  /** In the place of a command's number, which is never 0. */
  private static final int DATED = 0;

  private CommandCodec() {}

  /** The feature level that must be in force before the command may stand in the log. */
  public static int levelOf(Command command) {
    if ((command instanceof Command.Release release && (release.workEnded() || release.maxHold()))
        || (command instanceof Command.ForceRelease force
            && (force.delayed() || force.token() != null))
        || (command instanceof Command.CloseSession close
            && close.closing() != Command.Closing.OWN)) {
      return Feature.REVOCATION_DELAY.level();
    }
    if (command instanceof Command.Acquire confirming
        && confirming.period() != null
        && confirming.period().termsOrNone().confirmsEveryStart()) {
      return Feature.EVERY_START_CONFIRMED.level();
    }
    if ((command instanceof Command.Acquire job
            && job.period() != null
            && job.period().terms() != null)
        || (command instanceof Command.Release exited && exited.exitCode() != null)
        || command instanceof Command.Start
        || command instanceof Command.RepairJob
        || command instanceof Command.RetireJobs) {
      return Feature.JOB_HISTORY.level();
    }
    if ((command instanceof Command.Acquire asking && asking.period() != null)
        || (command instanceof Command.Release reporting && reporting.outcome() != null)
        || command instanceof Command.ResetJob) {
      return Feature.PERIODS.level();
    }
    if (command instanceof Command.OpenSession open && !open.address().isEmpty()) {
      return Feature.ADDRESSES.level();
    }
    if (command instanceof Command.RecordTime
        || (command instanceof Command.EndHolds end && end.sparesKept())) {
      return Feature.RECORDED_TIMERS.level();
    }
    if (command instanceof Command.Overtake) {
      return Feature.OVERTAKING.level();
    }
    if (command instanceof Command.Resize) {
      return Feature.RESIZING.level();
    }
    if ((command instanceof Command.Acquire one && (one.cached() || !one.using().isEmpty()))
        || (command instanceof AcquireAll all && !all.using().isEmpty())) {
      return Feature.CACHING.level();
    }
    boolean isNew =
        switch (command.kind()) {
          case ACQUIRE -> {
            Command.Acquire acquire = (Command.Acquire) command;
            yield acquire.holdMillis() != 0 || acquire.actor() != null;
          }
          case ACQUIRE_ALL -> {
            AcquireAll acquire = (AcquireAll) command;
            yield acquire.holdMillis() != 0 || acquire.actor() != null;
          }
          case RELEASE -> ((Command.Release) command).keepMillis() != 0;
          case CONFIGURE ->
              ((Command.Configure) command)
                  .settings().stream()
                      .anyMatch(setting -> setting.limit().number() >= Limit.FORMER_COUNT);
          case END_HOLDS,
              ACTIVATE,
              RECORD_TIME,
              RESIZE,
              OVERTAKE,
              RESET_JOB,
              START,
              REPAIR_JOB,
              RETIRE_JOBS ->
              true;
          case OPEN_SESSION,
              CLOSE_SESSION,
              EXPIRE_SESSIONS,
              CANCEL_WAIT,
              PUBLISH,
              FORCE_RELEASE,
              FORGET,
              RAISE_TOKEN_FLOOR ->
              false;
        };
    return isNew ? Feature.SEPARATE_HOLDS.level() : 0;
  }

  public static byte[] encode(Command command) {
    return encode(command, 0);
  }

  /**
   * @param wallMillis the leader's wall clock; 0 writes none
   */
  public static byte[] encode(Command command, long wallMillis) {
    int level = levelOf(command);
    WireWriter out = new WireWriter(104);
    if (wallMillis > 0) {
      out.u8(1 + Feature.PERIODS.level()).u8(DATED).number(wallMillis);
    }
    out.u8(1 + level).oneOf(command.kind());
    switch (command.kind()) {
      case OPEN_SESSION -> openSession(out, (Command.OpenSession) command);
      case CLOSE_SESSION -> {
        Command.CloseSession close = (Command.CloseSession) command;
        out.number(close.session());
        if (Feature.REVOCATION_DELAY.isIn(level)) {
          out.flag(close.closing() == Command.Closing.NOW);
        }
      }
      case EXPIRE_SESSIONS -> {
        ExpireSessions expire = (ExpireSessions) command;
        out.number(expire.term()).number(expire.sessions().size());
        expire.sessions().forEach(out::number);
      }
      case ACQUIRE -> {
        Command.Acquire acquire = (Command.Acquire) command;
        acquire(out, acquire);
        if (Feature.SEPARATE_HOLDS.isIn(level)) {
          Fields.actor(out.number(acquire.holdMillis()), acquire.actor());
        }
        if (Feature.CACHING.isIn(level)) {
          Fields.using(out.flag(acquire.cached()), acquire.using());
        }
        if (Feature.PERIODS.isIn(level)) {
          PeriodCodec.claim(out, acquire.period());
        }
      }
      case ACQUIRE_ALL -> {
        AcquireAll acquire = (AcquireAll) command;
        acquireAll(out, acquire);
        if (Feature.SEPARATE_HOLDS.isIn(level)) {
          Fields.actor(out.number(acquire.holdMillis()), acquire.actor());
        }
        if (Feature.CACHING.isIn(level)) {
          Fields.using(out, acquire.using());
        }
      }
      case RELEASE -> release(out, (Command.Release) command, level);
      case CANCEL_WAIT -> cancelWait(out, (Command.CancelWait) command);
      case OVERTAKE -> {
        Command.Overtake overtake = (Command.Overtake) command;
        Fields.requestId(out.number(overtake.session()), overtake.waiting());
      }
      case PUBLISH -> {
        Command.Publish publish = (Command.Publish) command;
        hold(out, publish.request(), publish.lock(), publish.owner(), publish.token());
        out.bytes(publish.value().toByteArray());
      }
      case FORCE_RELEASE -> {
        Command.ForceRelease force = (Command.ForceRelease) command;
        out.text(force.nonce()).text(force.lock().value());
        if (Feature.REVOCATION_DELAY.isIn(level)) {
          out.number(force.token() == null ? 0 : force.token().value()).flag(force.delayed());
        }
      }
      case RESIZE -> {
        Command.Resize resize = (Command.Resize) command;
        out.text(resize.nonce()).text(resize.lock().value()).number(resize.limit());
      }
      case RESET_JOB -> {
        Command.ResetJob reset = (Command.ResetJob) command;
        out.text(reset.nonce()).text(reset.lock().value());
      }
      case START -> {
        Command.Start start = (Command.Start) command;
        ResultCodec.lockAndToken(out.number(start.session()), start.lock(), start.token());
      }
      case REPAIR_JOB -> {
        Command.RepairJob repair = (Command.RepairJob) command;
        out.text(repair.nonce()).text(repair.lock().value()).number(repair.periodMillis());
        PeriodCodec.claim(out, repair.through());
      }
      case RETIRE_JOBS -> {
        Command.RetireJobs retire = (Command.RetireJobs) command;
        out.text(retire.nonce()).text(retire.prefix()).text(retire.after());
      }
      case FORGET -> out.text(((Command.Forget) command).lock().value());
      case CONFIGURE -> configure(out, (Command.Configure) command);
      case RAISE_TOKEN_FLOOR -> out.number(((Command.RaiseTokenFloor) command).by());
      case END_HOLDS -> {
        Command.EndHolds end = (Command.EndHolds) command;
        out.number(end.term()).number(end.holds().size());
        end.holds().forEach(hold -> ResultCodec.lockAndToken(out, hold.lock(), hold.token()));
      }
      case ACTIVATE -> out.number(((Command.Activate) command).level());
      case RECORD_TIME -> {
        Command.RecordTime record = (Command.RecordTime) command;
        out.number(record.previous()).number(record.commitMillis()).number(record.millis());
      }
    }
    return out.toByteArray();
  }

  private static void openSession(WireWriter out, Command.OpenSession open) {
    out.text(open.nonce()).number(open.ttlMillis()).text(open.metadata()).text(open.principal());
    if (!open.address().isEmpty()) {
      out.text(open.address());
    }
  }

  private static void acquire(WireWriter out, Command.Acquire acquire) {
    Fields.request(out, acquire.request()).text(acquire.lock().value()).text(acquire.owner());
    Fields.mode(out, acquire.mode());
    Fields.waitMillis(out, acquire.waitMillis());
  }

  private static void acquireAll(WireWriter out, AcquireAll acquire) {
    Fields.request(out, acquire.request()).text(acquire.owner());
    Fields.items(out, acquire.items());
    Fields.waitMillis(out, acquire.waitMillis());
  }

  private static void release(WireWriter out, Command.Release release, int level) {
    hold(out, release.request(), release.lock(), release.owner(), release.token());
    if (Feature.SEPARATE_HOLDS.isIn(level)) {
      out.number(release.keepMillis());
    }
    if (Feature.REVOCATION_DELAY.isIn(level)) {
      out.flag(release.outcome() != null);
    }
    if (release.outcome() != null) {
      PeriodCodec.outcome(out, release.outcome());
    }
    if (Feature.JOB_HISTORY.isIn(level)) {
      PeriodCodec.exitCode(out, release.exitCode());
    }
    if (Feature.REVOCATION_DELAY.isIn(level)) {
      out.flag(release.workEnded()).flag(release.maxHold());
    }
  }

  private static void hold(
      WireWriter out, Request request, LockName lock, String owner, FencingToken token) {
    Fields.request(out, request).text(lock.value()).text(owner).number(token.value());
  }

  private static void cancelWait(WireWriter out, Command.CancelWait cancel) {
    Fields.requestId(out.number(cancel.session()), cancel.waiting());
    out.flag(cancel.reason() == CancelReason.TIMEOUT);
  }

  private static void configure(WireWriter out, Command.Configure configure) {
    out.number(configure.settings().size());
    for (Setting setting : configure.settings()) {
      out.u8(setting.limit().number()).number(setting.value());
    }
  }

  /**
   * @throws UnknownVersionException if a newer version wrote it
   * @throws IllegalArgumentException if the bytes are not the encoding of a command; no other
   *     exception is possible
   */
  public static Command decode(byte[] bytes) {
    if (bytes.length > BYTES_MAX) {
      throw new WireException(
          "the command has " + bytes.length + " bytes; at most " + BYTES_MAX + " are allowed");
    }
    WireReader in = new WireReader(bytes);
    wallMillis(bytes, in);
    int version = in.u8("version");
    if (version > 1 + LEVEL_MAX) {
      throw new UnknownVersionException("a command in the log", version - 1);
    }
    if (version == 0) {
      throw new WireException("command version 0 does not exist");
    }
    Command command = decodeBody(in.oneOf("command", KINDS), version - 1, in);
    in.end("command");
    if (levelOf(command) != version - 1) {
      throw new WireException("the command is not of version " + version);
    }
    return command;
  }

  /** The leader's wall clock in front of a command that {@link #decode} accepts; 0 without one. */
  public static long wallMillis(byte[] bytes) {
    return wallMillis(bytes, new WireReader(bytes));
  }

  private static long wallMillis(byte[] bytes, WireReader in) {
    if (bytes.length < 2 || bytes[0] != 1 + Feature.PERIODS.level() || bytes[1] != DATED) {
      return 0;
    }
    in.int16("dated");
    long millis = in.number("wallMillis");
    if (millis == 0) {
      throw new WireException("a command is dated 0");
    }
    return millis;
  }

  private static Command decodeBody(Command.Kind kind, int level, WireReader in) {
    return switch (kind) {
      case OPEN_SESSION ->
          new Command.OpenSession(
              in.text("nonce", Command.NONCE_BYTES_MAX),
              in.number("ttlMillis"),
              in.text("metadata", (int) Limit.METADATA_BYTES.max()),
              in.text("principal", Command.PRINCIPAL_BYTES_MAX),
              !Feature.ADDRESSES.isIn(level) ? "" : in.text("address", Command.ADDRESS_BYTES_MAX));
      case CLOSE_SESSION -> closeSession(level, in);
      case EXPIRE_SESSIONS -> expireSessions(in);
      case ACQUIRE -> {
        Request request = Fields.request(in);
        LockName lock = Fields.lock(in);
        String owner = Fields.owner(in);
        AcquireMode mode = Fields.mode(in);
        long waitMillis = Fields.waitMillis(in);
        yield !Feature.SEPARATE_HOLDS.isIn(level)
            ? new Command.Acquire(request, lock, owner, mode, waitMillis)
            : new Command.Acquire(
                request,
                lock,
                owner,
                mode,
                waitMillis,
                in.number("holdMillis"),
                Fields.actor(in),
                Feature.CACHING.isIn(level) && in.flag("cached"),
                using(level, in),
                Feature.PERIODS.isIn(level) ? PeriodCodec.claim(in) : null);
      }
      case ACQUIRE_ALL -> acquireAll(level, in);
      case RELEASE -> release(level, in);
      case CANCEL_WAIT ->
          new Command.CancelWait(
              in.number("session"),
              Fields.requestId(in),
              in.flag("reason") ? CancelReason.TIMEOUT : CancelReason.CANCELLED);
      case PUBLISH ->
          new Command.Publish(
              Fields.request(in),
              Fields.lock(in),
              Fields.owner(in),
              Fields.token(in),
              LockValue.of(in.bytes("value", (int) Limit.VALUE_BYTES.max())));
      case FORCE_RELEASE -> forceRelease(level, in);
      case RESIZE ->
          new Command.Resize(
              in.text("nonce", Command.NONCE_BYTES_MAX),
              Fields.lock(in),
              in.number("limit", Integer.MAX_VALUE));
      case OVERTAKE -> new Command.Overtake(in.number("session"), Fields.requestId(in));
      case RESET_JOB ->
          new Command.ResetJob(in.text("nonce", Command.NONCE_BYTES_MAX), Fields.lock(in));
      case START -> new Command.Start(in.number("session"), Fields.lock(in), Fields.token(in));
      case REPAIR_JOB ->
          new Command.RepairJob(
              in.text("nonce", Command.NONCE_BYTES_MAX),
              Fields.lock(in),
              in.number("period"),
              PeriodCodec.claim(in));
      case RETIRE_JOBS ->
          new Command.RetireJobs(
              in.text("nonce", Command.NONCE_BYTES_MAX),
              in.text("prefix", Limits.LOCK_NAME_BYTES_MAX),
              in.text("after", Limits.LOCK_NAME_BYTES_MAX));
      case FORGET -> new Command.Forget(Fields.lock(in));
      case CONFIGURE -> configure(in);
      case RAISE_TOKEN_FLOOR -> new Command.RaiseTokenFloor(in.number("by"));
      case END_HOLDS -> endHolds(level, in);
      case RECORD_TIME ->
          new Command.RecordTime(
              in.number("previous"), in.number("commitMillis"), in.number("millis"));
      case ACTIVATE -> new Command.Activate(in.number("level", Integer.MAX_VALUE));
    };
  }

  private static Command release(int level, WireReader in) {
    boolean saysWhy = Feature.REVOCATION_DELAY.isIn(level);
    return new Command.Release(
        Fields.request(in),
        Fields.lock(in),
        Fields.owner(in),
        Fields.token(in),
        !Feature.SEPARATE_HOLDS.isIn(level) ? 0 : in.number("keepMillis"),
        (saysWhy ? in.flag("outcome") : Feature.PERIODS.isIn(level))
            ? PeriodCodec.outcome(in)
            : null,
        Feature.JOB_HISTORY.isIn(level) ? PeriodCodec.exitCode(in) : null,
        saysWhy && in.flag("workEnded"),
        saysWhy && in.flag("maxHold"));
  }

  private static Command closeSession(int level, WireReader in) {
    long session = in.number("session");
    return Feature.REVOCATION_DELAY.isIn(level)
        ? new Command.CloseSession(
            session, in.flag("now") ? Command.Closing.NOW : Command.Closing.DELAYED)
        : new Command.CloseSession(session);
  }

  private static Command forceRelease(int level, WireReader in) {
    String nonce = in.text("nonce", Command.NONCE_BYTES_MAX);
    LockName lock = Fields.lock(in);
    if (!Feature.REVOCATION_DELAY.isIn(level)) {
      return new Command.ForceRelease(nonce, lock);
    }
    long token = in.number("token");
    return new Command.ForceRelease(
        nonce, lock, token == 0 ? null : new FencingToken(token), in.flag("delayed"));
  }

  private static Command expireSessions(WireReader in) {
    long term = in.number("term");
    int count = in.number("sessions", ExpireSessions.SESSIONS_MAX);
    List<Long> sessions = new ArrayList<>(Math.min(count, in.remaining()));
    for (int at = 0; at < count; at++) {
      sessions.add(in.number("session"));
    }
    return new ExpireSessions(term, sessions);
  }

  private static Command endHolds(int level, WireReader in) {
    long term = in.number("term");
    int count = in.number("holds", Command.EndHolds.HOLDS_MAX);
    List<HoldRef> holds = new ArrayList<>(Math.min(count, in.remaining()));
    for (int at = 0; at < count; at++) {
      holds.add(new HoldRef(Fields.lock(in), Fields.token(in)));
    }
    return new Command.EndHolds(term, holds, level == Feature.RECORDED_TIMERS.level());
  }

  private static Command acquireAll(int level, WireReader in) {
    Request request = Fields.request(in);
    String owner = Fields.owner(in);
    List<Item> items = Fields.items(in);
    long waitMillis = Fields.waitMillis(in);
    return !Feature.SEPARATE_HOLDS.isIn(level)
        ? new AcquireAll(request, owner, items, waitMillis)
        : new AcquireAll(
            request,
            owner,
            items,
            waitMillis,
            in.number("holdMillis"),
            Fields.actor(in),
            using(level, in));
  }

  private static List<HoldRef> using(int level, WireReader in) {
    return !Feature.CACHING.isIn(level) ? List.of() : Fields.using(in);
  }

  private static Command configure(WireReader in) {
    int count = in.number("settings", Limit.count());
    List<Setting> settings = new ArrayList<>(count);
    for (int at = 0; at < count; at++) {
      settings.add(new Setting(Limit.ofNumber(in.u8("limit")), in.number("value")));
    }
    return new Command.Configure(settings);
  }
}
