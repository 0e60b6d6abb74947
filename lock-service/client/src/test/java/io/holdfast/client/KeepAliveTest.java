package io.holdfast.client;

import static io.holdfast.client.Script.granted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestMessage;
import io.holdfast.api.SessionEnd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** How long a session lives, as its client counts. */
class KeepAliveTest {
  private final Script script = new Script();
  private final HoldfastClient client = script.client("a:1", "b:1");
  private final List<String> told = new ArrayList<>();

  private Lease held() {
    return script
        .held(client.lock("x"), 1)
        .onAtRisk(() -> told.add("at risk at " + script.nowMillis()))
        .onLost(why -> told.add("lost at " + script.nowMillis() + " " + why));
  }

  @Test
  void keepAliveLeavesEveryThirdOfTheTtl() {
    Lease lease = held();
    script.advanceMillis(14_000);

    assertThat(script.line().timesOf(Request.KeepAlive.class))
        .containsExactly(3_333L, 6_666L, 9_999L, 13_333L);
    assertThat(lease.isValid()).isTrue();
    assertThat(told).isEmpty();
  }

  @Test
  void lifeIsCountedFromTheSendingOfWhatWasAcknowledged() {
    script.answersKeepAlives = false;
    Lease lease = held();
    script.advanceMillis(3_400);
    RequestMessage sent = script.line().last(Request.KeepAlive.class);
    script.advanceMillis(1_500);
    script
        .line()
        .answer(sent, new Reply.KeptAlive(Script.SESSION, Script.TTL_MILLIS, 0, List.of(), 0));

    long sentAtMillis = 3_333;
    long lostAtMillis = sentAtMillis + 9_500;
    assertThat(lease.remaining().toMillis()).isEqualTo(lostAtMillis - script.nowMillis());
  }

  @Test
  void warningComesAtTwoThirdsAndLossBeforeTheServiceCouldExpire() {
    Lease lease = held();
    script.answersKeepAlives = false;
    script.advanceMillis(12_000);

    assertThat(told).containsExactly("at risk at 6666", "lost at 9500 EXPIRED");
    assertThat(lease.isValid()).isFalse();
    assertThatThrownBy(lease::requireValid).isInstanceOf(LeaseLostException.class);
  }

  @Test
  void acknowledgementThatComesTooLateRevivesNothing() {
    script.answersKeepAlives = false;
    Lease lease = held();
    script.advanceMillis(3_400);
    Script.Line line = script.line();
    RequestMessage sent = line.last(Request.KeepAlive.class);
    script.advanceMillis(6_100);
    assertThat(lease.isValid()).isFalse();

    script.runtime.execute(
        () ->
            line.listener.received(
                List.of(
                    new io.holdfast.api.ServerMessage.Answer(
                        sent.id(),
                        new Reply.KeptAlive(Script.SESSION, Script.TTL_MILLIS, 0, List.of(), 0)))));
    assertThat(lease.isValid()).isFalse();
    assertThat(told).hasSize(2);
  }

  @Test
  void processThatWasStoppedForTooLongIsNotSavedByAnAnswerThatLayWaiting() {
    script.answersKeepAlives = false;
    Lease lease = held();
    script.advanceMillis(3_400);
    RequestMessage sent = script.line().last(Request.KeepAlive.class);
    script.runtime.stall(Duration.ofSeconds(7));
    assertThat(lease.isValid()).isFalse();

    script
        .line()
        .answer(sent, new Reply.KeptAlive(Script.SESSION, Script.TTL_MILLIS, 0, List.of(), 0));
    assertThat(lease.isValid()).isFalse();
    assertThat(told).containsExactly("at risk at 10400", "lost at 10400 EXPIRED");
  }

