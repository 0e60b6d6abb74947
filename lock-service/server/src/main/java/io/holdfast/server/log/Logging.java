package io.holdfast.server.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import io.holdfast.server.config.LogFormat;
import io.holdfast.server.config.LogLevel;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/**
 * Sets up the log of the process. In code rather than in a file, so that the two keys of the
 * configuration are all there is to set, and no file found on a class path changes it.
 */
public final class Logging {
  /** Libraries whose INFO messages are of use only to their developers. */
  private static final List<String> QUIET =
      List.of("io.netty", "io.vertx", "org.jgroups", "org.mapdb");

  /** The logger of the audit trail. */
  public static final String AUDIT_LOGGER = "io.holdfast.audit";

  /**
   * Marks audit records that clients can cause in numbers. They get only the capacity of ordinary
   * lines, so a log that is behind keeps the rest, and its alert, for the other records.
   */
  public static final Marker EXPENDABLE = MarkerFactory.getMarker("expendable");

  private static final Duration FLUSH_LIMIT = Duration.ofSeconds(3);
  private static final Duration LAST_LINE_LIMIT = Duration.ofSeconds(1);

  private record Trail(AuditFile file, LogQueue queue) {}

  private static volatile @Nullable LogQueue queue;
  private static volatile @Nullable Trail trail;

  private Logging() {}

  /** Sends the log of the whole process to standard error, on the thread that logs. */
  public static void configure(LogFormat format, LogLevel level, String peer) {
    configure(format, level, peer, System.err);
  }

  /**
   * As {@link #configure}, but no thread waits for the reader of the log. The process must {@link
   * #flush} before it exits.
   */
  public static void configureQueued(LogFormat format, LogLevel level, String peer) {
    // System.err would hide failures, and a stalled write would hold its lock.
    configureQueued(format, level, peer, new FileOutputStream(FileDescriptor.err));
  }

  /** Sends the lines of one logger to their own file, as JSON, and no longer into the log. */
  public static void auditTo(Path file, String logger, String peer) {
    LoggerContext context = context();
    Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    AuditFile records =
        new AuditFile(file, encoder(LogFormat.JSON, peer, context), root::callAppenders);
    records.reopen();
    LogQueue waiting = new LogQueue("audit", context, records::write, records::bypass);
    trail = new Trail(records, waiting);
    Logger source = context.getLogger(logger);
    source.setLevel(Level.INFO);
    source.setAdditive(false);
    source.addAppender(waiting);
  }

  /** Opens the audit file anew, so that a full one can be moved away. Does nothing without one. */
  public static void reopenAudit(String logger) {
    Trail current = trail;
    if (current != null && context().getLogger(logger).isAttached(current.queue())) {
      current.file().reopen();
    }
  }

  /**
   * Waits until the queued lines are written, but only for {@link #FLUSH_LIMIT} for the audit file,
   * and as long for the log. A peer that fails does so twice, in {@link #printLast} and at its
   * exit. With {@link #LAST_LINE_LIMIT}, that gives the bound in docs/operations.md.
   */
  public static synchronized void flush() {
    Trail current = trail;
    if (current != null) {
      current.queue().flush(FLUSH_LIMIT).forEach(current.file()::bypass);
    }
    LogQueue lines = queue;
    if (lines != null) {
      lines.flush(FLUSH_LIMIT);
    }
  }

  /**
   * Flushes, and then prints why the process ends. If the log is queued, this waits only briefly
   * for the print, which blocks while standard error is a full pipe.
   */
  public static void printLast(Runnable print) {
    if (queue == null) {
      print.run();
      return;
    }
    flush();
    Thread printer = new Thread(print, "last-line");
    printer.setDaemon(true);
    printer.start();
    try {
      printer.join(LAST_LINE_LIMIT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static LoggerContext context() {
    ILoggerFactory factory = LoggerFactory.getILoggerFactory();
    if (!(factory instanceof LoggerContext context)) {
      throw new IllegalStateException(
          "the logging backend is not Logback but " + factory.getClass());
    }
    return context;
  }

  static void configure(LogFormat format, LogLevel level, String peer, OutputStream target) {
    LoggerContext context = reset(level);
    OutputStreamAppender<ILoggingEvent> appender =
        new OutputStreamAppender<>() {
          @Override
          protected void closeOutputStream() {
            // The stream is the process's: a pod sets its log up again when it becomes a peer.
          }
        };
    appender.setContext(context);
    appender.setName("process");
    appender.setEncoder(encoder(format, peer, context));
    appender.setOutputStream(target);
    appender.start();
    context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).addAppender(appender);
  }

  static void configureQueued(LogFormat format, LogLevel level, String peer, OutputStream target) {
    LoggerContext context = reset(level);
    MainLog log =
        new MainLog(
            target, encoder(format, peer, context), context.getLogger("io.holdfast.server"));
    LogQueue lines = new LogQueue("process", context, log::write, log::dropped);
    queue = lines;
    context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).addAppender(lines);
  }

  private static LoggerContext reset(LogLevel level) {
    LoggerContext context = context();
    flush();
    context.reset();
    Trail former = trail;
    if (former != null) {
      former.file().close();
    }
    trail = null;
    queue = null;
    LogLosses.AUDIT_FILE_FAILING.set(false);
    LibraryThrottle throttle = new LibraryThrottle(QUIET);
    throttle.setContext(context);
    throttle.start();
    context.addTurboFilter(throttle);
    context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).setLevel(Level.valueOf(level.name()));
    context.getLogger(AUDIT_LOGGER).setLevel(Level.INFO);
    for (String library : QUIET) {
      context.getLogger(library).setLevel(level == LogLevel.ERROR ? Level.ERROR : Level.WARN);
    }
    return context;
  }

  private static Encoder<ILoggingEvent> encoder(
      LogFormat format, String peer, LoggerContext context) {
    Encoder<ILoggingEvent> encoder =
        format == LogFormat.JSON ? new JsonLineEncoder(peer) : new TextLineEncoder(peer);
    encoder.setContext(context);
    encoder.start();
    return encoder;
  }
}
