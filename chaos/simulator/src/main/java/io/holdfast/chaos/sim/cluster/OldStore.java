package io.holdfast.chaos.sim.cluster;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.LockName;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.spi.LogStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The log of a cluster that was stopped below the minimum feature level. It has no identities, and
 * one session holds one lock.
 */
public record OldStore(int level) {
  /** The term of its entries. No leader of a new cluster has it. */
  public static final long TERM = 1;

  /** The feature levels of the releases below the minimum. */
  private static final List<Integer> LEVELS = List.of(0, 3, 5, 6, 7, 8, 9);

  private static final String NAME = "old-store";
  private static final RequestId ACQUIRE_ID = RequestId.of(NAME);
  private static final long TTL_MILLIS = 5_000;

  /** The index of the entry that opens it, after the first term's no-op. */
  private static final long SESSION = 2;

  /** Empty in half of the draws. */
  static Optional<OldStore> draw(RandomGenerator random) {
    return SeededRandom.chance(random, 0.5)
        ? Optional.of(new OldStore(LEVELS.get(random.nextInt(LEVELS.size()))))
        : Optional.empty();
  }

  /** The request that got the hold, of a client without credentials. */
  public Request acquire() {
    return new Request.Acquire(SESSION, 0, ACQUIRE_ID, NAME, NAME, AcquireMode.exclusive(), 0);
  }

  LogStorage.Batch batch() {
    List<Entry> log = new ArrayList<>(List.of(Entry.noOp(new EntryId(TERM, 1))));
    append(log, new Command.OpenSession(NAME, TTL_MILLIS, NAME, "", ""));
    if (level > 0) {
      append(log, new Command.Activate(level));
    }
    append(
        log,
        new Command.Acquire(
            new io.holdfast.locks.command.Request(SESSION, ACQUIRE_ID, 0),
            LockName.of(NAME),
            NAME,
            AcquireMode.exclusive(),
            Command.NO_WAIT,
            0,
            null,
            false,
            List.of(),
            null));
    return new LogStorage.Batch(1, new HardState(TERM, null, 0), null, 0, log);
  }

  private static void append(List<Entry> log, Command command) {
    log.add(Entry.command(new EntryId(TERM, log.size() + 1), CommandCodec.encode(command, 0)));
  }
}
