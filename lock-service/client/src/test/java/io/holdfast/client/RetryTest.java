package io.holdfast.client;

import static io.holdfast.client.Script.granted;
import static io.holdfast.client.Script.idOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Grant;
import io.holdfast.api.LeaderHint;
import io.holdfast.api.Limits;
import io.holdfast.api.PeerRole;
import io.holdfast.api.PeerRow;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.api.RequestMessage;
import io.holdfast.api.ServerLimits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

/** What happens to requests when connections, peers and leaders fail. */
class RetryTest {
  private final Script script = new Script();
  private final HoldfastClient client = script.client("a:1", "b:1", "c:1");

  private Lease held(String lock, long token) {
    return script.held(client.lock(lock), token);
  }

  private static void assertFails(
      CompletableFuture<?> future, Class<? extends HoldfastException> why) {
    assertThat(future)
        .failsWithin(Duration.ZERO)
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(why);
  }

  @Test
  void requestIsSentAgainWithTheSameIdOnTheNextConnection() {
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    Script.Line first = script.line();
    RequestMessage sent = first.last(Request.Acquire.class);

    first.breakOff();
    script.advanceMillis(50);
    Script.Line second = script.line();
    assertThat(second.address).isNotEqualTo(first.address);
    RequestMessage again = second.last(Request.Acquire.class);
    assertThat(idOf(again)).isEqualTo(idOf(sent));
    second.answer(again, granted("x", 9));
    assertThat(acquiring.join().token()).isEqualTo(9);
  }

  @Test
  void anAnsweredAttemptDoesNotDelayTheResendingOfALostOne() {
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    script.line().answer(Request.Acquire.class, Reply.Failed.of(ErrorCode.OUTCOME_UNKNOWN, "lost"));
    Script.Line line = script.line();
    script.advanceMillis(1);
    assertThat(line.all(Request.Acquire.class)).hasSize(2);

    script.advanceMillis(2_500);

    assertThat(line.all(Request.Acquire.class)).hasSize(3);
    assertThat(acquiring).isNotDone();
  }

  @Test
  void aWaitThatIsLostOnANewConnectionIsSentAgainAsSoonAsAFirstAttempt() {
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    script.line().answer(Request.Acquire.class, new Reply.Queued("x", 2, Script.SESSION));
    script.line().breakOff();
    script.advanceMillis(50);
    Script.Line line = script.line();
    assertThat(line.all(Request.Acquire.class)).hasSize(1);

    script.advanceMillis(2_500);

    assertThat(line.all(Request.Acquire.class)).hasSize(2);
    assertThat(acquiring).isNotDone();
  }

  @Test
  void sessionIsAttachedAndRenewedBeforeAnythingElseOnANewConnection() {
    Lease lease = held("x", 1);
    CompletableFuture<Void> publishing = lease.publishAsync("v");
    script.line().breakOff();
    script.advanceMillis(50);

    assertThat(script.line().received)
        .extracting(message -> message.request().op().wireName())
        .containsExactly("hello", "attach", "keepAlive", "publish", "cluster", "check");
    assertThat(publishing).isNotDone();
  }

  @Test
  void waitGoesOnAfterAReconnectAndIsGrantedByAnEvent() {
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    script.line().answer(Request.Acquire.class, new Reply.Queued("x", 2, Script.SESSION));
    RequestId id = idOf(script.line().last(Request.Acquire.class));
    script.line().breakOff();
    script.advanceMillis(50);
    script.line().answer(Request.Acquire.class, new Reply.Queued("x", 0, Script.SESSION));
    assertThat(acquiring).isNotDone();

    script.line().tell(new Event.Granted(Script.SESSION, id, "x", 4, 200, false, false, null));
    assertThat(acquiring.join().token()).isEqualTo(4);
  }

  @Test
  void grantThatOvertakesTheAnswerQueuedCounts() {
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    RequestMessage request = script.line().last(Request.Acquire.class);
    script
        .line()
        .tell(new Event.Granted(Script.SESSION, idOf(request), "x", 4, 200, false, false, null));
    script.line().answer(request, new Reply.Queued("x", 0, Script.SESSION));

    assertThat(acquiring.join().token()).isEqualTo(4);
    assertThat(acquiring.join().isValid()).isTrue();
  }

