package io.holdfast.locks;

import io.holdfast.api.Feature;
import io.holdfast.api.RequestId;
import io.holdfast.locks.codec.ResultCodec;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LimitsInForce;
import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The exactly-once memory of a session: final answers by sequence, above an acknowledged mark, and
 * by key, in a window of bounded length. Requests that still wait are not here. What leaves the
 * windows goes to {@link RetainedAnswers}.
 *
 * <p>Sequences stand sorted in arrays, since they arrive almost in order and leave at the front.
 */
final class Answers {
  /** An answer and the fingerprint of the request it was given to. */
  record Answer(CommandResult result, int fingerprint) {
    static Answer read(WireReader in) {
      int fingerprint = in.int32("fingerprint");
      return new Answer(ResultCodec.read(in), fingerprint);
    }

    void write(WireWriter out) {
      ResultCodec.write(out.int32(fingerprint), result);
    }
  }

  /**
   * What a session can give up next, the least harmful first. The retry of an evicted response is
   * refused, whereas that of an evicted key runs again.
   */
  enum Spare {
    OLD_RESPONSE,
    RECENT_RESPONSE,
    OLD_KEY,
    NOTHING
  }

  /** This many of the newest responses to each form of id count as recent. */
  static final int RECENT = 64;

  private static final long[] NO_SEQUENCES = {};
  private static final Answer[] NO_ANSWERS = {};

  private long acknowledgedBelow;
  private long[] sequences = NO_SEQUENCES;
  private Answer[] answers = NO_ANSWERS;
  private int from;
  private int size;
  private long bytes;
  private long textBytes;
  private @Nullable Map<String, Answer> byKey;
  private @Nullable RetainedAnswers retained;

  long acknowledgedBelow() {
    return acknowledgedBelow;
  }

  /** {@link Weight} of all answers. */
  long bytes() {
    return retained == null ? bytes : bytes + retained.bytes();
  }

  /** What the ids and lock names in the windows add to {@link #bytes}. */
  long textBytes() {
    return retained == null ? textBytes : textBytes + retained.textBytes();
  }

  /** Both together, without the grants and keys that are never evicted. */
  long spareBytes() {
    return bytes + textBytes() + (retained == null ? 0 : retained.spareBytes());
  }

  Spare spare() {
    int longest = longestWindow();
    if (longest > RECENT) {
      return Spare.OLD_RESPONSE;
    }
    if (longest > 1) {
      return Spare.RECENT_RESPONSE;
    }
    return retained != null && retained.spareKeys() > 0 ? Spare.OLD_KEY : Spare.NOTHING;
  }

  private int longestWindow() {
    return Math.max(
        Math.max(size, keys().size()), retained == null ? 0 : retained.generatedCount());
  }

  /** Evicts one of what {@link #spare} names, which must not be nothing. */
  void evictSpare(Predicate<HoldRef> isHeld) {
    if (spare() == Spare.OLD_KEY) {
      retained().trimForgotten(retained().forgottenCount() - 1);
    } else if (size == longestWindow()) {
      evictSequence(isHeld);
    } else if (keys().size() == longestWindow()) {
      evictKey(keys(), isHeld);
    } else {
      retained().evictGenerated();
    }
  }

  @Nullable Answer get(RequestId id) {
    Answer answer = inWindow(id);
    return answer == null && retained != null ? retained.get(id) : answer;
  }

  private @Nullable Answer inWindow(RequestId id) {
    if (id instanceof RequestId.Key key) {
      return byKey == null ? null : byKey.get(key.key());
    }
    int at = find(number(id));
    return at < 0 ? null : answers[at];
  }

  /** Whether the answer, if there was one, is certainly forgotten. */
  boolean isTooOld(RequestId id) {
    return id instanceof RequestId.Key key
        ? retained != null && retained.isForgotten(key.key())
        : number(id) < acknowledgedBelow;
  }

  /** Forgets answers below the mark. */
  void acknowledge(long mark) {
    if (mark <= acknowledgedBelow) {
      return;
    }
    acknowledgedBelow = mark;
    while (size > 0 && sequences[from] < mark) {
      dropFirst();
    }
  }

  /** Remembers an answer by the rules below {@link Feature#RETENTION}. */
  void put(RequestId id, Answer answer, LimitsInForce limits) {
    put(id, answer, limits, null);
  }

  /**
   * Remembers an answer, and evicts the oldest above the bound: of sequences the lowest, as if the
   * client had acknowledged it.
   *
   * @param isHeld whether the session has a hold; null if evicted answers are simply dropped
   */
  void put(RequestId id, Answer answer, LimitsInForce limits, @Nullable Predicate<HoldRef> isHeld) {
    if (isHeld != null && RetainedAnswers.isGenerated(id)) {
      retained().putGenerated(id, answer, limits.get(Limit.CACHED_KEYS));
    } else if (id instanceof RequestId.Key key) {
      if (byKey == null) {
        byKey = new LinkedHashMap<>(4);
      }
      count(key.key(), byKey.put(key.key(), answer), -1);
      count(key.key(), answer, 1);
      while (byKey.size() > limits.get(Limit.CACHED_KEYS)) {
        evictKey(byKey, isHeld);
      }
    } else if (isTooOld(id)) {
      evicted(id, answer, isHeld);
    } else {
      putSequence(number(id), answer);
      while (size > limits.get(Limit.CACHED_ANSWERS)) {
        evictSequence(isHeld);
      }
    }
  }

