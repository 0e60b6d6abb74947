package io.holdfast.locks;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.FencingToken;
import io.holdfast.api.Holder;
import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.Request;
import io.holdfast.raft.EntryId;
import java.util.List;

/** A machine with a log position, and commands in few words. Invariants hold after each. */
public final class Machine {
  public final LockStateMachine machine;
  long term = 1;
  long index;
  private long sequence;
  private int checkEvery = 1;

  public Machine() {
    this(new LockStateMachine());
  }

  public Machine(LockStateMachine machine) {
    this.machine = machine;
  }

  /** Checks the invariants after one in so many commands only: a check reads the whole state. */
  Machine checkingEvery(int commands) {
    checkEvery = commands;
    return this;
  }

  public CommandResult apply(Command command) {
    CommandResult result = machine.apply(new EntryId(term, ++index), CommandCodec.encode(command));
    if (index % checkEvery == 0) {
      machine.checkInvariants();
    }
    return result;
  }

  /** What the request was answered, now or when it ran. */
  public static CommandResult answer(CommandResult result) {
    return result instanceof CommandResult.Repeated repeated ? repeated.answer() : result;
  }

  public long open() {
    apply(TestCommands.open("nonce" + index, 10_000, "test", ""));
    return index;
  }

  Request next(long session) {
    return Request.of(session, ++sequence);
  }

  CommandResult acquire(long session, String lock, AcquireMode mode) {
    return acquire(next(session), lock, mode);
  }

  public CommandResult acquire(Request request, String lock, AcquireMode mode) {
    return apply(new Command.Acquire(request, LockName.of(lock), "o", mode, Command.WAIT_FOR_EVER));
  }

  public CommandResult lock(long session, String lock) {
    return acquire(session, lock, AcquireMode.exclusive());
  }

  CommandResult attempt(long session, String lock) {
    return apply(
        new Command.Acquire(
            next(session), LockName.of(lock), "o", AcquireMode.exclusive(), Command.NO_WAIT));
  }

  CommandResult lockAll(long session, String... locks) {
    List<Command.Item> items =
        java.util.Arrays.stream(locks)
            .map(lock -> new Command.Item(LockName.of(lock), AcquireMode.exclusive()))
            .toList();
    return apply(new Command.AcquireAll(next(session), "o", items, Command.WAIT_FOR_EVER));
  }

  CommandResult release(long session, String lock, long token) {
    return apply(
        TestCommands.release(next(session), LockName.of(lock), "o", new FencingToken(token)));
  }

  CommandResult close(long session) {
    return apply(new Command.CloseSession(session));
  }

  CommandResult expire(Long... sessions) {
    return apply(new Command.ExpireSessions(term, List.of(sessions)));
  }

  CommandResult limit(Limit limit, long value) {
    return apply(new Command.Configure(List.of(new Command.Setting(limit, value))));
  }

  List<Long> holders(String lock) {
    return machine.locks().find(LockName.of(lock)).stream()
        .flatMap(view -> view.holders().stream())
        .map(Holder::session)
        .toList();
  }

  public static CommandResult.Granted granted(String lock, long token, long index) {
    return new CommandResult.Granted(LockName.of(lock), new FencingToken(token), index, null);
  }
}
