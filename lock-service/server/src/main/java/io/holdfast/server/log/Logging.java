package io.holdfast.server.log;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import io.holdfast.server.config.LogFormat;
import io.holdfast.server.config.LogLevel;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.ILoggerFactory;
import org.slf4j.LoggerFactory;

/**
 * Sets up the log of the process. In code rather than in a file, so that the two keys of the
 * configuration are all there is to set, and no file found on a class path changes it.
 */
public final class Logging {
  /** Libraries whose INFO messages are of use only to their developers. */
  private static final List<String> QUIET =
      List.of("io.netty", "io.vertx", "org.jgroups", "org.mapdb");

  /** At most this many lines of the audit trail wait for the disk; further ones are dropped. */
  private static final int AUDIT_LINES_MAX = 10_000;

  private static final String AUDIT = "audit";

  private Logging() {}

  /** Sends the log of the whole process to standard error. */
  public static void configure(LogFormat format, LogLevel level, String peer) {
    configure(format, level, peer, System.err);
  }

  /** Sends the lines of one logger to their own file, as JSON, and no longer into the log. */
  public static void auditTo(Path file, String logger, String peer) {
    LoggerContext context = context();
    FileAppender<ILoggingEvent> lines = new FileAppender<>();
    lines.setContext(context);
    lines.setFile(file.toString());
    lines.setEncoder(encoder(LogFormat.JSON, peer, context));
    lines.setName(AUDIT);
    lines.start();
    AsyncAppender queue = new AsyncAppender();
    queue.setContext(context);
    queue.setName(AUDIT);
    queue.setQueueSize(AUDIT_LINES_MAX);
    queue.setDiscardingThreshold(0);
    queue.setNeverBlock(true);
    queue.addAppender(lines);
    queue.start();
    Logger trail = context.getLogger(logger);
    trail.setLevel(Level.INFO);
    trail.setAdditive(false);
    trail.addAppender(queue);
  }

  /** Opens the audit file anew, so that a full one can be moved away. Does nothing without one. */
  public static void reopenAudit(String logger) {
    if (context().getLogger(logger).getAppender(AUDIT) instanceof AsyncAppender queue) {
      Appender<ILoggingEvent> lines = queue.getAppender(AUDIT);
      lines.stop();
      lines.start();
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
    LoggerContext context = context();
    context.reset();
    LibraryThrottle throttle = new LibraryThrottle(QUIET);
    throttle.setContext(context);
    throttle.start();
    context.addTurboFilter(throttle);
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
    Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.valueOf(level.name()));
    root.addAppender(appender);
    for (String library : QUIET) {
      context.getLogger(library).setLevel(level == LogLevel.ERROR ? Level.ERROR : Level.WARN);
    }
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
