package io.holdfast.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.holdfast.server.config.LogFormat;
import io.holdfast.server.config.LogLevel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A peer's log and audit trail, when their destinations stall or fail. */
class QueuedLogTest {
  private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.test");
  private static final Logger TRAIL = LoggerFactory.getLogger(Logging.AUDIT_LOGGER);

  @TempDir Path folder;

  private final ByteArrayOutputStream written = new ByteArrayOutputStream();
  private final CompletableFuture<Boolean> reading = new CompletableFuture<>();
  private final long droppedBefore = LogLosses.droppedLines();
  private final long failuresBefore = LogLosses.auditFailures();

  @AfterEach
  void restore() {
    reading.complete(true);
    Logging.configure(LogFormat.TEXT, LogLevel.INFO, "test");
  }

  @Test
  void aStalledReaderBlocksNobodyAndOtherLinesLeaveRoomForTheTrail() {
    configure(LogLevel.INFO);
    for (int i = 0; i < LogQueue.LINES_MAX + 7; i++) {
      LOG.info("ordinary");
    }
    for (int i = 0; i < LogQueue.AUDIT_RECORDS_MAX + 2; i++) {
      TRAIL.info("forceRelease");
    }

    assertThat(LogLosses.droppedLines() - droppedBefore).isEqualTo(9);
    assertThat(LogLosses.auditFailures() - failuresBefore).isEqualTo(2);
    assertThat(linesWith("forceRelease")).hasSize(LogQueue.AUDIT_RECORDS_MAX);
    assertThat(linesWith("ordinary")).hasSize(LogQueue.LINES_MAX);
    assertThat(linesWith("7 lines and 2 audit records were dropped")).hasSize(1);
  }

  @Test
  void lostLeasesDisplaceNoOtherRecordAndRaiseNoAuditAlert() {
    configure(LogLevel.INFO);
    for (int i = 0; i < 2 * LogQueue.AUDIT_RECORDS_MAX; i++) {
      TRAIL.atInfo().addMarker(Logging.EXPENDABLE).log("leaseLost");
    }
    for (int i = 0; i < LogQueue.AUDIT_RECORDS_MAX; i++) {
      TRAIL.info("forceRelease");
    }

    assertThat(LogLosses.auditFailures()).isEqualTo(failuresBefore);
    assertThat(linesWith("forceRelease")).hasSize(LogQueue.AUDIT_RECORDS_MAX);
  }

  @Test
  void theTrailIgnoresTheLevelOfTheLog() {
    configure(LogLevel.ERROR);
    LOG.warn("ordinary");
    TRAIL.info("forceRelease");

    assertThat(linesWith("")).singleElement().asString().contains("forceRelease");
  }

  @Test
  void theLogTakesTheRecordsUntilTheFileCanBeOpened() throws IOException {
    Path obstacle = Files.createFile(folder.resolve("trail"));
    Path file = obstacle.resolve("audit.jsonl");
    configure(LogLevel.ERROR);
    Logging.auditTo(file, Logging.AUDIT_LOGGER, "peer-1");
    assertThat(LogLosses.isAuditFileFailing()).isTrue();
    TRAIL.info("first");
    assertThat(linesWith("audit - first")).hasSize(1);
    assertThat(linesWith("the audit file " + file + " cannot be written")).hasSize(1);

    Files.delete(obstacle);
    TRAIL.info("second");

    assertThat(linesWith("second")).isEmpty();
    assertThat(Files.readAllLines(file)).singleElement().asString().contains("second");
    assertThat(LogLosses.isAuditFileFailing()).isFalse();
    assertThat(LogLosses.auditFailures() - failuresBefore).isEqualTo(2);
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "Linux, which has /dev/full")
  void aRecordAfterAFullDiskBeginsOnItsOwnLine() throws IOException {
    Path file = Files.createSymbolicLink(folder.resolve("audit.jsonl"), Path.of("/dev/full"));
    configure(LogLevel.INFO);
    Logging.auditTo(file, Logging.AUDIT_LOGGER, "peer-1");
    TRAIL.info("first");
    assertThat(linesWith("audit - first")).hasSize(1);

    Files.delete(file);
    Files.writeString(file, "{\"torn");
    TRAIL.info("second");
    Logging.flush();

    assertThat(Files.readAllLines(file)).hasSize(2).last().asString().startsWith("{\"time\"");
  }

  @Test
  void rotationsDropNoRecord() throws IOException {
    Path file = folder.resolve("audit.jsonl");
    configure(LogLevel.INFO);
    Logging.auditTo(file, Logging.AUDIT_LOGGER, "peer-1");
    int rotations = 50;
    for (int rotation = 0; rotation < rotations; rotation++) {
      for (int i = 0; i < 100; i++) {
        TRAIL.info("forceRelease");
      }
      Files.move(file, folder.resolve("audit." + rotation));
      Logging.reopenAudit(Logging.AUDIT_LOGGER);
    }
    assertThat(linesWith("")).isEmpty();

    int records = Files.readAllLines(file).size();
    for (int rotation = 0; rotation < rotations; rotation++) {
      records += Files.readAllLines(folder.resolve("audit." + rotation)).size();
    }
    assertThat(records).isEqualTo(100 * rotations);
  }

  /** A peer that fails flushes before its last message, and again in its shutdown hook. */
  @Test
  void aRecordThatIsStuckIsHandedOnOnlyOnce() {
    LogQueue queue =
        new LogQueue("stuck", new LoggerContext(), event -> reading.join(), event -> {});
    LoggingEvent record =
        new LoggingEvent(
            "", new LoggerContext().getLogger("any"), Level.INFO, "forceRelease", null, null);
    record.setMDCPropertyMap(Map.of());
    queue.doAppend(record);

    assertThat(queue.flush(Duration.ZERO)).containsExactly(record);
    assertThat(queue.flush(Duration.ZERO)).isEmpty();
    reading.complete(true);
    queue.stop();
  }

  /** The reader stalls until the test asks for the lines. */
  private void configure(LogLevel level) {
    OutputStream pipe =
        new OutputStream() {
          @Override
          public void write(int oneByte) {
            write(new byte[] {(byte) oneByte}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int offset, int length) {
            reading.join();
            written.write(bytes, offset, length);
          }
        };
    Logging.configureQueued(LogFormat.TEXT, level, "peer-1", pipe);
  }

  private List<String> linesWith(String text) {
    reading.complete(true);
    Logging.flush();
    return written
        .toString(StandardCharsets.UTF_8)
        .lines()
        .filter(it -> it.contains(text))
        .toList();
  }
}
