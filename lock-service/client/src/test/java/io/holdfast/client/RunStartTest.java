package io.holdfast.client;

import static io.holdfast.client.Script.SESSION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Attempt;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Grant;
import io.holdfast.api.JobOptions;
import io.holdfast.api.PeriodRequest;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RunOutcome;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What the client sends from the request for a period to the start of its work. */
class RunStartTest {
  private static final Instant FRIDAY = Instant.parse("2027-01-01T03:00:00Z");
  private static final Instant MONDAY = Instant.parse("2027-01-04T03:00:00Z");
  private static final JobPeriod WEEKDAYS = JobPeriod.cron("0 3 * * 1-5", ZoneOffset.UTC);
  private static final Duration WAIT = Duration.ofHours(1);
  private static final Attempt FIRST_ATTEMPT = new Attempt(FRIDAY.toEpochMilli(), 1, false);
  private static final Reply FOUND =
      new Reply.WaitCancelled(
          Reply.CancelOutcome.GRANTED, List.of(new Grant("x", 4)), 100, true, FIRST_ATTEMPT, null);

  private final Script script = new Script();
  private final HoldfastClient client = script.client("a:1");
  private final PeriodLock job = client.lock("x").oncePer(WEEKDAYS.at(FRIDAY.plusSeconds(90_000)));

  private <R extends Request> R sent(Class<R> kind) {
    return kind.cast(script.line().last(kind).request());
  }

  private CompletableFuture<PeriodResult> grantedFromTheQueue(PeriodLock lock) {
    CompletableFuture<PeriodResult> asked = lock.acquireAsync(WAIT);
    Script.Line line = script.line();
    line.answer(Request.Acquire.class, new Reply.Queued("x", 1, SESSION));
    Attempt attempt = new Attempt(FRIDAY.toEpochMilli(), 1, true);
    line.tell(
        new Event.Granted(
            SESSION,
            Script.idOf(line.last(Request.Acquire.class)),
            "x",
            4,
            100,
            false,
            false,
            attempt));
    return asked;
  }

  private static void assertFails(CompletableFuture<?> future, Class<? extends Exception> with) {
    assertThatThrownBy(() -> future.getNow(null)).hasCauseInstanceOf(with);
  }

  @Test
  void theLeaseWaitsForTheConfirmationAcrossConnections() {
    CompletableFuture<PeriodResult> asked = grantedFromTheQueue(job);
    script.reconnect();
    assertThat(asked).isNotDone();
    assertThat(sent(Request.Start.class)).isEqualTo(new Request.Start(SESSION, "x", 4));

    script.line().answer(Request.Start.class, new Reply.Started("x"));

    assertThat(asked).isCompletedWithValueMatching(PeriodResult::granted);
  }

  @Test
  void aHoldOrSessionThatEndedUnconfirmedIsAskedForAgain() {
    CompletableFuture<PeriodResult> first = grantedFromTheQueue(job);
    script.line().answer(Request.Start.class, Reply.Failed.of(ErrorCode.NOT_HOLDER, "gone"));
    assertThat(script.line().all(Request.Acquire.class)).hasSize(2);

    CompletableFuture<PeriodResult> second = grantedFromTheQueue(job);
    script.line().answer(Request.Start.class, Reply.Failed.of(ErrorCode.SESSION_EXPIRED, "over"));

    assertThat(script.line().all(Request.Acquire.class))
        .filteredOn(it -> it.request().session() == SESSION + 1)
        .hasSize(2);
    assertThat(first).isNotDone();
    assertThat(second).isNotDone();
  }

  @Test
  void aRefusedConfirmationFailsAndGivesThePeriodBack() {
    CompletableFuture<PeriodResult> asked = grantedFromTheQueue(job.standBy());
    script.reconnect();

    script.line().answer(Request.Start.class, Reply.Failed.of(ErrorCode.FORBIDDEN, "no"));

    assertFails(asked, AccessDeniedException.class);
    assertThat(sent(Request.Release.class).outcome()).isEqualTo(RunOutcome.GIVEN_BACK);
  }

  private void assertGivesBackAndThenCloses() {
    assertThat(sent(Request.Release.class))
        .extracting(Request.Release::token, Request.Release::outcome)
        .containsExactly(4L, RunOutcome.GIVEN_BACK);
    assertThat(script.line().all(Request.CloseSession.class)).isEmpty();
    script.line().answer(Request.Release.class, new Reply.Released("x"));
    assertThat(script.line().all(Request.CloseSession.class)).hasSize(1);
  }

  @Test
  void aCloseGivesBackAGrantInFlight() {
    CompletableFuture<PeriodResult> asked = job.acquireAsync(Duration.ZERO);

    CompletableFuture<Void> unused = client.closeAsync();

    assertFails(asked, ClientClosedException.class);
    assertThat(sent(Request.Release.class).requestId())
        .isEqualTo(sent(Request.Acquire.class).requestId());
    script.line().answer(Request.Release.class, Reply.Failed.of(ErrorCode.INVALID_REQUEST, "used"));
    script.line().answer(Request.CancelWait.class, FOUND);
    assertGivesBackAndThenCloses();
  }

