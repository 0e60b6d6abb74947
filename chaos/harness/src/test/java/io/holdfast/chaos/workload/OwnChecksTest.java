package io.holdfast.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.history.OpenOperation;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.history.Value;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.checker.history.History;
import io.holdfast.checker.input.Format;
import io.holdfast.checker.input.HistoryReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OwnChecksTest {
  @TempDir Path folder;
  private final AtomicLong clock = new AtomicLong();

  @Test
  void observerThatIsToldOfAnEarlierLeaderAfterALaterOneIsAViolation() throws Exception {
    History history =
        history(
            recorder -> {
              observe(recorder, 7);
              observe(recorder, 9);
              observe(recorder, 8);
            });

    assertThat(Observed.findings(history))
        .map(Finding::text)
        .singleElement()
        .asString()
        .contains("the leader with token 8 after token 9");
  }

  @Test
  void laterOneInTheQueueThatIsServedFirstIsAViolation() throws Exception {
    History history =
        history(
            recorder -> {
              recorder.invoke(1, "join", "q", null).ok(1);
              recorder.invoke(2, "join", "q", null).ok(2);
              recorder.invoke(3, "grant", "q", 2L).ok(Value.token(11));
              recorder.invoke(4, "grant", "q", 1L).ok(Value.token(12));
            });

    assertThat(FifoWorkload.findings(history))
        .map(Finding::text)
        .singleElement()
        .asString()
        .contains("process 1 was queued before process 2 sent its request at ");
  }

  @Test
  void longTimeWithoutAGrantIsAViolationWhileAMajorityIsSpared() throws Exception {
    History history =
        history(
            recorder -> {
              grant(recorder, 1);
              at(20);
              mark(recorder, Availability.SPARED, "paused peer 3");
              grant(recorder, 2);
              at(29);
              grant(recorder, 3);
              mark(recorder, Availability.IN_DOUBT, null);
            });

    assertThat(Availability.findings(history))
        .map(Finding::text)
        .singleElement()
        .asString()
        .contains("from 20.0 s to 29.0 s no client was granted a lock", "'paused peer 3'", "8 s");
  }

  @Test
  void timeWithoutAGrantIsNoViolationWhenTheMajorityIsInDoubtOrTheTimeShort() throws Exception {
    History history =
        history(
            recorder -> {
              mark(recorder, Availability.IN_DOUBT, null);
              at(60);
              mark(recorder, Availability.SPARED, "paused peer 3");
              at(67);
              mark(recorder, Availability.IN_DOUBT, null);
              at(99);
              grant(recorder, 1);
            });

    assertThat(Availability.findings(history)).map(Finding::text).isEmpty();
  }

  @Test
  void othersThatFeelAGreedyClientAreAViolation() throws Exception {
    History history =
        history(
            recorder -> {
              acquires(recorder, 5);
              recorder.mark("client-1", Undisturbed.SESSION_LOST, null);
              recorder.mark("nemesis", "neighbour-start", null);
              acquires(recorder, 16);
              recorder.mark("client-2", Undisturbed.SESSION_LOST, null);
              recorder.mark("nemesis", "neighbour-stop", null);
              recorder.mark("nemesis", "kill-start", null);
              acquires(recorder, 1_000);
              recorder.mark("nemesis", "kill-stop", null);
            });

    assertThat(Undisturbed.findings(history))
        .map(Finding::text)
        .satisfiesExactly(
            lost -> assertThat(lost).contains("client-2 lost its session"),
            slow -> assertThat(slow).contains("was 16.0 ms", "5.0 ms without it"));
  }

  @Test
  void greedyClientMayCostTheOthersALittle() throws Exception {
    History history =
        history(
            recorder -> {
              recorder.mark("nemesis", "neighbour-start", null);
              acquires(recorder, 14);
              recorder.mark("nemesis", "neighbour-stop", null);
              acquires(recorder, 5);
              recorder.mark("nemesis", "neighbour-start", null);
            });

    assertThat(Undisturbed.missingEvidence(history)).isEmpty();
    assertThat(Undisturbed.findings(history)).map(Finding::text).isEmpty();
  }

  @Test
  void greedyClientNeedsEnoughAcquiresForAComparison() throws Exception {
    Workload workload = new AvailabilityWorkload();
    History few =
        history(
            recorder -> {
              acquires(recorder, 5);
              recorder.mark("nemesis", "neighbour-start", null);
              grant(recorder, 1);
              recorder.mark("nemesis", "neighbour-stop", null);
            });

    assertThat(workload.missingEvidence(few).orElseThrow())
        .contains("1 acquires with", "500 without");
    assertThat(workload.missingEvidence(history(recorder -> grant(recorder, 1)))).isEmpty();
  }

  private void acquires(Recorder recorder, long millis) {
    for (int i = 0; i < 500; i++) {
      OpenOperation acquire = recorder.invoke(1, "acquire", "lock-0", null);
      clock.addAndGet(millis * 1_000_000);
      acquire.ok(Value.token(i));
    }
  }

  @Test
  void guardedStoreRefusesWhoeverComesWithASmallerToken() {
    GuardedStore store = new GuardedStore(true);
    assertThat(store.read("a", 5)).isPresent();
    assertThat(store.read("a", 6)).isPresent();
    assertThat(store.write("a", 5, java.util.List.of(1L))).isFalse();
    assertThat(store.read("a", 5)).isEmpty();
    assertThat(store.write("a", 6, java.util.List.of(2L))).isTrue();
  }

  private void at(long seconds) {
    clock.set(seconds * 1_000_000_000);
  }

  private static void grant(Recorder recorder, long token) {
    recorder.invoke(token, "acquire", "lock-0", null).ok(Value.token(token));
  }

  private static void mark(Recorder recorder, String what, @Nullable String detail) {
    recorder.mark(Availability.MARKER, what, detail);
  }

  private static void observe(Recorder recorder, long token) {
    recorder.invoke(0, "observe", "seen", null).ok(Value.token(token));
  }

  private History history(Consumer<Recorder> script) throws Exception {
    StringWriter text = new StringWriter();
    script.accept(new Recorder(text, clock::incrementAndGet));
    Path file = folder.resolve("history.jsonl");
    Files.writeString(file, text.toString());
    return HistoryReader.read(file, Optional.of(Format.JSON_LINES)).history();
  }
}
