package io.holdfast.client.internal.common;

import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;

/** Writes the client's own log messages. */
public final class ClientLog {
  private static final System.Logger LOGGER = System.getLogger("io.holdfast.client");

  private ClientLog() {}

  /**
   * Logs if the logger can. A logger that throws, because memory is full or a class could not be
   * loaded, must not stop the client.
   */
  public static void log(Level level, String message, @Nullable Throwable thrown) {
    log(LOGGER, level, message, thrown);
  }

  public static void log(
      System.Logger logger, Level level, String message, @Nullable Throwable thrown) {
    try {
      logger.log(level, message, thrown);
    } catch (Throwable noWords) {
      // There is no other place to report it.
    }
  }
}
