package io.holdfast.server.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.encoder.Encoder;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file of the audit trail. A record that it cannot take goes to the main log. Logback's own
 * file appender does not say which records it has lost. Any thread.
 */
final class AuditFile {
  private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.server");

  private final Path file;
  private final Encoder<ILoggingEvent> encoder;
  private final Consumer<ILoggingEvent> mainLog;
  private final RepeatedEvent failures = new RepeatedEvent();
  private @Nullable OutputStream out;
  private boolean mayBeTorn;

  AuditFile(Path file, Encoder<ILoggingEvent> encoder, Consumer<ILoggingEvent> mainLog) {
    this.file = file;
    this.encoder = encoder;
    this.mainLog = mainLog;
  }

  /** Opens the file anew, so that a full one can be moved away. */
  synchronized void reopen() {
    close();
    try {
      open();
      LogLosses.AUDIT_FILE_FAILING.set(false);
    } catch (IOException e) {
      broken(e);
    }
  }

  synchronized void write(ILoggingEvent record) {
    try {
      OutputStream open = out == null ? open() : out;
      mayBeTorn = true;
      open.write(encoder.encode(record));
      mayBeTorn = false;
      LogLosses.AUDIT_FILE_FAILING.set(false);
    } catch (IOException e) {
      broken(e);
      mainLog.accept(record);
    }
  }

  /** For a record that cannot wait for the file any longer. Does not block. */
  void bypass(ILoggingEvent record) {
    if (!LogQueue.isExpendable(record)) {
      failed("its disk is too slow or hangs");
    }
    mainLog.accept(record);
  }

  synchronized void close() {
    OutputStream open = out;
    out = null;
    try {
      if (open != null) {
        open.close();
      }
    } catch (IOException e) {
      failed("earlier records may be lost, because closing it failed with " + e);
    }
  }

  private OutputStream open() throws IOException {
    Path folder = file.toAbsolutePath().getParent();
    if (folder != null && !Files.isDirectory(folder)) {
      Files.createDirectories(folder);
    }
    // Unlike a channel, this stream survives the interrupt with which Logback ends its queue.
    OutputStream opened = new FileOutputStream(file.toFile(), true);
    out = opened;
    if (mayBeTorn && endsWithinALine()) {
      opened.write('\n');
    }
    return opened;
  }

  /** A full disk takes a part of a record, which would also spoil the next one. */
  private boolean endsWithinALine() {
    if (!Files.isRegularFile(file)) {
      return false;
    }
    try (RandomAccessFile written = new RandomAccessFile(file.toFile(), "r")) {
      written.seek(Math.max(0, written.length() - 1));
      return written.length() > 0 && written.read() != '\n';
    } catch (IOException unreadable) {
      return true;
    }
  }

  private void broken(IOException cause) {
    close();
    LogLosses.AUDIT_FILE_FAILING.set(true);
    failed(cause.toString());
  }

  private void failed(String why) {
    LogLosses.AUDIT_FAILURES.incrementAndGet();
    failures.happened(
        more ->
            LOG.error(
                "the audit file {} cannot be written: {}. This log takes its records meanwhile",
                file,
                why));
  }
}
