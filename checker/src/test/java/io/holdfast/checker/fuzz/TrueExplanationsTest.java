package io.holdfast.checker.fuzz;

import static io.holdfast.checker.history.PlainValues.shown;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.Searched;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.input.ReadOptions;
import io.holdfast.checker.input.Review;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.model.Step;
import io.holdfast.checker.verdict.Evidence.Counterexample;
import io.holdfast.checker.verdict.Evidence.Moment;
import io.holdfast.checker.verdict.Violation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each state that an explanation states, and each operation that it cites, is the history's. */
@Tag("slow")
class TrueExplanationsTest {
  private static final int HISTORIES = Integer.getInteger("holdfast.explainedHistories", 400);
  private static final CheckOptions OPTIONS =
      CheckOptions.defaults().withThreads(1).withExplanationLimit(Duration.ofHours(1));

  /** The models whose reasons are those of the state after the whole prefix. */
  private static final Set<String> WHOLE =
      Set.of("register", "cas-register", "multi-register", "kv", "counter", "unordered-queue");

  private static final Pattern HOLDER =
      Pattern.compile(
          "(?:process (\\d+) (?:held|holds) the lock|(?:granted to|held by) process (\\d+))");

  static Stream<String> models() {
    return Models.NAMES.stream();
  }

  @ParameterizedTest
  @MethodSource("models")
  void inShortHistoriesOfEveryModel(String model) {
    judgeAll(model, HISTORIES, seed -> RandomHistories.history(model, seed));
  }

