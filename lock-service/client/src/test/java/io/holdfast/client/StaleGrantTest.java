package io.holdfast.client;

import static io.holdfast.client.Script.SESSION;
import static io.holdfast.client.Script.granted;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Grant;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestMessage;
import io.holdfast.api.WaitEnd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** No lease is made of a grant whose hold has ended, and none outlives its hold unnoticed. */
class StaleGrantTest {
  private final Script script = new Script();
  private final HoldfastClient client = script.client("a:1");

  private CompletableFuture<Lease> waiting(DistributedLock lock) {
    CompletableFuture<Lease> acquiring = lock.acquireAsync();
    script.line().answer(Request.Acquire.class, new Reply.Queued("x", 1, SESSION));
    return acquiring;
  }

  private CompletableFuture<Lease> waitingWithHoldOf(int seconds) {
    return waiting(client.lock("x").maxHold(Duration.ofSeconds(seconds)));
  }

  private void grantByEvent(boolean ended) {
    RequestMessage asked = script.line().last(Request.Acquire.class);
    script
        .line()
        .tell(new Event.Granted(SESSION, Script.idOf(asked), "x", 4, 100, ended, false, null));
  }

  /** Token 4 is given back, and the caller gets the next grant. */
  private void assertAsksAgain(CompletableFuture<Lease> acquiring) {
    assertThat(acquiring).isNotDone();
    assertThat(((Request.Release) script.line().last(Request.Release.class).request()).token())
        .isEqualTo(4);
    assertThat(Script.idOf(script.line().last(Request.Acquire.class)).number()).isGreaterThan(1);
    script.line().answer(Request.Acquire.class, new Reply.Granted("x", 6, SESSION, 300));
    assertThat(acquiring).isCompletedWithValueMatching(it -> it.token() == 6 && it.isValid());
  }

  @Test
  void repeatedGrantThatHasEndedIsNoLease() {
    CompletableFuture<Lease> acquiring = waiting(client.lock("x"));
    script.reconnect();
    script
        .line()
        .answer(Request.Acquire.class, new Reply.Granted("x", 4, SESSION, 100, true, false));
    assertAsksAgain(acquiring);
  }

  @Test
  void eventOfAGrantThatHasEndedIsNoLease() {
    CompletableFuture<Lease> acquiring = waiting(client.lock("x"));
    grantByEvent(true);
    assertAsksAgain(acquiring);
  }

  @Test
  void repeatedGrantOfUnknownStandingIsChecked() {
    script.checkAnswer = new Reply.Checked(false, 5, List.of());
    CompletableFuture<Lease> acquiring = waiting(client.lock("x"));
    script.reconnect();
    script
        .line()
        .answer(Request.Acquire.class, new Reply.Granted("x", 4, SESSION, 100, true, null));
    assertAsksAgain(acquiring);
  }

  @Test
  void repeatedGrantOfUnknownStandingIsALeaseIfItStands() {
    script.holds = List.of(new Grant("x", 4));
    CompletableFuture<Lease> acquiring = waiting(client.lock("x"));
    script.reconnect();
    script
        .line()
        .answer(Request.Acquire.class, new Reply.Granted("x", 4, SESSION, 100, true, null));
    assertThat(script.line().all(Request.Check.class)).hasSize(1);
    assertThat(acquiring).isCompletedWithValueMatching(Lease::isValid);
  }

  @Test
  void repeatedGrantThatMayNotBeCheckedIsGivenBack() {
    script.checkAnswer = Reply.Failed.of(ErrorCode.FORBIDDEN, "may not read");
    CompletableFuture<Lease> acquiring = waiting(client.lock("x"));
    script.reconnect();
    script
        .line()
        .answer(Request.Acquire.class, new Reply.Granted("x", 4, SESSION, 100, true, null));
    script.advanceMillis(1);
    assertAsksAgain(acquiring);
  }

