package io.holdfast.jdbc;

import io.holdfast.cli.cluster.Ports;
import io.holdfast.fixtures.PostgresServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;

/** A database on a PostgreSQL server of the test's own. */
final class PostgresDatabase implements TestDatabase {
  private final PostgresServer server = new PostgresServer(Ports.reserve());
  private final String url = server.url();
  private final Connection observer;

  PostgresDatabase() throws IOException, InterruptedException, SQLException {
    observer = DriverManager.getConnection(url);
  }

  @Override
  public Connection connect() throws SQLException {
    Connection connection = DriverManager.getConnection(url);
    connection.setAutoCommit(false);
    return connection;
  }

  @Override
  public long number(Connection connection) throws SQLException {
    return Sql.number(connection, "select pg_backend_pid()");
  }

  @Override
  public boolean isBlocked(long number) throws SQLException {
    return Sql.number(observer, "select cardinality(pg_blocking_pids(?))", (int) number) > 0;
  }

  @Override
  public void close() {
    Sql.close(observer);
    server.close();
  }
}
