package io.holdfast.liquibase;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import liquibase.Scope;
import liquibase.database.Database;
import liquibase.database.jvm.JdbcConnection;

/**
 * A lock of the database on the migration's connection. PostgreSQL and MySQL finish a running
 * statement after its client has died, which may be after the lease. This lock lasts until that
 * statement has ended.
 */
record ConnectionLock(Connection connection, String lockSql, String unlockSql, Object key) {
  private static final long RETRY_MILLIS = 200;

  /** What MariaDB with Galera answers to {@code get_lock}. */
  private static final int NOT_SUPPORTED_YET = 1235;

  /** Empty if it is turned off, or the database has no such lock that we know of. */
  static Optional<ConnectionLock> of(Database database, String name) {
    if (!HoldfastConfiguration.CONNECTION_LOCK.getCurrentValue()
        || !(database.getConnection() instanceof JdbcConnection jdbc)) {
      return Optional.empty();
    }
    Connection connection = jdbc.getUnderlyingConnection();
    UUID key = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    return switch (database.getShortName()) {
      case "postgresql", "edb" ->
          Optional.of(
              new ConnectionLock(
                  connection,
                  "select pg_try_advisory_lock(?)",
                  "select pg_advisory_unlock(?)",
                  key.getMostSignificantBits()));
      case "mysql", "mariadb" ->
          Optional.of(
              new ConnectionLock(
                  connection,
                  "select get_lock(?, 0)",
                  "select release_lock(?)",
                  "holdfast-" + key));
      default -> Optional.empty();
    };
  }

  /**
   * Polls, because a waiting statement keeps a snapshot, for which an orphaned {@code create index
   * concurrently} would wait in turn.
   */
  boolean acquire(Duration wait) throws SQLException, InterruptedException {
    long began = System.nanoTime();
    while (!ask(lockSql)) {
      if (Duration.ofNanos(System.nanoTime() - began).compareTo(wait) >= 0) {
        return false;
      }
      Thread.sleep(RETRY_MILLIS);
    }
    return true;
  }

  /** A pooled connection would otherwise keep the lock. */
  void release() throws SQLException {
    if (!connection.isClosed()) {
      endTransaction(); // It may have failed.
      ask(unlockSql);
    }
  }

  private boolean ask(String sql) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      statement.setObject(1, key);
      try (ResultSet row = statement.executeQuery()) {
        return row.next() && row.getBoolean(1);
      }
    } catch (SQLException e) {
      if (e.getErrorCode() != NOT_SUPPORTED_YET) {
        throw e;
      }
      Scope.getCurrentScope()
          .getLog(ConnectionLock.class)
          .warning("This database has no get_lock: a statement may outlive its migration's lease");
      return true;
    } finally {
      endTransaction();
    }
  }

  private void endTransaction() throws SQLException {
    if (!connection.isClosed() && !connection.getAutoCommit()) {
      connection.rollback();
    }
  }
}
