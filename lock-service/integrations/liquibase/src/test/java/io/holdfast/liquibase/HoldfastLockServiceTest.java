package io.holdfast.liquibase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.LockInfo;
import io.holdfast.testing.InMemoryHoldfast;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;
import liquibase.Liquibase;
import liquibase.Scope;
import liquibase.database.Database;
import liquibase.exception.LockException;
import liquibase.lockservice.LockService;
import liquibase.lockservice.LockServiceFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Liquibase itself, run by several deployments against one database. */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Tag("slow")
class HoldfastLockServiceTest {
  private static final String LOCK = "liquibase/migrations/public";

  /** Liquibase tells each step; kept in a field, or its level is forgotten. */
  private static final Logger CHATTER = Logger.getLogger("liquibase");

  private final InMemoryHoldfast holdfast = new InMemoryHoldfast();
  private final HoldfastClient first = holdfast.newClient();
  private final HoldfastClient other = holdfast.newClient();
  private final AtomicInteger migrations = new AtomicInteger();
  private Connection observer;

  @BeforeEach
  void start() throws SQLException {
    CHATTER.setLevel(Level.OFF);
    observer = DriverManager.getConnection(Deployment.DATABASE);
    HoldfastLockService.use(first);
  }

  @AfterEach
  void stop() throws SQLException {
    HoldfastLockService.use(null);
    observer.close();
  }

  private int count(String query) throws SQLException {
    try (Statement statement = observer.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      rows.next();
      return rows.getInt(1);
    }
  }

  private LockInfo lock() {
    try {
      return other.reads().lock(LOCK);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void liquibaseTakesItsLockFromHoldfast() throws Exception {
    Runnable deployment = new Deployment(first, () -> assertThat(lock().holders()).hasSize(1));
    deployment.run();
    deployment.run();
    assertThat(lock().holders()).isEmpty();
    assertThat(lock().token()).isPositive();
    assertThat(count("select count(*) from orders")).isEqualTo(1);
    assertThat(
            count(
                "select count(*) from information_schema.tables"
                    + " where table_name = 'DATABASECHANGELOGLOCK'"))
        .isZero();
  }

  @Test
  void aSecondDeploymentWaitsAndFindsNothingToDo() throws Exception {
    Runnable second = Deployment.elsewhere(other, migrations::incrementAndGet);
    CompletableFuture<?>[] waits = new CompletableFuture<?>[1];
    new Deployment(
            first,
            () -> {
              migrations.incrementAndGet();
              waits[0] = CompletableFuture.runAsync(second);
              while (lock().waiting() == 0 && !waits[0].isDone()) {
                Thread.onSpinWait();
              }
            })
        .run();
    waits[0].join();
    assertThat(migrations).hasValue(1);
    assertThat(count("select count(*) from orders")).isEqualTo(1);
  }

  @Test
  void closingTheClientAbortsAMigrationBeforeItsLockIsFreed() {
    AtomicInteger holdersAfterClose = new AtomicInteger();
    Runnable closes =
        () -> {
          first.close();
          holdfast.advance(Duration.ofMinutes(1));
          holdersAfterClose.set(lock().holders().size());
        };
    assertThatThrownBy(new Deployment(first, closes)::run).isInstanceOf(CompletionException.class);
    assertThat(holdersAfterClose).hasValue(1);
    assertThat(lock().holders()).isEmpty();
  }

  @Test
  void theNextDeploymentGoesOnSoonAfterTheFirstHasDied() throws Exception {
    Runnable dies =
        () -> {
          holdfast.cutOff(first);
          holdfast.advance(Duration.ofSeconds(20));
        };
    assertThatThrownBy(new Deployment(first, dies)::run)
        .as("a migration without its lock is cut off from the database")
        .isInstanceOf(CompletionException.class);

    new Deployment(other, migrations::incrementAndGet).run();
    assertThat(migrations).hasValue(1);
    assertThat(count("select count(*) from orders")).isEqualTo(1);
  }

  @Test
  void listLocksAndReleaseLocksWork() throws Exception {
    try (Liquibase liquibase = Deployment.liquibase()) {
      Lease lease = other.lock(LOCK).owner("billing on host-7").acquire();
      assertThat(liquibase.listLocks())
          .singleElement()
          .satisfies(lock -> assertThat(lock.getLockedBy()).isEqualTo("billing on host-7"));
      liquibase.forceReleaseLocks();
      assertThat(lock().holders()).as("during the delay").hasSize(1);
      assertThatThrownBy(() -> lease.finish(Duration.ZERO)).isInstanceOf(LeaseLostException.class);
      assertThat(lock().holders()).isEmpty();
    }
  }

  @Test
  void aWaitThatEndsNamesTheHolder() throws Exception {
    try (Liquibase liquibase = Deployment.liquibase()) {
      HoldfastLockService service = new HoldfastLockService();
      service.setDatabase(liquibase.getDatabase());
      service.setChangeLogLockWaitTime(0);
      Lease held = other.lock(LOCK).owner("billing on host-7").acquire();

      assertThatThrownBy(service::waitForLock).hasMessageContainingAll(LOCK, "billing on host-7");

      held.release();
      assertThat(service.acquireLock()).isTrue();
      service.destroy();
      assertThat(lock().holders()).isEmpty();
    }
  }

  @Test
  void withoutAnAddressTheMessageSaysWhatToSet() throws Exception {
    HoldfastLockService.use(null);
    try (Liquibase liquibase = Deployment.liquibase()) {
      LockService service =
          LockServiceFactory.getInstance().getLockService(liquibase.getDatabase());
      assertThatThrownBy(service::waitForLock)
          .isInstanceOf(LockException.class)
          .hasMessageContaining("set liquibase.holdfast.endpoints");
    }
  }

  @Test
  void itCanBeTurnedOff() throws Exception {
    try (Liquibase liquibase = Deployment.liquibase()) {
      Database database = liquibase.getDatabase();
      HoldfastLockService service = new HoldfastLockService();
      assertThat(service.supports(database)).isTrue();
      Scope.child(
          Map.of("liquibase.holdfast.enabled", false),
          () -> assertThat(service.supports(database)).isFalse());
    }
  }
}
