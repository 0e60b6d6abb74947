package io.holdfast.chaos.sim.checks;

import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.MachineSizes;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.sim.SimWorld;
import io.holdfast.raft.spi.StateMachine;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Puts every command next to a snapshot, which peers do too rarely to notice what a snapshot omits.
 *
 * <p>At the start of each period a copy of the state machine is restored from a snapshot. The copy
 * must have the totals of the original, give the same results, and end the period in the same
 * state. A snapshot of the copy stays open meanwhile, and must still yield the state of the start.
 */
final class SnapshotCheck {
  private static final int CHUNK_BYTES = 1_024;

  private final SimWorld world;
  private @Nullable Period period;
  private long periods;

  private static final class Period {
    private final LockStateMachine copy;
    private final long index;
    private final byte[] snapshot;
    private final StateMachine.SnapshotView open;
    private final ByteArrayOutputStream read = new ByteArrayOutputStream();
    private int commands;

    private Period(long index, byte[] snapshot, MachineSizes sizes) {
      this.copy = new LockStateMachine(sizes);
      this.index = index;
      this.snapshot = snapshot;
      StateMachine.Restore restore = copy.beginRestore();
      restore.accept(snapshot);
      restore.finish();
      open = copy.beginSnapshot();
    }
  }

  SnapshotCheck(SimWorld world) {
    this.world = world;
  }

  /**
   * Call it once for each command of the log, in order.
   *
   * @param original has just applied the command
   * @param periodCommands the length of a period
   */
  void applied(
      LockStateMachine original,
      EntryId id,
      byte[] command,
      CommandResult result,
      long periodCommands) {
    Period current = period;
    if (current != null) {
      replay(current, id, command, result);
      if (++current.commands < periodCommands) {
        return;
      }
    }
    byte[] snapshot = snapshotOf(original);
    if (current != null) {
      end(current, id, snapshot);
    }
    Period next = new Period(id.index(), snapshot, original.capacity().sizes());
    period = next;
    periods++;
    if (!next.copy.capacity().counts().equals(original.capacity().counts())) {
      violate(
          next,
          "restores "
              + next.copy.capacity().counts()
              + " instead of "
              + original.capacity().counts());
    }
  }

  private void replay(Period current, EntryId id, byte[] command, CommandResult result) {
    CommandResult again = current.copy.apply(id, command);
    if (!again.equals(result)) {
      violate(current, "leads to " + again + " at entry " + id + " instead of " + result);
    }
    // In every second period the reader of the open snapshot moves on between the commands.
    if (periods % 2 == 0) {
      readChunk(current.open, current.read);
    }
  }

  private void end(Period current, EntryId id, byte[] expected) {
    if (!Arrays.equals(readRest(current.open, current.read), current.snapshot)) {
      violate(current, "is changed by the entries up to " + id + " while it is open");
    } else if (!Arrays.equals(snapshotOf(current.copy), expected)) {
      violate(current, "leads to a different state after entry " + id);
    }
  }

  private void violate(Period of, String what) {
    world.violate("snapshot", "the snapshot at entry " + of.index + " " + what);
  }

  private static byte[] snapshotOf(LockStateMachine machine) {
    return readRest(machine.beginSnapshot(), new ByteArrayOutputStream());
  }

  private static byte[] readRest(StateMachine.SnapshotView view, ByteArrayOutputStream read) {
    try (view) {
      boolean more = true;
      while (more) {
        more = readChunk(view, read);
      }
    }
    return read.toByteArray();
  }

  private static boolean readChunk(StateMachine.SnapshotView view, ByteArrayOutputStream read) {
    byte[] chunk = view.nextChunk(CHUNK_BYTES);
    if (chunk != null) {
      read.writeBytes(chunk);
    }
    return chunk != null;
  }
}
