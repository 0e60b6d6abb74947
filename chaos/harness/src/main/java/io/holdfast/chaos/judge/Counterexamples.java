package io.holdfast.chaos.judge;

import static io.holdfast.checker.verdict.Violation.GRANT_BEFORE_EXPIRY;
import static io.holdfast.checker.verdict.Violation.TOKEN_REGRESSION;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.report.RunRecord.Call;
import io.holdfast.chaos.report.RunRecord.Event;
import io.holdfast.chaos.report.RunRecord.Violation;
import io.holdfast.chaos.report.TwoHolders;
import io.holdfast.checker.explain.Narrator;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.verdict.Evidence;
import io.holdfast.checker.verdict.PartitionVerdict;
import io.holdfast.checker.verdict.Verdict;
import io.holdfast.pages.Html;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Converts the checker's counterexamples for the record of a run. */
final class Counterexamples {
  private static final int KEPT_MAX = 12;

  private final History history;
  private final Verdict verdict;

  /** By operation of a counterexample: the peer that answered it. */
  private final Map<Integer, String> peers = new HashMap<>();

  /** The checker has no field for the peer, so that is taken from the lines of the file. */
  Counterexamples(History history, Verdict verdict, Path file) throws IOException {
    this.history = history;
    this.verdict = verdict;
    Map<Integer, Integer> idByLine = new TreeMap<>();
    for (PartitionVerdict partition : verdict.partitions()) {
      if (partition.evidence() instanceof Evidence.Counterexample why) {
        operations(why).forEach(id -> idByLine.put(history.returnedLine(id), id));
      }
    }
    ObjectMapper json = new ObjectMapper();
    idByLine.remove(0);
    try (BufferedReader in = Files.newBufferedReader(file)) {
      for (int number = 1; !idByLine.isEmpty(); number++) {
        String line = in.readLine();
        Integer id = idByLine.remove(number);
        JsonNode peer = id == null ? null : json.readTree(line).get("peer");
        if (peer != null) {
          peers.put(id, peer.asText());
        }
      }
    }
  }

  /** The verdicts of the keys, beginning with those that had two holders. */
  List<PartitionVerdict> partitions() {
    return verdict.partitions().stream()
        .sorted(
            Comparator.comparing(
                it ->
                    !(it.evidence() instanceof Evidence.Counterexample why
                        && TwoHolders.isTitle(why.violation().title()))))
        .toList();
  }

  List<Violation> violations(Model<?> model) {
    return violations(model, KEPT_MAX);
  }

  List<Violation> violations(Model<?> model, int keptMax) {
    List<Violation> violations = new ArrayList<>();
    for (PartitionVerdict partition : partitions()) {
      if (partition.evidence() instanceof Evidence.Counterexample why
          && why.accused() >= 0
          && violations.size() < keptMax) {
        violations.add(told(model, partition.key(), why));
      }
    }
    return violations;
  }

  /** Promises and suspensions are judged by a violation, so it outlasts a failure of its words. */
  private Violation told(Model<?> model, String key, Evidence.Counterexample why) {
    try {
      Narrator narrator = new Narrator(model, history).inferring(why.inferred());
      List<Event> marks =
          new LockStory(history)
              .marks(why).stream()
                  .map(it -> new Event(it.function(), it.detail(), it.timeNanos() / 1e6))
                  .toList();
      return violation(key, why, id -> narrator.brief(id) + claim(why, id), marks);
    } catch (RuntimeException | AssertionError | StackOverflowError untold) {
      return violation(
          key,
          why,
          id -> history.recordedFunction(id) + " (not described: " + untold + ")",
          List.of());
    }
  }

  private Violation violation(
      String key, Evidence.Counterexample why, IntFunction<String> words, List<Event> marks) {
    IntFunction<Call> call = id -> call(words.apply(id), id);
    return new Violation(
        key,
        why.violation().title(),
        why.summary(),
        operations(why).mapToObj(call).toList(),
        Arrays.stream(decisivePair(why)).mapToObj(call).toList(),
        marks);
  }

  /** Those of the explanation, with the decisive pair last. */
  private IntStream operations(Evidence.Counterexample why) {
    int[] pair = decisivePair(why);
    return IntStream.concat(
        Arrays.stream(why.contradicting())
            .filter(id -> Arrays.stream(pair).allMatch(it -> it != id)),
        Arrays.stream(pair));
  }

  /**
   * The checker may show any larger token that came before a small one. Tokens went back after the
   * last such grant, so the pair of a token regression is that grant and the small token's
   * operation. Other violations have none.
   */
  private int[] decisivePair(Evidence.Counterexample why) {
    if (why.violation() != TOKEN_REGRESSION) {
      return new int[0];
    }
    int[] shown = why.contradicting();
    for (int low : Arrays.stream(shown).sorted().toArray()) {
      OptionalInt high = lastLargerGrant(low);
      if (high.isPresent()) {
        return new int[] {high.getAsInt(), low};
      }
    }
    return Arrays.copyOfRange(shown, Math.max(0, shown.length - 2), shown.length);
  }

  private OptionalInt lastLargerGrant(int id) {
    long token = token(id);
    return Arrays.stream(history.operationsOfKey(history.keyId(id)))
        .filter(it -> history.outcome(it) == Outcome.OK)
        .filter(it -> history.returnedLine(it) < history.invokedLine(id))
        .filter(it -> Recorder.isGrant(history.operation(it).function()))
        .filter(it -> token > 0 && token(it) > token)
        .max();
  }

  private long token(int id) {
    long granted = LockValue.tokenOf(history.operation(id).output());
    return granted == LockValue.NONE ? LockValue.tokenOf(history.operation(id).input()) : granted;
  }

  /** Until when an operation claimed the lease that the accused one cut short. */
  private String claim(Evidence.Counterexample why, int id) {
    return why.violation() == GRANT_BEFORE_EXPIRY
            && id != why.accused()
            && history.operation(id).output() instanceof LockValue lease
            && lease.ttlMillis() != LockValue.NONE
        ? ", with a lease until "
            + Html.time(history.invokedNanos(id) / 1_000_000 + lease.ttlMillis())
        : "";
  }

  private Call call(String text, int id) {
    return new Call(
        text,
        history.invokedNanos(id) / 1e6,
        history.outcome(id) == Outcome.UNKNOWN ? -1 : history.returnedNanos(id) / 1e6,
        peers.get(id),
        history.invokedLine(id));
  }

  /** The peer that answered the operation, if the history names it. */
  Optional<String> peer(int id) {
    return Optional.ofNullable(peers.get(id));
  }
}
