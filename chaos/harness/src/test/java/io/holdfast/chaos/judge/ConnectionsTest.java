package io.holdfast.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.history.OpenOperation;
import io.holdfast.chaos.history.Value;
import io.holdfast.chaos.report.PromiseTable;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.workload.Caller;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Process 2 holds a lock from 4 s, and a kill lasts from 5 s to 9 s. */
class ConnectionsTest extends WrittenRun {
  private static final String HELD = "fault-holds/1.1/held";

  @BeforeEach
  void holdAgainstARival() throws IOException {
    RunFolder.writeJson(
        root.resolve("system.json"),
        new Subject.Stored("toy", List.of(Capability.CONNECTIONS, Capability.TOKENS), null));
    take(LOCK, 4_000);
    recorder.invoke(2, "acquire", HELD, null).ok(Value.token(++token));
    recorder.invoke(3, "tryAcquire", HELD, null).fail();
  }

  private void take(String lock, long atMillis) {
    millis.set(atMillis);
    recorder.invoke(3, "acquire", lock, null).ok(Value.token(++token));
    recorder.invoke(3, "release", lock, Value.token(token)).ok(null);
  }

  private OpenOperation end(long atMillis) {
    millis.set(atMillis);
    return recorder.invoke(2, "release", HELD, Value.token(2));
  }

  private RunRecord run() throws IOException {
    take("fault-holds/1.1/probe", 25_000);
    return judged(around("kill", "1", 5, 9));
  }

  @Test
  void lossThatIsNoticedBeforeTheNextGrantKeepsThePromise() throws IOException {
    end(5_100).info(Caller.CONNECTION_LOST);
    take(HELD, 10_000);
    RunRecord run = run();
    assertThat(run.reasons()).isEmpty();
    assertThat(cell(run, "connections", "kill")).startsWith("held");
    assertThat(cell(run, "exclusion", "kill")).startsWith("held");
    assertThat(PromiseTable.lines(run))
        .last()
        .asString()
        .contains("1 noticed", "No holders overlapped");
  }

  @Test
  void lossInTheSecondFaultOfAPairDoesNotTestTheFirst() throws IOException {
    end(7_100).info(Caller.CONNECTION_LOST);
    take(HELD, 10_000);
    take("fault-holds/1.1/probe", 11_000);
    RunRecord run = judged(around("pause", "1", 5, 6), around("kill", "1", 7, 9));
    assertThat(cell(run, "connections", "pause")).startsWith("not tested");
    assertThat(cell(run, "connections", "kill")).startsWith("held");
  }

  @Test
  void lockThatStaysWithADeadClientTestsNothing() throws IOException {
    end(5_100).info(Caller.CLIENT_DIED);
    assertThat(cell(run(), "connections", "kill")).startsWith("not tested");
  }

  @Test
  void overlapOfAMomentDuringAFaultIsOnlyReported() throws IOException {
    take(HELD, 6_000);
    end(6_900).info(Caller.CONNECTION_LOST);
    assertThat(run().reasons()).isEmpty();
    assertThat(root.resolve("report.html")).content().contains("overlapped for up to 900 ms");
  }

  @Test
  void grantThatArrivesAfterItsConnectionEndedIsNoViolation() throws IOException {
    end(5_100).info(Caller.CONNECTION_LOST);
    OpenOperation late = recorder.invoke(4, "acquire", LOCK, null);
    millis.set(5_200);
    recorder.invoke(5, "acquire", LOCK, null).ok(Value.token(8));
    millis.set(5_300);
    late.ok(Value.token(7));
    recorder.invoke(4, "release", LOCK, Value.token(7)).info(Caller.CONNECTION_LOST);
    millis.set(5_400);
    recorder.invoke(5, "release", LOCK, Value.token(8)).ok(null);
    assertThat(run().reasons()).isEmpty();
  }

  @Test
  void lateNoticeBreaksThePromise() throws IOException {
    take(HELD, 6_000);
    end(7_100).info(Caller.CONNECTION_LOST);
    RunRecord run = run();
    assertThat(cell(run, "connections", "kill"))
        .contains("broken", "for 1.1 s", "noticed its loss only then");
    assertThat(cell(run, "exclusion", "kill")).startsWith("broken");
  }

  @Test
  void holderThatNeverNoticesIsNamedAsSuch() throws IOException {
    take(HELD, 10_000);
    end(20_000).info("outcome-unknown");
    assertThat(run().reasons()).last().asString().contains("for 10.0 s", "Process 2 never noticed");
  }

  @Test
  void noOverlapIsExcusedBeforeAFault() throws IOException {
    take(HELD, 4_900);
    end(5_100).info(Caller.CONNECTION_LOST);
    assertThat(run().conclusion()).isEqualTo("invalid");
  }

  @Test
  void noOverlapIsExcusedIfTheReleaseIsConfirmed() throws IOException {
    take(HELD, 6_000);
    end(6_100).ok(null);
    assertThat(run().conclusion()).isEqualTo("invalid");
  }
}