  @Test
  void requestThatWasSentAndNeverAnsweredIsOfUnknownOutcome() {
    script.holds = List.of(new Grant("x", 1));
    Lease lease = held("x", 1);
    CompletableFuture<Void> publishing = lease.publishAsync("v");
    script.advanceMillis(9_100);

    assertFails(publishing, OutcomeUnknownException.class);
    List<RequestMessage> attempts =
        script.lines.stream().flatMap(line -> line.all(Request.Publish.class).stream()).toList();
    assertThat(attempts).hasSizeGreaterThan(1);
    assertThat(attempts).extracting(it -> idOf(it).number()).containsOnly(2L);
  }

  @Test
  void slowPeerIsKeptAndAskedAgainLessAndLess() {
    CompletableFuture<Lease> unused = client.lock("x").acquireAsync();
    script.advanceMillis(60_000);
    assertThat(script.lines).hasSize(1);
    assertThat(script.line().timesOf(Request.Acquire.class))
        .containsExactly(0L, 2_000L, 6_000L, 14_000L, 30_000L);
  }

  @Test
  void requestLostWithItsConnectionIsOfUnknownOutcome() {
    Lease lease = held("x", 1);
    CompletableFuture<Void> publishing = lease.publishAsync("v");
    script.unreachable.addAll(List.of("a:1", "b:1", "c:1"));
    script.line().breakOff();
    script.advanceMillis(9_100);

    assertFails(publishing, OutcomeUnknownException.class);
  }

  @Test
  void requestThatCouldNeverBeSentIsUnavailable() {
    script.unreachable.addAll(List.of("a:1", "b:1", "c:1"));
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    script.advanceMillis(9_100);

    assertFails(acquiring, UnavailableException.class);
    assertThat(script.lines.size()).isBetween(10, 60);
  }

  @Test
  void refusalForTheMomentIsTriedAgainWithTheSameId() {
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    for (int refusal = 0; refusal < 3; refusal++) {
      script.line().answer(Request.Acquire.class, Reply.Failed.of(ErrorCode.NO_LEADER, "electing"));
      script.advanceMillis(150);
    }
    List<RequestMessage> attempts = script.line().all(Request.Acquire.class);
    assertThat(attempts).hasSize(4);
    assertThat(attempts).extracting(it -> idOf(it).number()).containsOnly(1L);
    script.line().answer(Request.Acquire.class, granted("x", 3));
    assertThat(acquiring.join().token()).isEqualTo(3);
  }

  @Test
  void definiteRefusalsToTheEndMeanThatNothingWasDone() {
    Lease lease = held("x", 1);
    script.publishAnswer = Reply.Failed.of(ErrorCode.OVERLOADED, "later");
    CompletableFuture<Void> publishing = lease.publishAsync("v");
    script.advanceMillis(9_100);
    assertFails(publishing, UnavailableException.class);
  }

  @Test
  void oneUnknownOutcomeIsNotForgottenOverLaterRefusals() {
    Lease lease = held("x", 1);
    script.publishAnswer = Reply.Failed.of(ErrorCode.OUTCOME_UNKNOWN, "deposed");
    CompletableFuture<Void> publishing = lease.publishAsync("v");
    script.publishAnswer = Reply.Failed.of(ErrorCode.OVERLOADED, "later");
    script.advanceMillis(9_100);
    assertFails(publishing, OutcomeUnknownException.class);
  }

  @Test
  void answersAreAcknowledgedWithTheNextRequest() {
    script.holds = List.of(new Grant("x", 1));
    Lease first = held("x", 1);
    CompletableFuture<Lease> waiting = client.lock("y").acquireAsync();
    script.line().answer(Request.Acquire.class, new Reply.Queued("y", 0, Script.SESSION));
    CompletableFuture<Void> releasing = first.releaseAsync();
    assertThat(acknowledgedBy(script.line().last(Request.Release.class))).isEqualTo(2);
    script.line().answer(Request.Release.class, new Reply.Released("x"));
    assertThat(releasing).isCompleted();

    script
        .line()
        .tell(new Event.Granted(Script.SESSION, RequestId.of(2), "y", 1, 7, false, false, null));
    CompletableFuture<Void> last = waiting.join().releaseAsync();
    assertThat(acknowledgedBy(script.line().last(Request.Release.class))).isEqualTo(4);
    assertThat(last).isNotDone();
  }

