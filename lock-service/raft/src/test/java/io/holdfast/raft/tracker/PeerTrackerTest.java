package io.holdfast.raft.tracker;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.PeerId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeerTrackerTest {
  private static final long TICKET = 7;

  private final PeerTracker tracker =
      new PeerTracker(new PeerId(2), 0, 61, 0, new PeerTracker.Limits(4, 1_000, 300_000_000));
  private final PeerTracker distant =
      new PeerTracker(new PeerId(2), 0, 61, 0, new PeerTracker.Limits(4, 1_000, 1_200_000_000));

  @BeforeEach
  void entriesAreReadForThePlaceAfterTheMatch() {
    tracker.matched(tracker.nextIndex() - 1, 60, 60);
    tracker.fetching(TICKET);
    assertThat(tracker.maySendEntries()).isFalse();
  }

  @Test
  void anInstalledSnapshotMakesEntriesThatAreBeingReadOfNoUse() {
    tracker.snapshotInstalled(100);
    assertThat(tracker.nextIndex()).isEqualTo(101);
    assertThat(tracker.fetchTicket()).isZero();
    assertThat(tracker.maySendEntries()).isTrue();
  }

  @Test
  void aMatchFurtherOnMakesEntriesThatAreBeingReadOfNoUse() {
    tracker.matched(tracker.nextIndex() - 1, 100, 60);
    assertThat(tracker.nextIndex()).isEqualTo(101);
    assertThat(tracker.fetchTicket()).isZero();
  }

  @Test
  void anAnswerThatTellsNothingNewLeavesTheReadingAlone() {
    tracker.matched(tracker.nextIndex() - 1, 60, 60);
    tracker.snapshotInstalled(50);
    assertThat(tracker.nextIndex()).isEqualTo(61);
    assertThat(tracker.fetchTicket()).isEqualTo(TICKET);
  }

  @Test
  void aLostWindowIsNoticedSoonAlthoughTheLastOneTookMinutes() {
    long stallNanos = 300_000_000_000L;
    tracker.sentEntries(61, 10, 0);
    tracker.heard(stallNanos);
    tracker.matched(tracker.nextIndex() - 1, 61, 60);
    tracker.sentEntries(62, 10, stallNanos);
    tracker.heartbeatAnswered(true);

    tracker.heard(stallNanos + 1_200_000_000);
    tracker.heartbeatAnswered(true);
    assertThat(tracker.isEmptyAppendDue()).as("it may be queued").isFalse();
    tracker.heard(stallNanos + 1_300_000_000);
    tracker.heartbeatAnswered(true);
    assertThat(tracker.isEmptyAppendDue()).isTrue();
  }

  @Test
  void aBurstOfHeartbeatAnswersRepeatsAProbeOnce() {
    distant.becomeProbe(61);
    distant.sentEntries(61, 10, 0);

    assertThat(emptyAppendsAfterBurst(150_000_000)).isOne();
    assertThat(emptyAppendsAfterBurst(350_000_000)).as("after a pause").isOne();
  }

  @Test
  void aBurstOfHeartbeatAnswersAsksOnceForALostWindow() {
    distant.matched(distant.nextIndex() - 1, 60, 60);
    for (int index = 61; index <= 64; index++) {
      distant.sentEntries(index, 10, 0);
    }

    assertThat(emptyAppendsAfterBurst(1_000_000_000)).isOne();
    assertThat(emptyAppendsAfterBurst(1_200_000_000)).as("after a pause").isOne();
  }

  @Test
  void aLostProbeIsRepeatedSoonHoweverLongTheElectionTimeout() {
    PeerTracker patient =
        new PeerTracker(new PeerId(2), 0, 61, 0, new PeerTracker.Limits(4, 1_000, 60_000_000_000L));
    patient.becomeProbe(61);
    patient.sentEntries(61, 10, 0);

    patient.heard(200_000_000);
    patient.heartbeatAnswered(true);

    assertThat(patient.maySendEntries() || patient.isEmptyAppendDue()).isTrue();
  }

  private int emptyAppendsAfterBurst(long nowNanos) {
    int sent = 0;
    for (int answer = 0; answer < 10; answer++) {
      distant.heard(nowNanos + answer);
      distant.heartbeatAnswered(true);
      if (distant.maySendEntries() || distant.isEmptyAppendDue()) {
        distant.sentEntries(distant.nextIndex() - 1, 0, nowNanos + answer);
        sent++;
      }
    }
    return sent;
  }

  @Test
  void whatAnInstalledSnapshotCoversIsNotUnderWayAnyMore() {
    tracker.fetchEnded();
    for (int index = 61; index <= 64; index++) {
      tracker.sentEntries(index, 10, tracker.lastHeardNanos());
    }
    assertThat(tracker.maySendEntries()).as("the window is full").isFalse();
    tracker.snapshotInstalled(64);
    tracker.matched(tracker.nextIndex() - 1, 64, 60);
    assertThat(tracker.inflightMessages()).isZero();
    assertThat(tracker.inflightBytes()).isZero();
    assertThat(tracker.maySendEntries()).isTrue();
  }

  /** Heartbeats share the link, so its queue must get short. */
  @Test
  void theWindowOfABacklogShrinksWithEachLateAnswer() {
    tracker.fetchEnded();
    for (int index = 61; index <= 63; index++) {
      tracker.sentEntries(index, 300, 0);
    }
    tracker.heard(10_000_000_000L);
    tracker.matched(60, 61, 60);
    assertThat(tracker.maySendEntries()).as("600 bytes in a window of 700").isTrue();
    tracker.matched(61, 62, 60);
    tracker.sentEntries(64, 200, tracker.lastHeardNanos());
    assertThat(tracker.maySendEntries()).as("500 bytes in a window of 400").isFalse();
  }
}
