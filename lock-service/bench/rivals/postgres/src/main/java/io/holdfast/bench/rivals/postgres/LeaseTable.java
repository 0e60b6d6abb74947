package io.holdfast.bench.rivals.postgres;

import io.holdfast.bench.worker.LockClient;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * A table with a row for each lock. A commit returns when the primary and its standby have both
 * fsynced it. No load holds a lease for long enough to need a renewal.
 *
 * <p>A waiting client polls. NOTIFY would serialize the commits of all releases, also of those for
 * which nobody waits.
 */
final class LeaseTable implements Postgres.Recipe {
  private static final long PAUSE_MILLIS_MIN = 1;
  private static final long PAUSE_MILLIS_MAX = 64;

  /** Free space in each page, and no index on a column that changes, allow heap-only updates. */
  private static final String CREATE =
      """
      CREATE TABLE leases (
        name text PRIMARY KEY, owner text, token bigint NOT NULL DEFAULT 0, expires_at timestamptz
      ) WITH (fillfactor = 50)""";

  private static final String REGISTER =
      "INSERT INTO leases (name) VALUES (?) ON CONFLICT DO NOTHING";

  /**
   * An upsert would lock the row even if the lease is taken. A plain UPDATE would wait for an
   * uncommitted acquire, and then lock its row and so delay its release. The subquery returns the
   * name, because the ctid of a row that was just released can be invisible to this statement.
   */
  static final String ACQUIRE =
      """
      UPDATE leases SET owner = ?, token = token + 1, expires_at = now() + interval '15 seconds'
      WHERE name = (
        SELECT name FROM leases WHERE name = ? AND (owner IS NULL OR expires_at < now())
        FOR NO KEY UPDATE SKIP LOCKED)
      RETURNING token""";

  private static final String RELEASE =
      "UPDATE leases SET owner = NULL WHERE name = ? AND token = ?";

  @Override
  public String title() {
    return "table of leases";
  }

  @Override
  public void setUp(Servers servers) throws Exception {
    servers.startWithStandby();
    update(servers.pool(), CREATE);
  }

  @Override
  public void verify(Servers servers) throws SQLException, InterruptedException {
    servers.requireSynchronousStandby();
  }

  @Override
  public LockClient client(Pool pool, String owner, String lock)
      throws SQLException, InterruptedException {
    update(pool, REGISTER, lock);
    return new Client(pool, owner, lock);
  }

  /** Returns the number of rows that the statement changed. */
  private static int update(Pool pool, String sql, Object... values)
      throws SQLException, InterruptedException {
    return pool.use(
        connection -> {
          try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
              statement.setObject(i + 1, values[i]);
            }
            return statement.executeUpdate();
          }
        });
  }

  private static final class Client implements LockClient {
    private final Pool pool;
    private final String owner;
    private final String lock;
    private long token;

    Client(Pool pool, String owner, String lock) {
      this.pool = pool;
      this.owner = owner;
      this.lock = lock;
    }

    @Override
    public void acquire() throws SQLException, InterruptedException {
      long pauseMillis = PAUSE_MILLIS_MIN;
      while (!pool.use(this::tryAcquire)) {
        TimeUnit.MILLISECONDS.sleep(1 + ThreadLocalRandom.current().nextLong(pauseMillis));
        pauseMillis = Math.min(2 * pauseMillis, PAUSE_MILLIS_MAX);
      }
    }

    private boolean tryAcquire(Connection connection) throws SQLException {
      try (PreparedStatement acquire = connection.prepareStatement(ACQUIRE)) {
        acquire.setString(1, owner);
        acquire.setString(2, lock);
        ResultSet granted = acquire.executeQuery();
        if (!granted.next()) {
          return false;
        }
        token = granted.getLong(1);
        return true;
      }
    }

    @Override
    public void release() throws SQLException, InterruptedException {
      if (update(pool, RELEASE, lock, token) != 1) {
        throw new SQLException("the lease of " + lock + " was lost before its release");
      }
    }

    @Override
    public long token() {
      return token;
    }

    @Override
    public boolean hasLocalToken() {
      return true;
    }
  }
}
