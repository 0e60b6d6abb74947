package io.holdfast.raft.message;

import io.holdfast.raft.message.MatchResult.IndexNotMatched;
import io.holdfast.raft.message.MatchResult.Matched;
import io.holdfast.raft.message.MatchResult.TermNotMatched;
import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;

/** A kind byte, then the kind's fields. */
final class MatchResultLayout {
  private static final MatchResult.Kind[] KINDS = MatchResult.Kind.values();

  private MatchResultLayout() {}

  static void put(MatchResult result, WireWriter out) {
    out.oneOf(result.kind());
    switch (result.kind()) {
      case MATCHED -> out.number(((Matched) result).matchIndex());
      case INDEX_NOT_MATCHED -> out.number(((IndexNotMatched) result).lastIndex());
      case TERM_NOT_MATCHED -> {
        TermNotMatched mismatch = (TermNotMatched) result;
        out.number(mismatch.conflictTerm());
        out.number(mismatch.firstConflictIndex());
      }
    }
  }

  static MatchResult read(WireReader in) {
    return switch (in.oneOf("result", KINDS)) {
      case MATCHED -> new Matched(in.number("matchIndex"));
      case INDEX_NOT_MATCHED -> new IndexNotMatched(in.number("lastIndex"));
      case TERM_NOT_MATCHED ->
          new TermNotMatched(in.number("conflictTerm"), in.number("firstConflictIndex"));
    };
  }
}
