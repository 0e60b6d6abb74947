package io.holdfast.cli.job;

import io.holdfast.cli.common.ExitCodes;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The exit codes whose meaning the caller of {@code holdfast lock} chooses. */
final class JobExitCodes {
  @Option(
      names = "--skip-exit-code",
      paramLabel = "CODE",
      description =
          "Exit with this code if the command is skipped: 0, or from 5 to 125 except 76 (default: 75).")
  private @Nullable Integer skip;

  /** What is wrong with the options, if anything. */
  Optional<String> problem() {
    if (ofSkip() != ExitCodes.OK && isAFailureOfLockOrTheShell(ofSkip())) {
      return Optional.of(
          "--skip-exit-code must be 0, or from 5 to 125 except 76; the other codes report failures");
    }
    return Optional.empty();
  }

  private static boolean isAFailureOfLockOrTheShell(int code) {
    return code <= ExitCodes.UNAVAILABLE || code >= 126 || code == ExitCodes.LEASE_LOST;
  }

  int ofSkip() {
    return Objects.requireNonNullElse(skip, ExitCodes.LOCK_NOT_GRANTED);
  }

  /**
   * Whether the caller would take this failure of the command for a skip. A command line that
   * earlier releases accept passes every exit code on, as they did.
   */
  boolean looksLikeASkip(int exitCode, boolean hasPeriod) {
    return (hasPeriod || skip != null) && exitCode == ofSkip() && exitCode != ExitCodes.OK;
  }
}
