package io.holdfast.chaos.cli;

import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunStatus;
import picocli.CommandLine;

/** Exit codes of the commands that judge runs. */
final class RunExit {
  static final int VALID = 0;
  static final int INVALID = 1;
  static final int USAGE = 2;
  static final int UNKNOWN = 3;

  private RunExit() {}

  static int of(RunRecord record) {
    return of(record.conclusion());
  }

  static int of(String conclusion) {
    return RunStatus.exitCode(conclusion);
  }

  /** The worse of two. */
  static int worse(int one, int other) {
    if (one == INVALID || other == INVALID) {
      return INVALID;
    }
    return Math.max(one, other);
  }

  /** A failure of the command itself is no verdict. */
  static int of(Throwable failure) {
    return failure instanceof CommandLine.ParameterException ? USAGE : UNKNOWN;
  }
}