  @Test
  void silentPeerIsLeftForAnotherBeforeTheSessionIsAtRisk() {
    Lease lease = held();
    Script.Line first = script.line();
    script.failure = peer -> peer.equals(first.peer) ? Script.Failure.HUNG : null;
    script.advanceMillis(3_700);
    assertThat(first.open).isFalse();

    assertThat(script.line().address).isNotEqualTo(first.address);
    assertThat(lease.remaining()).isGreaterThan(Duration.ofSeconds(8));
    script.advanceMillis(30_000);
    assertThat(told).isEmpty();
  }

  @Test
  void dangerThatPassesIsToldToTheListenerAndMayComeAgain() {
    script.answersKeepAlives = false;
    Lease lease = held();
    script.advanceMillis(7_000);
    script.answersKeepAlives = true;
    script.advanceMillis(2_000);
    assertThat(lease.isValid()).isTrue();
    script.answersKeepAlives = false;
    script.advanceMillis(7_000);

    assertThat(told).hasSize(2).allMatch(it -> it.startsWith("at risk"));
  }

  @Test
  void sessionTheServiceEndedIsLostAndTheNextAcquireOpensAnother() {
    Lease lease = held();
    script.line().tell(new Event.SessionEnded(Script.SESSION, SessionEnd.EXPIRED));
    assertThat(told).containsExactly("lost at 0 SESSION_ENDED");

    CompletableFuture<Lease> next = client.lock("y").acquireAsync();
    Request.Acquire request = (Request.Acquire) script.line().last(Request.Acquire.class).request();
    assertThat(request.session()).isEqualTo(Script.SESSION + 1);
    assertThat(next).isNotDone();
    assertThat(lease.isValid()).isFalse();
  }

  @Test
  void refusedKeepAliveEndsTheSessionAndWhatWaitsInItAsksInAnother() {
    Lease lease = held();
    CompletableFuture<Lease> waiting = client.lock("y").acquireAsync();
    script.line().answer(Request.Acquire.class, new Reply.Queued("y", 0, Script.SESSION));
    script.answersKeepAlives = false;
    script.advanceMillis(3_400);
    script
        .line()
        .answer(Request.KeepAlive.class, Reply.Failed.of(ErrorCode.SESSION_EXPIRED, "it is over"));

    assertThat(told).containsExactly("lost at 3400 SESSION_ENDED");
    assertThat(lease.isValid()).isFalse();
    assertThat(waiting).isNotDone();
    script.line().answer(Request.Acquire.class, Script.granted("y", 9));
    assertThat(waiting.join().session()).isEqualTo(Script.SESSION + 1);
  }

  @Test
  void aMachineThatSleptTrustsNoLeaseUntilTheServiceHasAnswered() {
    Lease lease = held();
    script.answersKeepAlives = false;
    script.runtime.sleep(Duration.ofSeconds(12));
    assertThat(lease.isValid()).isFalse();
    assertThat(lease.remaining()).isZero();

    script.advanceMillis(3_400);
    RequestMessage asked = script.line().last(Request.KeepAlive.class);
    script.runtime.sleep(Duration.ofSeconds(12));
    script
        .line()
        .answer(asked, new Reply.KeptAlive(Script.SESSION, Script.TTL_MILLIS, 0, List.of(), 0));
    assertThat(lease.isValid()).as("asked before it slept again").isFalse();
    script.answersKeepAlives = true;
    script.advanceMillis(3_400);
    assertThat(lease.isValid()).isTrue();
  }

  @Test
  void attachmentRefusedForTheMomentIsRepeated() {
    script.attachAnswer = Reply.Failed.of(ErrorCode.OVERLOADED, "later");
    Lease lease = held();
    assertThat(script.line().all(Request.Attach.class)).hasSize(1);
    script.advanceMillis(500);
    assertThat(script.line().all(Request.Attach.class)).hasSize(2);
    script.attachAnswer = null;
    script.advanceMillis(2_000);
    assertThat(script.line().all(Request.Attach.class)).hasSize(3);
    assertThat(lease.isValid()).isTrue();
  }

