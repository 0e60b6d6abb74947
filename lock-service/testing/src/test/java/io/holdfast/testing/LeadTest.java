package io.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Candidate;
import io.holdfast.client.CurrentLease;
import io.holdfast.client.Election;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Leader;
import io.holdfast.client.LeaderWork;
import io.holdfast.client.Leadership;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.Session;
import io.holdfast.testing.ClientPromisesTest.Promise;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A term and its work end together. */
@Timeout(60)
class LeadTest {
  private final InMemoryHoldfast holdfast = new InMemoryHoldfast();
  private final HoldfastClient client =
      holdfast.newClient(it -> it.requestTimeout(Duration.ofMillis(100)));
  private final HoldfastClient rival = holdfast.newClient();
  private final Election election = client.election("e");
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private final BlockingQueue<Leadership> terms = new LinkedBlockingQueue<>();
  private final CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
  private final Logger logger = Logger.getLogger("io.holdfast.client");
  private final List<String> log = new CopyOnWriteArrayList<>();

  enum Voluntary {
    RESIGN,
    CLOSE_LEADERSHIP,
    RELEASE_LEASE,
    CLOSE_CANDIDATE,
    CLOSE_SESSION,
    CLOSE_CLIENT,
    CLOSE_CLIENT_ASYNC
  }

  @BeforeEach
  void captureLog() {
    logger.setFilter(line -> !log.add(line.getLevel() + " " + line.getMessage()));
  }

  @AfterEach
  void close() {
    mayEnd.complete(true);
    client.close();
    logger.setFilter(null);
  }

  private Candidate standby() {
    return rival.election("e").lead(me -> events.add("standby starts"), me -> {});
  }

  private void stopsSlowly(Leadership me) throws InterruptedException {
    terms.add(me);
    try {
      new CountDownLatch(1).await();
    } finally {
      events.add("interrupted");
      mayEnd.join();
      events.add("stopped");
    }
  }

  private void end(Voluntary how, Session session, Candidate candidate) throws Exception {
    Leadership me = terms.take();
    Runnable end =
        switch (how) {
          case RESIGN -> me::resign;
          case CLOSE_LEADERSHIP -> me::close;
          case RELEASE_LEASE -> me.lease()::release;
          case CLOSE_CANDIDATE -> candidate::close;
          case CLOSE_SESSION -> session::close;
          case CLOSE_CLIENT -> client::close;
          case CLOSE_CLIENT_ASYNC ->
              () -> assertThat(client.closeAsync()).isNotCompletedExceptionally();
        };
    end.run();
    end.run();
    assertThat(me.isLeader()).isFalse();
  }

  @ParameterizedTest
  @EnumSource
  @Promise("Slower work **keeps the lock**")
  void aVoluntaryEndReleasesOnlyAfterTheWorkHasEnded(Voluntary how) throws Exception {
    Session session = client.newSession();
    Candidate candidate = session.election("e").lead(this::stopsSlowly);
    standby();
    end(how, session, candidate);
    assertThat(events.take()).isEqualTo("interrupted");
    holdfast.advance(Duration.ofSeconds(30));
    assertThat(events).isEmpty();
    assertThat(log).anyMatch(it -> it.matches("SEVERE .*no other instance can lead.*"));
    mayEnd.complete(true);
    assertThat(List.of(events.take(), events.take())).containsExactly("stopped", "standby starts");
    if (how.compareTo(Voluntary.CLOSE_CANDIDATE) >= 0) {
      candidate.awaitClosed();
    }
    holdfast.advance(Duration.ofSeconds(1));
    assertThat(session.isValid()).isEqualTo(how.compareTo(Voluntary.CLOSE_SESSION) < 0);
  }

  @ParameterizedTest
  @EnumSource
  void theStopRunsOnceAndUnderTheLock(Voluntary how) throws Exception {
    Session session = client.newSession();
    Candidate candidate =
        session
            .election("e")
            .lead(terms::add, me -> events.add("held: " + rival.check("e", me.token())));
    standby();
    end(how, session, candidate);
    assertThat(events).containsExactly("held: true", "standby starts");
  }

  @Test
  void workThatThrowsHandsOver() throws Exception {
    election.lead(
        me -> {
          throw new AssertionError("an error, not only an exception");
        });
    standby();
    assertThat(events.take()).isEqualTo("standby starts");
    assertThat(log).anyMatch(it -> it.startsWith("SEVERE the work of election 'e' has failed"));
  }

  @Test
  void workThatReturnsLeavesTheElection() throws Exception {
    election.lead(me -> events.add("token " + CurrentLease.get().token())).awaitClosed();
    holdfast.advance(Duration.ofMinutes(1));
    assertThat(events).containsExactly("token 1");
    assertThat(election.leader()).isEmpty();
  }

  @Test
  void workThatResignsAndReturnsRunsAgain() throws Exception {
    election.lead(
        me -> {
          terms.add(me);
          me.resign();
        });
    assertThat(List.of(terms.take().token(), terms.take().token())).containsExactly(1L, 2L);
  }