  @Test
  void endOfTheSessionThatOvertakesTheCheckOfAGrantCounts() {
    script.holds = List.of(new Grant("x", 4), new Grant("y", 4));
    script.checkAnswer = null;
    Lease other = script.held(client.lock("y"));
    CompletableFuture<Lease> acquiring = waiting(client.lock("x"));
    script.reconnect();
    RequestMessage asked = script.line().last(Request.Acquire.class);
    script.line().answer(asked, new Reply.Granted("x", 4, SESSION, 100, true, null));
    RequestMessage check = script.line().last(Request.Check.class);
    assertThat(check.request()).isEqualTo(new Request.Check("x", 4, false));
    assertThat(other.isValid()).isTrue();

    script
        .line()
        .tell(
            new Event.WaitEnded(
                SESSION, Script.idOf(asked), "x", WaitEnd.SESSION_ENDED, List.of()));
    script.line().answer(check, new Reply.Checked(true, 4, List.of()));

    assertThat(other.isValid()).isFalse();
    assertThat(acquiring).isNotCompleted();
  }

  @Test
  void grantFromAPeerBehindTheLeaderIsChecked() {
    CompletableFuture<Lease> acquiring = waiting(client.lock("x"));
    script.logIndex = 101;
    script.checkAnswer = new Reply.Checked(false, 5, List.of());
    script.advanceMillis(4_000);
    grantByEvent(false);
    assertAsksAgain(acquiring);
  }

  @Test
  void grantThatIsOvertakenByAListWithoutItIsLost() {
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    script.holds = List.of();
    script.reconnect();
    script
        .line()
        .answer(Request.Acquire.class, new Reply.Granted("x", 4, SESSION, 100, true, true));
    assertThat(acquiring).isCompletedWithValueMatching(it -> !it.isValid());
  }

  @Test
  void revocationThatOvertakesItsGrantCounts() {
    CompletableFuture<Lease> acquiring = client.lock("x").acquireAsync();
    script.line().tell(new Event.Revoked(SESSION, "x", "h-1", 4, 101, Event.Revocation.FORCED));
    script.line().answer(Request.Acquire.class, granted("x", 4));
    assertAsksAgain(acquiring);
  }

  @Test
  void setWithOneEndedHoldIsGivenBackWhole() {
    CompletableFuture<LeaseGroup> acquiring = client.locks("a", "b").acquireAsync();
    List<Grant> grants = List.of(new Grant("a", 1), new Grant("b", 1));
    script
        .line()
        .answer(Request.AcquireAll.class, new Reply.GrantedAll(grants, SESSION, 100, true, false));
    assertThat(acquiring).isNotDone();
    assertThat(script.line().all(Request.Release.class)).hasSize(2);
    assertThat(script.line().all(Request.AcquireAll.class)).hasSize(2);
  }

  @Test
  void candidateIsNotElectedByAGrantThatHasEnded() {
    List<Leadership> terms = new ArrayList<>();
    Candidate candidate = client.election("x").stand(terms::add);
    grantByEvent(true);
    assertThat(terms).isEmpty();
    assertThat(candidate.isLeader()).isFalse();
    assertThat(script.line().all(Request.Acquire.class)).hasSize(2);
  }

  @Test
  void longestHoldCountsFromTheLastKeepAliveBeforeTheGrant() {
    CompletableFuture<Lease> acquiring = waitingWithHoldOf(8);
    script.advanceMillis(61_000);
    List<Long> keepAlives = script.line().timesOf(Request.KeepAlive.class);
    long lastBefore = keepAlives.get(keepAlives.size() - 1);
    script.logIndex = 100;
    script.advanceMillis(9_000);
    grantByEvent(false);

    long endsAt = script.nowMillis() + acquiring.getNow(null).remaining().toMillis();
    assertThat(endsAt - lastBefore - Script.TTL_MILLIS / 2).isBetween(7_999L, 8_001L);
  }

  @Test
  void grantWhoseLongestHoldIsOverIsNoLease() {
    CompletableFuture<Lease> acquiring = waitingWithHoldOf(4);
    script.logIndex = 100;
    script.advanceMillis(20_000);
    grantByEvent(false);
    assertAsksAgain(acquiring);
  }

  @Test
  void holdsAreComparedWhenThePeerHasSkippedEntries() {
    Lease lease = script.held(client.lock("x"));
    script.holds = List.of();
    script.line().tell(new Event.HoldsReset(SESSION));
    assertThat(lease.isValid()).isFalse();
  }

  @Test
  void holdsThatAreTooManyForAListAreCheckedOneByOne() {
    Lease lease = script.held(client.lock("x"));
    script.checkAnswer = new Reply.Checked(false, 5, List.of());
    script.reconnect();
    assertThat(lease.isValid()).isFalse();
  }
}
