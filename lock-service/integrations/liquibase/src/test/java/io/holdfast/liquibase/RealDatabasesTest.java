package io.holdfast.liquibase;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.cluster.Ports;
import io.holdfast.client.Force;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.fixtures.MariaServer;
import io.holdfast.fixtures.PostgresServer;
import io.holdfast.testing.InMemoryHoldfast;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import liquibase.database.Database;
import liquibase.database.DatabaseFactory;
import liquibase.database.jvm.JdbcConnection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What PostgreSQL and MariaDB do differently from H2. */
@Timeout(120)
@Tag("slow")
class RealDatabasesTest {
  private final InMemoryHoldfast holdfast = new InMemoryHoldfast();
  private final HoldfastClient client = holdfast.newClient();

  @BeforeEach
  void lendTheClient() {
    HoldfastLockService.use(client);
  }

  @AfterEach
  void stop() {
    HoldfastLockService.use(null);
    holdfast.close();
  }

  private static Database database(Connection connection) throws Exception {
    return DatabaseFactory.getInstance()
        .findCorrectDatabaseImplementation(new JdbcConnection(connection));
  }

  private static HoldfastLockService service(Database database) {
    HoldfastLockService service = new HoldfastLockService();
    service.setDatabase(database);
    return service;
  }

  private static boolean ask(Connection connection, String sql) {
    try (Statement statement = connection.createStatement()) {
      if (!statement.execute(sql)) {
        return false;
      }
      ResultSet row = statement.getResultSet();
      return row.next() && row.getBoolean(1);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void theNextMigrationWaitsForTheStatementOfAHolderThatLostItsLease() throws Exception {
    PostgresServer.assumeInstalled();
    try (PostgresServer server = new PostgresServer(Ports.reserve());
        Connection gate = DriverManager.getConnection(server.url());
        Connection dying = DriverManager.getConnection(server.url());
        Connection living = DriverManager.getConnection(server.url())) {
      HoldfastLockService first = service(database(dying));
      HoldfastLockService next = service(database(living));
      assertThat(first.acquireLock()).isTrue();
      ask(gate, "select true from pg_advisory_lock(7)");
      CompletableFuture<Boolean> orphan =
          CompletableFuture.supplyAsync(() -> ask(dying, "select true from pg_advisory_lock(7)"));
      while (!ask(gate, "select count(*) > 0 from pg_locks where not granted")) {
        assertThat(orphan).isNotDone();
      }

      client.forceRelease("liquibase/postgres/public", Force.ALL.now());
      assertThat(orphan.handle((result, cut) -> cut).get()).as("connection is cut").isNotNull();
      assertThat(next.acquireLock()).as("while the statement runs").isFalse();
      assertThat(client.reads().lock("liquibase/postgres/public").holders()).isEmpty();

      ask(gate, "select pg_advisory_unlock(7)");
      next.waitForLock();
      next.releaseLock();
      first.releaseLock();
      assertThat(ask(gate, "select count(*) > 0 from pg_locks where locktype = 'advisory'"))
          .as("a connection that stays open keeps no lock")
          .isFalse();
    }
  }

  @Test
  void oneChangelogTableHasOneLockHoweverItIsNamed() throws Exception {
    MariaServer.assumeInstalled();
    try (MariaServer server = new MariaServer(Ports.reserve());
        Connection admin = DriverManager.getConnection(server.url())) {
      ask(admin, "create database shop");
      try (Connection one = DriverManager.getConnection(server.url() + "shop");
          Connection other = DriverManager.getConnection(server.url() + "shop")) {
        Database asSpring = database(one);
        asSpring.setLiquibaseCatalogName("meta");
        Database asCommandLine = database(other);
        asCommandLine.setLiquibaseCatalogName("meta");
        asCommandLine.setLiquibaseSchemaName("meta");

        assertThat(service(asSpring).acquireLock()).isTrue();
        assertThat(service(asCommandLine).acquireLock()).isFalse();
        service(asSpring).releaseLock();

        for (String ofReleasedJar : List.of("liquibase/meta/shop", "liquibase/meta/meta")) {
          try (Lease held = holdfast.newClient().lock(ofReleasedJar).acquire()) {
            assertThat(service(asSpring).acquireLock()).as(held.lock()).isFalse();
            assertThat(service(asCommandLine).acquireLock()).as(held.lock()).isFalse();
          }
        }
        assertThat(service(asCommandLine).acquireLock()).isTrue();
        service(asCommandLine).releaseLock();
      }
    }
  }
}
