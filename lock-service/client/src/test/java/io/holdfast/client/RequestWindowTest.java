package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A session sends nothing that would evict a response which it may still need. */
class RequestWindowTest {
  private static final int REMEMBERED = 1_024;
  private static final Reply QUEUED = new Reply.Queued("x", 1, Script.SESSION);

  private final Script script = new Script();
  private final HoldfastClient client = script.client("a:1");
  private final Lease lease = script.held(client.lock("held"));

  private List<CompletableFuture<Lease>> acquire(int count, Reply response) {
    script.acquireAnswer = response;
    return IntStream.range(0, count).mapToObj(it -> client.lock("x").acquireAsync()).toList();
  }

  /** One release stays unanswered, and all later requests are answered. */
  private List<CompletableFuture<Lease>> overfillWindow() {
    script.line().received.clear();
    assertThat(lease.releaseAsync()).isNotDone();
    return acquire(1_200, QUEUED);
  }

  @Test
  void cancellationsKeepAlivesAndTimeoutsPassAFullWindow() {
    overfillWindow().get(0).cancel(false);
    CompletableFuture<?> trying = client.lock("y").tryAcquireAsync(Duration.ZERO);
    script.advanceMillis(4_000);

    assertThat(script.line().all(Request.CancelWait.class)).isNotEmpty();
    assertThat(script.line().all(Request.KeepAlive.class)).isNotEmpty();
    assertThat(trying).isDone();
    assertThatThrownBy(trying::join).hasCauseInstanceOf(UnavailableException.class);
  }

  @Test
  void aClosingSessionSendsNothingThatWasHeldBack() {
    List<CompletableFuture<Lease>> waits = overfillWindow();

    CompletableFuture<Void> unused = client.closeAsync();

    assertThat(waits).allMatch(CompletableFuture::isCompletedExceptionally);
    assertThat(script.line().all(Request.Acquire.class)).hasSize(REMEMBERED - 1);
  }

  @Test
  void aClosingSessionRetriesAnEvictedReleaseUnderANewId() {
    assertThat(lease.releaseAsync(Duration.ofMinutes(1))).isNotDone();
    assertThat(client.closeAsync()).isNotDone();
    Request evicted = script.line().last(Request.Release.class).request();

    script.line().answer(Request.Release.class, Reply.Failed.of(ErrorCode.REQUEST_TOO_OLD, "old"));

    Request.Release retry = (Request.Release) script.line().last(Request.Release.class).request();
    assertThat(retry.requestId()).isNotEqualTo(evicted.requestId());
    assertThat(retry.keepMillis()).isEqualTo(60_000);
    assertThat(script.line().all(Request.CloseSession.class)).isEmpty();
    script.line().answer(Request.Release.class, new Reply.Released("held"));
    assertThat(script.line().all(Request.CloseSession.class)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void acquiresThatWaitOrAreRefusedHoldBackNoRelease(boolean wait) {
    acquire(3_000, wait ? QUEUED : Reply.Failed.of(ErrorCode.OVERLOADED, "the heap is full"));

    CompletableFuture<?> releasing = lease.releaseAsync();
    script.line().answer(Request.Release.class, new Reply.Released("held"));

    assertThat(releasing).isCompleted();
  }
}