  @Test
  void keepAliveRefusedForTheMomentIsSentAgainSoon() {
    Lease lease = held();
    script.answersKeepAlives = false;
    script.advanceMillis(3_400);
    script.line().answer(Request.KeepAlive.class, Reply.Failed.of(ErrorCode.NO_LEADER, "electing"));
    script.answersKeepAlives = true;
    script.advanceMillis(1_000);

    assertThat(script.line().timesOf(Request.KeepAlive.class)).startsWith(3_333L, 3_816L);
    assertThat(lease.remaining()).isGreaterThan(Duration.ofSeconds(8));
  }

  @Test
  void sessionFoundByARetryIsCountedFromTheFirstAttempt() {
    script.answersSessions = false;
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    script.advanceMillis(3_000);
    script.line().breakOff();
    script.advanceMillis(20);
    script
        .line()
        .answer(
            Request.OpenSession.class,
            new Reply.SessionOpened(Script.SESSION, Script.TTL_MILLIS, false));
    script.answersKeepAlives = false;
    script.line().answer(Request.Acquire.class, granted("x", 1));

    assertThat(acquiring.join().remaining()).isLessThanOrEqualTo(Duration.ofMillis(6_500));
  }

  @Test
  void acquireGoesOnInANewSessionIfItsOwnOpensTooLate() {
    script.answersSessions = false;
    CompletableFuture<Lease> acquiring =
        client.lock("x").sessionTtl(Duration.ofSeconds(1)).acquireAsync();
    script.advanceMillis(1_000);
    script.answersSessions = true;
    script.line().answer(Request.OpenSession.class, new Reply.SessionOpened(1, 1_000, false));
    script.line().answer(Request.Acquire.class, granted("x", 1));

    assertThat(acquiring.join().session()).isEqualTo(Script.SESSION);
  }

  @Test
  void acquireWhoseSessionIsStillOpeningLearnsThatTheClientIsClosed() {
    script.answersSessions = false;
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    CompletableFuture<Void> unused = client.closeAsync();

    assertThatThrownBy(() -> acquiring.getNow(null))
        .hasCauseInstanceOf(ClientClosedException.class);
  }

  @Test
  void unansweredAttachIsRepeatedAfterALaterKeepAlive() {
    Lease unused = script.held(client.lock("x"));
    script.answersAttaches = false;
    script.reconnect();
    assertThat(script.line().all(Request.Attach.class)).hasSize(1);

    script.answersAttaches = true;
    script.advanceMillis(Script.TTL_MILLIS / 3);
    assertThat(script.line().all(Request.Attach.class)).hasSize(2);
    script.advanceMillis(Script.TTL_MILLIS);
    assertThat(script.line().all(Request.Attach.class)).hasSize(2);
  }

  @Test
  void aSessionThatIsAtRiskWhenItOpensIsNotUsed() {
    script.answersSessions = false;
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    script.advanceMillis(7_000);
    script.answersSessions = true;
    script
        .line()
        .answer(Request.OpenSession.class, new Reply.SessionOpened(1, Script.TTL_MILLIS, false));
    script.line().answer(Request.Acquire.class, granted("x", 1));

    assertThat(script.line().all(Request.Acquire.class)).hasSize(1);
    assertThat(script.line().last(Request.CloseSession.class).request().session()).isEqualTo(1);
    assertThat(acquiring.join().session()).isEqualTo(Script.SESSION);
    assertThat(acquiring.join().remaining()).isEqualTo(Duration.ofMillis(9_500));
  }

  @Test
  void aSlowServiceStillGivesASession() {
    script.answersSessions = false;
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    for (long session = 1; session <= 2; session++) {
      script.advanceMillis(7_000);
      Reply opened = new Reply.SessionOpened(session, Script.TTL_MILLIS, false);
      script.line().answer(Request.OpenSession.class, opened);
    }
    script.line().answer(Request.Acquire.class, granted("x", 1));

    assertThat(acquiring.join().session()).isEqualTo(2);
  }
}
