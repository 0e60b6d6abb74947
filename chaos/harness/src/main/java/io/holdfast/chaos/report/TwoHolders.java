package io.holdfast.chaos.report;

import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.checker.verdict.Violation;
import java.util.Set;

/** The violations in which two clients held a lock at once. Reports put them before all others. */
public final class TwoHolders {
  private static final Set<String> TITLES =
      Set.of(
          Violation.DOUBLE_GRANT.title(),
          Violation.GRANT_BEFORE_EXPIRY.title(),
          Violation.TOO_MANY_PERMITS.title());

  private TwoHolders() {}

  /** Whether a violation with this title is one of them. */
  public static boolean isTitle(String title) {
    return TITLES.contains(title);
  }

  /** Whether the verdict has one of them. */
  public static boolean areIn(Judged verdict) {
    return verdict.violations().stream().anyMatch(it -> isTitle(it.title()));
  }
}
