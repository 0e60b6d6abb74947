package io.holdfast.cli.job;

import io.holdfast.cli.text.MaskingWriter;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Prints the Java client's log as lines of this command, in place of the JDK's two-line format. */
final class ClientLogLines extends Handler {
  /** The JDK forgets the settings of a logger that nobody refers to. */
  private static final Logger CLIENT = Logger.getLogger("io.holdfast.client");

  private static final String SCHEDULE = "io.holdfast.client.schedule";

  private final boolean isShown;
  private final AtomicBoolean hasShownSchedule = new AtomicBoolean();

  private ClientLogLines(boolean isShown) {
    this.isShown = isShown;
  }

  /**
   * Takes over the log of every client in this process, and prints or discards it. The warning of a
   * start that is off its schedule is always printed, but not again for a retry.
   */
  static synchronized void show(boolean isShown) {
    CLIENT.setUseParentHandlers(false);
    Arrays.stream(CLIENT.getHandlers())
        .filter(ClientLogLines.class::isInstance)
        .forEach(CLIENT::removeHandler);
    CLIENT.addHandler(new ClientLogLines(isShown));
  }

  @Override
  public void publish(LogRecord entry) {
    if (SCHEDULE.equals(entry.getLoggerName()) ? hasShownSchedule.getAndSet(true) : !isShown) {
      return;
    }
    String level = entry.getLevel().intValue() >= Level.WARNING.intValue() ? "warning: " : "";
    String cause = entry.getThrown() == null ? "" : ": " + entry.getThrown();
    System.err.println(MaskingWriter.masked("holdfast: " + level + entry.getMessage() + cause));
  }

  @Override
  public void flush() {
    System.err.flush();
  }

  @Override
  public void close() {
    flush();
  }
}
