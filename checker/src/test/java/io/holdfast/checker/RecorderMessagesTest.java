package io.holdfast.checker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.model.Step;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** What a test's author reads when the test itself is at fault. */
class RecorderMessagesTest {
  private static final Model<Integer> SUM =
      Model.of(0, (sum, op) -> Step.expect(op, sum + 5, sum + 5));

  private final Recorder recorder = new Recorder();

  @Test
  void callThatAlwaysThrowsIsNamedOnce() {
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

    assertThat(catchThrowable(() -> recorder.assertLinearizable(SUM)).getMessage())
        .containsOnlyOnce("no call of")
        .contains("bump succeeded", "typo");
  }

  @Test
  void callThatIsAlwaysRefusedFailsUnlessTheModelChecksItsRefusals() {
    recorder.onException(IllegalStateException.class, Outcome.FAIL);
    recorder.run("write", 1, () -> {});
    recorder.repeat(1, 1, (thread, round) -> recorder.run("cas", List.of(2, 3), this::refuse));
    recorder.allowLittleOverlap();
    recorder.assertLinearizable(Models.named("cas-register"));

    recorder.repeat(1, 3, (thread, round) -> recorder.run("read", this::refuse));

    assertThatThrownBy(() -> recorder.assertLinearizable(Models.named("cas-register")))
        .hasMessageContaining("no call of read succeeded");
  }

  private void refuse() {
    throw new IllegalStateException("refused");
  }

  @Test
  void resultThatEqualsTheInputIsShown() {
    recorder.repeat(1, 2, (thread, round) -> recorder.call("add", 5, () -> 5));

    assertThatThrownBy(() -> recorder.assertLinearizable(SUM))
        .hasMessageContaining("add 5 returned 5");
  }

  @Test
  void resultThatChangedAfterItsCallIsNamed() {
    List<Integer> live = new ArrayList<>(List.of(1));
    recorder.call("bytes", () -> new byte[] {1, 2});
    recorder.call("list", () -> Collections.unmodifiableList(live));
    Model<Integer> refusing = Model.of(0, (state, op) -> Step.expect(op, "other", state));
    assertThatThrownBy(() -> recorder.assertLinearizable(refusing))
        .hasMessageNotContaining("has changed");

    live.add(2);

    assertThatThrownBy(() -> recorder.assertLinearizable(refusing))
        .hasMessageStartingWith("the result of list was [1] at its call, and has changed since");
  }

  @Test
  void lostWriteThatShowsAsNilFails() {
    List<?> write = List.of(List.of("w", 1, 2));
    List<?> read = List.of(Arrays.asList("r", 1, null));
    recorder.call("txn", write, () -> write);
    recorder.call("txn", read, () -> read);
    Model<?> model = Models.named("multi-register");

    assertThatThrownBy(() -> recorder.assertLinearizable(model))
        .hasMessageContaining("not linearizable");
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

  @Test
  void counterThatAlwaysReturnsItsArgumentFails() {
    recorder.repeat(1, 3, (thread, round) -> recorder.call("add", 1, () -> 1));

    assertThatThrownBy(() -> recorder.assertLinearizable(Models.named("counter")))
        .hasMessageContainingAll("ambiguous", "add=value", "withResult");
  }

  @Test
  void aDurationStatesTheUnitOfATtl() {
    Map<String, Duration> request = Map.of("ttl", Duration.ofHours(1));
    recorder.repeat(2, 1, (thread, round) -> recorder.call("tryAcquire", request, () -> true));

    assertThatThrownBy(() -> recorder.assertLinearizable(Models.named("leased-lock")))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("not linearizable");
  }

  @Test
  void leasesWithoutATtlFail() {
    recorder.repeat(
        1, 2, (thread, round) -> recorder.call("tryAcquire", () -> Map.of("token", round + 1)));

    assertThatThrownBy(() -> recorder.assertLinearizable(Models.named("leased-lock")))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("mutual exclusion was not checked");
  }
}
