package io.holdfast.locks;

import io.holdfast.locks.command.Command;
import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;

/**
 * How long timed holds and bounded waits have run at least, according to the {@link
 * Command.RecordTime} entries of the log. It reads no clock: it adds up what leaders measured.
 *
 * <p>All timers that start between two records share one {@link Start}, so a record costs the same
 * for any number of timers. Their time counts from when the later of the two was applied, which the
 * record after it reports.
 */
final class RecordedTime {
  /** The number of records that a timer must have seen before any time counts for it. */
  private static final int COUNTS_AFTER = 2;

  /** Shared by the timers that started between two records. */
  static final class Start {
    private final long records;
    private long totalMillis;

    private Start(long records) {
      this.records = records;
    }
  }

  /** The recorded time as of one entry; an open snapshot view keeps its own. */
  record Reading(long records, long totalMillis) {
    long millisSince(Start start) {
      return records - start.records < COUNTS_AFTER ? 0 : totalMillis - start.totalMillis;
    }

    void write(WireWriter out, Start start) {
      out.number(Math.min(records - start.records, COUNTS_AFTER) + millisSince(start));
    }
  }

  private Reading reading = new Reading(COUNTS_AFTER, 0);
  private Start previous = new Start(COUNTS_AFTER - 1);
  private Start current = new Start(COUNTS_AFTER);

  /** The index of the latest record; 0 before the first. */
  long recordedAt;

  Reading reading() {
    return reading;
  }

  /** For a timer that starts in the current entry. */
  Start start() {
    return current;
  }

  /** Ignores a record that was not measured from the latest one: its time would count twice. */
  void record(Command.RecordTime record, long index) {
    if (record.previous() != recordedAt) {
      return;
    }
    previous.totalMillis = reading.totalMillis() + record.commitMillis();
    reading = new Reading(reading.records() + 1, previous.totalMillis + record.millis());
    previous = current;
    current = new Start(reading.records());
    recordedAt = index;
  }

  /** Reads what {@link Reading#write} wrote, while a snapshot is restored. */
  Start read(WireReader in) {
    long written = in.number("recordedMillis");
    if (written < COUNTS_AFTER) {
      return written == 0 ? current : previous;
    }
    Start start = new Start(0);
    start.totalMillis = COUNTS_AFTER - written;
    return start;
  }
}