  /**
   * Evicts the oldest answers until the rest weigh no more than this. Keeps at least one of each
   * form, and the grants whose holds last.
   */
  void shrink(long bytesMax, @Nullable Predicate<HoldRef> isHeld) {
    int forgotten = retained == null ? 0 : retained.forgottenCount();
    while (bytes() > bytesMax && retained != null && retained.generatedCount() > 1) {
      retained.dropGenerated();
    }
    while (bytes() > bytesMax && size > 1) {
      evictSequence(isHeld);
    }
    while (bytes() > bytesMax && byKey != null && byKey.size() > 1) {
      evictKey(byKey, isHeld);
    }
    if (bytes() > bytesMax && retained != null) {
      retained.trimForgotten(forgotten);
    }
  }

  private void evictSequence(@Nullable Predicate<HoldRef> isHeld) {
    acknowledgedBelow = sequences[from] + 1;
    evicted(RequestId.of(sequences[from]), answers[from], isHeld);
    dropFirst();
  }

  private void evictKey(Map<String, Answer> keys, @Nullable Predicate<HoldRef> isHeld) {
    Map.Entry<String, Answer> oldest = keys.entrySet().iterator().next();
    count(oldest.getKey(), oldest.getValue(), -1);
    evicted(RequestId.of(oldest.getKey()), oldest.getValue(), isHeld);
    keys.remove(oldest.getKey());
  }

  private void evicted(RequestId id, Answer answer, @Nullable Predicate<HoldRef> isHeld) {
    if (isHeld != null) {
      retained().take(id, answer, isHeld);
    }
  }

  /** The session has lost or released a hold. */
  void holdEnded(Hold hold, Predicate<HoldRef> isHeld) {
    if (retained != null) {
      retained.holdEnded(hold.ref(), isHeld);
    }
  }

  private RetainedAnswers retained() {
    if (retained == null) {
      retained = new RetainedAnswers();
    }
    return retained;
  }

  void writeRetained(WireWriter out, int level) {
    out.flag(retained != null && !retained.isEmpty());
    if (retained != null && !retained.isEmpty()) {
      retained.write(out, level);
    }
  }

  void readRetained(WireReader in, int level) {
    if (in.flag("retained")) {
      retained().read(in, level);
    }
  }

  private void count(@Nullable String key, @Nullable Answer answer, int sign) {
    if (answer != null) {
      bytes += sign * Weight.of(answer.result());
      textBytes += sign * (Weight.ofNames(answer.result()) + (key == null ? 0 : Weight.ofKey(key)));
    }
  }

  private void putSequence(long number, Answer answer) {
    int found = find(number);
    count(null, answer, 1);
    if (found >= 0) {
      count(null, answers[found], -1);
      answers[found] = answer;
      return;
    }
    int at = -found - 1;
    if (from + size == sequences.length) {
      at -= from;
      makeRoom();
    }
    int behind = from + size - at;
    System.arraycopy(sequences, at, sequences, at + 1, behind);
    System.arraycopy(answers, at, answers, at + 1, behind);
    sequences[at] = number;
    answers[at] = answer;
    size++;
  }

  /** Moves all entries to the front, into longer arrays unless half of the room is free. */
  private void makeRoom() {
    resize(Math.max(2, size * 2 <= sequences.length ? sequences.length : sequences.length * 2));
  }

  private void resize(int capacity) {
    long[] movedSequences = new long[capacity];
    Answer[] movedAnswers = new Answer[capacity];
    System.arraycopy(sequences, from, movedSequences, 0, size);
    System.arraycopy(answers, from, movedAnswers, 0, size);
    sequences = movedSequences;
    answers = movedAnswers;
    from = 0;
  }

  private void dropFirst() {
    count(null, answers[from], -1);
    answers[from] = null;
    from = --size == 0 ? 0 : from + 1;
    if (sequences.length > RECENT && size < sequences.length / 8) {
      resize(sequences.length / 4);
    }
  }

  private int find(long number) {
    return Arrays.binarySearch(sequences, from, from + size, number);
  }

  private static long number(RequestId id) {
    return ((RequestId.Sequence) id).number();
  }

  int sequenceCount() {
    return size;
  }

  long sequenceAt(int at) {
    return sequences[from + at];
  }

  Answer answerAt(int at) {
    return answers[from + at];
  }

  /** Keys in the order of their answers. */
  Map<String, Answer> keys() {
    return byKey == null ? Map.of() : byKey;
  }
}
