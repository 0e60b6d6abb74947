package io.holdfast.jdbc;

import io.holdfast.cli.cluster.Ports;
import io.holdfast.fixtures.MariaServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.stream.Stream;

/** A database on a MariaDB server of the test's own. */
final class MariaDatabase implements TestDatabase {
  private final MariaServer server = new MariaServer(Ports.reserve());
  private final String url = server.url();
  private final Connection observer;

  MariaDatabase() throws IOException, InterruptedException, SQLException {
    observer = DriverManager.getConnection(url);
    Sql.update(observer, "create database guard");
  }

  @Override
  public Connection connect() throws SQLException {
    Connection connection = DriverManager.getConnection(url + "guard");
    connection.setAutoCommit(false);
    return connection;
  }

  @Override
  public long number(Connection connection) throws SQLException {
    return Sql.number(connection, "select connection_id()");
  }

  /** The table of transactions is up to 100 ms old; this text is not. */
  @Override
  public boolean isBlocked(long number) throws SQLException {
    try (Statement statement = observer.createStatement();
        ResultSet rows = statement.executeQuery("show engine innodb status")) {
      rows.next();
      return Stream.of(rows.getString("Status").split("---TRANSACTION "))
          .anyMatch(it -> it.contains("LOCK WAIT") && it.contains("thread id " + number + ","));
    }
  }

  @Override
  public String setTimeZone(String offset) {
    return "set time_zone = '" + offset + "'";
  }

  @Override
  public String schema() {
    return "schema-mysql.sql";
  }

  @Override
  public void close() {
    Sql.close(observer);
    server.close();
  }
}
