package io.holdfast.checker.vocabulary;

import static io.holdfast.checker.vocabulary.Meaning.ECHO;
import static io.holdfast.checker.vocabulary.Meaning.EXISTED;
import static io.holdfast.checker.vocabulary.Meaning.IGNORED;
import static io.holdfast.checker.vocabulary.Meaning.PREVIOUS;
import static io.holdfast.checker.vocabulary.Meaning.STATUS;
import static io.holdfast.checker.vocabulary.Meaning.VALUE;

import java.util.List;

/** The kinds of operations, each with what its results may mean. */
public enum Returns {
  /** A read. */
  READ(VALUE, STATUS),
  /** A dequeue, which returns nothing if there was no element. */
  ELEMENT(VALUE, STATUS),
  /** An update that has nothing to report but its success. */
  NOTHING(ECHO, STATUS, IGNORED),
  /** A write. */
  REPLACED(PREVIOUS, ECHO, STATUS, IGNORED),
  /** A compare-and-set. */
  COMPARED(ECHO, STATUS, PREVIOUS, IGNORED),
  /** A delete. */
  REMOVED(EXISTED, PREVIOUS, ECHO, STATUS, IGNORED),
  /** An update of a counter. */
  ANY_COUNT(VALUE, PREVIOUS, ECHO, STATUS, IGNORED),
  /** An update of a counter whose name says that it returns the new count. */
  NEW_COUNT(VALUE, IGNORED),
  /** An update of a set. */
  CHANGED(VALUE, ECHO, STATUS, IGNORED),
  /** A query of a set. */
  MEMBERSHIP(VALUE, ECHO, IGNORED),
  /** A transaction, which repeats its steps with the values that it read. */
  STEPS(ECHO, STATUS),
  /** A request for a lock. */
  GRANT(VALUE, ECHO, STATUS, IGNORED),
  /** A request of a lock's holder, which is refused to others. */
  HOLD(ECHO, STATUS, IGNORED);

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
  private final List<Meaning> meanings;

  Returns(Meaning... meanings) {
    this.meanings = List.of(meanings);
  }

  /** What results of this type mean, unless the user states otherwise. */
  public Meaning declared(ResultType type) {
    boolean isWord = type == ResultType.STATUS || type == ResultType.BOOLEAN;
    return switch (this) {
      case READ, ELEMENT, NEW_COUNT, MEMBERSHIP -> VALUE;
      case NOTHING, STEPS, GRANT, HOLD -> STATUS;
      case REPLACED -> isWord ? STATUS : PREVIOUS;
      case ANY_COUNT -> isWord ? STATUS : VALUE;
      case COMPARED -> type == ResultType.VALUE ? PREVIOUS : STATUS;
      case CHANGED -> type == ResultType.STATUS ? STATUS : VALUE;
      case REMOVED ->
          type == ResultType.STATUS ? STATUS : type == ResultType.VALUE ? PREVIOUS : EXISTED;
    };
  }

  /** The words that follow "returns" for results with this meaning. */
  public String phrase(Meaning meaning) {
    if (meaning == VALUE && (this == ANY_COUNT || this == NEW_COUNT)) {
      return "the new count";
    }
    return meaning == VALUE && this == CHANGED ? "whether the set changed" : meaning.phrase();
  }

  /** The meanings that a user may state. */
  public List<Meaning> meanings() {
    return meanings;
  }

  /** Whether the result is the only value of such an operation. */
  public boolean observes() {
    return this == READ || this == ELEMENT;
  }

  /** Whether it concerns one element of a set. */
  public boolean isOfSet() {
    return this == CHANGED || this == MEMBERSHIP;
  }

  /** Whether a lock may refuse such an operation. */
  public boolean isOfLock() {
    return this == GRANT || this == HOLD;
  }
}
