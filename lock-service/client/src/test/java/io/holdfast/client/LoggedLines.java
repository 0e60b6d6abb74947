package io.holdfast.client;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;

/** Collects the client's log messages until it is closed. */
final class LoggedLines implements AutoCloseable {
  final List<String> lines = new CopyOnWriteArrayList<>();
  private final Logger logger = Logger.getLogger("io.holdfast.client");

  LoggedLines() {
    logger.setFilter(line -> !lines.add(line.getMessage()));
  }

  @Override
  public void close() {
    logger.setFilter(null);
  }
}
