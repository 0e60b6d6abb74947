package io.holdfast.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.explain.Faults;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.verdict.Evidence;
import io.holdfast.checker.verdict.Violation;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An explanation points to the operations and faults that matter. */
class CausesTest {
  private static final long SECOND = 1_000_000_000;
  private final HistoryBuilder builder = new HistoryBuilder();

  @ParameterizedTest
  @CsvSource({
    "start start stop stop start, nemesis 0-3; nemesis 4-",
    "start-partition start-partition stop-partition stop-partition, partition 0-3",
    "stop-partition start-partition stop-partition, partition 1-2",
    "kill kill start start pause pause resume resume start start, kill 0-3; pause 4-7",
    "kill pause start resume kill, kill 0-2; pause 1-3; kill 4-",
    "start kill restart stop, nemesis 0-3; kill 1-2",
    "bump-clock strobe-clock reset-clock, bump-clock 0-2; strobe-clock 1-2",
    "quorum-pause quorum-resume partition heal, quorum-pause 0-1; partition 2-3",
    "kill-start pause-start kill-stop pause-stop, kill 0-2; pause 1-3",
    "bitflip kill kill, bitflip 0-0; kill 1-1; kill 2-2"
  })
  void faultsLastUntilTheyAreHealed(String marks, String expected) {
    long time = 0;
    for (String name : marks.split(" ", -1)) {
      builder.mark("nemesis", name, "", time++);
    }
    assertThat(Faults.spans(builder.build()))
        .filteredOn(Faults.Span::isFault)
        .map(
            it ->
                it.label()
                    + " "
                    + it.fromNanos()
                    + "-"
                    + (it.toNanos() == Faults.NEVER ? "" : it.toNanos()))
        .containsExactly(expected.split("; ", -1));
  }

  @ParameterizedTest
  @CsvSource({
    "20,Active faults: pause n1 (3.000000 s to 20.000000 s).",
    "4,Last fault before the violation: pause n1 (3.000000 s to 4.000000 s)."
  })
  void theViolationNamesItsFaults(long resumed, String expected) {
    write(1, 0);
    builder.mark("nemesis", "kill", "", SECOND);
    builder.mark("nemesis", "start", "", 2 * SECOND);
    builder.mark("nemesis", "pause", "n1", 3 * SECOND);
    builder.mark("nemesis", "resume", "", resumed * SECOND);
    builder.mark("cluster", "leader", "", 10 * SECOND);
    builder.mark("nemesis", "kill", "", 30 * SECOND);
    write(2, 9 * SECOND);
    read(1, 10 * SECOND);
    assertThat(explained().sentences().get(0)).isEqualTo(expected);
  }

  /** Comparing every name with every other would outlast the test's timeout. */
  @Test
  @Tag("slow")
  void eachOfVeryManyFaultsEndsAtItsOwnMark() {
    int faults = 100_000;
    for (int at = 0; at < 2 * faults; at++) {
      builder.mark("nemesis", (at < faults ? "start-n" : "stop-n") + at % faults, "", at);
    }
    assertThat(Faults.spans(builder.build()))
        .hasSize(faults)
        .allMatch(it -> it.toNanos() == it.fromNanos() + faults);
  }

  @Test
  void aWriteThatOnlyOverlapsTheReadIsNotBlamed() {
    write(1, 0);
    write(2, 2);
    builder.invoke(1, "read", "", null, 3);
    write(3, 4);
    builder.ok(1, 1, 5);
    assertThat(explained().summary()).contains("holds 2 (process 0's write 2");
  }

  @ParameterizedTest
  @CsvSource({"1,STALE_READ", ",STALE_READ", "7,READ_OF_NOTHING"})
  void onlyAValueThatTheRegisterHadIsStale(@Nullable Integer value, Violation expected) {
    write(1, 0);
    write(2, 1);
    read(value, 2);
    assertThat(explained().violation()).isEqualTo(expected);
  }

  @Test
  void timesWithinOneMicrosecondDiffer() {
    write(1, 0);
    write(2, SECOND + 100);
    read(1, SECOND + 200);
    assertThat(explained().summary()).contains("1.000000100 s", "1.000000200 s");
  }

  private void write(int value, long nanos) {
    builder.invoke(0, "write", "", value, nanos);
    builder.ok(0, null, nanos);
  }

  private void read(@Nullable Integer value, long nanos) {
    builder.invoke(1, "read", "", null, nanos);
    builder.ok(1, value, nanos);
  }

  private Evidence.Counterexample explained() {
    CheckOptions options = CheckOptions.defaults().withExplanationLimit(Duration.ofMinutes(1));
    return (Evidence.Counterexample)
        new LinearizabilityChecker(options)
            .check(Models.named("register"), builder.build())
            .partitions()
            .get(0)
            .evidence();
  }
}