  @Test
  void cancelledAcquireIsWithdrawnAtTheService() {
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    script.line().answer(Request.Acquire.class, new Reply.Queued("x", 0, Script.SESSION));
    acquiring.cancel(true);

    Request.CancelWait cancel =
        (Request.CancelWait) script.line().last(Request.CancelWait.class).request();
    assertThat(cancel).isEqualTo(new Request.CancelWait(Script.SESSION, RequestId.of(1)));
  }

  @Test
  void acquireCancelledBeforeItsAnswerIsWithdrawnWhenItQueues() {
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    acquiring.cancel(true);
    assertThat(script.line().all(Request.CancelWait.class)).isEmpty();
    script.line().answer(Request.Acquire.class, new Reply.Queued("x", 0, Script.SESSION));
    assertThat(script.line().all(Request.CancelWait.class)).hasSize(1);
  }

  @Test
  void lockThatIsGrantedWhileItsWaitIsBeingCancelledStays() {
    CompletableFuture<Optional<Lease>> acquiring =
        client.lock("x").tryAcquireAsync(Duration.ofMillis(500));
    script.line().answer(Request.Acquire.class, new Reply.Queued("x", 1, Script.SESSION));
    RequestId id = idOf(script.line().last(Request.Acquire.class));
    while (script.line().all(Request.CancelWait.class).isEmpty()) {
      assertThat(acquiring).isNotDone();
      script.advanceMillis(10);
    }

    script.line().tell(new Event.Granted(Script.SESSION, id, "x", 4, 200, false, false, null));
    Lease lease = acquiring.join().orElseThrow();
    script
        .line()
        .answer(
            Request.CancelWait.class,
            new Reply.WaitCancelled(Reply.CancelOutcome.GRANTED, List.of(new Grant("x", 4))));
    assertThat(lease.isValid()).isTrue();
    assertThat(script.line().all(Request.Release.class)).isEmpty();
  }

  @Test
  void grantForACancelledAcquireIsGivenBack() {
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    acquiring.cancel(true);
    script.line().answer(Request.Acquire.class, granted("x", 6));

    Request.Release release = (Request.Release) script.line().last(Request.Release.class).request();
    assertThat(release.token()).isEqualTo(6);
  }

  @Test
  void acquireIsNotTakenForAnEarlierOneOfItsOwnerThatWasCancelled() {
    DistributedLock lock = client.lock("x").owner("billing");
    lock.acquireAsync().cancel(true);
    RequestMessage cancelled = script.line().last(Request.Acquire.class);
    CompletableFuture<Lease> acquiring = lock.acquireAsync();
    RequestMessage second = script.line().last(Request.Acquire.class);

    String first = ((Request.Acquire) cancelled.request()).owner();
    assertThat(first).isEqualTo("billing");
    assertThat(((Request.Acquire) second.request()).owner()).isEqualTo(first);
    script.line().answer(cancelled, granted("x", 6));
    Request.Release release = (Request.Release) script.line().last(Request.Release.class).request();
    assertThat(release.owner()).isEqualTo(first);
    script.line().answer(Request.Release.class, new Reply.Released("x"));
    script.line().answer(second, granted("x", 7));
    assertThat(acquiring.join().isValid()).isTrue();
    assertThat(script.line().all(Request.Release.class)).hasSize(1);
  }

