package io.holdfast.checker.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.Searched;
import io.holdfast.checker.fuzz.LossyLock.Fault;
import io.holdfast.checker.fuzz.LossyLock.Setup;
import io.holdfast.checker.fuzz.LossyLock.Trait;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.report.HtmlReport;
import io.holdfast.checker.report.ReportContext;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence.Counterexample;
import io.holdfast.checker.verdict.Method;
import io.holdfast.checker.verdict.PartitionVerdict;
import io.holdfast.checker.verdict.Verdict;
import io.holdfast.checker.verdict.Violation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Histories of 1,000 operations, a fifth of them unanswered, are decided and explained. */
@Tag("slow")
class LossyHistoriesTest {
  private static final LinearizabilityChecker CHECKER =
      new LinearizabilityChecker(
          CheckOptions.defaults()
              .withTimeLimit(Duration.ofMinutes(5))
              .withExplanationLimit(Duration.ofMillis(50)));

  @ParameterizedTest
  @CsvSource({
    "mutex,",
    "owner-mutex,",
    "owner-mutex, CLIENTS_DIE EXPIRY ANONYMOUS_EXPIRY",
    "reentrant-mutex, EXPIRY",
    "semaphore,",
    "semaphore, CLIENTS_DIE",
    "semaphore, CLIENTS_DIE EXPIRY ANONYMOUS_EXPIRY",
    "semaphore, EXPIRY MIXED_PERMITS",
    "rw-lock,",
    "rw-lock, CLIENTS_DIE EXPIRY",
    "rw-lock, SPARSE_TOKENS",
    "rw-lock, CLIENTS_DIE EXPIRY SPARSE_TOKENS",
    "rw-lock, NO_TOKENS"
  })
  void aCorrectServiceIsValid(String model, String traitNames) {
    Set<Trait> traits = EnumSet.noneOf(Trait.class);
    traits.addAll(
        traitNames == null
            ? List.of()
            : List.of(traitNames.split(" ", -1)).stream().map(Trait::valueOf).toList());
    for (long seed = 0; seed < 2; seed++) {
      History history = history(model, traits, Fault.NONE, seed);
      assertThat(Searched.by(CHECKER, Models.named(model), history).conclusion())
          .isEqualTo(Conclusion.VALID);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"owner-mutex", "reentrant-mutex", "semaphore", "rw-lock", "fenced-lock"})
  void aSurplusGrantIsNamedWithoutASearch(String model) {
    History history = history(model, Set.of(), Fault.SURPLUS_GRANT, 1);

    PartitionVerdict verdict =
        Searched.by(CHECKER, Models.named(model), history).partitions().get(0);

    assertThat(verdict.method()).isEqualTo(Method.FORCED_ORDER);
    Counterexample why = (Counterexample) verdict.evidence();
    assertThat(why.violation())
        .isEqualTo(model.equals("semaphore") ? Violation.TOO_MANY_PERMITS : Violation.DOUBLE_GRANT);
    assertThat(why.accused()).isGreaterThanOrEqualTo(1_000);
    assertThat(why.minimal()).hasSizeBetween(2, 4);
  }

  @ParameterizedTest
  @ValueSource(strings = {"owner-mutex", "reentrant-mutex", "semaphore", "rw-lock"})
  void faultsThatNoPlainContradictionShowsAreFound(String model, @TempDir Path folder)
      throws IOException {
    int subtle = 0;
    for (long seed = 0; seed < 6; seed++) {
      Fault fault = seed % 2 == 0 ? Fault.FALSE_REFUSAL : Fault.LOST_HOLD;
      History history = history(model, Set.of(Trait.CLIENTS_DIE, Trait.EXPIRY), fault, seed);

      Verdict verdict = Searched.by(CHECKER, Models.named(model), history);

      assertThat(verdict.conclusion()).isNotEqualTo(Conclusion.UNKNOWN);
      PartitionVerdict lock = verdict.partitions().get(0);
      if (lock.evidence() instanceof Counterexample why && lock.method() == Method.SEARCH) {
        subtle++;
        // The service is correct in the first half.
        assertThat(why.accused()).isGreaterThan(450);
        assertThat(why.prefix().order()).hasSizeGreaterThan(150);
        Path report = folder.resolve(seed + ".html");
        ReportContext context = new ReportContext("h", "check", List.of(), List.of(), "");
        HtmlReport.write(report, history, verdict, Models.named(model), context);
        assertThat(report).content().contains(why.violation().title());
      }
    }
    assertThat(subtle).isPositive();
  }

  /** Any of the expiries could make room for a fourth grant, but then a release would fail. */
  @ParameterizedTest
  @CsvSource({"3, VALID", "4, INVALID"})
  void releasesShowThatNoExpiryMadeRoom(int releases, Conclusion expected) {
    HistoryBuilder builder = new HistoryBuilder();
    for (int i = 0; i < 200; i++) {
      builder.invoke(i % 10, "acquire", "", null, 0);
      builder.info(i % 10, 0);
      builder.invoke(-1, "expire", "", null, 0);
      builder.info(-1, 0);
    }
    for (long process = 50; process < 54; process++) {
      builder.invoke(process, "acquire", "", null, 0);
      builder.ok(process, null, 0);
    }
    for (long process = 54L - releases; process < 54; process++) {
      builder.invoke(process, "release", "", null, 0);
      builder.ok(process, null, 0);
    }

    Verdict verdict = Searched.by(CHECKER, Models.named("semaphore:3"), builder.build());

    assertThat(verdict.conclusion()).isEqualTo(expected);
    if (expected == Conclusion.INVALID) {
      PartitionVerdict lock = verdict.partitions().get(0);
      assertThat(lock.method()).isEqualTo(Method.FORCED_ORDER);
      Counterexample why = (Counterexample) lock.evidence();
      assertThat(why.violation()).isEqualTo(Violation.TOO_MANY_PERMITS);
      assertThat(why.accused()).isEqualTo(403);
      assertThat(why.minimal()).contains(404, 405, 406, 407).hasSizeLessThanOrEqualTo(8);
    }
  }

  /** The expiries can have ended any of 10^11 sets of holds; a replay must follow only one. */
  @ParameterizedTest
  @CsvSource({"true, VALID", "false, INVALID"})
  void expiriesThatNameNoHoldAreReplayedAlongOneWay(boolean isFresh, Conclusion expected) {
    HistoryBuilder builder = new HistoryBuilder();
    for (long process = 1; process <= 40; process++) {
      builder.invoke(process, "acquire", "", LockValue.mode("shared"), 0);
      builder.ok(process, LockValue.token(process), 0);
    }
    for (int i = 0; i < 20; i++) {
      builder.invoke(-1, "expire", "", null, 0);
      builder.ok(-1, null, 0);
    }
    for (long process = 1; process <= 20; process++) {
      builder.invoke(process, "release", "", LockValue.token(process), 0);
      builder.ok(process, null, 0);
    }
    builder.invoke(0, "acquire", "", null, 0);
    builder.ok(0, LockValue.token(isFresh ? 41 : 40), 0);

    assertThat(Searched.by(CHECKER, Models.named("rw-lock"), builder.build()).conclusion())
        .isEqualTo(expected);
  }

  private static History history(String model, Set<Trait> traits, Fault fault, long seed) {
    History history = new Setup(model, traits, 8, 1_000, 21).history(fault, seed);
    assertThat(history.operations())
        .filteredOn(operation -> operation.outcome() == Outcome.UNKNOWN)
        .hasSizeGreaterThan(170);
    return history;
  }
}
