package io.holdfast.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.history.OpenOperation;
import io.holdfast.chaos.history.Value;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A lease ends at 3 s, and the lock is next granted at 60 s. Other locks are granted throughout.
 */
class SlowGrantTest extends WrittenRun {
  @ParameterizedTest
  @CsvSource({"50, false, valid", "50, true, invalid", "4, false, invalid"})
  void aWaitThatEndsInAGrantShowsOnlyItsOwnLength(
      long askedSeconds, boolean isRefused, String verdict) throws IOException {
    String lock = LOCK + "-crashed";
    recorder.invoke(2, "acquire", lock, null).ok(Value.lease(1, 3_000));
    grants(0, askedSeconds * 1_000);
    OpenOperation waiting = recorder.invoke(3, "acquire", lock, null);
    grants(askedSeconds * 1_000, 55_000);
    if (isRefused) {
      waiting.fail("NotInTime");
      waiting = recorder.invoke(3, "acquire", lock, null);
    }
    grants(55_000, 60_000);
    waiting.ok(Value.lease(2, 3_000));
    grants(60_000, 61_000);

    assertThat(judged().judged())
        .filteredOn(it -> it.workload().equals(StuckLocks.NAME))
        .extracting(it -> it.conclusion())
        .containsExactly(verdict);
  }
}
