package io.holdfast.bench.rivals.postgres;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Deque;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;

/** Connections that stay open, because a new one is a new process with cold caches. Thread-safe. */
final class Pool implements AutoCloseable {
  /** One for each client of the usual loads. Hundreds of busy backends would swamp the machine. */
  private static final int SIZE = 64;

  private final List<Connection> all = new CopyOnWriteArrayList<>();
  private final Deque<Connection> idle = new ConcurrentLinkedDeque<>();
  private final Semaphore available = new Semaphore(0, /* fair= */ true);

  interface Work<T> {
    T on(Connection connection) throws SQLException;
  }

  /** Opens the connections that are missing. For one thread. */
  void fill(String url, Properties options) throws SQLException {
    while (all.size() < SIZE) {
      Connection connection = DriverManager.getConnection(url, options);
      all.add(connection);
      giveBack(connection);
    }
  }

  /** Waits for a connection, and returns the one that was used last. */
  Connection borrow() throws InterruptedException {
    available.acquire();
    return idle.pop();
  }

  void giveBack(Connection connection) {
    idle.push(connection);
    available.release();
  }

  <T> T use(Work<T> work) throws SQLException, InterruptedException {
    Connection connection = borrow();
    try {
      return work.on(connection);
    } finally {
      giveBack(connection);
    }
  }

  @Override
  public void close() {
    for (Connection connection : all) {
      try {
        connection.abort(Runnable::run);
      } catch (SQLException e) {
        System.err.println("a connection to PostgreSQL could not be closed: " + e);
      }
    }
  }
}