  @ParameterizedTest
  @ValueSource(strings = {"register", "cas-register", "multi-register", "kv", "set"})
  void inLongerHistoriesWithStaleOperations(String model) {
    judgeAll(
        model,
        HISTORIES / 4,
        seed -> {
          SplittableRandom random = new SplittableRandom(seed);
          WriteHistories.Shape shape =
              new WriteHistories.Shape(
                  random.nextInt(1, 5), 40, random.nextInt(2) * 5, random.nextInt(2) * 0.1, 0.1);
          return WriteHistories.history(model, shape, random);
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 12_000})
  void aCounterIsTheSumOfAllAdditions(int additions) {
    HistoryBuilder builder = new HistoryBuilder();
    for (int i = 0; i < additions; i++) {
      builder.invoke(0, "add", "", i % 2 == 0 ? 5L : 7L, i);
      builder.ok(0, null, i);
    }
    builder.invoke(1, "read", "", null, additions);
    builder.ok(1, 7L, additions);
    assertThat(explained(Models.named("counter"), builder.build(), true).orElseThrow().summary())
        .contains(
            "the counter is "
                + 6 * additions
                + (additions == 2 ? "; it contradicts process 0's add 5" : "."));
  }

  @Test
  void theWriteOfTheValueThatWasReadIsShownEvenIfItFailed() {
    HistoryBuilder builder = new HistoryBuilder();
    builder.invoke(0, "write", "", 99L, 0);
    builder.fail(0, null, 0);
    for (long value = 1; value < 10; value++) {
      builder.invoke(0, "write", "", value, value);
      builder.ok(0, null, value);
    }
    builder.invoke(1, "read", "", null, 10);
    builder.ok(1, 99L, 10);
    assertThat(
            explained(Models.named("register"), builder.build(), true)
                .orElseThrow()
                .contradicting())
        .containsExactly(0, 9, 10);
  }

  private static void judgeAll(String name, int count, LongFunction<History> histories) {
    Model<?> model = Models.named(name);
    int judged = 0;
    for (long seed = 0; seed < count; seed++) {
      History history = reviewed(model, histories.apply(seed));
      for (boolean shortcuts : new boolean[] {true, false}) {
        Counterexample why = explained(model, history, shortcuts).orElse(null);
        if (why != null) {
          judged++;
          try {
            judge(model, history, why);
          } catch (AssertionError e) {
            List<String> all = history.operations().stream().map(Operation::toString).toList();
            throw new AssertionError(
                "%s, seed %d, shortcuts %s: %s%n%s%nprefix %s%n%s"
                    .formatted(
                        name,
                        seed,
                        shortcuts,
                        e.getMessage(),
                        why.summary(),
                        Arrays.toString(why.prefix().order()),
                        String.join("\n", all)),
                e);
          }
        }
      }
    }
    assertThat(judged).as("explanations judged").isGreaterThan(count / 10);
  }

  private static Optional<Counterexample> explained(
      Model<?> model, History history, boolean shortcuts) {
    return Optional.of(new LinearizabilityChecker(OPTIONS.withForcedOrder(shortcuts)))
        .map(checker -> Searched.by(checker, model, history).partitions().get(0).evidence())
        .filter(Counterexample.class::isInstance)
        .map(Counterexample.class::cast);
  }

  private static <S> void judge(Model<S> model, History history, Counterexample why) {
    List<Operation> prefix =
        Arrays.stream(why.prefix().order()).mapToObj(history::operation).toList();
    judgeOrder(model, history, prefix);
    Set<S> states = statesAfter(model, prefix);
    assertThat(states.stream().map(model::describeState))
        .as("the state after the prefix")
        .contains(why.prefix().state().split(", or "));
    for (Moment step : why.steps()) {
      if (step.operation() >= 0 && history.process(step.operation()) >= 0) {
        assertThat(step.text()).contains("rocess " + history.process(step.operation()) + "'s ");
      }
    }
    Operation accused = history.operation(why.accused());
    String caption = why.steps().get(why.steps().size() - 1).caption();
    String reason = why.inferred() < 0 ? caption : caption.substring("inferred: ".length());
    judgeInference(history, reason, why);
    if (why.decisive() >= 0 && why.decisive() != why.inferred()) {
      assertThat(why.minimal()).as("the counterexample").contains(why.decisive());
    }
    // The reason may speak of an earlier state, if no operation since then precedes the accused
    // one.
    for (int end = prefix.size(); ; end--) {
      try {
        judgeReason(model, history, prefix.subList(0, end), reason, why);
        return;
      } catch (AssertionError e) {
        if (end == 0 || prefix.get(end - 1).returnedAt() < accused.invokedAt()) {
          throw e;
        }
      }
    }
  }

  /** The operation to which the summary ascribes the state, or -1. */
  private static int originOfState(Counterexample why) {
    return why.summary().contains("; it contradicts ") ? -1 : why.decisive();
  }

  private static <S> void judgeReason(
      Model<S> model, History history, List<Operation> prefix, String reason, Counterexample why) {
    Operation accused = history.operation(why.accused());
    S state = statesAfter(model, prefix).iterator().next();
    if (WHOLE.contains(model.name())
        || model.name().equals("set")
        || model.name().equals("queue")) {
      assertThat(prefix).containsAll(predecessors(model, history, accused));
      assertThat(model.step(state, accused)).isInstanceOf(Step.Refused.class);
      if (originOfState(why) >= 0) {
        assertThat(prefix).contains(history.operation(why.decisive()));
      }
    }
    if (WHOLE.contains(model.name())) {
      assertThat(reason).isEqualTo(((Step.Refused<S>) model.step(state, accused)).reason());
    }
    switch (model.name()) {
      case "register", "cas-register" -> judgeRegister(model, history, prefix, why);
      case "multi-register" -> judgeTransaction(model, history, reason, why);
      case "queue" -> judgeQueue((List<?>) state, reason);
      case "set" -> judgeSet(prefix, reason);
      default -> {
        judgeHolder(history, reason);
        judgeNeverReleased(history, reason, why);
      }
    }
  }

  /** What is said of an operation or a holder without any answer is marked as inferred. */
  private static void judgeInference(History history, String reason, Counterexample why) {
    assertThat(why.summary().contains("this is inferred")).isEqualTo(why.inferred() >= 0);
    if (why.inferred() >= 0) {
      assertThat(history.outcome(why.inferred())).isEqualTo(Outcome.UNKNOWN);
      return;
    }
    if (why.decisive() >= 0) {
      assertThat(history.outcome(why.decisive())).isNotEqualTo(Outcome.UNKNOWN);
    }
    Matcher stated = HOLDER.matcher(reason);
    if (stated.find()) {
      long process = Long.parseLong(stated.group(stated.group(1) != null ? 1 : 2));
      assertThat(history.operations())
          .as("the answered operations of the holder")
          .anyMatch(it -> it.process() == process && it.outcome() == Outcome.OK);
    }
  }

  /** No operation is there twice, or before one that precedes it, or without that one. */
  private static void judgeOrder(Model<?> model, History history, List<Operation> prefix) {
    assertThat(prefix).doesNotHaveDuplicates();
    for (int place = 0; place < prefix.size(); place++) {
      assertThat(
              prefix.subList(0, place).containsAll(predecessors(model, history, prefix.get(place))))
          .as("all that precede %s come before it", prefix.get(place))
          .isTrue();
    }
  }

  private static List<Operation> predecessors(Model<?> model, History history, Operation later) {
    return history.operations().stream()
        .filter(it -> it.returnedAt() < later.invokedAt())
        .filter(it -> it.outcome() != Outcome.NOT_DONE && model.isRelevant(it))
        .toList();
  }

  private static <S> Set<S> statesAfter(Model<S> model, List<Operation> prefix) {
    Set<S> states = Set.of(model.initial());
    for (Operation operation : prefix) {
      Set<S> next = new HashSet<>();
      for (S state : states) {
        Step<S> step = model.step(state, operation);
        if (step instanceof Step.To<S> to) {
          next.add(to.state());
        } else if (step instanceof Step.ToAny<S> any) {
          next.addAll(any.states());
        }
      }
      assertThat(next).as("states after %s", operation).isNotEmpty();
      states = next;
    }
    return states;
  }

  private static void judgeRegister(
      Model<?> model, History history, List<Operation> prefix, Counterexample why) {
    List<Operation> writes = prefix.stream().filter(it -> !model.isReadOnly(it)).toList();
    int last = writes.isEmpty() ? -1 : writes.get(writes.size() - 1).id();
    if (last < 0 || originOfState(why) >= 0) {
      assertThat(why.decisive()).isEqualTo(last);
    } else {
      assertThat(why.contradicting()).contains(last);
      assertThat(why.minimal()).doesNotContain(last);
    }
    Operation accused = history.operation(why.accused());
    if (accused.function().equals("read") && accused.output() != null) {
      List<Integer> sources =
          history.operations().stream()
              .filter(
                  it ->
                      accused
                          .output()
                          .equals(it.input() instanceof List<?> cas ? cas.get(1) : it.input()))
              .filter(it -> !(it.input() instanceof List<?> cas && cas.get(1).equals(cas.get(0))))
              .map(Operation::id)
              .toList();
      assertThat(
              sources.isEmpty() || Arrays.stream(why.contradicting()).anyMatch(sources::contains))
          .as("one of the writes %s is shown", sources)
          .isTrue();
      assertThat(why.violation() == Violation.READ_OF_NOTHING).isEqualTo(sources.isEmpty());
    }
  }

  private static void judgeTransaction(
      Model<?> model, History history, String reason, Counterexample why) {
    Matcher stated = Pattern.compile("register (\\S+) holds (\\S+)$").matcher(reason);
    assertThat(stated.find()).isTrue();
    if (originOfState(why) >= 0) {
      assertThat(model.describe(history.operation(why.decisive())).replace("write", "w"))
          .containsPattern("w\"?, ?" + stated.group(1) + ", ?" + stated.group(2) + "]");
    }
  }

  private static void judgeQueue(List<?> queue, String reason) {
    List<String> elements = queue.stream().map(element -> shown(element)).toList();
    Matcher stated =
        Pattern.compile("while (\\S+) is (not )?in the queue(?: before (\\S+))?").matcher(reason);
    if (stated.find()) {
      assertThat(elements.contains(stated.group(1))).isEqualTo(stated.group(2) == null);
      if (stated.group(3) != null) {
        assertThat(elements).containsSubsequence(stated.group(1), stated.group(3));
      }
    }
  }

  private static void judgeSet(List<Operation> prefix, String reason) {
    List<String> elements = new ArrayList<>();
    for (Operation operation : prefix) {
      if (operation.function().equals("add")) {
        elements.add(shown(operation.input()));
      } else if (operation.function().equals("remove")) {
        elements.removeIf(shown(operation.input())::equals);
      }
    }
    Matcher stated = Pattern.compile("(\\S+), which the set|contains? (\\S+)$").matcher(reason);
    if (stated.find()) {
      String element = stated.group(1) != null ? stated.group(1) : stated.group(2);
      assertThat(elements.contains(element)).isEqualTo(!reason.contains("does not contain"));
    }
  }

  private static void judgeNeverReleased(History history, String reason, Counterexample why) {
    if (reason.contains("never released it")) {
      Operation grant = history.operation(why.decisive());
      assertThat(history.operations())
          .filteredOn(it -> it.process() == grant.process() && it.invokedAt() > grant.invokedAt())
          .filteredOn(it -> it.function().equals("release") && it.outcome() == Outcome.OK)
          .extracting(it -> LockValue.tokenOf(it.input()))
          .doesNotContain(LockValue.NONE, LockValue.tokenOf(grant.output()));
    }
  }

  /** A process that is said to hold a lock asked for it, and was not told another token. */
  private static void judgeHolder(History history, String reason) {
    Matcher stated = HOLDER.matcher(reason);
    if (stated.find()) {
      long process = Long.parseLong(stated.group(stated.group(1) != null ? 1 : 2));
      Matcher token =
          Pattern.compile("^ with token (\\d+)").matcher(reason.substring(stated.end()));
      long said = token.find() ? Long.parseLong(token.group(1)) : LockValue.NONE;
      assertThat(history.operations())
          .filteredOn(it -> it.process() == process && it.function().endsWith("cquire"))
          .filteredOn(it -> it.outcome() == Outcome.OK || it.outcome() == Outcome.UNKNOWN)
          .extracting(it -> LockValue.tokenOf(it.output()))
          .anyMatch(told -> said == LockValue.NONE || told == LockValue.NONE || told == said);
    }
  }

  /** States the meaning of a set's answers, so that a counterexample may rest on them. */
  private static History reviewed(Model<?> model, History recorded) {
    ReadOptions options = ReadOptions.defaults();
    return Review.of(
            model,
            recorded,
            model.name().equals("set")
                ? options.withResult("add", "value").withResult("remove", "value")
                : options)
        .history();
  }
}
