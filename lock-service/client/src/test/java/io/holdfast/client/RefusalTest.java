package io.holdfast.client;

import static io.holdfast.client.Script.SESSION;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Grant;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

/** What a refusal says about earlier attempts, and what it leaves behind. */
class RefusalTest {
  private static final Reply OVER_LIMIT =
      Reply.Failed.of(ErrorCode.LIMIT_EXCEEDED, "locks", "2", "too many");
  private static final Reply NOT_HOLDER = Reply.Failed.of(ErrorCode.NOT_HOLDER, "not held");
  private static final Reply ID_USED =
      Reply.Failed.of(ErrorCode.INVALID_REQUEST, "requestId", "1", "belongs to another");
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final Script script = new Script();
  private final HoldfastClient client = script.client("a:1");

  private static void assertFails(CompletableFuture<?> future, Class<? extends Exception> with) {
    assertThat(future)
        .failsWithin(Duration.ZERO)
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(with);
  }

  private Request.Release lastRelease() {
    return (Request.Release) script.line().last(Request.Release.class).request();
  }

  private CompletableFuture<Lease> refusedAtTheSecondAttempt() {
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    script.reconnect();
    script.line().answer(Request.Acquire.class, OVER_LIMIT);
    assertThat(acquiring).isNotDone();
    return acquiring;
  }

  private void earlierAttemptWasGranted() {
    script.line().answer(Request.Release.class, ID_USED);
    List<Grant> grants = List.of(new Grant("x", 4));
    script
        .line()
        .answer(
            Request.CancelWait.class,
            new Reply.WaitCancelled(Reply.CancelOutcome.GRANTED, grants, 100, true));
  }

  @Test
  void refusalOfTheOnlyAttemptIsFinal() {
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    script.line().answer(Request.Acquire.class, OVER_LIMIT);
    assertFails(acquiring, LimitExceededException.class);
  }

  @Test
  void refusalIsFinalOnceNoEarlierAttemptCanRun() {
    CompletableFuture<Lease> acquiring = refusedAtTheSecondAttempt();
    assertThat(lastRelease().requestId())
        .isEqualTo(Script.idOf(script.line().last(Request.Acquire.class)));
    script.line().answer(Request.Release.class, NOT_HOLDER);
    assertFails(acquiring, LimitExceededException.class);
  }

  @Test
  void grantOfAnEarlierAttemptBeatsTheRefusal() {
    CompletableFuture<Lease> acquiring = refusedAtTheSecondAttempt();
    earlierAttemptWasGranted();
    assertThat(acquiring).isCompletedWithValueMatching(Lease::isValid);
  }

  @Test
  void waitIsWithdrawnBeforeTheRefusalOfItsRepetitionCounts() {
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    script.line().answer(Request.Acquire.class, new Reply.Queued("x", 1, SESSION));
    script.reconnect();
    script.line().answer(Request.Acquire.class, OVER_LIMIT);
    script.line().answer(Request.Release.class, ID_USED);
    assertThat(acquiring).isNotDone();
    script
        .line()
        .answer(
            Request.CancelWait.class,
            new Reply.WaitCancelled(Reply.CancelOutcome.WITHDRAWN, List.of()));
    assertFails(acquiring, LimitExceededException.class);
  }

  @Test
  void withoutPermissionTheOutcomeIsUnknownAndALaterGrantIsGivenBack() {
    CompletableFuture<Lease> acquiring = refusedAtTheSecondAttempt();
    script.line().answer(Request.Release.class, Reply.Failed.of(ErrorCode.FORBIDDEN, "no"));
    assertFails(acquiring, OutcomeUnknownException.class);
    script.advanceMillis(500);
    earlierAttemptWasGranted();
    assertThat(lastRelease().token()).isEqualTo(4);
  }

  @Test
  void keepThatAnEarlierAttemptMadeIsNotReportedAsRefused() {
    Lease lease = script.held(client.lock("x"));
    CompletableFuture<Void> releasing = lease.releaseAsync(MINUTE);
    script.reconnect();
    script.line().answer(Request.Release.class, OVER_LIMIT);
    script.line().answer(Request.Release.class, ID_USED);
    script
        .line()
        .answer(
            Request.CancelWait.class,
            new Reply.WaitCancelled(Reply.CancelOutcome.ENDED, List.of()));
    assertThat(releasing).isCompleted();
    assertThat(lease.isValid()).isFalse();
  }

  @Test
  void refusedKeepLeavesTheLeaseWithItsLongestHold() {
    Lease lease = script.held(client.lock("x").maxHold(MINUTE));
    List<LossReason> told = new ArrayList<>();
    lease.onLost(told::add);
    CompletableFuture<Void> releasing = lease.releaseAsync(MINUTE);
    script.line().answer(Request.Release.class, OVER_LIMIT);
    assertFails(releasing, LimitExceededException.class);
    assertThat(lease.isValid()).isTrue();
    script.advanceMillis(MINUTE.toMillis());
    assertThat(told).containsExactly(LossReason.HOLD_EXPIRED);
    assertThat(lastRelease().keepMillis()).isZero();
  }

  @Test
  void refusedKeepDoesNotBringBackARevokedLease() {
    Lease lease = script.held(client.lock("x"));
    List<LossReason> told = new ArrayList<>();
    lease.onLost(told::add);
    CompletableFuture<Void> unused = lease.releaseAsync(MINUTE);
    script.line().tell(new Event.Revoked(SESSION, "x", "h-1", 4, 101, Event.Revocation.FORCED));
    script.line().answer(Request.Release.class, OVER_LIMIT);
    assertThat(lease.isValid()).isFalse();
    assertThat(told).containsExactly(LossReason.REVOKED);
  }

  @Test
  void refusedKeepThatNoCallerHearsOfEndsInAReleaseAfterItsTime() {
    Lease first = script.held(client.lock("x"));
    Lease last = first.share();
    first.release(MINUTE);
    CompletableFuture<Void> unused = last.releaseAsync();
    script.line().answer(Request.Release.class, OVER_LIMIT);
    script.advanceMillis(MINUTE.toMillis() - 1);
    assertThat(script.line().all(Request.Release.class)).hasSize(1);
    script.advanceMillis(1);
    assertThat(lastRelease().keepMillis()).isZero();
  }
}
