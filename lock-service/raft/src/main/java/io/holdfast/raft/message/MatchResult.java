package io.holdfast.raft.message;

import io.holdfast.raft.wire.Numbered;

/** What a follower found when it compared the entry before an append with its own log. */
public sealed interface MatchResult {
  /** Which result this is, for an exhaustive switch. */
  Kind kind();

  /** The kinds of result, with their numbers on the wire. 4 and 5 are retired. */
  enum Kind implements Numbered {
    MATCHED(1),
    INDEX_NOT_MATCHED(2),
    TERM_NOT_MATCHED(3);

    private final int number;

    Kind(int number) {
      this.number = number;
    }

    @Override
    public int number() {
      return number;
    }
  }

  /** The logs agree, and are equal up to {@code matchIndex}, the last entry the request covered. */
  record Matched(long matchIndex) implements MatchResult {
    @Override
    public Kind kind() {
      return Kind.MATCHED;
    }
  }

  /** The follower's log ends before the compared entry, at {@code lastIndex}. */
  record IndexNotMatched(long lastIndex) implements MatchResult {
    @Override
    public Kind kind() {
      return Kind.INDEX_NOT_MATCHED;
    }
  }

  /**
   * The logs differ at the compared index: the follower holds {@code conflictTerm} there or, where
   * it can rule out more at once, at an earlier index, and the first entry that may differ is
   * {@code firstConflictIndex}. Up to the entry before it the logs may agree.
   */
  record TermNotMatched(long conflictTerm, long firstConflictIndex) implements MatchResult {
    @Override
    public Kind kind() {
      return Kind.TERM_NOT_MATCHED;
    }
  }
}
