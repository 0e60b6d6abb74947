package io.holdfast.jdbc;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/** A database that tests share, and what differs between products. */
interface TestDatabase extends AutoCloseable {
  /** A new connection that does not commit by itself. */
  Connection connect() throws SQLException;

  /** The number by which the database knows a connection. */
  long number(Connection connection) throws SQLException;

  /** Whether the connection of that number waits for a lock of another one. */
  boolean isBlocked(long number) throws SQLException;

  /** Whether {@link #isBlocked} also sees a first insert that waits for another one. */
  default boolean showsBlockedInserts() {
    return true;
  }

  default String setTimeZone(String offset) {
    return "set time zone '" + offset + "'";
  }

  /** The script that users run, for this product. */
  default String schema() {
    return "schema.sql";
  }

  default void createTables() throws SQLException, IOException {
    try (Connection connection = connect();
        Statement statement = connection.createStatement();
        InputStream script = FencingGuard.class.getResourceAsStream(schema())) {
      String sql = new String(script.readAllBytes(), StandardCharsets.UTF_8);
      statement.execute(sql.replace(";", ""));
      statement.execute("create table accounts (id integer primary key, balance integer not null)");
      connection.commit();
    }
  }

  @Override
  void close();
}
