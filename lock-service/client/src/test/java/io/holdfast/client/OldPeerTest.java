package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Limits;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.ServerLimits;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A peer below the lowest feature level gets no request. */
class OldPeerTest {
  private final Script script = new Script();

  @Test
  void theRefusalNamesThePeerItsLevelAndTheStep() {
    script.level = 9;
    CompletableFuture<Optional<Lease>> trying =
        script.client("a:1").lock("x").tryAcquireAsync(Duration.ofSeconds(5));
    script.advanceMillis(30_000);

    assertThat(trying)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(UnavailableException.class)
        .withMessageContaining(
            "a:1: peer a:1 supports only feature level 9, and this client needs 10; upgrade the"
                + " peers before the clients");
    assertThat(script.lines).isNotEmpty().allSatisfy(it -> assertThat(it.received).hasSize(1));
  }

  @Test
  void anotherEndpointThatQualifiesIsUsed() {
    script.answersGreetings = false;
    CompletableFuture<Lease> acquiring = script.client("a:1", "b:1").lock("x").acquireAsync();
    Script.Line old = script.line();
    script.answersGreetings = true;
    script.level = Limits.FEATURE_LEVEL_MIN;
    ServerLimits limits = new ServerLimits(1_000, 60_000, 10, 1_000);
    old.answer(Request.Hello.class, new Reply.Welcome("old", null, limits, 9, null, 9));
    script.advanceMillis(100);

    assertThat(old.open).isFalse();
    assertThat(script.line().address).isNotEqualTo(old.address);
    script.line().answer(Request.Acquire.class, Script.granted("x", 4));
    assertThat(acquiring).isCompletedWithValueMatching(Lease::isValid);
  }
}
