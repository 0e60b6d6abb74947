package io.holdfast.bench.jmh;

import io.holdfast.api.AcquireMode;
import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.Request;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.message.Message;
import java.util.ArrayList;
import java.util.List;

/** Samples of the messages that a pair of acquire and release needs. */
final class Samples {
  static final String LOCK = "orders/eu/42";
  static final String OWNER = "worker-17";

  private static final byte[] ACQUIRE =
      CommandCodec.encode(
          new Command.Acquire(
              Request.of(4_711, 1_234),
              LockName.of(LOCK),
              OWNER,
              AcquireMode.exclusive(),
              Command.WAIT_FOR_EVER));

  private Samples() {}

  /** The users of this array do not change it. */
  static byte[] acquireCommand() {
    return ACQUIRE;
  }

  /** Entries with consecutive indexes. */
  static List<Entry> entries(long firstIndex, int count) {
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      entries.add(Entry.command(new EntryId(3, firstIndex + i), ACQUIRE));
    }
    return entries;
  }

  static Message append(int count) {
    return new Message.AppendEntries(
        3, new EntryId(3, 1_000_000), entries(1_000_001, count), 999_990, 77_000);
  }
}
