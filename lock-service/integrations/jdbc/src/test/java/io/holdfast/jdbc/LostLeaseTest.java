package io.holdfast.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Force;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.testing.InMemoryHoldfast;
import java.sql.Connection;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Real leases, and transactions as applications begin them. */
class LostLeaseTest {
  private final InMemoryHoldfast holdfast = new InMemoryHoldfast();
  private final HoldfastClient paused = holdfast.newClient();
  private final HoldfastClient next = holdfast.newClient();
  private final FencingGuard guard = new FencingGuard();
  private H2Database database;
  private JdbcTemplate jdbc;
  private TransactionTemplate transaction;

  @BeforeEach
  void start() throws Exception {
    database = new H2Database();
    database.createTables();
    DriverManagerDataSource source = new DriverManagerDataSource(H2Database.URL);
    jdbc = new JdbcTemplate(source);
    transaction = new TransactionTemplate(new JdbcTransactionManager(source));
    jdbc.update("insert into accounts (id, balance) values (7, 0)");
  }

  @AfterEach
  void stop() {
    database.close();
  }

  private void pay(Lease lease, int balance) {
    transaction.executeWithoutResult(
        status -> {
          jdbc.execute((Connection connection) -> guard.admit(connection, lease));
          jdbc.update("update accounts set balance = ? where id = 7", balance);
        });
  }

  private int balance() {
    return jdbc.queryForObject("select balance from accounts where id = 7", Integer.class);
  }

  @Test
  void aFenceShutsOutTheFormerHolderBeforeTheNextOneWrites() throws Exception {
    Lease lost = paused.lock("accounts/7").acquire();
    next.forceRelease("accounts/7", Force.ALL.now());
    Lease current = next.lock("accounts/7").acquire();

    transaction.executeWithoutResult(
        status -> jdbc.execute((Connection connection) -> guard.fence(connection, current)));

    assertThatThrownBy(() -> pay(lost, 11)).isInstanceOf(StaleTokenException.class);
    assertThat(balance()).isZero();
  }

  @Test
  void aClientThatWasPausedBeyondItsTtlChangesNothing() throws Exception {
    Lease lost = paused.lock("accounts/7").acquire();
    pay(lost, 10);
    holdfast.freeze(paused);
    holdfast.advance(Duration.ofSeconds(20));
    pay(next.lock("accounts/7").acquire(), 20);

    assertThatThrownBy(() -> pay(lost, 11))
        .isInstanceOfSatisfying(
            StaleTokenException.class,
            late -> {
              assertThat(late.lock()).isEqualTo("accounts/7");
              assertThat(late.token()).isEqualTo(1);
              assertThat(late.newest()).isEqualTo(2);
            })
        .hasMessageContaining("'accounts/7' was lost");
    assertThat(balance()).isEqualTo(20);
  }

  @Test
  void anOlderSharedHolderLearnsThatTheGuardIsForExclusiveLocks() throws Exception {
    Lease older = paused.lock("accounts/7").shared().acquire();
    pay(next.lock("accounts/7").shared().acquire(), 20);
    assertThatThrownBy(() -> pay(older, 10))
        .isInstanceOf(StaleTokenException.class)
        .hasMessageContaining("write under an exclusive lock")
        .hasMessageNotContaining("lost");
  }

  @Test
  void outsideOfATransactionTheGuardSaysSo() throws Exception {
    Lease lease = next.lock("accounts/7").acquire();
    assertThatThrownBy(
            () -> jdbc.execute((Connection connection) -> guard.admit(connection, lease)))
        .isNotInstanceOf(DataAccessException.class)
        .hasMessageContaining("begin a transaction");
  }

  @Test
  void locksOfOneDatabaseHaveTokensOfTheirOwn() throws Exception {
    pay(next.lock("accounts/7").acquire(), 1);
    pay(next.lock("ACCOUNTS/7").acquire(), 2);
    pay(next.lock("accounts/7 ").acquire(), 3);
    assertThat(jdbc.queryForObject("select count(*) from holdfast_fences", Integer.class))
        .isEqualTo(3);
  }
}
