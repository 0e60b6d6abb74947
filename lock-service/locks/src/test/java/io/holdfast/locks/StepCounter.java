package io.holdfast.locks;

import io.holdfast.fixtures.Steps;
import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.command.Command;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.spi.StateMachine;
import java.util.List;

/** A state machine that counts its {@link Steps}. */
final class StepCounter {
  /** Loaded once, so that the virtual machine compiles it once. */
  private static final Class<?> COUNTED =
      Steps.counted(LockStateMachine.class, "io.holdfast.locks.");

  private final StateMachine<?> machine;
  private long index;

  StepCounter() {
    try {
      machine = (StateMachine<?>) COUNTED.getConstructor().newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Applies the command at the next index and says how many steps that took. */
  long apply(Command command) {
    byte[] bytes = CommandCodec.encode(command);
    Steps.count = 0;
    machine.apply(new EntryId(1, ++index), bytes);
    return Steps.count;
  }

  /** Lists locks and says how many steps that took. */
  long list(int max) {
    Steps.count = 0;
    try {
      Object locks = machine.getClass().getMethod("locks").invoke(machine);
      locks
          .getClass()
          .getMethod("list", String.class, String.class, int.class)
          .invoke(locks, "", "", max);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
    return Steps.count;
  }

  StateMachine<?> machine() {
    return machine;
  }

  long index() {
    return index;
  }

  /** How many things happened since the last call. */
  int events() {
    try {
      return ((List<?>) machine.getClass().getMethod("drainEvents").invoke(machine)).size();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
