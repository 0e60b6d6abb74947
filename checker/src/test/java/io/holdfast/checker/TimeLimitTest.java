package io.holdfast.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.model.Overwriting;
import io.holdfast.checker.model.Step;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence;
import io.holdfast.checker.verdict.Evidence.Cause;
import io.holdfast.checker.verdict.PartitionVerdict;
import io.holdfast.checker.verdict.Verdict;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The time limit bounds every phase. Time passes only where a test's model says so. */
class TimeLimitTest {
  /** Calls of a model that are assumed to be cheap may go on for this long. */
  private static final int CHEAP_CALLS_MAX = 64;

  private final AtomicLong clock = new AtomicLong();

  /** A register in which each call of one method takes a nanosecond. */
  private class Slow implements Model<Long> {
    private final String method;

    Slow(String method) {
      this.method = method;
    }

    void enter(String name) {
      clock.addAndGet(name.equals(method) ? 1 : 0);
    }

    @Override
    public String name() {
      return "slow";
    }

    @Override
    public Long initial() {
      return 0L;
    }

    @Override
    public Step<Long> step(Long state, Operation operation) {
      enter("step");
      if (!isReadOnly(operation)) {
        return Step.to((Long) operation.input());
      }
      return state.equals(operation.output()) ? Step.to(state) : Step.refused(() -> "" + state);
    }

    @Override
    public boolean isReadOnly(Operation operation) {
      return operation.function().equals("read");
    }

    @Override
    public @Nullable String problem(Operation operation) {
      enter("problem");
      return null;
    }

    @Override
    public Object signature(Operation operation) {
      enter("signature");
      return Model.super.signature(operation);
    }
  }

  private final class SlowCells extends Slow implements Overwriting<Long> {
    SlowCells() {
      super("names");
    }

    @Override
    public Footprint footprint(Operation operation) {
      if (!isReadOnly(operation)) {
        return Footprint.blind(List.of(new Write(WHOLE, operation.input(), false)));
      }
      return new Footprint(
          List.of(WHOLE),
          write -> {
            enter("names");
            return operation.output().equals(write.value());
          },
          false,
          List.of());
    }
  }

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void whereverTheLimitFallsTheModelTakesNoFurtherStep(boolean overlapping, boolean stale) {
    History history = writesAndReads(20, 1, overlapping, stale);
    Conclusion truth = stale ? Conclusion.INVALID : Conclusion.VALID;
    Set<Conclusion> seen = EnumSet.noneOf(Conclusion.class);
    Evidence evidence = null;
    for (long limit = 0; limit < 500; limit++) {
      Verdict verdict = check(new Slow("step"), history, limit);
      assertThat(verdict.elapsed().toNanos()).isLessThanOrEqualTo(limit);
      seen.add(verdict.conclusion());
      evidence = verdict.partitions().get(0).evidence();
    }
    assertThat(seen).containsExactlyInAnyOrder(Conclusion.UNKNOWN, truth);
    assertThat(evidence)
        .isInstanceOf(stale ? Evidence.Counterexample.class : Evidence.Witness.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"problem", "signature"})
  void thePassesBeforeTheSearchStop(String method) {
    assertTimedOut(check(new Slow(method), writesAndReads(2_000, 1, true, false), 100), 100);
  }

  @Test
  void theTestForWritesThatNobodyReadStops() {
    HistoryBuilder builder = new HistoryBuilder();
    for (long lost = 1; lost <= 200; lost++) {
      builder.invoke(lost, "write", "", lost, 0);
    }
    for (int i = 0; i < 1_000; i++) {
      builder.invoke(0, "read", "", null, 0);
      builder.invoke(1_000, "read", "", null, 0);
      builder.ok(0, 0L, 0);
      builder.ok(1_000, 0L, 0);
    }
    assertTimedOut(check(new SlowCells(), builder.build(), 100), 100);
  }

  @Test
  void keysThatWereDecidedInTimeKeepTheirVerdicts() {
    Verdict verdict = check(new Slow("step"), writesAndReads(1_000, 1_000, false, false), 400);
    assertThat(verdict.elapsed().toNanos()).isEqualTo(400);
    assertThat(verdict.partitions())
        .hasSize(1_000)
        .filteredOn(key -> key.conclusion() == Conclusion.VALID)
        .hasSize(100);
  }

  @Test
  void anInvalidKeyIsExplainedAlthoughAnotherOneUsesUpTheTime() {
    HistoryBuilder builder = new HistoryBuilder();
    for (long i = 0; i < 1_000; i++) {
      builder.invoke(0, "write", "long", i, 0);
      builder.ok(0, null, 0);
    }
    builder.invoke(0, "read", "short", null, 0);
    builder.ok(0, 7L, 0);
    Verdict verdict =
        checker(options(500).withFailFast(false)).check(new Slow("step"), builder.build());
    assertThat(verdict.partitions())
        .extracting(key -> key.evidence().getClass().getSimpleName())
        .containsExactly("Undecided", "Counterexample");
  }

  @Test
  void theLongestLimitDoesNotOverflow() {
    CheckOptions forEver = options(0).withTimeLimit(Duration.ofSeconds(Long.MAX_VALUE));
    History history = writesAndReads(2, 1, false, true);
    assertThat(checker(forEver).check(Models.named("register"), history).partitions())
        .extracting(PartitionVerdict::evidence)
        .hasOnlyElementsOfType(Evidence.Counterexample.class);
  }

  private static void assertTimedOut(Verdict verdict, long limit) {
    assertThat(verdict.elapsed().toNanos()).isBetween(limit, limit + CHEAP_CALLS_MAX);
    assertThat(verdict.partitions().get(0).evidence())
        .isInstanceOfSatisfying(
            Evidence.Undecided.class, why -> assertThat(why.cause()).isEqualTo(Cause.TIME));
  }

  private static History writesAndReads(int pairs, int keys, boolean overlapping, boolean stale) {
    HistoryBuilder builder = new HistoryBuilder();
    for (long i = 1; i <= pairs; i++) {
      String key = "key " + i % keys;
      builder.invoke(0, "write", key, i, i);
      if (!overlapping) {
        builder.ok(0, null, i);
      }
      builder.invoke(1, "read", key, null, i);
      if (overlapping) {
        builder.ok(0, null, i);
      }
      builder.ok(1, stale && i == pairs ? 1L : i, i);
    }
    return builder.build();
  }

  private Verdict check(Model<?> model, History history, long limitNanos) {
    return checker(options(limitNanos)).check(model, history);
  }

  private LinearizabilityChecker checker(CheckOptions options) {
    return new LinearizabilityChecker(options, clock::get);
  }

  private static CheckOptions options(long limitNanos) {
    return CheckOptions.defaults().withThreads(1).withTimeLimit(Duration.ofNanos(limitNanos));
  }
}
