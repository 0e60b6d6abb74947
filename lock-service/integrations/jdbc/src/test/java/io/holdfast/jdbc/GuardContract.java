package io.holdfast.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.testing.InMemoryHoldfast;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the guard does on every database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 4, unit = TimeUnit.MINUTES)
abstract class GuardContract {
  private static final String BALANCE = "select balance from accounts where id = 7";

  private final FencingGuard guard = new FencingGuard();
  private final Callable<TestDatabase> start;
  private TestDatabase database;

  GuardContract(Callable<TestDatabase> start) {
    this.start = start;
  }

  /** Not in a BeforeAll method: Failsafe would not report that the tests were skipped. */
  @BeforeEach
  void startOnce() throws Exception {
    if (database == null) {
      database = start.call();
      database.createTables();
    }
  }

  @AfterAll
  void stop() {
    if (database != null) {
      database.close();
    }
  }

  @ParameterizedTest(name = "isolation level {0}")
  @ValueSource(
      ints = {
        Connection.TRANSACTION_READ_COMMITTED,
        Connection.TRANSACTION_REPEATABLE_READ,
        Connection.TRANSACTION_SERIALIZABLE
      })
  void noOrderOfStepsLosesAnUpdate(int isolation) throws Exception {
    forget();
    Interleavings.Outcome outcome = Interleavings.of(database, isolation, guard::admit);
    assertThat(outcome.lostUpdates()).isZero();
    assertThat(outcome.refusedOld()).isPositive();
    assertThat(outcome.refusedNew()).isZero();
  }

  @Test
  void theStatementsOfTheStandardAreAsSafe() throws Exception {
    FencingGuard standard = new FencingGuard("holdfast_fences", Dialect.STANDARD);
    assertThat(lostWith(standard::admit)).isZero();
  }

  @Test
  void withoutTheGuardUpdatesAreLost() throws Exception {
    assertThat(lostWith((connection, lock, token) -> {})).isPositive();
  }

  @Test
  void aClientThatIsPausedPastItsTtlLosesAnUpdateOnlyWithoutTheGuard() throws Exception {
    assertThat(lostToAPause(guard::admit)).isZero();
    assertThat(lostToAPause((connection, lock, token) -> {})).isOne();
  }

  /** How many payments were made that the account does not show. */
  private long lostToAPause(Interleavings.Admission admission) throws Exception {
    forget();
    try (InMemoryHoldfast holdfast = new InMemoryHoldfast();
        Connection one = database.connect();
        Connection other = database.connect()) {
      Sql.update(one, "delete from accounts");
      Sql.update(one, "insert into accounts (id, balance) values (7, 0)");
      one.commit();
      HoldfastClient paused = holdfast.newClient();
      Lease lost = paused.lock("accounts/7").acquire();
      long read = read(one, admission, lost);
      holdfast.freeze(paused);
      holdfast.advance(Duration.ofSeconds(20));
      Lease next = holdfast.newClient().lock("accounts/7").acquire();
      int payments = pay(other, admission, next, read(other, admission, next));
      payments += pay(one, admission, lost, read);
      return payments - Sql.number(one, BALANCE);
    }
  }

  private static long read(Connection connection, Interleavings.Admission admission, Lease lease)
      throws SQLException {
    admission.admit(connection, lease.lock(), lease.token());
    long balance = Sql.number(connection, BALANCE);
    connection.commit();
    return balance;
  }

  private static int pay(
      Connection connection, Interleavings.Admission admission, Lease lease, long read)
      throws SQLException {
    try {
      admission.admit(connection, lease.lock(), lease.token());
      Sql.update(connection, "update accounts set balance = ? where id = 7", read + 1);
      connection.commit();
      return 1;
    } catch (StaleTokenException refused) {
      connection.rollback();
      return 0;
    }
  }

  @Test
  void aGuardThatOnlyComparesIsCaught() throws Exception {
    Interleavings.Admission compares =
        (connection, lock, token) -> {
          long newest =
              Sql.number(
                  connection,
                  "select coalesce(max(token), 0) from holdfast_fences where lock_name = ?",
                  lock);
          if (newest > token) {
            throw new StaleTokenException(lock, token, newest);
          }
        };
    assertThat(lostWith(compares)).isPositive();
  }

