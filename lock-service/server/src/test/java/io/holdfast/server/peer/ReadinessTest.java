package io.holdfast.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.server.log.LoggedLines;
import io.holdfast.service.admission.PeerState;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReadinessTest {
  private static final PeerState FOLLOWS = new PeerState(true, true, "follows peer-1");
  private static final PeerState ALONE = new PeerState(true, false, "has no leader");

  private long asked;
  private long applied;
  private long nowNanos = TimeUnit.DAYS.toNanos(-1);
  private final Readiness readiness =
      new Readiness(
          (client, question) -> {
            asked = question.id();
            return true;
          },
          () -> applied,
          5_000_000_000L);

  private PeerState after(long millis, PeerState known) {
    nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
    readiness.turn(nowNanos, known);
    return readiness.of(nowNanos, known);
  }

  private List<String> loggedWhileAlone(long... millis) {
    return LoggedLines.during(
        "io.holdfast.server", () -> LongStream.of(millis).forEach(each -> after(each, ALONE)));
  }

  private void answer(long index) {
    readiness.reply(asked, new Reply.SessionPage(List.of(), false, index));
  }

  @Test
  void onlyALastingLossOfReadinessIsAWarning() {
    after(0, FOLLOWS);
    answer(0);
    after(1, FOLLOWS);
    assertThat(loggedWhileAlone(1, 400)).isEmpty();
    assertThat(LoggedLines.during("io.holdfast.server", () -> after(1, FOLLOWS))).isEmpty();
    assertThat(loggedWhileAlone(200, 400)).isEmpty();
    assertThat(loggedWhileAlone(100, 1_000)).singleElement().asString().contains("no longer ready");
  }

  @Test
  void peerThatOnlyHearsALeaderIsNotReady() {
    assertThat(after(0, FOLLOWS).ready()).isFalse();
    assertThat(after(60_000, FOLLOWS))
        .isEqualTo(new PeerState(true, false, "follows peer-1, but no read has completed yet"));
  }

  @Test
  void peerIsReadyWhenItHasAppliedWhatWasCommittedWhenItStarted() {
    after(0, FOLLOWS);
    answer(12);
    applied = 3;
    assertThat(after(1, FOLLOWS).detail()).endsWith("but has applied 3 of 12 log entries");
    applied = 12;
    assertThat(after(20, FOLLOWS)).isEqualTo(FOLLOWS);
    after(1_000, FOLLOWS);
    answer(500);
    assertThat(after(1, FOLLOWS)).as("later entries are on their way").isEqualTo(FOLLOWS);
  }

  @Test
  void peerThatTheLeaderNoLongerHearsSaysForHowLong() {
    after(0, FOLLOWS);
    answer(0);
    assertThat(after(1, FOLLOWS)).isEqualTo(FOLLOWS);
    after(1_000, FOLLOWS);
    readiness.reply(asked, Reply.Failed.of(ErrorCode.NO_LEADER, "no answer"));
    assertThat(after(1, FOLLOWS)).as("one answer may be late").isEqualTo(FOLLOWS);
    assertThat(after(7_000, FOLLOWS).detail()).endsWith("but no read has completed for 8 s");
    after(20, FOLLOWS);
    answer(0);
    assertThat(after(1, FOLLOWS)).isEqualTo(FOLLOWS);
  }

  @Test
  void peerThatWasFrozenIsNotReadyEvenBeforeItsNextTurn() {
    after(0, FOLLOWS);
    answer(0);
    assertThat(after(1, FOLLOWS)).isEqualTo(FOLLOWS);

    assertThat(readiness.of(nowNanos + TimeUnit.SECONDS.toNanos(15), FOLLOWS))
        .isEqualTo(
            new PeerState(true, false, "follows peer-1, but no read has completed for 15 s"));
  }

  @Test
  void peerThatIsCutOffFromTheBeginningLogsItOnce() {
    assertThat(loggedWhileAlone(0, 9_000)).isEmpty();
    assertThat(loggedWhileAlone(1_000, 60_000))
        .containsExactly("this peer is not ready yet: it has no leader");
  }

  @Test
  void whatThePeerKnowsByItselfComesFirst() {
    assertThat(after(0, ALONE)).isEqualTo(ALONE);
    assertThat(asked).as("no peer could answer").isZero();
    after(0, FOLLOWS);
    assertThat(asked).as("asked at once when there is a leader").isEqualTo(1);
  }
}
