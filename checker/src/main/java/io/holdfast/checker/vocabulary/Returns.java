package io.holdfast.checker.vocabulary;

/** The kinds of operations, by what they may return besides a status. */
public enum Returns {
  /** A read: the value that it found. */
  READ,
  /** A dequeue: the element that it removed, or nothing if there was none. */
  ELEMENT,
  /** An update that has nothing to report but its success. */
  NOTHING,
  /** A write: perhaps the value that it replaced. */
  REPLACED,
  /** A compare-and-set: perhaps the value that it found. */
  COMPARED,
  /** A delete: perhaps the value that it removed, or whether there was one. */
  REMOVED,
  /** An update of a counter: perhaps the count before or after it. */
  ANY_COUNT,
  /** An update of a counter that always returns the count after it. */
  NEW_COUNT,
  /** An update of a set: perhaps whether it changed the set. */
  CHANGED,
  /** A query of a set: whether it contains the element. */
  MEMBERSHIP,
  /** A transaction: its steps, with the values that it read. */
  STEPS,
  /** A request for a lock: perhaps the fields of the grant. */
  GRANT,
  /** A request of a lock's holder, which is refused to others. */
  HOLD;

  /** Whether the result is the only value of such an operation. */
  public boolean observes() {
    return this == READ || this == ELEMENT;
  }

  /** Whether a model can read the results of such an operation in this way. */
  public boolean allows(Meaning meaning) {
    return switch (meaning) {
      case STATUS -> true;
      case ECHO -> !observes();
      case VALUE ->
          observes()
              || this == GRANT
              || this == ANY_COUNT
              || this == NEW_COUNT
              || this == CHANGED
              || this == MEMBERSHIP;
      case PREVIOUS -> this == REPLACED || this == COMPARED || this == REMOVED || this == ANY_COUNT;
      case EXISTED -> this == REMOVED;
      case IGNORED -> !observes() && this != STEPS;
    };
  }
}