  @Test
  void grantThatTheWithdrawalFindsIsGivenBack() {
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    script.line().answer(Request.Acquire.class, new Reply.Queued("x", 0, Script.SESSION));
    acquiring.cancel(true);
    script
        .line()
        .answer(
            Request.CancelWait.class,
            new Reply.WaitCancelled(Reply.CancelOutcome.GRANTED, List.of(new Grant("x", 8))));

    Request.Release release = (Request.Release) script.line().last(Request.Release.class).request();
    assertThat(release.token()).isEqualTo(8);
  }

  @Test
  void waitWhoseEndIsNotAnnouncedIsEndedByTheClient() {
    CompletableFuture<Optional<Lease>> acquiring =
        client.lock("x").tryAcquireAsync(Duration.ofSeconds(2));
    script.line().answer(Request.Acquire.class, new Reply.Queued("x", 0, Script.SESSION));
    script.advanceMillis(2_250);
    script
        .line()
        .answer(
            Request.CancelWait.class,
            new Reply.WaitCancelled(Reply.CancelOutcome.WITHDRAWN, List.of()));
    assertThat(acquiring.join()).isEmpty();
  }

  @Test
  void grantFoundAtTheEndOfTheWaitIsTaken() {
    CompletableFuture<Optional<Lease>> acquiring =
        client.lock("x").tryAcquireAsync(Duration.ofSeconds(2));
    script.line().answer(Request.Acquire.class, new Reply.Queued("x", 0, Script.SESSION));
    script.advanceMillis(2_250);
    script
        .line()
        .answer(
            Request.CancelWait.class,
            new Reply.WaitCancelled(Reply.CancelOutcome.GRANTED, List.of(new Grant("x", 8))));
    assertThat(acquiring.join().map(Lease::token)).contains(8L);
  }

  @Test
  void shortWaitIsShortWhateverTheServiceDoes() {
    CompletableFuture<Optional<Lease>> inQueue =
        client.lock("x").tryAcquireAsync(Duration.ofMillis(100));
    script.line().answer(Request.Acquire.class, new Reply.Queued("x", 0, Script.SESSION));
    CompletableFuture<Optional<Lease>> unanswered =
        client.lock("y").tryAcquireAsync(Duration.ofMillis(100));
    script.advanceMillis(500);
    assertFails(inQueue, OutcomeUnknownException.class);
    assertFails(unanswered, OutcomeUnknownException.class);

    script.line().answer(Request.Acquire.class, granted("y", 4));
    assertThat(((Request.Release) script.line().last(Request.Release.class).request()).token())
        .as("what is granted later is given back")
        .isEqualTo(4);
  }

  @Test
  void shortWaitLeavesTheTimeForARecallWhateverTheRequestTimeout() {
    Script other = new Script();
    HoldfastClient hasty = other.builder("a:1").requestTimeout(Duration.ofSeconds(2)).build();
    CompletableFuture<Optional<Lease>> unused =
        hasty.lock("x").tryAcquireAsync(Duration.ofMillis(1));
    other.advanceMillis(30);
    other.line().answer(Request.Acquire.class, new Reply.Queued("x", 0, Script.SESSION));
    other.advanceMillis(Limits.RECALL_WAIT_MILLIS);
    assertThat(other.line().timesOf(Request.CancelWait.class))
        .containsExactly(30 + Limits.RECALL_WAIT_MILLIS);
  }

  @Test
  void shortWaitIsShortWithoutASession() {
    script.answersSessions = false;
    CompletableFuture<Optional<Lease>> trying =
        client.lock("x").tryAcquireAsync(Duration.ofMillis(100));
    script.advanceMillis(300);
    assertFails(trying, UnavailableException.class);
    CompletableFuture<Optional<Lease>> atOnce = client.lock("x").tryAcquireAsync(Duration.ZERO);
    script.advanceMillis(2_700);
    assertFails(atOnce, UnavailableException.class);
  }

