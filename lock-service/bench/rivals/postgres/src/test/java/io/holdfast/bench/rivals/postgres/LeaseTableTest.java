package io.holdfast.bench.rivals.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.bench.worker.Executables;
import io.holdfast.bench.worker.LockClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LeaseTableTest {
  private static final String LOCK = "contended";

  @Test
  void aPollNeitherWaitsForNorLocksTheRowOfAnotherAcquire(@TempDir Path folder) throws Exception {
    assumeTrue(Executables.find("postgres").isPresent(), "PostgreSQL (apt install postgresql)");
    try (Servers servers = new Servers(Files.createDirectory(folder.resolve("postgres")))) {
      LeaseTable table = new LeaseTable();
      table.setUp(servers);
      LockClient next = table.client(servers.pool(), "next", LOCK);
      Connection holder = servers.pool().borrow();
      Connection poller = servers.pool().borrow();
      holder.setAutoCommit(false);
      poller.setAutoCommit(false);
      // Turns a wait for the row into an error.
      value(poller, "SELECT set_config('lock_timeout', '1s', false)");

      assertThat(acquires(holder)).isTrue();
      assertThat(acquires(poller)).as("beside an uncommitted acquire").isFalse();
      holder.commit();
      assertThat(acquires(poller)).as("after its commit").isFalse();
      assertThat(value(poller, "SELECT txid_current_if_assigned()"))
          .as("the transaction id that a row lock would need")
          .isNull();

      servers.query("UPDATE leases SET expires_at = '-infinity' RETURNING name");
      next.acquire();
      assertThat(next.token()).as("the token after an expiry").isEqualTo(2);
      next.release();
      assertThat(acquires(poller)).as("after a release").isTrue();
    }
  }

  private static boolean acquires(Connection connection) throws SQLException {
    try (PreparedStatement acquire = connection.prepareStatement(LeaseTable.ACQUIRE)) {
      acquire.setString(1, "owner");
      acquire.setString(2, LOCK);
      return acquire.executeQuery().next();
    }
  }

  private static String value(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      ResultSet rows = statement.executeQuery(sql);
      rows.next();
      return rows.getString(1);
    }
  }
}
