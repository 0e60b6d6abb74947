package io.holdfast.cli;

import io.holdfast.cli.text.MaskingWriter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Prints the Java client's log as lines of this command, in place of the JDK's two-line format. */
final class ClientLogLines extends Handler {
  /** The JDK forgets the settings of a logger that nobody refers to. */
  private static final Logger CLIENT = Logger.getLogger("io.holdfast.client");

  private static final Handler LINES = new ClientLogLines();

  private ClientLogLines() {}

  /** Takes over the log of every client in this process, and prints or discards it. */
  static synchronized void show(boolean isShown) {
    CLIENT.setUseParentHandlers(false);
    CLIENT.removeHandler(LINES);
    if (isShown) {
      CLIENT.addHandler(LINES);
    }
  }

  @Override
  public void publish(LogRecord entry) {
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
