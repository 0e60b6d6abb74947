package io.holdfast.cli.admin;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --reason} of administrative commands. */
final class AuditReason {
  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      description = "Reason to record in the audit trail (up to 500 bytes).")
  private @Nullable String reason;

  @Nullable String text() {
    return reason;
  }
}
