package io.holdfast.client.internal.session;

import io.holdfast.api.Attempt;
import io.holdfast.api.Grant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A grant as an answer or an event reports it.
 *
 * @param index log index of the grant; 0 if the peer does not say
 * @param cached whether the service will recall the hold when it is wanted
 * @param attempt null without a period
 */
public record GrantReport(
    List<Grant> grants, long index, Standing standing, boolean cached, @Nullable Attempt attempt) {
  GrantReport(List<Grant> grants, long index, Standing standing) {
    this(grants, index, standing, false, null);
  }

  /** What is known of the holds since the grant. */
  public enum Standing {
    /** They stand, and an end will be reported. */
    HELD,
    /** The peer is behind the leader. It will report an end, but there may be one already. */
    LATE,
    /** An end may have been reported to a connection that is gone. */
    UNKNOWN,
    /** At least one has ended. */
    ENDED
  }

  /**
   * @param held the field of the answer
   * @param mayBeRepeated whether it may be the stored answer of an earlier attempt
   */
  public static GrantReport ofAnswer(
      List<Grant> grants, long index, @Nullable Boolean held, boolean mayBeRepeated) {
    if (held == null) {
      return new GrantReport(grants, index, mayBeRepeated ? Standing.UNKNOWN : Standing.HELD);
    }
    return new GrantReport(grants, index, held ? Standing.HELD : Standing.ENDED);
  }

  static GrantReport ofEvent(List<Grant> grants, long index, boolean ended, LogMarks marks) {
    Standing unended = marks.isBeyond(index) ? Standing.LATE : Standing.HELD;
    return new GrantReport(grants, index, ended ? Standing.ENDED : unended);
  }

  /** Whether to ask the leader before a lease is made of it. */
  public boolean needsCheck() {
    return standing == Standing.LATE || standing == Standing.UNKNOWN || needsConfirmation();
  }

  /** Whether that question is a {@code StartConfirmation}. */
  public boolean needsConfirmation() {
    return attempt != null && attempt.unconfirmed() && standing != Standing.ENDED;
  }

  public GrantReport cached(boolean isCached) {
    return isCached ? new GrantReport(grants, index, standing, true, attempt) : this;
  }

  public GrantReport of(@Nullable Attempt other) {
    return other == null ? this : new GrantReport(grants, index, standing, cached, other);
  }
}
