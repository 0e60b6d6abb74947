package io.holdfast.client;

import static io.holdfast.client.Script.SESSION;
import static io.holdfast.client.Script.TTL_MILLIS;
import static io.holdfast.client.Script.granted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Grant;
import io.holdfast.api.LostHold;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

/** The client's leases and the service's holds converge. */
class ConvergenceTest {
  private static final long KEEP_ALIVE_MILLIS = TTL_MILLIS / 3 + 1;
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Reply FORBIDDEN = Reply.Failed.of(ErrorCode.FORBIDDEN, "no");
  private static final Reply NOT_HOLDER = Reply.Failed.of(ErrorCode.NOT_HOLDER, "not held");
  private static final Reply QUEUED = new Reply.Queued("x", 1, SESSION);
  private static final Reply CACHED =
      new Reply.Granted("x", 4, SESSION, 100, false, null, true, null);

  private final Script script = new Script();
  private final HoldfastClient client = script.client("a:1");
  private final DistributedLock lock = client.lock("x");

  /** The tokens of the releases on the current connection. */
  private List<Long> released() {
    return script.line().all(Request.Release.class).stream()
        .map(it -> ((Request.Release) it.request()).token())
        .toList();
  }

  private static void assertFails(CompletableFuture<?> future, Class<? extends Exception> with) {
    assertThat(future)
        .failsWithin(Duration.ZERO)
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(with);
  }

  private void suspend() {
    script.runtime.sleep(MINUTE);
  }

  @Test
  void releaseIsRepeatedAfterEveryRefusalUntilTheHoldIsGone() {
    CompletableFuture<Void> releasing = script.held(lock).releaseAsync();
    for (ErrorCode code : ErrorCode.values()) {
      if (!code.retryable() && code != ErrorCode.NOT_HOLDER && code != ErrorCode.SESSION_EXPIRED) {
        int before = released().size();
        script.line().answer(Request.Release.class, Reply.Failed.of(code, "refused"));
        script.advanceMillis(1_000);
        assertThat(released()).as("after %s", code).hasSize(before + 1).containsOnly(4L);
      }
    }
    assertThat(releasing).isCompletedExceptionally();
    int sent = released().size();
    script.line().answer(Request.Release.class, new Reply.Released("x"));
    script.advanceMillis(TTL_MILLIS);
    assertThat(released()).hasSize(sent);
  }

  @Test
  void releaseOutlastsARefusedHandshake() {
    Lease lease = script.held(lock);
    script.answersGreetings = false;
    script.reconnect();
    CompletableFuture<Void> releasing = lease.releaseAsync();
    script.line().answer(Request.Hello.class, Reply.Failed.of(ErrorCode.UNAUTHORIZED, "who?"));
    assertFails(releasing, AccessDeniedException.class);
    script.answersGreetings = true;
    script.advanceMillis(3_000); // The next handshake has begun, and gets no answer.
    assertThat(released()).containsExactly(4L);
  }

  @Test
  void releaseAfterARecallIsRepeated() {
    CompletableFuture<Lease> acquiring = lock.cached().acquireAsync();
    script.line().answer(Request.Acquire.class, CACHED);
    acquiring.join().close();
    script.line().tell(new Event.Recall(SESSION, "x", 4));
    script.line().answer(Request.Release.class, FORBIDDEN);
    script.advanceMillis(100);
    assertThat(released()).containsExactly(4L, 4L);
  }

  @Test
  void releaseAndCancellationPassTheLimitOnOpenRequests() {
    Lease lease = script.held(lock);
    CompletableFuture<Lease> waiting = lock.acquireAsync();
    script.line().answer(Request.Acquire.class, QUEUED);
    CompletableFuture<Void> last = lease.publishAsync("v");
    while (!last.isDone()) {
      last = lease.publishAsync("v");
    }
    assertFails(last, LimitExceededException.class);
    assertThat(lease.releaseAsync()).isNotDone();
    waiting.cancel(false);
    for (int at = 0; released().isEmpty(); ) {
      for (int end = script.line().received.size(); at < end; at++) {
        if (script.line().received.get(at).request() instanceof Request.Publish) {
          script.line().answer(script.line().received.get(at), new Reply.Published("x"));
        }
      }
      assertThat(at < script.line().received.size()).as("more requests follow").isTrue();
    }
    assertThat(script.line().all(Request.CancelWait.class)).hasSize(1);
    assertThat(released()).containsExactly(4L);
  }

