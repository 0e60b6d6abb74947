package io.holdfast.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Step;
import java.io.IOException;
import java.net.SocketException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** What a pass says about its own evidence. */
class ExposureTest extends RecorderFixture {
  private static final Model<Integer> ZERO = Model.of(0, (zero, op) -> Step.expect(op, 0, zero));

  @Test
  void aPassGivesItsFigures() {
    twice(recorder, "get", () -> 0);
    recorder.call("get", () -> 0);

    Printed printed = pass();

    assertThat(printed.out()).containsPattern("3 calls, [12] overlapped, 0 of unknown outcome");
    assertThat(printed.err()).isEmpty();
  }

  @Test
  void onlyExceptionsThatTheTestHasNotNamedFail() {
    recorder.onException(IOException.class, Outcome.UNKNOWN);
    recorder.onException(TimeoutException.class, Outcome.NOT_DONE);
    twice(recorder, "get", () -> 0);
    throwing(3, new SocketException("reset"));
    throwing(1, new TimeoutException());
    throwing(2, new NullPointerException("race"));

    String message = failure(ZERO).getMessage();
    assertThat(message)
        .contains("8 calls", "1 not done, 5 of unknown outcome")
        .contains("(2 java.lang.NullPointerException, 3 java.net.SocketException)");
    assertThat(message.lines().filter(line -> line.contains(" threw ")))
        .singleElement()
        .asString()
        .contains("2 of the calls of get threw java.lang.NullPointerException: race");
  }

  @Test
  void aFailureShortensALongException() {
    twice(recorder, "size", () -> 0);
    throwing(1, new IOException("x".repeat(100_000)));

    assertThat(failure(ZERO).getMessage())
        .contains("no call of get succeeded")
        .hasSizeLessThan(1_500);
  }

  @Test
  void waivingOverlapExcusesNoUnnamedException() {
    twice(recorder.allowLittleOverlap(), "get", () -> 0);
    throwing(1, new NullPointerException());

    assertThat(failure(ZERO))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll("too little", "NullPointerException", "onException", "report: ");
  }

  @Test
  void threadsThatTakeTurnsFailUnlessOverlapIsWaived() {
    recorder.repeat(
        3,
        20,
        (thread, round) -> {
          synchronized (this) {
            recorder.call("get", () -> 0);
          }
        });

    assertThat(failure(ZERO))
        .hasMessageContainingAll("only 0 of 60 answered calls overlapped", "allowLittleOverlap");
    recorder.allowLittleOverlap();
    assertThat(pass().out()).contains("60 calls, 0 overlapped");
  }

  @Test
  void aSuspendedCallCountsOnceAndCallsOfOtherKeysNotAtAll() {
    CountDownLatch begun = new CountDownLatch(2);
    CountDownLatch done = new CountDownLatch(1);
    recorder.repeat(
        3,
        1,
        (thread, round) -> {
          if (thread < 2) {
            recorder
                .key(thread == 0 ? "shared" : "own")
                .call(
                    "get",
                    () -> {
                      begun.countDown();
                      done.await();
                      return 0;
                    });
            return;
          }
          begun.await();
          for (int call = 0; call < 50; call++) {
            recorder.key("shared").call("get", () -> 0);
          }
          done.countDown();
        });

    assertThat(failure(ZERO).getMessage()).contains("only 1 of 52 answered calls overlapped");
  }

  @Test
  void aTestWithOneThreadIsNotAskedForOverlap() {
    recorder.repeat(1, 50, (thread, round) -> recorder.call("get", () -> 0));

    assertThat(pass().out()).contains("50 calls, 0 overlapped");
  }

  @Test
  void aThreadGoesOnAloneIfTheOthersWaitForIt() {
    CountDownLatch rounds = new CountDownLatch(30);
    recorder.repeat(
        2,
        30,
        (thread, round) -> recorder.run("get", thread == 0 ? rounds::countDown : rounds::await));

    assertThat(recorder.history().size()).isEqualTo(60);
  }

  private void throwing(int calls, Exception thrown) {
    recorder.repeat(
        1,
        calls,
        (thread, round) ->
            recorder.run(
                "get",
                () -> {
                  throw thrown;
                }));
  }

  private Printed pass() {
    return Printed.by(() -> recorder.assertLinearizable(ZERO));
  }
}
