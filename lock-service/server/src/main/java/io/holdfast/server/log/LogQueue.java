package io.holdfast.server.log;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Context;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Logback's bounded queue, which never blocks. It also reports what it does not take, keeps room
 * for the audit trail, and can be flushed while it goes on. Any thread.
 */
final class LogQueue extends AsyncAppender {
  /** Other lines wait only while fewer than so many events do. */
  static final int LINES_MAX = 4_000;

  static final int AUDIT_RECORDS_MAX = 10_000;

  private final Consumer<ILoggingEvent> overflow;

  /** Logback's own count leaves out the batch that its thread has taken. */
  private final Queue<ILoggingEvent> unwritten = new ArrayDeque<>();

  /** So many of the oldest unwritten events were returned by {@link #flush}. */
  private int returned;

  /**
   * @param writer runs on the queue's thread, and may block
   * @param overflow gets the events for which there is no room
   */
  LogQueue(
      String name,
      Context context,
      Consumer<ILoggingEvent> writer,
      Consumer<ILoggingEvent> overflow) {
    this.overflow = overflow;
    var sink =
        new UnsynchronizedAppenderBase<ILoggingEvent>() {
          @Override
          protected void append(ILoggingEvent event) {
            try {
              writer.accept(event);
            } finally {
              written();
            }
          }
        };
    sink.setContext(context);
    sink.start();
    setContext(context);
    setName(name);
    setQueueSize(LINES_MAX + AUDIT_RECORDS_MAX);
    setDiscardingThreshold(0);
    setNeverBlock(true);
    addAppender(sink);
    start();
  }

  static boolean isAudit(ILoggingEvent event) {
    return Logging.AUDIT_LOGGER.equals(event.getLoggerName()) && !isExpendable(event);
  }

  static boolean isExpendable(ILoggingEvent event) {
    return event.getMarkerList() != null && event.getMarkerList().contains(Logging.EXPENDABLE);
  }

  @Override
  protected void append(ILoggingEvent event) {
    preprocess(event);
    synchronized (unwritten) {
      if (unwritten.size() < (isAudit(event) ? getQueueSize() : LINES_MAX)) {
        unwritten.add(event);
        super.append(event);
        return;
      }
    }
    overflow.accept(event);
  }

  private void written() {
    synchronized (unwritten) {
      unwritten.remove();
      returned = Math.max(0, returned - 1);
      unwritten.notifyAll();
    }
  }

  /**
   * Waits until all is written, and returns what is not when the time is over, each event only
   * once.
   */
  List<ILoggingEvent> flush(Duration limit) {
    long endNanos = System.nanoTime() + limit.toNanos();
    synchronized (unwritten) {
      try {
        while (!unwritten.isEmpty() && endNanos - System.nanoTime() > 0) {
          TimeUnit.NANOSECONDS.timedWait(unwritten, endNanos - System.nanoTime());
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      List<ILoggingEvent> left = unwritten.stream().skip(returned).toList();
      returned = unwritten.size();
      return left;
    }
  }
}
