package io.holdfast.client;

import static io.holdfast.client.Script.granted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Limits;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.ServerLimits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which steps of a failover wait, and for how long. */
class FailoverTest {
  private static final List<String> PEERS = List.of("a:1", "b:1", "c:1");

  private final Script script = new Script();
  private final HoldfastClient client = script.client(PEERS.toArray(String[]::new));

  private CompletableFuture<Lease> acquire() {
    return client.lock("x").acquireAsync();
  }

  private void refuse(ErrorCode error) {
    script.line().answer(Request.Acquire.class, Reply.Failed.of(error, "not now"));
    script.advanceMillis(0);
  }

  /** Leaves one other peer than that of the line in use. */
  private String onlyOnePeerIsLeft(int which) {
    String used = script.line().address;
    String left = PEERS.stream().filter(it -> !it.equals(used)).toList().get(which);
    PEERS.stream().filter(it -> !it.equals(left)).forEach(script.unreachable::add);
    return left;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void theOnlyPeerThatIsUpIsReachedWithoutAPause(int which) {
    CompletableFuture<Lease> acquiring = acquire();
    String left = onlyOnePeerIsLeft(which);
    script.advanceMillis(10);

    script.line().breakOff();
    script.advanceMillis(0);

    assertThat(script.line().address).isEqualTo(left);
    script.line().answer(Request.Acquire.class, granted("x", 1));
    assertThat(acquiring).isCompleted();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aCallThatAStoppingPeerRefusedGoesToTheNextWithoutAPause(int which) {
    CompletableFuture<Lease> acquiring = acquire();
    String left = onlyOnePeerIsLeft(which);
    refuse(ErrorCode.UNAVAILABLE);

    script.line().tell(new Event.GoingAway());

    assertThat(script.line().address).isEqualTo(left);
    script.line().answer(Request.Acquire.class, granted("x", 1));
    assertThat(acquiring).isCompleted();
  }

  @Test
  void aStoppingPeerWithoutAnAlternativeCausesOneRoundOfAttempts() {
    CompletableFuture<Lease> unused = acquire();
    script.unreachable.addAll(PEERS);

    script.line().tell(new Event.GoingAway());

    assertThat(script.lines).hasSize(1 + PEERS.size());
  }

  @Test
  void aPeerThatOnlyWelcomesIsFollowedByAPause() {
    script.answersSessions = false;
    CompletableFuture<Lease> unused = acquire();

    script.line().breakOff();
    script.advanceMillis(4);

    assertThat(script.lines).hasSize(1);
  }

  @Test
  void peersThatServeOneCallAndCloseCauseNoBusyLoop() {
    CompletableFuture<Lease> unused = acquire();

    for (int millis = 0; millis < 100; millis++) {
      script.line().breakOff();
      script.advanceMillis(1);
    }

    assertThat(script.lines).hasSizeBetween(10, 12);
  }

  @Test
  void aPeerThatSendsTheClientAwayBeforeItsWelcomeIsLeft() {
    script.answersGreetings = false;
    CompletableFuture<Lease> unused = acquire();
    Script.Line stopping = script.lines.get(0);
    stopping.tell(new Event.GoingAway());
    Script.Line next = script.lines.get(1);

    script.answersGreetings = true;
    stopping.send(stopping.last(Request.Hello.class));
    next.send(next.last(Request.Hello.class));

    assertThat(stopping.open).isFalse();
    assertThat(next.all(Request.Acquire.class)).hasSize(1);
  }

  @Test
  void theErrorNamesOverloadAlthoughProbesAreServed() {
    script.acquireAnswer = Reply.Failed.of(ErrorCode.OVERLOADED, "retry later");

    CompletableFuture<?> trying = client.lock("x").tryAcquireAsync(Duration.ZERO);
    script.advanceMillis(3_000);

    assertThat(script.lines).singleElement().matches(line -> !line.probes.isEmpty());
    assertThatThrownBy(trying::join).hasMessageContaining("overloaded: retry later");
  }

  /** Wrong settings end a handshake at once, and a paused peer never does. */
  @ParameterizedTest
  @CsvSource({"true, 100, 1", "true, 8000, 4", "true, 60000, 1", "false, 8000, 1"})
  void onlyLateClosesUnderTlsExtendAWaitAndOnlyByThreeTimeouts(
      boolean tls, long closesAfterMillis, int timeouts) {
    script.usesTls = tls;
    script.answersGreetings = false;
    HoldfastClient patient = script.builder("a:1").requestTimeout(Duration.ofSeconds(10)).build();
    long began = script.nowMillis();
    CompletableFuture<Lease> acquiring = patient.lock("x").acquireAsync();
    while (!acquiring.isDone() && script.nowMillis() - began < 100_000) {
      List.copyOf(script.lines).stream()
          .filter(it -> script.nowMillis() - it.openedMillis >= closesAfterMillis)
          .forEach(Script.Line::breakOff);
      script.advanceMillis(100);
    }

    assertThat((script.nowMillis() - began) / 10_000).isEqualTo(timeouts);
    assertThatThrownBy(acquiring::join).hasCauseInstanceOf(UnavailableException.class);
  }

  @ParameterizedTest
  @CsvSource({"100, false", "1500, true"})
  void aLateWelcomeGivesTheSessionAnotherTimeout(long welcomeMillis, boolean goesOn) {
    script.answersGreetings = false;
    script.answersSessions = false;
    CompletableFuture<Lease> acquiring = acquire();
    script.advanceMillis(welcomeMillis);
    script.answersGreetings = true;
    ServerLimits limits = new ServerLimits(1, Limits.TTL_MILLIS_MAX, 9, Limits.FRAME_BYTES_MAX);
    Reply welcome = new Reply.Welcome("p", null, limits, script.level, script.cluster, 0);
    script.lines.get(0).answer(Request.Hello.class, welcome);

    script.advanceMillis(9_000);
    assertThat(acquiring.isDone()).isEqualTo(!goesOn);
    script.advanceMillis(9_000);
    assertThat(acquiring).isCompletedExceptionally();
  }

  @ParameterizedTest
  @ValueSource(classes = {Request.Hello.class, Request.OpenSession.class})
  void aWaitLastsAsLongAsAPeerAnswersOverloaded(Class<? extends Request> refused) {
    script.answersGreetings = refused != Request.Hello.class;
    script.answersSessions = false;
    CompletableFuture<Lease> acquiring = acquire();
    for (int second = 0; second < 100; second++) {
      script.line().answer(refused, Reply.Failed.of(ErrorCode.OVERLOADED, "it is full"));
      script.advanceMillis(1_000);
    }
    assertThat(acquiring).isNotDone();

    script.advanceMillis(25_000);

    assertThat(acquiring).isCompletedExceptionally();
  }

  @Test
  void aWaitThatBeginsAfterTheRefusalForOverloadGoesOnToo() {
    script.answersGreetings = false;
    CompletableFuture<Lease> unused = acquire();
    script.advanceMillis(100);
    script.runtime.execute(script.line().listener::notAdmitted);
    script.line().breakOff();
    script.advanceMillis(7_000);

    CompletableFuture<Lease> later = client.lock("y").acquireAsync();
    script.advanceMillis(3_000);

    assertThat(later).isNotDone();
  }

  @Test
  void onlyTheFirstUnknownOutcomeIsRetriedAtOnce() {
    CompletableFuture<Lease> unused = acquire();

    refuse(ErrorCode.OUTCOME_UNKNOWN);
    assertThat(script.line().all(Request.Acquire.class)).hasSize(2);
    refuse(ErrorCode.OUTCOME_UNKNOWN);
    assertThat(script.line().all(Request.Acquire.class)).hasSize(2);
  }
}
