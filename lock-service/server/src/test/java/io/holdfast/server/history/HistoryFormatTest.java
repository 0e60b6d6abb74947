package io.holdfast.server.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Resources;
import io.holdfast.api.Limits;
import io.holdfast.api.LockMode;
import io.holdfast.locks.command.ShortText;
import io.holdfast.server.history.HistoryRecord.Ended;
import io.holdfast.server.storage.DiskFiles;
import io.holdfast.server.storage.testing.SimulatedDisk;
import io.holdfast.service.history.HoldRow;
import io.holdfast.service.history.HoldRow.Cause;
import io.holdfast.service.history.HoldRow.End;
import io.holdfast.service.history.HoldRow.Position;
import io.holdfast.service.history.HoldRow.Start;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The golden file is never edited: a new format gets a new name, and a file of its own. */
class HistoryFormatTest {
  private static final long TIME = ScriptedLog.FIRST_MILLIS;
  private static final List<HistoryRecord> RECORDS =
      List.of(
          new HistoryRecord.Gap(false, 0, TIME),
          new HistoryRecord.Granted("deploy/prod", 1, new Start(10, TIME, 250)),
          ended("deploy/prod", 1, LockMode.EXCLUSIVE, Cause.RELEASED),
          ended("orders/ü", 2, LockMode.SHARED, Cause.SESSION_EXPIRED),
          ended("deploy/prod", 3, LockMode.SEMAPHORE, Cause.SESSION_CLOSED),
          ended("backup", 4, LockMode.EXCLUSIVE, Cause.MAX_HOLD),
          ended("backup", 5, LockMode.EXCLUSIVE, Cause.FORCED),
          new HistoryRecord.Gap(true, TIME, TIME + 1),
          new HistoryRecord.Evicted(Shares.of("orders/1"), TIME),
          new HistoryRecord.Evicted(Shares.of("backup7-a"), TIME),
          new HistoryRecord.Progress(99, TIME + 9_000, -5));

  @Test
  void theGoldenFileIsWrittenAndRead() throws IOException {
    String hex =
        Resources.toString(
            Resources.getResource(HistoryFormatTest.class, RecordFile.NAME + ".hex"),
            StandardCharsets.UTF_8);
    assertThat(HexFormat.of().formatHex(written(RECORDS).bytes(RecordFile.NAME)))
        .isEqualTo(hex.replace("\n", ""));

    SimulatedDisk disk = new SimulatedDisk();
    byte[] golden = HexFormat.of().parseHex(hex.replace("\n", ""));
    disk.create(RecordFile.NAME).write(0, golden, 0, golden.length);
    assertThat(recordsOf(disk)).isEqualTo(RECORDS);
  }

  @Test
  void everyModeAndCauseHasACode() {
    assertThat(HistoryRecord.MODES).containsExactlyInAnyOrder(LockMode.values());
    assertThat(HistoryRecord.CAUSES).containsExactlyInAnyOrder(Cause.values());
  }

  @Test
  void theLargestHoldFitsIntoAFrame() throws IOException {
    long most = Long.MAX_VALUE;
    HoldRow hold =
        new HoldRow(
            most,
            most,
            "o".repeat(Limits.OWNER_BYTES_MAX),
            ShortText.of("€".repeat(1_000)),
            LockMode.SHARED,
            true,
            true,
            new Start(most, most, most - 1),
            new End(new Position(most, Integer.MAX_VALUE), most, Cause.FORCED));
    List<HistoryRecord> records = List.of(new Ended("l".repeat(Limits.LOCK_NAME_BYTES_MAX), hold));

    assertThat(recordsOf(written(records))).isEqualTo(records);
  }

  static List<HistoryRecord> recordsOf(DiskFiles disk) {
    List<HistoryRecord> records = new ArrayList<>();
    try (RecordFile file = new RecordFile(disk.open(RecordFile.NAME))) {
      assertThat(file.load(frame -> records.add(frame.record()))).as("damaged").isFalse();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return records;
  }

  private static SimulatedDisk written(List<HistoryRecord> records) throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    try (RecordFile file = new RecordFile(disk.create(RecordFile.NAME))) {
      for (HistoryRecord record : records) {
        file.append(record);
      }
      file.flush();
    }
    return disk;
  }

  private static Ended ended(String lock, int token, LockMode mode, Cause cause) {
    return new Ended(
        lock,
        new HoldRow(
            token,
            7,
            "main",
            "web-1",
            mode,
            token == 2,
            token == 3,
            token == 4 ? new Start(9, 0, Start.WAIT_UNKNOWN) : new Start(10, TIME, 250),
            new End(new Position(20, token), TIME + 1_000L * token, cause)));
  }
}
