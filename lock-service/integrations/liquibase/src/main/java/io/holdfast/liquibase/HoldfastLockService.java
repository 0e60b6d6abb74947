package io.holdfast.liquibase;

import io.holdfast.client.Force;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseGroup;
import io.holdfast.client.LeaseLostException;
import io.holdfast.client.LockInfo;
import io.holdfast.client.LossReason;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import liquibase.GlobalConfiguration;
import liquibase.Scope;
import liquibase.changelog.ChangeLogHistoryServiceFactory;
import liquibase.database.Database;
import liquibase.database.OfflineConnection;
import liquibase.database.jvm.JdbcConnection;
import liquibase.exception.DatabaseException;
import liquibase.exception.LockException;
import liquibase.lockservice.DatabaseChangeLogLock;
import liquibase.lockservice.LockService;
import liquibase.logging.Logger;
import liquibase.util.NetUtil;
import org.jspecify.annotations.Nullable;

/**
 * Liquibase's lock as a lease of Holdfast. Two deployments never migrate a database at once, and a
 * process that is killed while it migrates frees the lock by its death. The table {@code
 * DATABASECHANGELOGLOCK} is not used.
 *
 * <p>Liquibase finds this class by itself. If the lease is lost during a migration, its connection
 * to the database is cut, so that nothing runs beside the next holder.
 */
public final class HoldfastLockService implements LockService {
  /** Above {@code PRIORITY_DATABASE}, which lock services for one product have. */
  private static final int PRIORITY = PRIORITY_DATABASE + 100;

  /**
   * By the object that Liquibase migrates with. Another migration in this process makes Liquibase
   * forget its lock services, and ask a new one to release the lock.
   */
  private static final Map<Database, Hold> HOLDS =
      Collections.synchronizedMap(new IdentityHashMap<>());

  private record Hold(LeaseGroup leases, Access access, Optional<ConnectionLock> onConnection) {}

  private interface Question<T> {
    T ask(HoldfastClient client) throws InterruptedException;
  }

  private @Nullable Database database;
  private @Nullable Long waitMinutes;

  /** For Liquibase. */
  public HoldfastLockService() {}

  /**
   * Lets all migrations in this process use a client of the application, which stays open. Without
   * it each migration connects to {@link HoldfastConfiguration#ENDPOINTS}.
   *
   * @param client null to go back to the configured endpoints
   */
  public static void use(@Nullable HoldfastClient client) {
    Access.use(client);
  }

  /** Whether a client was given to {@link #use}. */
  public static boolean hasClient() {
    return Access.hasClient();
  }

  @Override
  public int getPriority() {
    return PRIORITY;
  }

  /** Every database with a connection, unless {@link HoldfastConfiguration#ENABLED} is false. */
  @Override
  public boolean supports(Database candidate) {
    return HoldfastConfiguration.ENABLED.getCurrentValue()
        && !(candidate.getConnection() instanceof OfflineConnection);
  }

  @Override
  public void setDatabase(Database ours) {
    database = ours;
  }

  private Database database() {
    return Objects.requireNonNull(database, "Liquibase has not set the database");
  }

  /** How long {@link #waitForLock} waits, in minutes. */
  @Override
  public void setChangeLogLockWaitTime(long minutes) {
    waitMinutes = minutes;
  }

  /** Without effect: the service wakes the next in line, and nothing asks again and again. */
  @Override
  public void setChangeLogLockRecheckTime(long seconds) {}

  @Override
  public boolean hasChangeLogLock() {
    return HOLDS.containsKey(database());
  }

  @Override
  public void waitForLock() throws LockException {
    Long minutes = waitMinutes;
    if (minutes == null) {
      minutes = GlobalConfiguration.CHANGELOGLOCK_WAIT_TIME.getCurrentValue();
    }
    if (!acquire(Duration.ofMinutes(minutes))) {
      String holders =
          Stream.of(listLocks())
              .map(DatabaseChangeLogLock::getLockedBy)
              .collect(Collectors.joining(", "));
      throw new LockException(
          "The lock '%s' was not free for %d minutes; it is held by %s"
              .formatted(
                  name(),
                  minutes,
                  holders.isEmpty()
                      ? "the database connection of an earlier migration, which is still open"
                      : holders));
    }
  }

  @Override
  public boolean acquireLock() throws LockException {
    return acquire(Duration.ZERO);
  }

