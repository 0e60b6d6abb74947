package io.holdfast.checker.sweep;

/**
 * The limits of a sweep.
 *
 * @param refutes whether it must keep every possibility, and may add impossible ones; otherwise it
 *     keeps only real orders, and may lose some
 * @param variants configurations kept for one state
 * @param width configurations kept in all
 * @param earlyGrants unanswered shared grants tried before an operation only to give them a smaller
 *     token
 * @param stepsMax steps for one return
 */
record Effort(boolean refutes, int variants, int width, int earlyGrants, long stepsMax) {
  static final int UNLIMITED = Integer.MAX_VALUE / 2;

  private static final int FIRST_WIDTH = 4;

  static Effort toFindWitness(int level) {
    int scale = 1 << (2 * level);
    return new Effort(false, 1 << level, FIRST_WIDTH * scale, level + 4, 400L * scale);
  }

  static Effort toRefute(int variants, boolean earlyGrants, long stepsMax) {
    return new Effort(true, variants, UNLIMITED, earlyGrants ? UNLIMITED : 0, stepsMax);
  }

  /** Whether it tries only what is likely to be needed. A refutation never does. */
  boolean isGreedy() {
    return width == FIRST_WIDTH;
  }

  /** For how many of the clients that will claim a hold it tries early grants, if not for all. */
  int claimants() {
    return isGreedy() ? 1 : width <= 4 * FIRST_WIDTH ? 3 : UNLIMITED;
  }

  Effort withoutMerging() {
    return refutes ? new Effort(true, UNLIMITED, width, earlyGrants, stepsMax) : this;
  }
}
