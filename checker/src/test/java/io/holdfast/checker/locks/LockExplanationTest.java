package io.holdfast.checker.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.LinearizabilityChecker;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.search.PartitionSearch;
import io.holdfast.checker.time.Deadline;
import io.holdfast.checker.verdict.Evidence.Counterexample;
import io.holdfast.checker.verdict.Verdict;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a person is told of a lock history that contradicts itself. */
class LockExplanationTest {
  private static final CheckOptions PATIENT =
      CheckOptions.defaults().withExplanationLimit(Duration.ofHours(1));

  private final HistoryBuilder builder = new HistoryBuilder();
  private long nanos;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mutex",
        "owner-mutex",
        "reentrant-mutex",
        "fenced-lock",
        "dense-fenced-lock",
        "reentrant-fenced-lock",
        "rw-lock"
      })
  void theTwoGrantsThatContradictEachOtherAreFoundAmongHundreds(String model) {
    long token = 0;
    for (int round = 0; round < 200; round++) {
      token++;
      grant(round % 5, token);
      refused(5);
      release(round % 5, token);
    }
    grant(1, token + 1);
    refused(6);
    grant(2, token + 2);
    release(1, token + 1);

    Verdict verdict =
        new LinearizabilityChecker(PATIENT).check(Models.named(model), builder.build());

    Counterexample found = (Counterexample) verdict.partitions().get(0).evidence();
    assertThat(found.minimal()).containsExactly(600, 602);
    assertThat(found.minimalProven()).isTrue();
  }

  @Test
  void theSmallestSetIsThatOfTheStoryAlthoughAReadWouldDo() {
    grant(1, 1);
    builder.invoke(3, "read", "", null, nanos++);
    builder.invoke(2, "tryAcquire", "", null, nanos++);
    builder.ok(3, LockValue.holder(1, 1), nanos++);
    builder.ok(2, LockValue.token(2), nanos++);
    release(1, 1);

    Verdict verdict =
        new LinearizabilityChecker(PATIENT).check(Models.named("fenced-lock"), builder.build());

    Counterexample found = (Counterexample) verdict.partitions().get(0).evidence();
    assertThat(found.minimal()).containsExactly(0, 2);
    assertThat(found.decisive()).isZero();
    assertThat(found.accused()).isEqualTo(2);
    assertThat(found.sentences()).hasSize(3);
    assertThat(found.summary())
        .startsWith("Process 2's tryAcquire got token 2 (")
        .contains(
            "impossible: process 1 held the lock with token 1 and did not invoke its release");
  }

  @Test
  void aSetOfOperationsIsNotShownIfAnOrderHasThemAll() {
    grant(1, 1);
    release(1, 1);
    grant(2, 2);
    grant(3, 3);
    release(2, 2);

    assertThat(isPossible(0, 2)).isTrue();
    assertThat(isPossible(2, 3)).isFalse();
  }

  private boolean isPossible(int... ids) {
    int[] all = {0, 1, 2, 3, 4};
    PartitionSearch.Core core = new PartitionSearch.Core(ids, true);
    Deadline deadline = Deadline.after(Duration.ofHours(1), System::nanoTime);
    return PartitionSearch.isPossible(
        Models.named("fenced-lock"), builder.build(), all, core, deadline, (int) nanos);
  }

  private void grant(long process, long token) {
    builder.invoke(process, "tryAcquire", "", null, nanos++);
    builder.ok(process, LockValue.token(token), nanos++);
  }

  private void refused(long process) {
    builder.invoke(process, "tryAcquire", "", null, nanos++);
    builder.fail(process, null, nanos++);
  }

  private void release(long process, long token) {
    builder.invoke(process, "release", "", LockValue.token(token), nanos++);
    builder.ok(process, null, nanos++);
  }
}
