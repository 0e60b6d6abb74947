package io.holdfast.service.metrics;

/**
 * How full a limit, or a client's share of it, is.
 *
 * @param limit its name
 * @param user who uses it, in words
 */
public record LimitUse(String limit, String user, long used, long allowed) {
  /** Nothing is in use. */
  public static final LimitUse NONE = new LimitUse("", "", 0, 0);

  /** Rounded down; 0 for a limit of 0, which turns a feature off. */
  public long percent() {
    return percent(used, allowed);
  }

  static long percent(long used, long allowed) {
    return allowed == 0 ? 0 : 100 * used / allowed;
  }

  /** The fuller of the two. */
  public LimitUse orFuller(LimitUse other) {
    return other.percent() > percent() ? other : this;
  }
}
