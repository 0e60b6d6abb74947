package io.holdfast.checker.registers;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.Searched;
import io.holdfast.checker.definition.EveryOrder;
import io.holdfast.checker.explain.Replay;
import io.holdfast.checker.fuzz.WriteHistories;
import io.holdfast.checker.fuzz.WriteHistories.Shape;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence.Counterexample;
import io.holdfast.checker.verdict.Method;
import io.holdfast.checker.verdict.PartitionVerdict;
import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Zones against every order. {@code -Dholdfast.randomHistories=1000000} decides as many. */
class ZonesTest {
  private static final int HISTORIES = Integer.getInteger("holdfast.randomHistories", 10_000);
  private static final Model<?> REGISTER = Models.named("register");
  private static final CheckOptions OPTIONS =
      CheckOptions.defaults().withThreads(1).withExplanationLimit(Duration.ofHours(1));

  @Test
  void zonesAgreeWithTheSecondDefinition() {
    int decided = 0;
    int invalid = 0;
    for (long seed = 0; decided < HISTORIES; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Shape shape = Shape.small(random);
      History history = WriteHistories.history("register", shape, random);
      // With another initial value, each read of null finds a value that nobody wrote.
      boolean isOther = seed % 16 == 0;
      if (Zones.decide(history, history.operationsOfKey(0), isOther ? -1L : null).isEmpty()) {
        assertThat(shape.values()).as("values of seed %s", seed).isPositive();
        continue;
      }
      Model<?> model = isOther ? Models.named("register:-1") : REGISTER;
      PartitionVerdict verdict = check(model, history, OPTIONS);
      boolean valid = verdict.conclusion() == Conclusion.VALID;
      if (!isOther) {
        decided++;
        invalid += valid ? 0 : 1;
        assertThat(valid).as("seed %s", seed).isEqualTo(EveryOrder.exists("register", history));
      }
      if (!valid) {
        Counterexample why = (Counterexample) verdict.evidence();
        PartitionVerdict searched = check(model, history, OPTIONS.withForcedOrder(false));
        assertThat(why.accused()).isEqualTo(((Counterexample) searched.evidence()).accused());
        assertGoodPrefix(model, history, why);
        assertThat(isOther || isMinimal(history, why)).as("minimal, seed %s", seed).isTrue();
      }
    }
    assertThat(invalid).isBetween(HISTORIES / 20, HISTORIES * 3 / 4);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aReadThatReturnsBeforeItsWriteIsInvokedIsWrong(boolean answered) {
    HistoryBuilder builder = new HistoryBuilder();
    builder.invoke(0, "write", "", 1L, 0);
    builder.ok(0, null, 1);
    builder.invoke(0, "read", "", null, 2);
    builder.ok(0, 2L, 3);
    builder.invoke(1, "write", "", 2L, 4);
    if (answered) {
      builder.ok(1, null, 5);
    }
    History history = builder.build();

    PartitionVerdict verdict = check(REGISTER, history, OPTIONS);

    assertThat(verdict.method()).isEqualTo(Method.FORCED_ORDER);
    assertThat(verdict.conclusion()).isEqualTo(Conclusion.INVALID);
    Counterexample why = (Counterexample) verdict.evidence();
    assertThat(why.accused()).isEqualTo(1);
    assertThat(why.prefix().order()).containsExactly(0);
  }

  private static void assertGoodPrefix(Model<?> model, History history, Counterexample why) {
    int end = history.returnedAt(why.accused());
    int[] earlier =
        IntStream.concat(
                Arrays.stream(history.operationsOfKey(0))
                    .filter(id -> history.returnedAt(id) < end),
                Arrays.stream(why.prefix().order()))
            .sorted()
            .distinct()
            .toArray();
    Replay.verify(model, history, earlier, why.prefix().order());
  }

  private static boolean isMinimal(History history, Counterexample why) {
    return why.minimalProven()
        && !fits(history, why.minimal(), -1)
        && Arrays.stream(why.minimal())
            .allMatch(id -> id == why.accused() || fits(history, why.minimal(), id));
  }

  private static boolean fits(History history, int[] kept, int except) {
    return EveryOrder.exists(
        "register", history, id -> id == except || Arrays.binarySearch(kept, id) < 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLongHistoryOfManyClientsNeedsNoSearch(boolean valid) {
    Shape shape = new Shape(50, 100_000, 0, 0.02, valid ? 0 : 0.0001);
    History history = WriteHistories.history("register", shape, new SplittableRandom(1));

    PartitionVerdict verdict = check(REGISTER, history, OPTIONS);

    assertThat(verdict.method()).isEqualTo(Method.FORCED_ORDER);
    assertThat(verdict.conclusion()).isEqualTo(valid ? Conclusion.VALID : Conclusion.INVALID);
    if (!valid) {
      Counterexample why = (Counterexample) verdict.evidence();
      assertThat(why.minimalProven()).isTrue();
      assertThat(why.minimal().length).isBetween(2, 4);
      assertGoodPrefix(REGISTER, history, why);
    }
  }

  private static PartitionVerdict check(Model<?> model, History history, CheckOptions options) {
    return Searched.by(new LinearizabilityChecker(options), model, history).partitions().get(0);
  }
}
