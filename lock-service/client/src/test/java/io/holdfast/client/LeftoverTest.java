package io.holdfast.client;

import static io.holdfast.client.Script.SESSION;
import static io.holdfast.client.Script.granted;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.SessionEnd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** A request waits for the releases and withdrawals of its waiter, and then names it. */
class LeftoverTest {
  private static final Reply DEADLOCK =
      new Reply.Failed(ErrorCode.DEADLOCK, "a cycle", "lock", null, null, List.of("one", "two"));
  private static final Reply WITHDRAWN =
      new Reply.WaitCancelled(Reply.CancelOutcome.WITHDRAWN, List.of());

  private final Script script = new Script();
  private final List<Runnable> lateCallbacks = new ArrayList<>();
  private HoldfastClient client = script.client("a:1");

  private DistributedLock lock(String name) {
    return client.lock(name).waiter("me");
  }

  /** The waiters of the requests for the lock "next". */
  private List<String> waitersOfNext() {
    return script.line().all(Request.Acquire.class).stream()
        .map(it -> (Request.Acquire) it.request())
        .filter(it -> it.lock().equals("next"))
        .map(it -> it.waiter() == null ? "none" : it.waiter())
        .toList();
  }

  private void assertNextWaitsFor(Class<? extends Request> cleanUp, Reply answer) {
    assertThat(waitersOfNext()).isEmpty();
    script.line().answer(cleanUp, answer);
    assertThat(waitersOfNext()).containsExactly("me");
  }

  private void assertNextWaitsForTheRelease() {
    CompletableFuture<Lease> unused = lock("next").acquireAsync();
    assertNextWaitsFor(Request.Release.class, new Reply.Released("x"));
  }

  private void queue() {
    script.line().answer(Request.Acquire.class, new Reply.Queued("x", 1, SESSION));
  }

  private void leaveARelease() {
    CompletableFuture<Void> unused = script.held(lock("x")).releaseAsync();
  }

  @Test
  void aRequestWaitsForAWithdrawal() {
    CompletableFuture<Lease> first = lock("x").acquireAsync();
    queue();
    first.cancel(true);
    CompletableFuture<Lease> unused = lock("next").acquireAsync();
    assertNextWaitsFor(Request.CancelWait.class, WITHDRAWN);
  }

  @Test
  void soDoesOneThatADependentOfTheEndedFutureStarts() {
    CompletableFuture<Lease> first = lock("x").acquireAsync();
    queue();
    CompletableFuture<Lease> unused = first.exceptionallyCompose(it -> lock("next").acquireAsync());
    first.cancel(true);
    assertNextWaitsFor(Request.CancelWait.class, WITHDRAWN);
  }

  @Test
  void soDoesOneThatFollowsTheTimeoutOfAsynchronousWork() {
    CompletableFuture<Lease> first =
        lock("x").callAsync(Duration.ofMinutes(1), CompletableFuture::completedFuture);
    queue();
    CompletableFuture<Lease> unused = first.exceptionallyCompose(it -> lock("next").acquireAsync());
    assertThat(first.completeExceptionally(new TimeoutException())).isTrue();
    assertNextWaitsFor(Request.CancelWait.class, WITHDRAWN);
  }

  @Test
  void aRequestWaitsForTheLateGrantOfOneThatTimedOut() {
    CompletableFuture<Lease> first = lock("x").acquireAsync(Duration.ofMillis(100));
    script.advanceMillis(400);
    assertThat(first).isCompletedExceptionally();
    CompletableFuture<Lease> unused = lock("next").acquireAsync();
    script.line().answer(Request.Acquire.class, granted("x", 3));
    assertNextWaitsFor(Request.Release.class, new Reply.Released("x"));
  }

  @Test
  void aRequestWaitsForAGrantThatWasOnItsWayToACancelledFuture() {
    client = script.builder("a:1").callbackExecutor(lateCallbacks::add).build();
    CompletableFuture<Lease> first = lock("x").acquireAsync();
    script.line().answer(Request.Acquire.class, granted("x", 3));
    assertThat(first.cancel(true)).isTrue();
    assertNextWaitsForTheRelease();
    List.copyOf(lateCallbacks).forEach(Runnable::run);
    assertThat(script.line().all(Request.Release.class)).hasSize(1);
  }

