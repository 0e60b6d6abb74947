package io.holdfast.chaos.holdfast.containers;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.slf4j.LoggerFactory;

/** The log levels of the Docker libraries. */
public final class DockerLogging {
  private DockerLogging() {}

  /**
   * By default these libraries log every byte they exchange with the engine, and one of them also
   * logs every exception that it throws.
   */
  public static void quieten() {
    quieten("org.testcontainers", Level.ERROR);
    quieten("tc", Level.ERROR);
    quieten("com.github.dockerjava", Level.OFF);
  }

  private static void quieten(String library, Level level) {
    if (LoggerFactory.getLogger(library) instanceof Logger logger) {
      logger.setLevel(level);
    }
  }
}
