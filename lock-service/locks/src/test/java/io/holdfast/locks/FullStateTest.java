package io.holdfast.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Feature;
import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.spi.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Two replicas apply the same commands to a full state, before and after the upgrade to {@link
 * Feature#RESPONSE_EVICTION}. One is replaced again and again by its own snapshot, which is read
 * while commands go on.
 */
class FullStateTest {
  private static final int COMMANDS = 6_000;
  private static final MachineSizes SMALL = new MachineSizes(96 << 10, 16);

  private final List<byte[]> log = new ArrayList<>();
  private final LockStateMachine steady = new LockStateMachine(SMALL);
  private LockStateMachine restored = new LockStateMachine(SMALL);
  private @Nullable Transfer transfer;
  private int restores;
  private int retries;

  @ParameterizedTest
  @CsvSource({"1, 4", "2, 12", "3, 40", "4, 100"})
  void aRestoredReplicaAgreesWithASteadyOneAndNoRetryRunsAgain(long seed, int sessions) {
    Random random = new Random(seed);
    CrowdCommands commands = new CrowdCommands(random, steady, sessions);
    for (int level : List.of(Feature.RESPONSE_EVICTION.level() - 1, CommandCodec.LEVEL_MAX)) {
      apply(new Command.Activate(level));
      int full = 0;
      for (int left = COMMANDS / 2; left > 0; left--) {
        if (apply(commands.next()) instanceof CommandResult.SessionOpened opened) {
          commands.opened(opened.session());
        }
        if (random.nextInt(6) == 0) {
          commands.anyRetry().forEach(this::retry);
        }
        advanceTransfer(random);
        full += steady.capacity().counts().bytes() > SMALL.stateBytesMax() - 2_000 ? 1 : 0;
      }
      assertThat(full)
          .as("commands on a full state at level %d", level)
          .isGreaterThan(COMMANDS / 8);
    }
    assertThat(restores).isGreaterThan(20);
    assertThat(retries).isGreaterThan(COMMANDS / 12);
  }

  private CommandResult apply(Command command) {
    long wallMillis = steady.level() == 0 ? 0 : 1_800_000_000_000L + log.size();
    byte[] bytes = CommandCodec.encode(command, wallMillis);
    log.add(bytes);
    EntryId id = new EntryId(1, log.size());
    CommandResult result = steady.apply(id, bytes);
    assertThat(
            List.of(
                restored.apply(id, bytes), restored.drainEvents(), restored.capacity().counts()))
        .as("entry %s: %s", id, command)
        .isEqualTo(List.of(result, steady.drainEvents(), steady.capacity().counts()));
    return result;
  }

  private void retry(CrowdCommands.Sent earlier) {
    long session = earlier.request().session();
    int waits = steady.sessions().waits(session).size();
    assertThat(apply(earlier.command()))
        .as("the retry of %s", earlier)
        .isInstanceOfAny(
            CommandResult.Repeated.class,
            CommandResult.RequestTooOld.class,
            CommandResult.Queued.class,
            CommandResult.SessionExpired.class);
    assertThat(steady.sessions().waits(session))
        .as("the waits after the retry of %s", earlier)
        .hasSize(waits);
    retries++;
  }

  private void advanceTransfer(Random random) {
    if (transfer == null) {
      transfer = random.nextInt(100) == 0 ? new Transfer() : null;
    } else if (!transfer.readChunk()) {
      restored = transfer.install();
      transfer = null;
      restores++;
    }
  }

  private final class Transfer {
    private final int index = log.size();
    private final byte[] expected = Snapshots.bytes(steady);
    private final StateMachine.SnapshotView view = restored.beginSnapshot();
    private final List<byte[]> chunks = new ArrayList<>();

    /** False after the last chunk. */
    boolean readChunk() {
      byte[] chunk = view.nextChunk(1_024);
      return chunk != null && chunks.add(chunk);
    }

    /** A new replica, which has applied the entries after the snapshot too. */
    LockStateMachine install() {
      view.close();
      assertThat(Snapshots.join(chunks)).as("the snapshot at entry %d", index).isEqualTo(expected);
      LockStateMachine replica = new LockStateMachine(SMALL);
      StateMachine.Restore restore = replica.beginRestore();
      chunks.forEach(restore::accept);
      boolean prepared = false;
      while (!prepared) {
        prepared = restore.prepare();
      }
      restore.finish();
      for (int at = index; at < log.size(); at++) {
        replica.apply(new EntryId(1, at + 1), log.get(at));
      }
      replica.drainEvents();
      replica.checkInvariants();
      steady.checkInvariants();
      return replica;
    }
  }
}
