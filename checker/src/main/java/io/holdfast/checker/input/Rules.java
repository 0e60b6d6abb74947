package io.holdfast.checker.input;

/** What a read of nil and a failure without an error mean. Recorders differ in this. */
enum Rules {
  /** Both are observations. */
  STRICT,
  /** Nil stands for any value, and a failure observed nothing unless it is of a tryAcquire. */
  KNOSSOS,
  /** As Porcupine reads Jepsen's logs from before 2016: nil and a failed cas are observations. */
  PORCUPINE;

  boolean judgesNilReads() {
    return this != KNOSSOS;
  }

  boolean judgesFailureOf(String function) {
    return switch (this) {
      case STRICT -> true;
      case KNOSSOS -> function.equals("tryAcquire");
      case PORCUPINE -> function.equals("cas");
    };
  }
}
