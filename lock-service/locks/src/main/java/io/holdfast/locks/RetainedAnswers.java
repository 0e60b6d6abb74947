package io.holdfast.locks;

import io.holdfast.api.Feature;
import io.holdfast.api.RequestId;
import io.holdfast.locks.Answers.Answer;
import io.holdfast.locks.codec.Fields;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.HoldRef;
import io.holdfast.locks.command.Limit;
import io.holdfast.raft.wire.WireException;
import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a session remembers outside the windows of {@link Answers}, from {@link Feature#RETENTION}
 * on: grants whose holds last, answers to keys that peers generated, and the keys of dropped
 * answers.
 */
final class RetainedAnswers {
  /** A full state still leaves a session this many forgotten keys. */
  private static final int FORGOTTEN_MIN = 256;

  private final Map<RequestId, Answer> grants = new TreeMap<>(RequestId::compare);

  /**
   * Every hold that {@link #grants} names. A tree, because clients can choose names that collide.
   */
  private final Map<HoldRef, RequestId> requestOf = new TreeMap<>();

  /** Oldest first. */
  private final Map<RequestId, Answer> generated = new LinkedHashMap<>();

  private final ForgottenKeys forgotten = new ForgottenKeys();

  /** Generated keys that a full state evicted early. They must not displace a client's own keys. */
  private final ForgottenKeys forgottenGenerated = new ForgottenKeys();

  private long grantBytes;
  private long generatedBytes;
  private long textBytes;

  /** Whether the key has the form that peers give to a request without an id. */
  static boolean isGenerated(RequestId id) {
    return id instanceof RequestId.Key key
        && key.key().length() == 37
        && (key.key().startsWith("peer-") || key.key().startsWith("http-"))
        && key.key()
            .chars()
            .skip(5)
            .allMatch(c -> (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'));
  }

  long bytes() {
    return grantBytes
        + generatedBytes
        + Weight.ofForgottenKeys(forgotten.size() + forgottenGenerated.size());
  }

  long spareBytes() {
    return generatedBytes + Weight.ofForgottenKeys(spareKeys());
  }

  long textBytes() {
    return textBytes;
  }

  int spareKeys() {
    return Math.max(0, forgotten.size() - FORGOTTEN_MIN);
  }

  @Nullable Answer get(RequestId id) {
    Answer grant = grants.get(id);
    return grant != null ? grant : generated.get(id);
  }

  boolean isForgotten(String key) {
    return forgotten.contains(key)
        || (forgottenGenerated.size() > 0 && forgottenGenerated.contains(key));
  }

  int forgottenCount() {
    return forgotten.size();
  }

  void trimForgotten(int count) {
    forgotten.trim(Math.max(count, FORGOTTEN_MIN));
  }

  /** Takes an answer that has left its window. */
  void take(RequestId id, Answer answer, Predicate<HoldRef> isHeld) {
    if (!holdsAny(answer, isHeld) || !putGrant(id, answer)) {
      forget(id);
    }
  }

  private static boolean holdsAny(Answer answer, Predicate<HoldRef> isHeld) {
    for (HoldRef hold : holdsOf(answer)) {
      if (isHeld.test(hold)) {
        return true;
      }
    }
    return false;
  }

  /** False if an earlier request got one of these holds, as it could at feature level 0. */
  private boolean putGrant(RequestId id, Answer answer) {
    List<HoldRef> holds = holdsOf(answer);
    for (int at = 0; at < holds.size(); at++) {
      if (requestOf.putIfAbsent(holds.get(at), id) != null) {
        holds.subList(0, at).forEach(requestOf::remove);
        return false;
      }
    }
    grants.put(id, answer);
    grantBytes += Weight.of(answer.result());
    return true;
  }

  /** A sequence needs no entry: it is below the session's mark. */
  private void forget(RequestId id) {
    if (id instanceof RequestId.Key key) {
      forgotten.add(key.key());
    }
  }

  /** Drops the grant of this hold, if that was its last. */
  void holdEnded(HoldRef hold, Predicate<HoldRef> isHeld) {
    RequestId id = requestOf.get(hold);
    Answer answer = id == null ? null : grants.get(id);
    if (id != null && answer != null && !holdsAny(answer, isHeld)) {
      grants.remove(id);
      holdsOf(answer).forEach(requestOf::remove);
      grantBytes -= Weight.of(answer.result());
      forget(id);
    }
  }

  private static List<HoldRef> holdsOf(Answer answer) {
    if (answer.result() instanceof CommandResult.GrantedAll all) {
      return all.grants().stream().map(RetainedAnswers::holdOf).toList();
    }
    return answer.result() instanceof CommandResult.Granted one ? List.of(holdOf(one)) : List.of();
  }

  private static HoldRef holdOf(CommandResult.Granted granted) {
    return new HoldRef(granted.lock(), granted.token());
  }

  /** Only the peer that generated a key repeats it, and soon; so a plain window is enough. */
  void putGenerated(RequestId id, Answer answer, long max) {
    countGenerated(id, generated.put(id, answer), -1);
    countGenerated(id, answer, 1);
    while (generated.size() > max) {
      dropGenerated();
    }
  }

  private void countGenerated(RequestId id, @Nullable Answer answer, int sign) {
    if (answer != null) {
      generatedBytes += sign * Weight.of(answer.result());
      textBytes +=
          sign * (Weight.ofNames(answer.result()) + Weight.ofKey(((RequestId.Key) id).key()));
    }
  }

  int generatedCount() {
    return generated.size();
  }

  void dropGenerated() {
    Map.Entry<RequestId, Answer> oldest = generated.entrySet().iterator().next();
    countGenerated(oldest.getKey(), oldest.getValue(), -1);
    generated.remove(oldest.getKey());
  }

  /** Drops the oldest answer to a generated key, but still refuses a retry of it. */
  void evictGenerated() {
    forgottenGenerated.trim(FORGOTTEN_MIN - 1);
    forgottenGenerated.add(((RequestId.Key) generated.keySet().iterator().next()).key());
    dropGenerated();
  }

  boolean isEmpty() {
    return grants.isEmpty() && generated.isEmpty() && forgotten.size() == 0;
  }

  void write(WireWriter out, int level) {
    for (Map<RequestId, Answer> answers : List.of(grants, generated)) {
      out.number(answers.size());
      answers.forEach(
          (id, answer) -> {
            Fields.requestId(out, id);
            answer.write(out);
          });
    }
    forgotten.write(out);
    if (Feature.RESPONSE_EVICTION.isIn(level)) {
      forgottenGenerated.write(out);
    }
  }

  void read(WireReader in, int level) {
    for (int left = in.number("grants", Integer.MAX_VALUE); left > 0; left--) {
      putGrant(newId(in), Answer.read(in));
    }
    long max = Limit.CACHED_KEYS.max();
    for (int left = in.number("generated keys", (int) max); left > 0; left--) {
      putGenerated(newId(in), Answer.read(in), max);
    }
    forgotten.read(in);
    if (Feature.RESPONSE_EVICTION.isIn(level)) {
      forgottenGenerated.read(in);
    }
  }

  private RequestId newId(WireReader in) {
    RequestId id = Fields.requestId(in);
    if (get(id) != null) {
      throw new WireException("request " + id + " has two stored responses");
    }
    return id;
  }
}
