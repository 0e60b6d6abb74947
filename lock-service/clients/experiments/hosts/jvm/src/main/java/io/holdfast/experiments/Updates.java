package io.holdfast.experiments;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Executors;
import javax.sql.DataSource;

/** The update recipe of the Java page behind an HTTP server, for {@code updates/table.py}. */
record Updates(HoldfastClient client, DataSource dataSource) {
  static void listen(int port) throws IOException {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(System.getenv("JDBC_URL"));
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.createContext("/accounts/", new Updates(HoldfastClient.fromEnvironment(), pool)::serve);
    server.setExecutor(Executors.newCachedThreadPool());
    server.start();
  }

  private void serve(HttpExchange exchange) throws IOException {
    String[] path = exchange.getRequestURI().getPath().split("/", -1);
    try {
      if (path[3].equals("locked")) {
        locked(Long.parseLong(path[2]));
      } else {
        unlocked(Long.parseLong(path[2]));
      }
      exchange.sendResponseHeaders(200, -1);
    } catch (SQLException | InterruptedException | RuntimeException failure) {
      System.getLogger("host").log(Level.ERROR, "a deposit has failed", failure);
      exchange.sendResponseHeaders(500, -1);
    }
  }

  private void locked(long id) throws SQLException, InterruptedException {
    client.lock("accounts/" + id).run(Duration.ofSeconds(10), lease -> {
      try (Connection connection = dataSource.getConnection()) {
        connection.setAutoCommit(false);
        try {
          storeToken(connection, id, lease.token());
          long balance = readBalance(connection, id);
          writeBalance(connection, id, balance + 1, lease.token());
          connection.commit();
        } catch (SQLException | RuntimeException failure) {
          connection.rollback();
          throw failure;
        }
      }
    });
  }

  private void unlocked(long id) throws SQLException {
    try (Connection connection = dataSource.getConnection()) {
      connection.setAutoCommit(false);
      writeBalance(connection, id, readBalance(connection, id) + 1, 0);
      connection.commit();
    }
  }

  private static void storeToken(Connection connection, long id, long token) throws SQLException {
    try (PreparedStatement update =
        connection.prepareStatement("update accounts set fence = ? where id = ? and fence < ?")) {
      update.setLong(1, token);
      update.setLong(2, id);
      update.setLong(3, token);
      update.executeUpdate();
    }
  }

  private static long readBalance(Connection connection, long id) throws SQLException {
    try (PreparedStatement select =
        connection.prepareStatement("select balance from accounts where id = ?")) {
      select.setLong(1, id);
      try (ResultSet row = select.executeQuery()) {
        row.next();
        return row.getLong(1);
      }
    }
  }

  private static void writeBalance(Connection connection, long id, long balance, long token)
      throws SQLException {
    try (PreparedStatement update =
        connection.prepareStatement(
            "update accounts set balance = ?, fence = ? where id = ? and fence <= ?")) {
      update.setLong(1, balance);
      update.setLong(2, token);
      update.setLong(3, id);
      update.setLong(4, token);
      if (update.executeUpdate() == 0) {
        throw new SQLException("a later holder has written");
      }
    }
  }
}