  @Test
  void aCloseGivesBackAStartThatAPlainWaitIsConfirming() {
    CompletableFuture<PeriodResult> asked = grantedFromTheQueue(job);

    CompletableFuture<Void> unused = client.closeAsync();

    assertFails(asked, ClientClosedException.class);
    assertGivesBackAndThenCloses();
  }

  @Test
  void aCloseGivesBackALeaseThatTheApplicationHasNotReceived() {
    List<Runnable> callbacks = new ArrayList<>();
    script.callbacks = callbacks::add;
    HoldfastClient slow = script.client("a:1");
    CompletableFuture<PeriodResult> asked =
        slow.lock("x").oncePer(JobPeriod.beginningAt(FRIDAY)).acquireAsync(WAIT);
    script
        .line()
        .answer(
            Request.Acquire.class,
            new Reply.Granted("x", 4, SESSION, 100, false, null, false, FIRST_ATTEMPT));

    CompletableFuture<Void> unused = slow.closeAsync();
    while (!callbacks.isEmpty()) {
      callbacks.remove(0).run();
    }

    assertFails(asked, ClientClosedException.class);
    assertGivesBackAndThenCloses();
  }

  @Test
  void aCloseDoesNotGiveBackWorkThatMayHaveBegun() {
    CompletableFuture<PeriodResult> unusedRun = grantedFromTheQueue(job);
    script.line().answer(Request.Start.class, new Reply.Started("x"));

    CompletableFuture<Void> unused = client.closeAsync();

    assertThat(script.line().all(Request.Release.class)).isEmpty();
    assertThat(script.line().all(Request.CloseSession.class)).hasSize(1);
  }

  @Test
  void aCloseWithAGrantInFlightEndsAfterOneRequestTimeout() {
    CompletableFuture<PeriodResult> unused = job.acquireAsync(WAIT);
    script.failure = peer -> Script.Failure.HUNG;

    CompletableFuture<Void> closed = client.closeAsync();
    script.advanceMillis(8_500);

    assertThat(closed).isCompleted();
  }

  @Test
  void aCloseSendsNothingOfItsSessionToAnotherCluster() {
    script.cluster = "first";
    CompletableFuture<PeriodResult> unused = job.acquireAsync(WAIT);
    script.line().answer(Request.Acquire.class, new Reply.Queued("x", 1, SESSION));
    script.unreachable.add("a:1");
    script.reconnect();

    CompletableFuture<Void> closed = client.closeAsync();
    script.cluster = "second";
    script.unreachable.clear();
    script.advanceMillis(2_000);

    assertThat(closed).isCompleted();
    assertThat(script.line().received).allMatch(it -> it.request().session() == 0);
  }

  @Test
  void aStandbyWhoseTokenIsRefusedFailsAtOnce() {
    script.answersGreetings = false;
    CompletableFuture<PeriodResult> asked = job.standBy().acquireAsync(WAIT);

    script.line().answer(Request.Hello.class, Reply.Failed.of(ErrorCode.UNAUTHORIZED, "no"));

    assertFails(asked, AccessDeniedException.class);
  }

  @Test
  void optionsAreSentWithThePeriod() {
    CompletableFuture<PeriodResult> unused = job.lateAfter(WAIT).acquireAsync(WAIT);
    assertThat(sent(Request.Acquire.class).period())
        .extracting(PeriodRequest::options)
        .isEqualTo(new JobOptions(0, WAIT.toMillis(), "", true, true));
  }

  @Test
  void theExitCodeIsSentWithTheRelease() {
    CompletableFuture<PeriodResult> asked = grantedFromTheQueue(job);
    script.line().answer(Request.Start.class, new Reply.Started("x"));
    CompletableFuture<Void> unused = asked.join().lease().reportExitCode(3).releaseAsync();
    CompletableFuture<Void> unusedClose = client.closeAsync();
    assertThat(sent(Request.Release.class).exitCode()).isEqualTo(3);
  }

  @Test
  void aDescriptionIsSentWithItsPeriod() {
    JobPeriod tick = JobPeriod.beginningAt(FRIDAY).describedAs("on weekdays").next(MONDAY);

    assertThat(tick.request(0, 0, JobOptions.NONE).options().schedule()).isEqualTo("on weekdays");
  }

  @Test
  void invalidOptionsAreRefusedBeforeAnyRequest() {
    assertThatThrownBy(() -> JobPeriod.cron("0 0 30 2 *", ZoneOffset.UTC))
        .hasMessageContaining("'0 0 30 2 *'");
    assertThatThrownBy(() -> WEEKDAYS.offset("1h")).hasMessageContaining("JobPeriod.every");
    assertThatThrownBy(() -> WEEKDAYS.describedAs("x")).hasMessageContaining("beginningAt");
    assertThatThrownBy(() -> JobPeriod.beginningAt(FRIDAY).describedAs("x".repeat(257)))
        .hasMessageContaining("256");
    assertThatThrownBy(() -> job.retryDelay(Duration.ofDays(2))).hasMessageContaining("retryDelay");
    assertThatThrownBy(() -> job.lateAfter(Duration.ZERO)).hasMessageContaining("lateAfter");
  }
}
