package io.holdfast.client;

import static io.holdfast.client.Script.granted;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestMessage;
import io.holdfast.api.WaitEnd;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What an acquire does if the service has forgotten its outcome. */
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
    Request.Acquire second = (Request.Acquire) script.line().last(Request.Acquire.class).request();

    assertThat(second.owner()).isEqualTo(first.owner());
    assertThat(second.requestId()).isNotEqualTo(first.requestId());
    script.line().answer(Request.Acquire.class, granted("x", 3));
    assertThat(acquiring.join().token()).isEqualTo(3);
  }

  @Test
  void waitReportedAsCancelledGoesOnIfItsGrantWasForgotten() {
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    Request.Acquire first = queueAndReportCancelled();
    assertThat(acquiring).isNotDone();

    RequestMessage retry = script.line().last(Request.Acquire.class);
    assertThat(retry.request().requestId()).isEqualTo(first.requestId());
    script.line().answer(retry, Reply.Failed.of(ErrorCode.REQUEST_TOO_OLD, "forgotten"));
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
}
