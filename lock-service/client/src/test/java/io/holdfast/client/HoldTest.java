package io.holdfast.client;

import static io.holdfast.client.Script.granted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Holds with an end, kept ones, shared ones, and sessions that differ. */
class HoldTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final Script script = new Script();
  private final HoldfastClient client = script.client("a:1");

  private <T extends Request> T last(Class<T> kind) {
    return kind.cast(script.line().last(kind).request());
  }

  @Test
  void campaignsAreMarkedInTheirWaiter() {
    client.election("a").stand(me -> {});
    String first = last(Request.Acquire.class).waiter();
    assertThat(first).startsWith("holdfast-election:");
    assertThat(client.election("b").campaignAsync()).isNotDone();
    assertThat(last(Request.Acquire.class).waiter())
        .startsWith("holdfast-election:")
        .isNotEqualTo(first);
  }

  @Test
  void longestHoldIsEndedByTheClientsOwnClock() {
    Lease lease = script.held(client.lock("x").maxHold(Duration.ofSeconds(30)), 4);
    List<String> told = new ArrayList<>();
    lease.onLost(why -> told.add(why + " at " + script.nowMillis()));
    assertThat(last(Request.Acquire.class).holdMillis()).isEqualTo(30_000);

    script.advanceMillis(25_000);
    assertThat(lease.remaining()).isEqualTo(Duration.ofSeconds(5));
    script.advanceMillis(5_000);
    assertThat(lease.isValid()).isFalse();
    assertThat(told).containsExactly("HOLD_EXPIRED at 30000");
    assertThat(last(Request.Release.class).token()).as("it is given back").isEqualTo(4);
    assertThat(last(Request.Release.class).maxHold()).isTrue();
    assertThatThrownBy(lease::release).hasMessageContaining("maximum hold time");
  }

  @Test
  void aReleaseSaysThatTheHoldIsOverAlsoBeforeTheTimerHasRun() {
    Lease early = script.held(client.lock("x").maxHold(Duration.ofSeconds(2)), 4);
    Lease late = script.held(client.lock("y").maxHold(Duration.ofSeconds(2)), 5);
    CompletableFuture<Void> unused = early.releaseAsync();
    assertThat(last(Request.Release.class).maxHold()).isFalse();

    script.runtime.sleep(Duration.ofSeconds(3));
    unused = late.releaseAsync();
    assertThat(last(Request.Release.class))
        .returns(5L, Request.Release::token)
        .returns(true, Request.Release::maxHold);
  }

  @Test
  void longestHoldCountsFromTheGrantWhereThatIsToldAsItHappens() {
    CompletableFuture<Lease> acquiring =
        client.lock("x").maxHold(Duration.ofSeconds(3)).acquireAsync();
    RequestMessage sent = script.line().last(Request.Acquire.class);
    script.line().answer(sent, new Reply.Queued("x", 0, Script.SESSION));
    script.advanceMillis(60_000);
    script
        .line()
        .tell(
            new Event.Granted(Script.SESSION, Script.idOf(sent), "x", 4, 200, false, false, null));
    assertThat(acquiring.join().remaining()).isEqualTo(Duration.ofSeconds(3));
  }

  @Test
  void holdThatTheServiceEndsIsLost() {
    Lease lease = script.held(client.lock("x").maxHold(HOUR), 4);
    List<LossReason> told = new ArrayList<>();
    lease.onLost(told::add);
    script
        .line()
        .tell(
            new Event.Revoked(
                Script.SESSION, "x", lease.owner(), 4, 9, Event.Revocation.HOLD_EXPIRED));
    assertThat(told).containsExactly(LossReason.HOLD_EXPIRED);
  }

  @Test
  void holdCountsOnWhileTheMachineSleeps() {
    Lease lease = script.held(client.lock("x").maxHold(HOUR), 4);
    script.runtime.sleep(HOUR);
    script.advanceMillis(4_000);
    assertThat(lease.session()).isEqualTo(Script.SESSION);
    assertThat(lease.isValid()).as("the session lives, the hold is over").isFalse();
  }

  @Test
  void lockIsKeptBehindItsHolder() {
    Lease lease = script.held(client.lock("x"), 4);
    CompletableFuture<Void> releasing = lease.releaseAsync(Duration.ofMinutes(5));
    assertThat(last(Request.Release.class).keepMillis()).isEqualTo(300_000);
    script.line().answer(Request.Release.class, new Reply.Released("x"));
    assertThat(releasing).isCompleted();
  }

  @Test
  void leaseIsStillHeldWhenAnOlderPeerCannotKeepTheLock() {
    Lease lease = script.held(client.lock("x"), 4);
    CompletableFuture<Void> releasing = lease.releaseAsync(Duration.ofMinutes(5));
    script
        .line()
        .answer(
            Request.Release.class,
            Reply.Failed.of(ErrorCode.UNKNOWN_FIELD, "keepMillis", null, "remove it"));
    assertThat(releasing)
        .failsWithin(Duration.ZERO)
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(InvalidRequestException.class)
        .withMessageContaining("keepMillis")
        .withMessageContaining("upgrade all peers first");
    assertThat(lease.isValid()).isTrue();
    CompletableFuture<Void> unused = lease.releaseAsync();
    assertThat(last(Request.Release.class).keepMillis()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"10, false", "11, true"})
  void onlyAPeerThatKnowsTheDelayGetsItsFields(int level, boolean isSent) {
    script.level = level;
    Lease lease = script.held(client.lock("x"), 4);

    CompletableFuture<Void> unused = lease.reportMaxHold().finishAsync(Duration.ZERO);
    assertThat(last(Request.Release.class).workEnded()).isEqualTo(isSent);
    assertThat(last(Request.Release.class).maxHold()).isEqualTo(isSent);
  }

  @Test
  void secondAcquireOfAnOwnerHasTheSameOwner() {
    Lease unused = script.held(client.lock("x").owner("import"), 4);
    assertThat(client.lock("x").owner("import").acquireAsync()).isNotDone();
    assertThat(script.line().all(Request.Acquire.class)).hasSize(2);
    assertThat(last(Request.Acquire.class).owner()).isEqualTo("import");
  }

  @Test
  void refusedReleaseOfALockThatAnotherHoldsIsReported() {
    Lease lease = script.held(client.lock("x").owner("import"), 4);
    CompletableFuture<Void> releasing = lease.releaseAsync();
    refuseRelease();
    assertThat(script.line().all(Request.Release.class)).hasSize(1);
    assertThat(releasing)
        .failsWithin(Duration.ZERO)
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(LeaseLostException.class);
  }

  private void refuseRelease() {
    script
        .line()
        .answer(Request.Release.class, Reply.Failed.of(ErrorCode.NOT_HOLDER, "it does not hold x"));
  }

  @Test
  void sharedHoldIsFreeWhenItsLastUserHasGone() {
    Lease first = script.held(client.lock("x"), 4);
    Lease second = first.share();
    assertThat(second.token()).isEqualTo(4);
    first.release();
    first.release();
    assertThat(first.isValid()).isFalse();
    assertThat(second.isValid()).isTrue();
    assertThat(script.line().all(Request.Release.class)).isEmpty();
    assertThatThrownBy(first::share).isInstanceOf(LeaseLostException.class);

    CompletableFuture<Void> unused = second.releaseAsync();
    assertThat(script.line().all(Request.Release.class)).hasSize(1);
  }

  @Test
  void locksOfOneTtlShareASessionThatEndsWhenItIsIdle() {
    Lease usual = script.held(client.lock("x"), 1);
    Lease quick = script.held(client.lock("y").sessionTtl(Duration.ofSeconds(2)), 2);
    assertThat(last(Request.OpenSession.class).ttlMillis()).isEqualTo(2_000);
    Lease quickToo = script.held(client.lock("z").sessionTtl(Duration.ofSeconds(2)), 3);
    assertThat(quick.session()).isNotEqualTo(usual.session()).isEqualTo(quickToo.session());

    for (Lease lease : List.of(quick, quickToo)) {
      CompletableFuture<Void> releasing = lease.releaseAsync();
      script.line().answer(Request.Release.class, new Reply.Released(lease.lock()));
      assertThat(releasing).isCompleted();
    }
    script.holds = List.of();
    script.advanceMillis(1_000);
    assertThat(last(Request.CloseSession.class).session()).isEqualTo(quick.session());
    script
        .line()
        .answer(Request.CloseSession.class, new Reply.SessionClosed(quick.session(), null));
    script.advanceMillis(Script.TTL_MILLIS);
    assertThat(usual.isValid()).isTrue();
  }

  @Test
  void ttlIsKeptWithinTheBoundsOfTheService() {
    CompletableFuture<Lease> unused =
        client.lock("x").sessionTtl(Duration.ofMillis(200)).acquireAsync();
    assertThat(last(Request.OpenSession.class).ttlMillis()).isEqualTo(Script.TTL_MILLIS_MIN);
  }

  @Test
  void candidateCampaignsAgainAfterALossAndAResignation() {
    List<Leadership> terms = new ArrayList<>();
    Candidate candidate = client.election("leader").stand(terms::add);
    script.line().answer(Request.Acquire.class, granted("leader", 1));
    assertThat(terms).hasSize(1);
    assertThat(candidate.isLeader()).isTrue();

    script
        .line()
        .tell(new Event.Revoked(Script.SESSION, "leader", "h-1", 1, 9, Event.Revocation.FORCED));
    assertThat(candidate.isLeader()).isFalse();
    assertThat(script.line().all(Request.Acquire.class)).hasSize(2);
    script.line().answer(Request.Acquire.class, granted("leader", 2));
    assertThat(terms).extracting(Leadership::token).containsExactly(1L, 2L);

    CompletableFuture<Void> unused = terms.get(1).lease().releaseAsync();
    assertThat(script.line().all(Request.Acquire.class)).hasSize(3);
    script.line().answer(Request.Acquire.class, granted("leader", 3));
    candidate.close();
    assertThat(last(Request.Release.class).token()).isEqualTo(3);
    assertThat(script.line().all(Request.Acquire.class)).as("stands no more").hasSize(3);
  }

  @Test
  void renewedCredentialsAreShownOnANewConnectionThatTakesOver() {
    Lease lease = script.held(client.lock("x"), 4);
    Script.Line old = script.line();
    client.renewBearerToken("fresh");
    assertThat(last(Request.Hello.class).token()).isEqualTo("fresh");
    assertThat(script.line()).isNotSameAs(old);
    assertThat(old.open).isFalse();
    assertThat(lease.isValid()).isTrue();
  }

  @Test
  void onlyALeaseThatIsCollectedWithoutAReleaseIsReportedAsDropped() {
    List<String> dropped = new ArrayList<>();
    ClientListener listener =
        new ClientListener() {
          @Override
          public void leaseDropped(String lock, long token) {
            dropped.add(lock + " " + token);
          }
        };
    Script own = new Script();
    HoldfastClient careless = own.builder("a:1").listener(listener).build();
    Lease kept = own.held(careless.lock("kept"), 4);
    own.held(careless.lock("dropped"), 5);

    for (int look = 0; look < 20 && dropped.isEmpty(); look++) {
      System.gc();
      own.advanceMillis(15_000);
    }
    own.advanceMillis(30_000);

    assertThat(dropped).containsExactly("dropped 5");
    assertThat(kept.isValid()).isTrue();
  }

  @Test
  void waiterAndTraceAreNamed() {
    Request.Acquire asked = acquireTraced(new Script());
    assertThat(asked.waiter()).isEqualTo("import");
    assertThat(asked.traceparent()).isEqualTo("00-1");
  }

  private static Request.Acquire acquireTraced(Script peer) {
    LockObserver.Acquire traced =
        new LockObserver.Acquire() {
          @Override
          public String traceparent() {
            return "00-1";
          }

          @Override
          public void ended(LockObserver.Outcome outcome) {}

          @Override
          public LockObserver.Hold held(String lock, long token) {
            throw new IllegalStateException("it is never granted");
          }
        };
    HoldfastClient asking = peer.builder("a:1").observer((locks, mode) -> traced).build();
    CompletableFuture<Lease> unused = asking.lock("x").waiter("import").acquireAsync();
    return (Request.Acquire) peer.line().last(Request.Acquire.class).request();
  }
}
