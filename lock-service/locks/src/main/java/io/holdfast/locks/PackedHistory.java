package io.holdfast.locks;

import io.holdfast.api.JobTiming;
import io.holdfast.api.PeriodEntry;
import io.holdfast.api.PeriodOutcome;
import io.holdfast.locks.codec.PeriodCodec;
import io.holdfast.locks.codec.ResultCodec;
import io.holdfast.raft.wire.WireException;
import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;

/** A {@link JobHistory} as the heap and snapshots keep it: about eleven bytes for each period. */
final class PackedHistory {
  private static final int BYTES_MAX = 2_048;

  /** The place in this list is the number that is stored. */
  private static final List<PeriodOutcome> OUTCOMES =
      List.of(
          PeriodOutcome.SUCCEEDED,
          PeriodOutcome.FAILED,
          PeriodOutcome.MISSED,
          PeriodOutcome.REPAIRED);

  private final byte[] bytes;
  private final long lastBadEndMillis;

  PackedHistory(JobHistory history) {
    WireWriter out = new WireWriter(256);
    PeriodCodec.timing(out, history.timing());
    out.number(history.entries().size());
    long reached = 0;
    for (PeriodEntry entry : history.entries()) {
      out.number(entry.periodMillis() - reached);
      reached = Math.max(entry.periodMillis(), entry.endMillis());
      out.number(reached - entry.periodMillis()).number(OUTCOMES.indexOf(entry.outcome()));
      PeriodCodec.exitCode(
          out.number(entry.attempts()).number(entry.durationMillis()), entry.exitCode());
    }
    bytes = out.toByteArray();
    PeriodEntry bad = history.newestBadBefore(history.entries().size() - 1);
    lastBadEndMillis = bad == null ? 0 : bad.endMillis();
  }

  /**
   * Drops the oldest periods, and then the schedule's text, until the rest has at most this size.
   */
  PackedHistory within(long bytesMax) {
    JobHistory whole = unpack();
    for (int count = whole.entries().size(); count > 0; count--) {
      PackedHistory shorter = new PackedHistory(whole.recent(count));
      if (shorter.size() <= bytesMax) {
        return shorter;
      }
    }
    return new PackedHistory(
        new JobHistory(whole.timing().withoutTexts(), whole.recent(1).entries()));
  }

  int size() {
    return bytes.length;
  }

  /** When the newest failed or missed entry before the last one ended; 0 if there is none. */
  long lastBadEndMillis() {
    return lastBadEndMillis;
  }

  JobTiming timing() {
    return PeriodCodec.timing(new WireReader(bytes));
  }

  JobHistory unpack() {
    return unpack(bytes);
  }

  private static JobHistory unpack(byte[] bytes) {
    WireReader in = new WireReader(bytes);
    JobTiming timing = PeriodCodec.timing(in);
    int count = in.number("periods", JobHistory.RECENT + 1);
    if (count == 0) {
      throw new WireException("a job's history is empty");
    }
    List<PeriodEntry> entries = new ArrayList<>(count);
    long reached = 0;
    for (int at = 0; at < count; at++) {
      long period = reached + in.number("period");
      reached = period + in.number("length");
      if (period < 1 || reached < period) {
        throw new WireException("a job's history has the period " + period);
      }
      entries.add(
          new PeriodEntry(
              period,
              reached == period ? 0 : reached,
              OUTCOMES.get(in.number("outcome", OUTCOMES.size() - 1)),
              ResultCodec.count(in),
              in.number("duration"),
              PeriodCodec.exitCode(in)));
    }
    in.end("history");
    return new JobHistory(timing, entries);
  }

  void write(WireWriter out) {
    out.bytes(bytes);
  }

  static PackedHistory read(WireReader in) {
    return new PackedHistory(unpack(in.bytes("history", BYTES_MAX)));
  }
}
