package io.holdfast.liquibase;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Lease;
import io.holdfast.client.LockInfo;
import io.holdfast.client.LossReason;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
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

  private record Hold(Lease lease, Access access) {}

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
    return Objects.requireNonNull(database, "Liquibase names the database first");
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
      throw new LockException(
          "The lock '%s' was not free for %d minutes; it is held by %s"
              .formatted(
                  name(),
                  minutes,
                  Stream.of(listLocks())
                      .map(DatabaseChangeLogLock::getLockedBy)
                      .collect(Collectors.joining(", "))));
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
    Access access = Access.open();
    Optional<Lease> lease = Optional.empty();
    try {
      lease =
          ask(access, "grant", it -> it.lock(name()).owner(owner()).tryAcquire(wait))
              .map(granted -> granted.onLost(this::cutConnection));
      lease.ifPresent(granted -> HOLDS.put(database(), new Hold(granted, access)));
    } finally {
      if (lease.isEmpty()) {
        access.close();
      }
    }
    if (lease.isPresent()) {
      forgetWhatWasReadBefore();
    }
    return lease.isPresent();
  }

  /** Another process may have migrated the database while this one waited. */
  private void forgetWhatWasReadBefore() throws LockException {
    try {
      database().rollback();
    } catch (DatabaseException e) {
      releaseLock();
      throw new LockException(e);
    }
    Scope.getCurrentScope().getSingleton(ChangeLogHistoryServiceFactory.class).resetAll();
  }

  private void cutConnection(LossReason why) {
    Logger log = Scope.getCurrentScope().getLog(HoldfastLockService.class);
    log.severe("The lock '" + name() + "' is lost (" + why + "): the migration ends here");
    if (database().getConnection() instanceof JdbcConnection connection) {
      try {
        Connection underlying = connection.getUnderlyingConnection();
        underlying.abort(Runnable::run);
        underlying.close(); // H2 does nothing at an abort.
      } catch (SQLException e) {
        log.severe("The connection to the database could not be cut", e);
      }
    }
  }

  @Override
  public void releaseLock() {
    Hold hold = HOLDS.remove(database());
    if (hold != null) {
      hold.lease().close();
      hold.access().close();
    }
  }

  @Override
  public DatabaseChangeLogLock[] listLocks() throws LockException {
    List<LockInfo.Holder> holders;
    try (Access access = Access.open()) {
      holders = ask(access, "describe", it -> it.reads().lock(name()).holders());
    }
    return holders.stream()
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
      ask(access, "take back", it -> it.forceRelease(name()));
    }
    releaseLock();
  }

  private <T> T ask(Access access, String what, Question<T> question) throws LockException {
    try {
      return question.ask(access.client());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LockException("Interrupted while waiting for the lock '" + name() + "'", e);
    } catch (HoldfastException e) {
      throw new LockException("Holdfast did not " + what + " the lock '" + name() + "'", e);
    }
  }

  /** Deployments that share a changelog table have the same name. */
  private String name() {
    String configured = HoldfastConfiguration.LOCK.getCurrentValue();
    if (configured != null) {
      return configured;
    }
    return Stream.of(
            "liquibase", database().getLiquibaseCatalogName(), database().getLiquibaseSchemaName())
        .filter(part -> part != null && !part.isEmpty())
        .map(part -> part.toLowerCase(Locale.ROOT))
        .collect(Collectors.joining("/"));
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
