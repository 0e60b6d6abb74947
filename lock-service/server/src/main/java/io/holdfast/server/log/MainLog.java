package io.holdfast.server.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.encoder.Encoder;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.atomic.AtomicLong;

/** The writer behind a peer's queue. It says what was dropped as soon as it can write again. */
final class MainLog {
  private final OutputStream target;
  private final Encoder<ILoggingEvent> encoder;
  private final Logger notices;
  private final AtomicLong untoldLines = new AtomicLong();
  private final AtomicLong untoldRecords = new AtomicLong();

  MainLog(OutputStream target, Encoder<ILoggingEvent> encoder, Logger notices) {
    this.target = target;
    this.encoder = encoder;
    this.notices = notices;
  }

  /** On one thread. */
  void write(ILoggingEvent event) {
    if (!tryToWrite(event)) {
      dropped(event);
      return;
    }
    long lines = untoldLines.get();
    long records = untoldRecords.get();
    if (lines + records > 0 && tryToWrite(notice(lines, records))) {
      untoldLines.addAndGet(-lines);
      untoldRecords.addAndGet(-records);
    }
  }

  /** Any thread. */
  void dropped(ILoggingEvent event) {
    LogLosses.LINES.incrementAndGet();
    if (LogQueue.isAudit(event)) {
      LogLosses.AUDIT_FAILURES.incrementAndGet();
      untoldRecords.incrementAndGet();
    } else {
      untoldLines.incrementAndGet();
    }
  }

  private ILoggingEvent notice(long lines, long records) {
    String text =
        "the log could not be written in time; {} lines and {} audit records were dropped";
    return new LoggingEvent(
        MainLog.class.getName(), notices, Level.ERROR, text, null, new Object[] {lines, records});
  }

  private boolean tryToWrite(ILoggingEvent event) {
    try {
      target.write(encoder.encode(event));
      return true;
    } catch (IOException nowhereToReport) {
      return false;
    }
  }
}
