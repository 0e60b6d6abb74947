package io.holdfast.api;

import org.jspecify.annotations.Nullable;

/**
 * The {@code waiter} that marks an acquire as a campaign, whose hold is meant to last while others
 * wait. It names no thread. Unlike a published value or an owner, observers do not see it.
 */
public final class CandidateWaiter {
  private static final String PREFIX = "holdfast-election:";

  private CandidateWaiter() {}

  /**
   * The waiter of a campaign.
   *
   * @param name unique in its session, so that deadlock detection joins no two campaigns
   */
  public static String of(String name) {
    return PREFIX + name;
  }

  /** Whether this waiter is a campaign's. */
  public static boolean isCandidate(@Nullable String waiter) {
    return waiter != null && waiter.startsWith(PREFIX);
  }
}
