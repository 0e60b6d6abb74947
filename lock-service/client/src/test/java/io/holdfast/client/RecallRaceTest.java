package io.holdfast.client;

import static io.holdfast.client.Script.SESSION;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Cached locks against a peer whose messages the test writes. */
class RecallRaceTest {
  private final Script script = new Script();
  private final DistributedLock lock = script.client("a:1").lock("x").cached();

  private void grantCached() {
    script
        .line()
        .answer(
            Request.Acquire.class,
            new Reply.Granted("x", 4, SESSION, 100, false, null, true, null));
  }

  private void assertReleasesAtTheService(Lease lease) {
    CompletableFuture<Void> releasing = lease.releaseAsync();
    assertThat(releasing).isNotDone();
    script.line().answer(Request.Release.class, new Reply.Released("x"));
    assertThat(releasing).isCompleted();
    assertThat(lock.acquireAsync()).isNotDone();
  }

  @Test
  void reuseSendsNothing() {
    CompletableFuture<Lease> first = lock.acquireAsync();
    grantCached();
    int sent = script.line().received.size();
    assertThat(first.join().releaseAsync()).isCompleted();
    assertThat(lock.acquireAsync()).isCompletedWithValueMatching(lease -> lease.token() == 4);
    assertThat(script.line().received).hasSize(sent);
  }

  @Test
  void aRecallThatOvertakesItsGrantCounts() {
    CompletableFuture<Lease> acquiring = lock.acquireAsync();
    script.line().tell(new Event.Recall(SESSION, "x", 4));
    grantCached();
    assertReleasesAtTheService(acquiring.join());
  }

  @Test
  void theRecallOfAnEarlierHoldIsIgnored() {
    CompletableFuture<Lease> acquiring = lock.acquireAsync();
    script.line().tell(new Event.Recall(SESSION, "x", 3));
    grantCached();
    script.line().tell(new Event.Recall(SESSION, "x", 3));
    acquiring.join().close();
    assertThat(lock.acquireAsync()).isCompleted();
  }

  @Test
  void theClockDecidesAfterAPauseBeforeAnyTimerHasRun() {
    CompletableFuture<Lease> first = lock.acquireAsync();
    grantCached();
    first.join().close();
    script.answersKeepAlives = false;
    script.runtime.stall(Duration.ofMillis(Script.TTL_MILLIS * 7 / 10));
    assertThat(lock.acquireAsync()).isNotDone();
  }
}