  private boolean acquire(Duration wait) throws LockException {
    if (hasChangeLogLock()) {
      return true;
    }
    long began = System.nanoTime();
    String[] names = ChangelogLockNames.of(database()).toArray(String[]::new);
    Optional<ConnectionLock> onConnection = ConnectionLock.of(database(), names[0]);
    Access access = Access.open();
    Optional<LeaseGroup> leases = Optional.empty();
    try {
      leases = ask(access, "grant", it -> it.locks(names).owner(owner()).tryAcquire(wait));
    } finally {
      if (leases.isEmpty()) {
        access.close();
      }
    }
    if (leases.isEmpty()) {
      return false;
    }
    HOLDS.put(database(), new Hold(leases.get(), access, onConnection));
    boolean ready = false;
    try {
      for (Lease lease : leases.get().leases()) {
        lease.scoped(Thread.currentThread()).onLost(this::cutConnection);
      }
      ready = prepare(onConnection, wait.minusNanos(System.nanoTime() - began));
      return ready;
    } catch (LeaseLostException closed) {
      throw new LockException("The client was closed before the migration began", closed);
    } finally {
      if (!ready) {
        releaseLock();
      }
    }
  }

  /** Waits for statements of earlier holders, and forgets what was read before they ended. */
  private boolean prepare(Optional<ConnectionLock> onConnection, Duration wait)
      throws LockException {
    try {
      database().rollback();
      if (onConnection.isPresent() && !onConnection.get().acquire(wait)) {
        return false;
      }
    } catch (DatabaseException | SQLException e) {
      throw new LockException(e);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
    Scope.getCurrentScope().getSingleton(ChangeLogHistoryServiceFactory.class).resetAll();
    return true;
  }

  private void cutConnection(LossReason why) {
    Logger log = Scope.getCurrentScope().getLog(HoldfastLockService.class);
    log.severe("The changelog lock is lost (" + why + "): aborting the migration");
    if (database().getConnection() instanceof JdbcConnection connection) {
      try {
        Connection underlying = connection.getUnderlyingConnection();
        underlying.abort(Runnable::run);
        underlying.close(); // H2 does nothing at an abort.
      } catch (SQLException e) {
        log.severe("The database connection could not be aborted", e);
      }
    }
  }

  @Override
  public void releaseLock() {
    Hold hold = HOLDS.remove(database());
    if (hold == null) {
      return;
    }
    try {
      if (hold.onConnection().isPresent()) {
        hold.onConnection().get().release();
      }
    } catch (SQLException e) {
      Scope.getCurrentScope()
          .getLog(HoldfastLockService.class)
          .warning("The advisory lock stays until the database connection is closed", e);
    } finally {
      hold.leases().close();
      hold.access().close();
    }
  }

  @Override
  public DatabaseChangeLogLock[] listLocks() throws LockException {
    Map<String, LockInfo.Holder> holders = new LinkedHashMap<>();
    try (Access access = Access.open()) {
      for (String name : ChangelogLockNames.of(database())) {
        ask(access, "describe", it -> it.reads().lock(name).holders())
            .forEach(holder -> holders.putIfAbsent(holder.owner(), holder));
      }
    }
    return holders.values().stream()
        .map(
            holder ->
                new DatabaseChangeLogLock(
                    1, Date.from(Instant.now().minus(holder.heldFor())), holder.owner()))
        .toArray(DatabaseChangeLogLock[]::new);
  }

  /** Takes the lock from its holder, whose migration ends with its connection. */
  @Override
  public void forceReleaseLock() throws LockException {
    try (Access access = Access.open()) {
      for (String name : ChangelogLockNames.of(database())) {
        Duration delay =
            ask(access, "force-release", it -> it.forceRelease(name, Force.ALL)).delay();
        if (!delay.isZero()) {
          Scope.getCurrentScope()
              .getUI()
              .sendMessage(
                  "The lock '%s' is free in at most %d s. If its migration has stopped, 'holdfast force-release --now' frees it at once"
                      .formatted(name, delay.plusMillis(999).toSeconds()));
        }
      }
    }
    releaseLock();
  }

  private <T> T ask(Access access, String what, Question<T> question) throws LockException {
    try {
      return question.ask(access.client());
    } catch (InterruptedException e) {
      throw interrupted(e);
    } catch (HoldfastException e) {
      throw new LockException("Holdfast did not " + what + " the lock '" + name() + "'", e);
    }
  }

  private LockException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new LockException("Interrupted while waiting for the lock '" + name() + "'", cause);
  }

  /** Deployments that share a changelog table have the same name. */
  private String name() {
    return ChangelogLockNames.of(database()).get(0);
  }

  /** What operators and {@code liquibase list-locks} see. */
  private static String owner() {
    return "Liquibase, process %d on %s"
        .formatted(ProcessHandle.current().pid(), NetUtil.getLocalHostName());
  }

  /** Nothing to forget: what is held is known by its database. */
  @Override
  public void reset() {}

  @Override
  public void init() {}

  @Override
  public void destroy() {
    releaseLock();
  }
}