  @Test
  void lossInAKeepAliveEndsTheLeaseAndIsAcknowledgedOnce() {
    List<LossReason> told = new ArrayList<>();
    Lease lease = script.held(lock).onLost(told::add);
    Lease other = script.held(client.lock("y"), 4);
    script.lost = List.of(new LostHold("x", 4, Event.Revocation.FORCED));
    script.advanceMillis(KEEP_ALIVE_MILLIS + 1);
    assertThat(lease.isValid()).isFalse();
    assertThat(other.isValid()).isTrue();
    assertThat(told).containsExactly(LossReason.REVOKED);
    assertThat(released()).containsExactly(4L);

    script.lost = List.of();
    script.line().answer(Request.Release.class, NOT_HOLDER);
    script.advanceMillis(TTL_MILLIS);
    assertThat(released()).hasSize(1);
    assertThat(script.line().all(Request.GetLock.class)).isEmpty();
  }

  @Test
  void lossInAKeepAliveThatOvertakesItsGrantCounts() {
    CompletableFuture<Lease> acquiring = lock.acquireAsync();
    script.lost = List.of(new LostHold("x", 4, Event.Revocation.FORCED));
    script.advanceMillis(KEEP_ALIVE_MILLIS);
    script.line().answer(Request.Release.class, NOT_HOLDER);
    script.line().answer(Request.Acquire.class, granted("x", 4));
    assertThat(acquiring).isNotDone();
  }

  @Test
  void publishThatFindsTheHoldGoneEndsTheLease() {
    Lease lease = script.held(lock);
    script.publishAnswer = NOT_HOLDER;
    assertFails(lease.publishAsync("v"), LeaseLostException.class);
    assertThat(lease.isValid()).isFalse();
  }

  @Test
  void omittedLossesAreFoundInTheListOfHolds() {
    Lease lost = script.held(lock);
    Lease kept = script.held(client.lock("y"), 7);
    script.holds = List.of(new Grant("y", 7));
    int attached = script.line().all(Request.Attach.class).size();
    script.lostOmitted = 1;
    script.advanceMillis(TTL_MILLIS);
    assertThat(lost.isValid()).isFalse();
    assertThat(kept.isValid()).isTrue();
    assertThat(script.line().all(Request.Attach.class)).hasSize(attached + 1);
  }

  @Test
  void leaseThatCannotBeCheckedIsGivenUpOnlyAfterAnOmittedLoss() {
    Lease lease = script.held(lock);
    script.checkAnswer = FORBIDDEN;
    script.reconnect();
    assertThat(lease.isValid()).isTrue();
    script.lostOmitted = 1;
    script.advanceMillis(KEEP_ALIVE_MILLIS);
    assertThat(lease.isValid()).isFalse();
  }

  private void omitALossThatCannotBeChecked() {
    script.checkAnswer = FORBIDDEN;
    script.lostOmitted++;
    script.advanceMillis(KEEP_ALIVE_MILLIS);
  }

  @Test
  void unconfirmedHoldStaysUntilItsLastUserHasClosedIt() {
    Lease lease = script.held(lock);
    Lease share = lease.share();
    omitALossThatCannotBeChecked();
    assertThatThrownBy(lease::release).isInstanceOf(LeaseLostException.class);
    lease.close();
    script.reconnect();
    script.advanceMillis(3 * TTL_MILLIS);
    assertThat(released()).isEmpty();
    assertThatThrownBy(share::release).isInstanceOf(LeaseLostException.class);
    assertThat(released()).containsExactly(4L);
  }

  @Test
  void unconfirmedCachedHoldStaysOnlyWhileItIsUsed() {
    CompletableFuture<Lease> used = lock.cached().acquireAsync();
    script.line().answer(Request.Acquire.class, CACHED);
    CompletableFuture<Lease> idle = client.lock("y").cached().acquireAsync();
    script
        .line()
        .answer(
            Request.Acquire.class,
            new Reply.Granted("y", 7, SESSION, 100, false, null, true, null));
    idle.join().close();
    omitALossThatCannotBeChecked();
    assertThat(released()).containsExactly(7L);
    used.join().close();
    assertThat(released()).containsExactly(7L, 4L);
  }

  @Test
  void unconfirmedHoldOfWorkIsReleasedWhenTheWorkEnds() {
    CompletableFuture<String> work = new CompletableFuture<>();
    CompletableFuture<String> result = lock.callAsync(MINUTE, lease -> work);
    script.line().answer(Request.Acquire.class, granted("x", 4));
    omitALossThatCannotBeChecked();
    assertThat(released()).isEmpty();
    work.complete("done");
    assertFails(result, LeaseLostException.class);
    assertThat(released()).containsExactly(4L);
  }