  @Test
  void longestWaitIsAskedForWithoutABoundAndEndedByTheClient() {
    CompletableFuture<Lease> acquiring =
        client.lock("x").acquireAsync(Duration.ofSeconds(Long.MAX_VALUE));
    assertThat(((Request.Acquire) script.line().last(Request.Acquire.class).request()).waitMillis())
        .isEqualTo(Limits.WAIT_FOR_EVER);
    CompletableFuture<Lease> twoDays = client.lock("x").acquireAsync(Duration.ofDays(2));
    script.line().answer(Request.Acquire.class, new Reply.Queued("x", 0, Script.SESSION));
    assertThat(((Request.Acquire) script.line().last(Request.Acquire.class).request()).waitMillis())
        .isEqualTo(Limits.WAIT_FOR_EVER);
    assertThat(acquiring).isNotDone();
    assertThat(twoDays).isNotDone();
  }

  @Test
  void theReasonOfEachPeerStandsInTheException() {
    script.unreachable.addAll(List.of("a:1", "b:1", "c:1"));
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    script.advanceMillis(9_100);

    assertThat(acquiring)
        .failsWithin(Duration.ZERO)
        .withThrowableOfType(ExecutionException.class)
        .withMessageContainingAll("a:1: refused", "b:1: refused", "c:1: refused", "times");
  }

  @Test
  void membersAreLearnedFromTheCluster() {
    Script other = new Script();
    other.clusterAnswer = null;
    HoldfastClient one = other.client("one-name:7");
    CompletableFuture<Lease> unused = one.lock("x").acquireAsync();
    other
        .line()
        .answer(
            Request.Cluster.class,
            new Reply.ClusterState(
                "p1", null, 1, 1, 1, List.of(peer("p1", "m1:1"), peer("p2", "m2:1")), null, -1));
    other.unreachable.addAll(List.of("one-name:7", "m1:1"));
    other.line().breakOff();
    other.advanceMillis(1_000);

    assertThat(other.line().address).isEqualTo("m2:1");
    assertThat(other.line().open).isTrue();
  }

  private static PeerRow peer(String name, String address) {
    return new PeerRow(name, address, PeerRole.FOLLOWER, 0, 0, 0, -1, null, -1, null);
  }

  @Test
  void repeatedAcquireAsksForWhatIsLeftOfTheWait() {
    CompletableFuture<Optional<Lease>> acquiring =
        client.lock("x").tryAcquireAsync(Duration.ofSeconds(60));
    script.advanceMillis(4_000);
    script.line().breakOff();
    script.advanceMillis(50);
    Request.Acquire again = (Request.Acquire) script.line().last(Request.Acquire.class).request();
    assertThat(again.waitMillis()).isBetween(55_900L, 56_000L);
    assertThat(acquiring).isNotDone();
  }

  @Test
  void releaseGoesOnBehindTheBackOfACallerWhoseTimeIsOver() {
    Lease lease = held("x", 1);
    CompletableFuture<Void> releasing = lease.releaseAsync();
    script.advanceMillis(9_100);
    assertFails(releasing, OutcomeUnknownException.class);
    int attempts = script.line().all(Request.Release.class).size();

    script.line().breakOff();
    script.advanceMillis(100);
    assertThat(script.line().all(Request.Release.class)).hasSize(1);
    assertThat(attempts).isPositive();
    script.line().answer(Request.Release.class, new Reply.Released("x"));
    script.line().breakOff();
    script.advanceMillis(100);
    assertThat(script.line().all(Request.Release.class)).isEmpty();
  }

  @Test
  void releaseWhoseIdHasBecomeTooOldIsSentAgainUnderANewOne() {
    CompletableFuture<Void> releasing = held("x", 1).releaseAsync();
    RequestMessage first = script.line().last(Request.Release.class);
    script.line().answer(first, Reply.Failed.of(ErrorCode.REQUEST_TOO_OLD, "forgotten"));
    RequestMessage second = script.line().last(Request.Release.class);

    assertThat(second.request().requestId()).isNotEqualTo(first.request().requestId());
    script.line().answer(second, new Reply.Released("x"));
    assertThat(releasing).isCompleted();
  }

