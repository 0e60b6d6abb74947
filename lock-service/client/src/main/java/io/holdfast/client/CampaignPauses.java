package io.holdfast.client;

/** The pauses that keep failing work from causing a busy round of elections. Inside the core. */
final class CampaignPauses {
  static final long FIRST_NANOS = 1_000_000_000L;

  /** Also the length of a term after which earlier failures are forgotten. */
  private static final long MAX_NANOS = 30 * FIRST_NANOS;

  private long backoffNanos;
  private long earliestNanos;

  CampaignPauses(long nowNanos) {
    this.earliestNanos = nowNanos;
  }

  long nanosAfter(WorkTerm.Next next, long wonAtNanos, long nowNanos) {
    if (nowNanos - wonAtNanos >= MAX_NANOS) {
      backoffNanos = 0;
    }
    return switch (next) {
      case CAMPAIGN, CLOSE -> 0;
      case CAMPAIGN_AT_LIMITED_RATE -> {
        long pauseNanos = Math.max(0, earliestNanos - nowNanos);
        earliestNanos = nowNanos + pauseNanos + FIRST_NANOS;
        yield pauseNanos;
      }
      case BACK_OFF -> {
        backoffNanos = Math.min(MAX_NANOS, Math.max(FIRST_NANOS, 2 * backoffNanos));
        yield backoffNanos;
      }
    };
  }
}
