package io.holdfast.server.history;

import io.holdfast.api.Limits;
import io.holdfast.api.LockMode;
import io.holdfast.locks.command.ShortText;
import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;
import io.holdfast.service.history.HoldRow;
import io.holdfast.service.history.HoldRow.Cause;
import io.holdfast.service.history.HoldRow.End;
import io.holdfast.service.history.HoldRow.Position;
import io.holdfast.service.history.HoldRow.Start;
import io.holdfast.service.history.Missing;
import java.util.List;
import java.util.Objects;

/**
 * A record of the history file: a byte for its kind, and then its fields. A change of this format
 * needs a new version in {@link RecordFile#NAME}.
 */
sealed interface HistoryRecord {
  /** A constant is stored as its place in its list. */
  List<LockMode> MODES = List.of(LockMode.EXCLUSIVE, LockMode.SHARED, LockMode.SEMAPHORE);

  List<Cause> CAUSES =
      List.of(
          Cause.RELEASED,
          Cause.SESSION_EXPIRED,
          Cause.SESSION_CLOSED,
          Cause.MAX_HOLD,
          Cause.FORCED);

  void write(WireWriter out);

  /** A record about one hold. */
  sealed interface OfLock extends HistoryRecord {
    String lock();

    /** The log entry that it reports. */
    long index();

    /** The heap that it occupies, generously. */
    int heapBytes();
  }

  /** The start of a hold that has lasted a second. */
  record Granted(String lock, long token, Start start) implements OfLock {
    @Override
    public long index() {
      return start.index();
    }

    @Override
    public int heapBytes() {
      return 128 + 2 * lock.length();
    }

    @Override
    public void write(WireWriter out) {
      out.u8(1).text(lock).number(token);
      writeStart(out, start);
    }
  }

  /** A hold that has ended. */
  record Ended(String lock, HoldRow hold) implements OfLock {
    End end() {
      return Objects.requireNonNull(hold.end());
    }

    @Override
    public long index() {
      return end().position().index();
    }

    @Override
    public int heapBytes() {
      return 400 + 2 * (lock.length() + hold.owner().length() + hold.client().length());
    }

    @Override
    public void write(WireWriter out) {
      out.u8(2).text(lock).number(hold.token()).number(hold.session());
      out.text(hold.owner()).text(hold.client());
      out.u8(MODES.indexOf(hold.mode())).flag(hold.cached()).flag(hold.kept());
      writeStart(out, hold.start());
      out.number(index()).number(end().position().ordinal()).number(end().millis());
      out.u8(CAUSES.indexOf(end().cause()));
    }
  }

  /**
   * The records before this one account for the log up to an index.
   *
   * @param millis the time of the last event up to there, or 0
   * @param founding the identity of the cluster; 0 while it has none
   */
  record Progress(long index, long millis, long founding) implements HistoryRecord {
    @Override
    public void write(WireWriter out) {
      out.u8(3).number(index).number(millis).int64(founding);
    }
  }

  /** Holds of any lock that ended in this time were damaged, or else never recorded. */
  record Gap(boolean damaged, long fromMillis, long untilMillis) implements HistoryRecord {
    Missing missing() {
      Missing.Reason reason = damaged ? Missing.Reason.DAMAGED : Missing.Reason.NOT_RECORDED;
      return new Missing(reason, fromMillis, untilMillis);
    }

    @Override
    public void write(WireWriter out) {
      out.u8(4).flag(damaged).number(fromMillis).number(untilMillis);
    }
  }

  /** Holds of one of the {@link Shares} that ended by this time were evicted. */
  record Evicted(int share, long untilMillis) implements HistoryRecord {
    @Override
    public void write(WireWriter out) {
      out.u8(5).number(share).number(untilMillis);
    }
  }

  /**
   * @throws io.holdfast.raft.wire.WireException if the bytes are no record
   */
  static HistoryRecord read(WireReader in) {
    return switch (in.u8("kind")) {
      case 1 -> new Granted(readLock(in), in.number("token"), readStart(in));
      case 2 -> new Ended(readLock(in), readHold(in));
      case 3 -> new Progress(in.number("index"), in.number("millis"), in.int64("founding"));
      case 4 -> new Gap(in.flag("damaged"), in.number("from"), in.number("until"));
      case 5 -> new Evicted(in.number("share", Shares.COUNT - 1), in.number("until"));
      default -> throw in.malformed("kind", "is unknown");
    };
  }

  private static String readLock(WireReader in) {
    return in.text("lock", Limits.LOCK_NAME_BYTES_MAX);
  }

  private static HoldRow readHold(WireReader in) {
    return new HoldRow(
        in.number("token"),
        in.number("session"),
        in.text("owner", Limits.OWNER_BYTES_MAX),
        in.text("client", ShortText.BYTES_MAX),
        MODES.get(in.number("mode", MODES.size() - 1)),
        in.flag("cached"),
        in.flag("kept"),
        readStart(in),
        new End(
            new Position(in.number("endedIndex"), in.number("ordinal", Integer.MAX_VALUE)),
            in.number("endedAt"),
            CAUSES.get(in.number("cause", CAUSES.size() - 1))));
  }

  private static void writeStart(WireWriter out, Start start) {
    out.number(start.index()).number(start.millis()).number(start.waitedMillis() + 1);
  }

  private static Start readStart(WireReader in) {
    return new Start(in.number("grantedIndex"), in.number("grantedAt"), in.number("waited") - 1);
  }
}
