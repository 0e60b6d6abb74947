package io.holdfast.cli.http;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A page of a lock's history. What the peer does not know is null.
 *
 * @param holds the latest first
 * @param next the cursor of the next page, if there is one
 */
public record LockHistory(List<Hold> holds, @Nullable String next, List<Missing> missing) {
  public LockHistory {
    holds = List.copyOf(Objects.requireNonNull(holds, "holds is missing"));
    missing = List.copyOf(Objects.requireNonNull(missing, "missing is missing"));
  }

  /**
   * One hold.
   *
   * @param cause null while it lasts
   */
  public record Hold(
      long token,
      long session,
      String owner,
      @Nullable String client,
      @Nullable String grantedAt,
      @Nullable String endedAt,
      @Nullable String cause) {
    public Hold {
      Objects.requireNonNull(owner, "owner is missing");
    }
  }

  /** Holds that the history may lack. */
  public record Missing(String message) {
    public Missing {
      Objects.requireNonNull(message, "message is missing");
    }
  }
}
