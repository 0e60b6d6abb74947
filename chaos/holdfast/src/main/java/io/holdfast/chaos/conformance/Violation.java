package io.holdfast.chaos.conformance;

/** The client broke a rule. The message says what was seen. */
final class Violation extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean mayBeSlowness;

  private Violation(String message, boolean mayBeSlowness) {
    super(message);
    this.mayBeSlowness = mayBeSlowness;
  }

  /** No slowness of the machine explains it. */
  static Violation certain(String message) {
    return new Violation(message, false);
  }

  /** A correct client on a stalled machine could do the same, so the scenario is played again. */
  static Violation unlessSlow(String message) {
    return new Violation(message, true);
  }

  static void require(boolean rule, String otherwise) {
    if (!rule) {
      throw certain(otherwise);
    }
  }

  /** The same, with what led to it. */
  Violation during(String situation) {
    return new Violation(situation + ": " + getMessage(), mayBeSlowness);
  }

  boolean mayBeSlowness() {
    return mayBeSlowness;
  }
}
