package io.holdfast.service.history;

import io.holdfast.api.WireNamed;
import io.holdfast.locks.view.LockView;
import java.time.Instant;

/**
 * Holds that a history may lack, by the time of their end.
 *
 * @param fromMillis 0 for the beginning
 * @param untilMillis 0 for now
 */
public record Missing(Reason reason, long fromMillis, long untilMillis) {
  /** Why they may be missing. */
  public enum Reason implements WireNamed {
    NOT_RECORDED,
    DAMAGED,
    EVICTED,
    QUICK_HOLDS,
    UNREADABLE,
    BEHIND,
    MORE_HOLDERS
  }

  public Missing(Reason reason) {
    this(reason, 0, 0);
  }

  /** Whether it concerns a range that begins then. A hold that ended later may overlap it. */
  public boolean reaches(long sinceMillis) {
    return untilMillis == 0 || untilMillis >= sinceMillis;
  }

  /** The sentence that the command and the console show. */
  public String message() {
    String holds = "Holds" + span() + " may be missing: ";
    return switch (reason) {
      case NOT_RECORDED -> holds + "this peer did not record them.";
      case DAMAGED -> holds + "this peer's history file was damaged.";
      case EVICTED -> holds + "the history reached history.max-bytes.";
      case QUICK_HOLDS -> "Holds of less than a second" + span() + " may be missing.";
      case UNREADABLE -> holds + "this peer's history file is slow or unreadable. Ask again.";
      case BEHIND -> "This peer is behind the cluster, so open and recent holds may be wrong.";
      case MORE_HOLDERS -> "Only the first " + LockView.LISTED_MAX + " open holds are listed.";
    };
  }

  private String span() {
    Instant from = Instant.ofEpochMilli(fromMillis);
    Instant until = Instant.ofEpochMilli(untilMillis);
    if (untilMillis == 0) {
      return fromMillis == 0 ? "" : " that ended since " + from;
    }
    return fromMillis == 0
        ? " that ended by " + until
        : " that ended from " + from + " to " + until;
  }
}