  @Test
  void aGuardInATransactionOfItsOwnIsCaught() throws Exception {
    Interleavings.Admission apart =
        (connection, lock, token) -> {
          guard.admit(connection, lock, token);
          connection.commit();
        };
    assertThat(lostWith(apart)).isPositive();
  }

  private int lostWith(Interleavings.Admission admission) throws Exception {
    forget();
    return Interleavings.of(database, Connection.TRANSACTION_READ_COMMITTED, admission)
        .lostUpdates();
  }

  private void forget() throws SQLException {
    try (Connection connection = database.connect()) {
      Sql.update(connection, "delete from holdfast_fences");
      connection.commit();
    }
  }

  @Test
  void aRolledBackReadLetsOlderHoldersInAgainUnlessTheyWereFenced() throws SQLException {
    try (Connection old = database.connect();
        Connection next = database.connect()) {
      guard.admit(next, "rolled-back", 2);
      next.rollback();
      assertThat(guard.fence(old, "rolled-back", 1)).isOne();

      next.setAutoCommit(true);
      guard.fence(next, "rolled-back", 2);
      assertThat(next.getAutoCommit()).isTrue();
      next.setAutoCommit(false);
      guard.admit(next, "rolled-back", 2);
      next.rollback();
      assertThatThrownBy(() -> guard.fence(old, "rolled-back", 1))
          .isInstanceOf(StaleTokenException.class);
      assertThat(guard.fence(next, "rolled-back", 3)).as("the row is not left locked").isEqualTo(3);
    }
  }

  @Test
  void aFreshRowIsFreshInEveryTimeZone() throws SQLException {
    try (Connection west = database.connect();
        Connection east = database.connect()) {
      Sql.update(west, database.setTimeZone("-08:00"));
      Sql.update(east, database.setTimeZone("+08:00"));
      guard.fence(west, "zones", 1);
      assertThat(
              Sql.number(
                  east,
                  "select count(*) from holdfast_fences where lock_name = 'zones' and used_at between"
                      + " current_timestamp - interval '1' hour and current_timestamp + interval '1' hour"))
          .isOne();
    }
  }

  /** For databases whose table had a column without a time zone. */
  void assertThatTheMigrationKeepsTokensAndMakesRowsFresh() throws SQLException {
    try (Connection connection = database.connect()) {
      guard.fence(connection, "migrated", 2);
      Sql.update(
          connection, "alter table holdfast_fences alter column used_at set data type timestamp");
      Sql.update(
          connection, "update holdfast_fences set used_at = timestamp '2020-01-01 00:00:00'");
      Sql.update(
          connection,
          """
          alter table holdfast_fences alter column used_at set data type timestamp with time zone using current_timestamp;
          """);
      connection.commit();
      assertThat(
              Sql.number(
                  connection,
                  "select count(*) from holdfast_fences"
                      + " where used_at < current_timestamp - interval '1' hour"))
          .isZero();
      assertThatThrownBy(() -> guard.fence(connection, "migrated", 1))
          .isInstanceOf(StaleTokenException.class);
    }
  }

  @Test
  void aConnectionThatCommitsByItselfIsRefused() throws SQLException {
    try (Connection connection = database.connect()) {
      connection.setAutoCommit(true);
      assertThatThrownBy(() -> guard.admit(connection, "orders/42", 1))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("begin a transaction");
    }
  }

  @Test
  void theFencedUpdateOfTheManualRefusesOnlyAnOlderToken() throws Exception {
    List<String> printed =
        Files.readAllLines(Path.of("../../../docs/clients.md")).stream()
            .dropWhile(line -> !line.equals("```sql"))
            .map(line -> line.replace(";", ""))
            .toList();
    String update = printed.get(2).replaceAll(":[a-z]+", "?");
    try (Connection connection = database.connect()) {
      Sql.update(connection, "create table orders (id integer primary key, state varchar(9))");
      Sql.update(connection, "insert into orders values (42, 'new')");
      Sql.update(connection, printed.get(1));

      assertThat(Sql.update(connection, update, "paid", 2, 42, 2))
          .as("a row from before the column")
          .isOne();
      assertThat(Sql.update(connection, update, "paid", 2, 42, 2)).as("a repeated write").isOne();
      assertThat(Sql.update(connection, update, "late", 1, 42, 1)).isZero();
      connection.rollback();
    }
  }
}