  @Test
  void holdThatAnEarlierAttemptLeftBehindIsNoDeadlock() {
    Reply.Failed deadlock =
        new Reply.Failed(
            ErrorCode.DEADLOCK, "waits for itself", "lock", null, null, List.of("import waits"));
    CompletableFuture<Lease> acquiring = client.lock("x").waiter("import").acquireAsync();
    script.line().answer(Request.Acquire.class, deadlock);
    assertThat(acquiring).isNotDone();
    script.advanceMillis(50);
    script.line().answer(Request.Acquire.class, granted("x", 3));
    assertThat(acquiring.join().token()).isEqualTo(3);

    CompletableFuture<Lease> again = client.lock("x").waiter("import").acquireAsync();
    script.line().answer(Request.Acquire.class, deadlock);
    assertFails(again, DeadlockException.class);
  }

  @Test
  void answerOfAConnectionThatWasGivenUpIsIgnored() {
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    Script.Line first = script.line();
    RequestMessage sent = first.last(Request.Acquire.class);
    first.breakOff();
    script.advanceMillis(50);
    script.runtime.execute(
        () ->
            first.listener.received(
                List.of(new io.holdfast.api.ServerMessage.Answer(sent.id(), granted("x", 77)))));
    assertThat(acquiring).isNotDone();
    script.line().answer(Request.Acquire.class, granted("x", 3));
    assertThat(acquiring.join().token()).isEqualTo(3);
  }

  @Test
  void leaderIsFollowedBesideTheConnectionInUse() {
    script.leader = new LeaderHint("peer b:1", "b:1");
    HoldfastClient alone = script.client("a:1");
    CompletableFuture<Lease> acquiring = alone.lock("x").acquireAsync();
    assertThat(script.lines).hasSize(1);
    script.warmUp(alone);

    assertThat(script.lines).extracting(line -> line.address).containsExactly("a:1", "b:1");
    assertThat(script.lines.get(0).open).isFalse();
    script.line().answer(Request.Acquire.class, granted("x", 3));
    assertThat(acquiring.join().isValid()).isTrue();
  }

  @Test
  void leaderThatCannotBeReachedChangesNothing() {
    script.leader = new LeaderHint("peer z:1", "z:1");
    script.unreachable.add("z:1");
    HoldfastClient alone = script.client("a:1");
    CompletableFuture<Lease> acquiring = alone.lock("x").acquireAsync();
    script.warmUp(alone);
    script.warmUp(alone);

    assertThat(script.lines).extracting(line -> line.address).containsExactly("a:1", "z:1");
    script.lines.get(0).answer(Request.Acquire.class, granted("x", 3));
    assertThat(acquiring.join().isValid()).isTrue();
  }

  @Test
  void peerThatGoesAwayIsLeftOnceAnotherIsReady() {
    Lease lease = held("x", 1);
    Script.Line first = script.line();
    script.answersGreetings = false;
    first.tell(new Event.GoingAway());
    Script.Line second = script.line();
    assertThat(second.address).isNotEqualTo(first.address);
    assertThat(first.open).isTrue();
    second.answer(
        Request.Hello.class,
        new Reply.Welcome(
            "p", null, new ServerLimits(200, 1_000, 10, 1_000), script.level, null, 0));
    assertThat(first.open).isFalse();
    assertThat(second.all(Request.Attach.class)).hasSize(1);
    assertThat(lease.isValid()).isTrue();
  }

  @Test
  void wrongCredentialsEndTheWaitingAtOnce() {
    script.answersGreetings = false;
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    script
        .line()
        .answer(Request.Hello.class, Reply.Failed.of(ErrorCode.UNAUTHORIZED, "unknown token"));
    assertFails(acquiring, AccessDeniedException.class);
  }

  @Test
  void requestsBeyondWhatThePeerAllowsWaitForAnswers() {
    Lease lease = held("x", 1);
    for (int number = 0; number < 1_100; number++) {
      CompletableFuture<Void> unused = lease.publishAsync("v" + number);
    }
    assertThat(script.line().all(Request.Publish.class)).hasSize(1_016);
    script.line().answer(script.line().all(Request.Publish.class).get(0), new Reply.Published("x"));
    assertThat(script.line().all(Request.Publish.class)).hasSize(1_017);
  }

  private static long acknowledgedBy(RequestMessage release) {
    return ((Request.Release) release.request()).acknowledgedBelow();
  }
}
