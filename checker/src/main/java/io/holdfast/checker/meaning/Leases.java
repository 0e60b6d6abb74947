package io.holdfast.checker.meaning;

import static io.holdfast.checker.history.LockValue.NONE;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.PlainValues;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.model.LockRules;
import io.holdfast.checker.vocabulary.Declaration;
import io.holdfast.checker.vocabulary.Vocabulary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Settles the TTL of each lease: that of the result, otherwise that of the request. It ends up in
 * the result, where models and shortcuts read it.
 */
final class Leases {
  private final Draft draft;
  private final History recorded;
  private final Vocabulary vocabulary;
  private final Findings findings;

  /** By key and process, the latest grant if it has no TTL so far. */
  private final Map<List<Object>, Integer> withoutTtl = new HashMap<>();

  Leases(Draft draft, History recorded, Vocabulary vocabulary, Findings findings) {
    this.draft = draft;
    this.recorded = recorded;
    this.vocabulary = vocabulary;
    this.findings = findings;
  }

  /** Whether there are grants, and none has a number where a fencing token would be. */
  static boolean lackTokens(Draft draft, Source source) {
    boolean granted = false;
    for (int id = 0; id < draft.size(); id++) {
      if (LockValues.isGrant(draft.function(id)) && draft.outcome(id) == Outcome.OK) {
        if (hasToken(draft.output(id))
            || source.lockFields().getOrDefault(id, Map.of()).containsKey("token")) {
          return false;
        }
        granted |= !Boolean.FALSE.equals(PlainValues.truth(draft.output(id)));
      }
    }
    return granted;
  }

  private static boolean hasToken(@Nullable Object result) {
    if (result instanceof Map<?, ?> map) {
      return map.entrySet().stream()
          .anyMatch(
              it ->
                  LockValues.isToken(String.valueOf(it.getKey()).strip())
                      && (it.getValue() instanceof String text
                          ? hasToken(text)
                          : it.getValue() != null));
    }
    return LockValue.tokenOf(result) != NONE
        || result instanceof Number
        || result instanceof List
        || Values.integer(result) != NONE;
  }

  void settle() {
    for (int id = 0; id < draft.size(); id++) {
      Declaration declared = vocabulary.find(draft.function(id));
      if (declared != null && declared.requestFields().contains("ttl")) {
        takeFromRequest(id);
        if (draft.outcome(id) == Outcome.OK && vocabulary.requiresTokens()) {
          track(id);
        }
      }
    }
    withoutTtl.values().stream().sorted().forEach(this::noteMissing);
  }

  private void takeFromRequest(int id) {
    long asked = ttl(draft.input(id));
    Object result = draft.output(id);
    if (asked != NONE && ttl(result) != NONE && asked != ttl(result)) {
      findings.unusedFields.add(
          "ttl in the request of " + draft.recordedFunction(id) + " if the result has its own");
    }
    if (asked <= 0
        || asked > LockRules.TTL_MILLIS_MAX
        || draft.outcome(id) != Outcome.OK
        || ttl(result) != NONE) {
      return;
    }
    if (result instanceof LockValue told) {
      draft.setOutput(
          id,
          new LockValue(
              told.token(), told.owner(), asked, told.mode(), told.permits(), told.limit()));
    } else if (!LockValues.isGrant(draft.function(id)) || !vocabulary.requiresTokens()) {
      draft.setOutput(id, LockValue.lease(NONE, asked));
    }
  }

  /** A renewal with a TTL shows that the hold has lasted until then, so its grant needs none. */
  private void track(int id) {
    boolean hasTtl = ttl(draft.output(id)) > 0;
    if (hasTtl && withoutTtl.isEmpty()) {
      return;
    }
    List<Object> holder = List.of(draft.key(id), recorded.process(id));
    if (LockValues.isGrant(draft.function(id))) {
      Integer earlier = hasTtl ? withoutTtl.remove(holder) : withoutTtl.put(holder, id);
      if (earlier != null) {
        noteMissing(earlier);
      }
    } else if (hasTtl) {
      withoutTtl.remove(holder);
    }
  }

  private void noteMissing(int grant) {
    findings.unchecked.computeIfAbsent(
        "a lease",
        first ->
            "a grant%s has no positive ttl and may end at any time, so mutual exclusion was not checked; record its ttl, or pass --model fenced-lock if holds do not expire"
                .formatted(Findings.at(draft.returnedLine(grant))));
  }

  private static long ttl(@Nullable Object value) {
    return value instanceof LockValue lock ? lock.ttlMillis() : NONE;
  }
}
