package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Work under {@code keepFor}, when the service does not simply agree. */
class KeptWorkTest {
  private static final Duration KEEP = Duration.ofMinutes(1);

  private final LoggedLines log = new LoggedLines();
  private final Script script = new Script();
  private final HoldfastClient client = script.client("a:1");

  @AfterEach
  void stopCollecting() {
    log.close();
  }

  private CompletableFuture<String> workUntilItsRelease() {
    CompletableFuture<String> result =
        client
            .lock("x")
            .keepFor(KEEP)
            .callAsync(KEEP, it -> CompletableFuture.completedFuture("ok"));
    script.line().answer(Request.Acquire.class, Script.granted("x", 4));
    assertThat(lastRelease().keepMillis()).isEqualTo(KEEP.toMillis());
    return result;
  }

  private Request.Release lastRelease() {
    return (Request.Release) script.line().last(Request.Release.class).request();
  }

  @Test
  void theCallerWaitsTheWholeRequestTimeoutAndIsWarned() {
    CompletableFuture<String> result = workUntilItsRelease();
    script.advanceMillis(7_000);
    assertThat(result).isNotDone();
    script.advanceMillis(2_000);
    assertThat(result).isCompletedWithValue("ok");
    assertThat(log.lines)
        .singleElement()
        .asString()
        .contains("keepFor of lock 'x' is not confirmed");
  }

  @Test
  void afterARefusalThisProcessKeepsTheLockAndThenReleasesIt() {
    CompletableFuture<String> result = workUntilItsRelease();
    script.line().answer(Request.Release.class, Reply.Failed.of(ErrorCode.LIMIT_EXCEEDED, "no"));
    assertThat(result).isCompletedWithValue("ok");
    assertThat(log.lines).singleElement().asString().contains("not confirmed");
    script.advanceMillis(KEEP.toMillis() - 1);
    assertThat(script.line().all(Request.Release.class)).hasSize(1);
    script.advanceMillis(1);
    assertThat(lastRelease().keepMillis()).isZero();
  }

  @Test
  void closingTheClientRepeatsAnUnconfirmedKeepBeforeItEndsTheSession() {
    CompletableFuture<String> result = workUntilItsRelease();
    Request.Release first = lastRelease();
    script.advanceMillis(9_000);
    assertThat(result).isCompletedWithValue("ok");
    script.line().breakOff();
    CompletableFuture<Void> closed = client.closeAsync();
    script.advanceMillis(1_000);
    assertThat(lastRelease().requestId()).isEqualTo(first.requestId());
    assertThat(lastRelease().keepMillis()).isEqualTo(KEEP.toMillis());
    assertThat(script.line().all(Request.CloseSession.class)).isEmpty();

    script.line().answer(Request.Release.class, new Reply.Released("x"));
    script.line().answer(Request.CloseSession.class, new Reply.SessionClosed(Script.SESSION));
    assertThat(closed).isCompleted();
  }

  @Test
  void aRefusedKeepDoesNotDelayTheClose() {
    CompletableFuture<String> unused = workUntilItsRelease();
    CompletableFuture<Void> closed = client.closeAsync();
    script.line().answer(Request.Release.class, Reply.Failed.of(ErrorCode.NOT_HOLDER, "gone"));
    script.line().answer(Request.CloseSession.class, new Reply.SessionClosed(Script.SESSION));
    assertThat(closed).isCompleted();
  }

  @Test
  void aKeepWithoutAnAnswerLeavesTheSessionToItsTtl() {
    CompletableFuture<String> unused = workUntilItsRelease();
    CompletableFuture<Void> closed = client.closeAsync();
    script.advanceMillis(9_000);
    assertThat(closed).isCompleted();
    assertThat(script.lines).allMatch(line -> line.all(Request.CloseSession.class).isEmpty());
  }

  @Test
  void aSkipIsLoggedWithItsReason() throws Exception {
    script.acquireAnswer = new Reply.Busy("x", List.of(), Script.SESSION);
    assertThat(client.lock("x").runIfFree(Lease::close)).isFalse();
    assertThat(log.lines)
        .containsExactly("the work was skipped: lock 'x' is in use, or kept after an earlier run");
  }

  @ParameterizedTest
  @EnumSource(names = {"NOT_HOLDER", "SESSION_EXPIRED"})
  void aLossThatTheServiceReportsAtTheReleaseFailsTheCall(ErrorCode loss) {
    CompletableFuture<String> result = workUntilItsRelease();
    script.line().answer(Request.Release.class, Reply.Failed.of(loss, "gone"));
    assertThat(result)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(LeaseLostException.class);
  }
}