  @Test
  @Promise("that instance does not campaign until the work ends")
  void deposedWorkMustEndBeforeTheNextCampaign() throws Exception {
    election.lead(this::stopsSlowly);
    Leadership deposed = terms.take();
    rival.forceRelease("e");
    assertThat(events.take()).isEqualTo("interrupted");
    holdfast.advance(Duration.ofSeconds(30));
    assertThat(election.leader()).isEmpty();
    assertThatThrownBy(deposed::resign).isInstanceOf(LeaseLostException.class);
    mayEnd.complete(true);
    assertThat(terms.take().token()).isEqualTo(2);
  }

  private List<Long> secondsOfStarts(LeaderWork start, Duration time) {
    List<Long> seconds = new ArrayList<>();
    election.lead(
        me -> {
          seconds.add(holdfast.now().toSeconds());
          start.run(me);
        },
        terms::add);
    holdfast.advance(time);
    assertThat(terms).as("the stops").hasSameSizeAs(seconds);
    return seconds;
  }

  @Test
  void workThatKeepsFailingBacksOff() {
    assertThat(
            secondsOfStarts(
                me -> {
                  throw new IOException();
                },
                Duration.ofSeconds(100)))
        .containsExactly(0L, 1L, 3L, 7L, 15L, 31L, 61L, 91L);
  }

  @Test
  void workThatKeepsResigningCampaignsOnceASecond() {
    assertThat(secondsOfStarts(Leadership::resign, Duration.ofMillis(3500)))
        .containsExactly(0L, 0L, 1L, 2L, 3L);
    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void workThatClosesTheClientKeepsItsLockAndDoesNotWaitForItself() {
    election.lead(
        me -> {
          standby();
          client.close();
          events.add("closed");
        },
        me -> {});
    assertThat(events).containsExactly("closed", "standby starts");
  }

  @Test
  @Promise("A stop that throws counts as finished")
  void aStopThatThrowsIsLoggedAndHandsOver() {
    Candidate candidate =
        election.lead(
            me -> {},
            me -> {
              throw new IOException();
            });
    standby();
    candidate.close();
    assertThat(events).containsExactly("standby starts");
    assertThat(log).singleElement().asString().contains("SEVERE", "failed to stop");
  }

  @Test
  void aCandidateOfAClosedClientIsClosed() throws Exception {
    client.close();
    election.lead(terms::add).awaitClosed();
    assertThat(terms).isEmpty();
  }

  @Test
  void closesThatRaceWithGrantsLeaveNoWorkRunningAndNoLockHeld() throws Exception {
    try (InMemoryHoldfast real = InMemoryHoldfast.inRealTime();
        HoldfastClient own = real.newClient()) {
      for (int round = 0; round < 300; round++) {
        Candidate candidate =
            own.election("e")
                .lead(
                    me -> {
                      events.add("start");
                      terms.add(me);
                    },
                    me -> events.add("stop"));
        if (round % 2 == 0) {
          terms.take().resign();
        }
        candidate.close();
        candidate.awaitClosed();
        terms.clear();
      }
      assertThat(String.join("", events).replace("startstop", "")).isEmpty();
      own.lock("e").acquire().release();
    }
  }

  @Test
  @Promise("`me.publish(address)` sets the value that observers read")
  void observersSeeNoMarkOfACandidate() throws Exception {
    election.lead(terms::add, me -> {});
    Leader leader = election.leader().orElseThrow();
    assertThat(leader.owner()).isEqualTo("h-1");
    assertThat(leader.value()).isEmpty();
    terms.take().publish("host-1");
    assertThat(election.leader().flatMap(Leader::value)).contains("host-1");
  }

  @Test
  void theStopHasAValidLeaseWhileTheClientCloses() {
    election.lead(me -> {}, me -> events.add("valid: " + me.lease().isValid()));
    client.close();
    assertThat(events).containsExactly("valid: true");
  }

  @Test
  void aScopedShareOfATermIsToldToStopAndKeepsTheLock() throws Exception {
    election.lead(terms::add, me -> {});
    Lease share = terms.take().lease().share().scoped(Thread.currentThread());
    standby();
    client.close();
    assertThat(share.isValid()).isFalse();
    assertThat(events).isEmpty();
    share.release();
    assertThat(events).containsExactly("standby starts");
  }

  @Test
  void aCallbackOfStandThatThrowsHandsOver() {
    Candidate candidate =
        election.stand(
            me -> {
              throw new IllegalStateException();
            });
    standby();
    assertThat(candidate.isLeader()).isFalse();
    assertThat(events).containsExactly("standby starts");
  }

  @Test
  void standReleasesOnlyAfterItsCallbackHasReturned() {
    election.stand(
        me -> {
          if (me.token() == 1) {
            standby();
            me.resign();
            events.add("returns");
          }
        });
    assertThat(events).containsExactly("returns", "standby starts");
  }

  @Test
  void standReportsTheCloseOfItsClientAsALoss() {
    election.stand(me -> me.onLost(why -> events.add(why.name())));
    client.close();
    assertThat(events).containsExactly("CLOSED");
  }
}