  @Test
  void unconfirmedHoldOfALeaderThatHangsIsReleasedAfterATtl() {
    TermWork neverStops =
        new TermWork() {
          @Override
          public void start() {}

          @Override
          public CompletableFuture<?> stop(LossReason reason) {
            return new CompletableFuture<>();
          }
        };
    client.election("x").leadWith(me -> neverStops);
    script.line().answer(Request.Acquire.class, granted("x", 4));
    omitALossThatCannotBeChecked();
    assertThat(released()).isEmpty();
    script.advanceMillis(TTL_MILLIS);
    assertThat(released()).containsExactly(4L);
  }

  @Test
  void listedHoldThatTheClientDidNotAskForIsLeftAlone() {
    Lease lease = script.held(lock);
    script.holds = List.of(new Grant("x", 4), new Grant("y", 9));
    script.reconnect();
    script.advanceMillis(TTL_MILLIS);
    assertThat(released()).isEmpty();
    assertThat(lease.isValid()).isTrue();
  }

  @Test
  void listedHoldIsLeftToTheAcquireThatGotIt() {
    CompletableFuture<Lease> acquiring = lock.acquireAsync();
    script.line().answer(Request.Acquire.class, QUEUED);
    script.holds = List.of(new Grant("x", 4));
    script.reconnect();
    script.advanceMillis(KEEP_ALIVE_MILLIS);
    script.line().answer(Request.Acquire.class, new Reply.Granted("x", 4, SESSION, 1, true, true));
    script.advanceMillis(TTL_MILLIS);
    assertThat(acquiring).isCompletedWithValueMatching(Lease::isValid);
    assertThat(released()).isEmpty();
  }

  @Test
  void acquireOfWhichTheServiceRetainsNoGrantReleasesNothing() {
    script.held(client.lock("y"), 7);
    script.holds = List.of(new Grant("x", 4), new Grant("y", 7));
    script.reconnect();
    lock.shared().acquireAsync().cancel(false);
    script.line().answer(Request.Acquire.class, Reply.Failed.of(ErrorCode.REQUEST_TOO_OLD, "old"));
    script.advanceMillis(TTL_MILLIS);
    assertThat(script.line().all(Request.GetLock.class)).isEmpty();
    assertThat(released()).isEmpty();
  }

  @Test
  void idleSessionStaysOpenForAHoldThatTheClientDidNotAskFor() {
    CompletableFuture<Void> unused =
        script.held(lock.sessionTtl(Duration.ofMillis(TTL_MILLIS + 1))).releaseAsync();
    script.line().answer(Request.Release.class, new Reply.Released("x"));
    script.holds = List.of(new Grant("y", 9));
    script.advanceMillis(3 * TTL_MILLIS);
    assertThat(script.line().all(Request.CloseSession.class)).isEmpty();
    script.holds = List.of();
    script.advanceMillis(KEEP_ALIVE_MILLIS);
    assertThat(script.line().all(Request.CloseSession.class)).isNotEmpty();
  }

  @Test
  void releaseThatSendsNothingFailsWhileTheLeaseIsInvalid() {
    Lease share = script.held(client.lock("y")).share();
    CompletableFuture<Lease> cached = lock.cached().acquireAsync();
    script.line().answer(Request.Acquire.class, CACHED);
    suspend();
    assertThatThrownBy(share::release).isInstanceOf(LeaseLostException.class);
    assertThatThrownBy(cached.join()::release).isInstanceOf(LeaseLostException.class);
  }

  @Test
  void workThatEndsWithAnInvalidLeaseFails() {
    CompletableFuture<String> work = new CompletableFuture<>();
    CompletableFuture<String> cached = lock.cached().callAsync(MINUTE, lease -> work);
    script.line().answer(Request.Acquire.class, CACHED);
    CompletableFuture<String> plain = client.lock("y").callAsync(MINUTE, lease -> work);
    script.line().answer(Request.Acquire.class, granted("y", 1));
    suspend();
    work.complete("done");
    script.line().answer(Request.Release.class, new Reply.Released("y"));
    assertFails(cached, LeaseLostException.class);
    assertFails(plain, LeaseLostException.class);
  }

  @Test
  void workThatIgnoredTheLossInItsOwnReleaseFails() {
    CompletableFuture<String> result =
        lock.callAsync(MINUTE, lease -> lease.releaseAsync().handle((done, failure) -> "done"));
    script.line().answer(Request.Acquire.class, granted("x", 4));
    script.line().answer(Request.Release.class, NOT_HOLDER);
    assertFails(result, LeaseLostException.class);
  }
}
