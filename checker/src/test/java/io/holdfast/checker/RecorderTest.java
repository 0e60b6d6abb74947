package io.holdfast.checker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.input.ReadOptions;
import io.holdfast.checker.input.Review;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.model.Step;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecorderTest {
  private static final Model<Integer> TICKETS =
      Model.of(0, (last, op) -> Step.expect(op, last + 1, last + 1));
  private final Recorder recorder = new Recorder();
  private final AtomicInteger tickets = new AtomicInteger();
  @TempDir private Path folder;

  @BeforeEach
  void keepReportsOutOfTheBuild() {
    recorder.reportsIn(folder.resolve("reports"));
  }

  @Test
  void everyCallOfEveryThreadIsRecordedInAnOrderThatFits() {
    recorder.repeat(
        4, 2_000, (thread, round) -> recorder.call("draw", thread, tickets::incrementAndGet));
    recorder.assertLinearizable(TICKETS);
    assertThat(recorder.history().operations())
        .hasSize(8_000)
        .allMatch(it -> it.input().equals((int) it.process()));
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void callsOverlapAndALostUpdateFailsWithItsExplanationAndReport() {
    CyclicBarrier bothHaveRead = new CyclicBarrier(2);
    recorder.fault("start-partition");
    recorder.repeat(
        2,
        1,
        (thread, round) ->
            recorder
                .key("a")
                .call(
                    "draw",
                    () -> {
                      int next = tickets.get() + 1;
                      bothHaveRead.await();
                      tickets.set(next);
                      return next;
                    }));
    assertThatThrownBy(() -> recorder.assertLinearizable(TICKETS))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll(
            "not linearizable",
            "key a: ",
            "draw returned 1",
            "it must return 2",
            "Active faults: partition (since")
        .satisfies(
            e ->
                assertThat(Path.of(e.getMessage().split("report: ", -1)[1]))
                    .content()
                    .contains("it must return 2"));
  }

  @Test
  void theHistoryHasTheCallersObjects() {
    List<String> input = new ArrayList<>(List.of("a"));
    List<Long> output = List.of(1L, 2L);
    assertThat(recorder.call("f", input, () -> output)).isSameAs(output);
    Operation seen = Review.of(TICKETS, recorder.history()).history().operation(0);
    assertThat(seen.input()).isSameAs(input);
    assertThat(seen.output()).isSameAs(output);
  }

  @Test
  void valuesThatReadTheSameAreToldApartByClass() {
    recorder.call("draw", () -> 1L);
    assertFails(TICKETS, "the Integer 1, which does not equal the recorded Long");
  }

  @ParameterizedTest
  @CsvSource({",onException", "UNKNOWN,", "NOT_DONE,it must return 1", "FAIL,it must succeed"})
  void anExceptionIsRethrownAndHasTheStatedOutcome(
      @Nullable Outcome stated, @Nullable String reason) {
    if (stated != null) {
      recorder.onException(IOException.class, stated).onException(Exception.class, Outcome.UNKNOWN);
    }
    IOException thrown = new SocketException("reset");
    assertThatThrownBy(
            () ->
                recorder.run(
                    "draw",
                    () -> {
                      throw thrown;
                    }))
        .isSameAs(thrown);
    recorder.call("draw", () -> 2);
    if (reason == null) {
      recorder.assertLinearizable(TICKETS);
    } else {
      assertFails(TICKETS, reason);
    }
  }

  @Test
  void aHistoryWithoutASuccessFails() {
    assertFails(TICKETS, "no call succeeded (0 recorded)");
    recorder.repeat(
        2,
        3,
        (thread, round) ->
            recorder.run(
                "tryAcquire",
                () -> {
                  throw new IOException("down");
                }));
    recorder.call("tryAcquire", () -> false);
    assertFails(
        Models.named("mutex"),
        "no call succeeded (7 recorded); tryAcquire threw java.io.IOException: down");
  }

  @Test
  void anUndecidedCheckFails() {
    recorder.call("draw", tickets::incrementAndGet);
    assertThatThrownBy(
            () ->
                recorder.assertLinearizable(
                    TICKETS, CheckOptions.defaults().withTimeLimit(Duration.ZERO)))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll("undecided", "report: ");
  }

  @Test
  void anAmbiguousHistoryFailsUntilTheMeaningIsStated() {
    recorder.allowLittleOverlap();
    for (int result : new int[] {1, 1, 0}) {
      recorder.repeat(1, 1, (thread, round) -> recorder.call("tryAcquire", () -> result));
    }
    assertFails(Models.named("semaphore:2"), "ambiguous");
    recorder.assertLinearizable(
        Models.named("semaphore:2"),
        CheckOptions.defaults(),
        ReadOptions.defaults().withResult("tryAcquire", "status"));
  }

  @Test
  void aBuiltInModelChecksEachKeyOfALease() {
    recorder.allowLittleOverlap();
    recorder.repeat(
        2,
        1,
        (thread, round) ->
            recorder.key("k" + thread).call("tryAcquire", Map.of("ttl", "1h"), () -> true));
    recorder.assertLinearizable(Models.named("leased-lock"));
    recorder.key("k1").call("tryAcquire", Map.of("ttl", "1h"), () -> true);
    assertFails(Models.named("leased-lock"), "process 1 holds the lock");
  }

  @Test
  void aMistakeInARoundFailsTheTestAlthoughAnotherThreadIsBlocked() {
    assertThatThrownBy(
            () ->
                recorder.repeat(
                    2,
                    1,
                    (thread, round) -> {
                      if (thread == 0) {
                        throw new IOException("mistake");
                      }
                      recorder.run("wait", new CountDownLatch(1)::await);
                    }))
        .isInstanceOf(AssertionError.class)
        .hasRootCauseMessage("mistake");
  }

  @Test
  void misuseIsNamed() {
    assertThatThrownBy(() -> recorder.key(null)).hasMessageContaining("the key is null");
    assertThatThrownBy(() -> recorder.onException(IOException.class, Outcome.OK))
        .hasMessageContaining("expected FAIL");
    assertThatThrownBy(() -> recorder.repeat(0, 1, (thread, round) -> {}))
        .hasMessageContaining("0 threads");
    assertThatThrownBy(
            () ->
                recorder.repeat(
                    1, 1, (thread, round) -> recorder.run("a", () -> recorder.run("b", () -> {}))))
        .hasMessageContaining("b is recorded inside another call");
  }

  @Test
  void theExplanationSurvivesAReportThatCannotBeWritten() throws IOException {
    recorder.reportsIn(Files.createFile(folder.resolve("file"))).call("draw", () -> 5);
    assertFails(TICKETS, "it must return 1", "the report cannot be written");
  }

  private void assertFails(Model<?> model, String... texts) {
    assertThatThrownBy(() -> recorder.assertLinearizable(model))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll(texts);
  }
}
