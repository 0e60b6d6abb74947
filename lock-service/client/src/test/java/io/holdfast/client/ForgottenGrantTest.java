package io.holdfast.client;

import static io.holdfast.client.Script.granted;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.FencingToken;
import io.holdfast.api.Holder;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestMessage;
import io.holdfast.api.WaitEnd;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an acquire does if the service may have forgotten that it was granted. */
class ForgottenGrantTest {
  private final Script script = new Script();
  private final HoldfastClient client = script.client("a:1", "b:1", "c:1");

  @Test
  void acquireTheServiceHasForgottenIsAskedAnewForTheSameOwner() {
    CompletableFuture<Lease> acquiring = client.lock("x").owner("me").acquireAsync();
    Request.Acquire first = (Request.Acquire) script.line().last(Request.Acquire.class).request();
    script
        .line()
        .answer(Request.Acquire.class, Reply.Failed.of(ErrorCode.REQUEST_TOO_OLD, "forgotten"));
    listHolders();
    Request.Acquire second = (Request.Acquire) script.line().last(Request.Acquire.class).request();

    assertThat(second.owner()).isEqualTo(first.owner());
    assertThat(second.requestId()).isNotEqualTo(first.requestId());
    script.line().answer(Request.Acquire.class, granted("x", 3));
    assertThat(acquiring.join().token()).isEqualTo(3);
  }

  @Test
  void grantThatTheServiceHasForgottenIsLookedForWhenItsWaitIsWithdrawn() {
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    RequestMessage sent = script.line().last(Request.Acquire.class);
    script.line().answer(sent, new Reply.Queued("x", 0, Script.SESSION));
    acquiring.cancel(false);
    script
        .line()
        .answer(
            Request.CancelWait.class,
            new Reply.WaitCancelled(Reply.CancelOutcome.ENDED, List.of()));
    String owner = ((Request.Acquire) sent.request()).owner();
    listHolders(holder(owner, 4));
    assertThat(((Request.Release) script.line().last(Request.Release.class).request()).token())
        .isEqualTo(4);
  }

  @ParameterizedTest
  @CsvSource({"6, '', 6", "48, '', 48", "60, '', 48", "47, \uD83D\uDD12, 47"})
  void forgottenGrantIsFoundUnderTheNameThatALeaderGivesItAtLevelZero(
      int letters, String end, int kept) {
    CompletableFuture<Lease> acquiring =
        client.lock("x").owner("a".repeat(letters) + end).acquireAsync();
    RequestMessage sent = script.line().last(Request.Acquire.class);
    script.line().answer(sent, Reply.Failed.of(ErrorCode.REQUEST_TOO_OLD, "forgotten"));
    String name = "a".repeat(kept) + " #" + sent.request().requestId();
    listHolders(holder(name + "0", 3), holder(name, 4));

    Request.Release release = (Request.Release) script.line().last(Request.Release.class).request();
    assertThat(release.token()).isEqualTo(4);
    assertThat(release.owner()).isEqualTo(name);
    script.line().answer(Request.Release.class, new Reply.Released("x"));
    script.line().answer(Request.Acquire.class, granted("x", 5));
    assertThat(acquiring.join().token()).isEqualTo(5);
  }

  /** A leader of the first release would give both acquires one hold. */
  @Test
  void acquireThatAsksAnewAfterAForgottenGrantSharesItsNameWithNoOther() {
    CompletableFuture<Lease> first = client.lock("x").owner("me").acquireAsync();
    script.line().answer(Request.Acquire.class, Reply.Failed.of(ErrorCode.REQUEST_TOO_OLD, "old"));
    listHolders(holder("me", 4));
    script.line().answer(Request.Release.class, new Reply.Released("x"));
    script.line().answer(Request.Acquire.class, granted("x", 5));
    assertThat(first.join().token()).isEqualTo(5);

    assertThat(client.lock("x").owner("me").acquireAsync()).isNotDone();
    assertThat(((Request.Acquire) script.line().last(Request.Acquire.class).request()).owner())
        .isEqualTo("me #n1");
  }

  @Test
  void waitReportedAsCancelledGoesOnIfItsGrantWasForgotten() {
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    Request.Acquire first = queueAndReportCancelled();
    assertThat(acquiring).isNotDone();

    RequestMessage retry = script.line().last(Request.Acquire.class);
    assertThat(retry.request().requestId()).isEqualTo(first.requestId());
    script.line().answer(retry, Reply.Failed.of(ErrorCode.REQUEST_TOO_OLD, "forgotten"));
    listHolders(holder(first.owner(), 4));
    assertThat(((Request.Release) script.line().last(Request.Release.class).request()).token())
        .isEqualTo(4);
    script.line().answer(Request.Release.class, new Reply.Released("x"));
    script.line().answer(Request.Acquire.class, granted("x", 5));
    assertThat(acquiring.join().token()).isEqualTo(5);
  }

  @Test
  void waitReportedAsCancelledEndsWhenTheRetryConfirmsIt() {
    CompletableFuture<Optional<Lease>> acquiring =
        client.lock("x").tryAcquireAsync(Duration.ofSeconds(60));
    queueAndReportCancelled();
    script
        .line()
        .answer(
            Request.Acquire.class,
            new Reply.WaitCancelled(Reply.CancelOutcome.WITHDRAWN, List.of()));
    assertThat(acquiring).isCompletedWithValue(Optional.empty());
  }

  private Request.Acquire queueAndReportCancelled() {
    RequestMessage sent = script.line().last(Request.Acquire.class);
    Request.Acquire acquire = (Request.Acquire) sent.request();
    script.line().answer(sent, new Reply.Queued("x", 0, Script.SESSION));
    script
        .line()
        .tell(
            new Event.WaitEnded(
                Script.SESSION, acquire.requestId(), "x", WaitEnd.CANCELLED, List.of()));
    return acquire;
  }

  private void listHolders(Holder... holders) {
    long lastToken = holders.length == 0 ? 0 : holders[holders.length - 1].token().value();
    Reply state = new Reply.LockState("x", 0, lastToken, List.of(holders), List.of(), 0, null, 9);
    script.line().answer(Request.GetLock.class, state);
  }

  private static Holder holder(String owner, long token) {
    return new Holder(
        Script.SESSION,
        owner,
        new FencingToken(token),
        AcquireMode.exclusive(),
        1,
        false,
        0,
        "",
        false,
        0,
        false);
  }
}
