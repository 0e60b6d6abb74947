package io.holdfast.checker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Step;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** What a test's author reads when the test itself is at fault. */
class RecorderMessagesTest {
  private static final Model<Integer> SUM =
      Model.of(0, (sum, op) -> Step.expect(op, sum + 5, sum + 5));

  private final Recorder recorder = new Recorder();

  @Test
  void callThatAlwaysThrowsIsNamedOnceAlthoughTheHistoryPasses() {
    recorder.call("add", 5, () -> 5);
    recorder.repeat(
        1,
        4,
        (thread, round) ->
            recorder.run(
                round == 0 ? "add" : "bump",
                () -> {
                  throw new IOException("typo");
                }));

    assertThat(Printed.by(() -> recorder.assertLinearizable(SUM)).err())
        .containsOnlyOnce("no call of")
        .contains("bump succeeded", "typo");
  }

  @Test
  void resultThatEqualsTheInputIsShown() {
    recorder.repeat(1, 2, (thread, round) -> recorder.call("add", 5, () -> 5));

    assertThatThrownBy(() -> recorder.assertLinearizable(SUM))
        .hasMessageContaining("add 5 returned 5");
  }

  @Test
  void modelThatReturnsNullIsBlamedInsteadOfTheHistory() {
    recorder.call("add", 5, () -> 5);

    assertThatThrownBy(() -> recorder.assertLinearizable(Model.of(0, (sum, op) -> null)))
        .hasMessageContaining("no step for add 5");
  }

  @Test
  void timeoutShowsWhereARoundHangs() {
    Thread test = Thread.currentThread();

    Throwable failure =
        catchThrowable(
            () ->
                recorder.repeat(
                    1,
                    1,
                    (thread, round) -> {
                      test.interrupt();
                      new CountDownLatch(1).await();
                    }));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(failure.getSuppressed()[0])
        .hasMessage("recorder-0 has not ended")
        .hasStackTraceContaining("lambda$timeoutShows");
  }
}
