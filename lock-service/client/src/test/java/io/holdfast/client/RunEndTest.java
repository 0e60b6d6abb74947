package io.holdfast.client;

import static io.holdfast.client.Script.SESSION;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Attempt;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RunOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the release of a run reports to the service, and to its caller. */
class RunEndTest {
  private static final Instant PERIOD = Instant.parse("2026-06-02T01:00:00Z");
  private static final Reply GRANTED =
      new Reply.Granted(
          "x", 4, SESSION, 100, false, null, false, new Attempt(PERIOD.toEpochMilli(), 1, false));
  private static final Reply REFUSED = Reply.Failed.of(ErrorCode.UNAUTHORIZED, "expired");

  private final Script script = new Script();
  private final HoldfastClient client = script.client("a:1");
  private final PeriodLock job = client.lock("x").oncePer(JobPeriod.beginningAt(PERIOD));

  private Lease granted() {
    CompletableFuture<PeriodResult> asked = job.acquireAsync(Duration.ZERO);
    script.line().answer(Request.Acquire.class, GRANTED);
    return asked.join().lease();
  }

  private @Nullable RunOutcome sent() {
    return ((Request.Release) script.line().last(Request.Release.class).request()).outcome();
  }

  private static CompletableFuture<Void> end(Lease lease, RunOutcome outcome) {
    return switch (outcome) {
      case SUCCEEDED -> lease.succeedAsync();
      case GIVEN_BACK -> lease.giveBackAsync();
      default -> lease.releaseAsync();
    };
  }

  private static void assertFails(CompletableFuture<?> future, Class<? extends Exception> with) {
    assertThat(future)
        .failsWithin(Duration.ZERO)
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(with);
  }

  @ParameterizedTest
  @CsvSource({
    "SUCCEEDED, GIVEN_BACK, SUCCEEDED",
    "SUCCEEDED, FAILED, SUCCEEDED",
    "FAILED, SUCCEEDED, SUCCEEDED",
    "FAILED, GIVEN_BACK, FAILED",
    "GIVEN_BACK, FAILED, FAILED",
    "GIVEN_BACK, GIVEN_BACK, GIVEN_BACK"
  })
  void aSharedRunSucceedsByAnyLeaseAndIsGivenBackOnlyByAll(
      RunOutcome first, RunOutcome last, RunOutcome reported) {
    Lease lease = granted();
    Lease share = lease.share();

    CompletableFuture<Void> unusedFirst = end(lease, first);
    CompletableFuture<Void> unusedLast = end(share, last);

    assertThat(sent()).isEqualTo(reported);
  }

  @Test
  void aSuccessWhoseAnswerWasEvictedIsNotReportedAsRecorded() {
    CompletableFuture<Void> success = granted().succeedAsync();
    script.reconnect();

    script.line().answer(Request.Release.class, Reply.Failed.of(ErrorCode.REQUEST_TOO_OLD, "old"));
    assertThat(sent()).isEqualTo(RunOutcome.SUCCEEDED);
    script.line().answer(Request.Release.class, Reply.Failed.of(ErrorCode.NOT_HOLDER, "gone"));

    assertFails(success, OutcomeUnknownException.class);
  }

  private CompletableFuture<Void> closeWithARefusedSuccess() {
    CompletableFuture<Void> unused = granted().succeedAsync();
    CompletableFuture<Void> closed = client.closeAsync();
    script.line().answer(Request.Release.class, REFUSED);
    return closed;
  }

  @Test
  void aClosingClientRetriesWhileItsCredentialsAreRefused() {
    CompletableFuture<Void> closed = closeWithARefusedSuccess();
    script.advanceMillis(500);
    assertThat(script.line().all(Request.CloseSession.class)).isEmpty();
    assertThat(script.line().all(Request.Release.class)).hasSize(3);
    assertThat(sent()).isEqualTo(RunOutcome.SUCCEEDED);
    script.line().answer(Request.Release.class, new Reply.Released("x"));

    script.line().answer(Request.CloseSession.class, REFUSED);
    script.advanceMillis(500);
    assertThat(closed).isNotDone();
    script.line().answer(Request.CloseSession.class, new Reply.SessionClosed(SESSION));
    assertThat(closed).isCompleted();
  }

  @Test
  void refusalsDelayACloseByTheRequestTimeoutAtMost() {
    CompletableFuture<Void> closed = closeWithARefusedSuccess();
    var line = script.line();
    int refused = line.all(Request.Release.class).size();
    for (int millis = 0; millis < 10_000; millis += 50) {
      script.advanceMillis(50);
      if (line.all(Request.Release.class).size() > refused) {
        refused++;
        line.answer(Request.Release.class, REFUSED);
      }
    }
    assertThat(closed).isCompleted();
    assertThat(line.all(Request.CloseSession.class)).isEmpty();
  }

  @Test
  void aRecordedSuccessIsNoLossAlthoughTheMachineSleptDuringTheWork() {
    CompletableFuture<PeriodResult> run =
        job.runAsync(
            Duration.ZERO,
            lease -> {
              script.runtime.sleep(Duration.ofSeconds(5));
              assertThat(lease.isValid()).isFalse();
              return CompletableFuture.allOf();
            });
    script.line().answer(Request.Acquire.class, GRANTED);

    script.line().answer(Request.Release.class, new Reply.Released("x"));

    assertThat(sent()).isEqualTo(RunOutcome.SUCCEEDED);
    assertThat(run).isCompletedWithValueMatching(PeriodResult::granted);
  }

  @Test
  void aLeaseThatIsInvalidBeforeItsWorkBeginsIsGivenBack() {
    CompletableFuture<PeriodResult> run =
        job.runAsync(Duration.ZERO, lease -> CompletableFuture.allOf());
    script.runtime.sleep(Duration.ofSeconds(5));

    script.line().answer(Request.Acquire.class, GRANTED);
    script.line().answer(Request.Release.class, new Reply.Released("x"));

    assertThat(sent()).isEqualTo(RunOutcome.GIVEN_BACK);
    assertFails(run, LeaseLostException.class);
  }
}