  @Test
  void aRequestWaitsForAGrantThatWasAbandonedDuringItsCheck() {
    script.checkAnswer = null;
    CompletableFuture<Lease> first = lock("x").acquireAsync();
    Reply repeated = new Reply.Granted("x", 3, SESSION, 100, true, null, false, null);
    script.line().answer(Request.Acquire.class, repeated);
    assertThat(script.line().all(Request.Check.class)).hasSize(1);
    first.cancel(true);
    CompletableFuture<Lease> unused = lock("next").acquireAsync();
    script.line().answer(Request.Check.class, new Reply.Checked(true, 1, List.of()));
    assertNextWaitsFor(Request.Release.class, new Reply.Released("x"));
  }

  @Test
  void aRequestWaitsForAHoldWhoseMaximumTimeHasElapsed() {
    Lease expiring = script.held(lock("x").maxHold(Duration.ofMillis(50)));
    script.advanceMillis(50);
    assertThat(expiring.isValid()).isFalse();
    assertNextWaitsForTheRelease();
  }

  @Test
  void aTrueCycleIsReportedAfterTheWait() {
    Lease unused = script.held(lock("outer"));
    leaveARelease();
    CompletableFuture<Lease> next = lock("next").acquireAsync();
    assertNextWaitsFor(Request.Release.class, new Reply.Released("x"));
    script.line().answer(Request.Acquire.class, DEADLOCK);
    assertThat(next)
        .failsWithin(Duration.ZERO)
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(DeadlockException.class);
  }

  @Test
  void afterATenthOfItsWaitARequestGoesWithoutItsWaiter() {
    leaveARelease();
    CompletableFuture<Lease> unused = lock("next").acquireAsync(Duration.ofSeconds(1));
    script.advanceMillis(99);
    assertThat(waitersOfNext()).isEmpty();
    script.advanceMillis(1);
    assertThat(waitersOfNext()).containsExactly("none");
  }

  @Test
  void anUnlimitedWaitIsHeldBackForAThirdOfTheRequestTimeout() {
    leaveARelease();
    CompletableFuture<Lease> unused = lock("next").acquireAsync();
    script.advanceMillis(2_660);
    assertThat(waitersOfNext()).isEmpty();
    script.advanceMillis(10);
    assertThat(waitersOfNext()).containsExactly("none");
  }

  @Test
  void neitherATryNorAnotherWaiterIsDelayed() {
    leaveARelease();
    CompletableFuture<?> unusedTry = lock("next").tryAcquireAsync(Duration.ZERO);
    CompletableFuture<?> unusedOther = client.lock("next").waiter("other").acquireAsync();
    assertThat(waitersOfNext()).containsExactly("none", "other");
  }

  @Test
  void aRequestThatIsCancelledWhileHeldBackIsNeverSent() {
    leaveARelease();
    lock("next").acquireAsync().cancel(true);
    script.line().answer(Request.Release.class, new Reply.Released("x"));
    script.advanceMillis(5_000);
    assertThat(waitersOfNext()).isEmpty();
  }

  @Test
  void aRequestThatIsHeldBackMovesToTheNextSession() {
    leaveARelease();
    CompletableFuture<Lease> unused = lock("next").acquireAsync();
    script.line().tell(new Event.SessionEnded(SESSION, SessionEnd.EXPIRED));
    assertThat(waitersOfNext()).containsExactly("me");
    assertThat(script.line().last(Request.Acquire.class).request().session())
        .isEqualTo(SESSION + 1);
  }

  @Test
  void aRequestThatIsHeldBackEndsWithItsClient() {
    leaveARelease();
    CompletableFuture<Lease> next = lock("next").acquireAsync();
    CompletableFuture<?> unused = client.closeAsync();
    assertThat(next)
        .failsWithin(Duration.ZERO)
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(ClientClosedException.class);
  }
}
