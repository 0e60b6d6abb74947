package io.holdfast.locks;

import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.codec.UnknownVersionException;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LimitsInForce;

/** The commands that change how the whole state behaves. */
final class AdminCommands {
  /** Tokens stay below it, so that no floor can overflow. */
  private static final long FLOOR_MAX = 1L << 62;

  private final ApplyStep step;

  AdminCommands(ApplyStep step) {
    this.step = step;
  }

  CommandResult configure(Command.Configure configure) {
    State state = step.state();
    LimitsInForce changed = state.limits;
    for (Command.Setting setting : configure.settings()) {
      changed = changed.with(setting.limit(), setting.value());
    }
    long floor = changed.get(Limit.TTL_FLOOR_MILLIS);
    long ceiling = changed.get(Limit.TTL_CEILING_MILLIS);
    if (floor > ceiling) {
      return new CommandResult.LimitExceeded(Limit.TTL_FLOOR_MILLIS.field(), floor, ceiling);
    }
    state.limits = changed;
    state.ended.trim(changed.get(Limit.ENDED_SESSIONS));
    state.adminAnswers.trim(changed.get(Limit.ADMIN_ANSWERS), state.rules.retains());
    return new CommandResult.Configured(changed);
  }

  CommandResult activate(int level) {
    if (level > CommandCodec.LEVEL_MAX) {
      throw new UnknownVersionException("entry " + step.index() + " of the log", level);
    }
    step.state().rules = Rules.at(Math.max(step.state().level(), level));
    return new CommandResult.Activated(step.state().level());
  }

  CommandResult recordTime(Command.RecordTime record) {
    RecordedTime time = step.state().time;
    time.record(record, step.index());
    return new CommandResult.TimeRecorded(time.recordedAt);
  }

  CommandResult raiseTokenFloor(long by) {
    State state = step.state();
    long floor = Math.max(state.tokenFloor, state.tokenMax) + by;
    if (floor > FLOOR_MAX) {
      return new CommandResult.LimitExceeded("tokenFloor", floor, FLOOR_MAX);
    }
    state.tokenFloor = floor;
    state.raisedFloor = floor;
    return new CommandResult.TokenFloorRaised(floor);
  }
}
