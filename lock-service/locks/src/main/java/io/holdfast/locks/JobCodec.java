package io.holdfast.locks;

import io.holdfast.api.JobRecord;
import io.holdfast.locks.codec.PeriodCodec;
import io.holdfast.raft.wire.WireException;
import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;
import org.jspecify.annotations.Nullable;

/** A {@link Job} as bytes, in snapshots. */
final class JobCodec {
  private JobCodec() {}

  static void write(WireWriter out, @Nullable Job job) {
    if (job != null && job.packed() != null) {
      job.packed().write(out.u8(PeriodCodec.EXTENDED));
      out.flag(job.unconfirmed()).number(job.retryDelayMillis());
    }
    PeriodCodec.record(out, job == null ? null : job.record());
    if (job != null) {
      out.number(job.overdueIfSucceeded());
    }
  }

  static @Nullable Job read(WireReader in) {
    PackedHistory history = PeriodCodec.isExtended(in) ? PackedHistory.read(in) : null;
    boolean unconfirmed = history != null && in.flag("unconfirmed");
    long retryDelayMillis = history == null ? 0 : PeriodCodec.retryDelay(in);
    JobRecord record = PeriodCodec.record(in);
    if (history != null
        && (record == null
            || !history.unpack().last().contains(record.lastAttempt().periodMillis()))) {
      throw new WireException("a job's history does not end with its last attempt");
    }
    return record == null
        ? null
        : new Job(record, in.number("overdueIfSucceeded"), history, unconfirmed, retryDelayMillis);
  }
}
