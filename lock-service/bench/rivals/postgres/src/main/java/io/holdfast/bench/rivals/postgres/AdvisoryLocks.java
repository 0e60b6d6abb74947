package io.holdfast.bench.rivals.postgres;

import io.holdfast.bench.worker.LockClient;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Session-level advisory locks. They exist only in one server's memory, so they are neither durable
 * nor replicated, and they have no fencing token. A client waits in the server's queue.
 */
final class AdvisoryLocks implements Postgres.Recipe {
  @Override
  public String title() {
    return "advisory locks";
  }

  @Override
  public void setUp(Servers servers) throws Exception {
    servers.startAlone();
  }

  @Override
  public LockClient client(Pool pool, String owner, String lock) {
    UUID hash = UUID.nameUUIDFromBytes(lock.getBytes(StandardCharsets.UTF_8));
    return new Client(pool, hash.getMostSignificantBits());
  }

  /** Keeps one connection from the acquire to the release, because the lock belongs to it. */
  private static final class Client implements LockClient {
    private final Pool pool;
    private final long key;
    private @Nullable Connection holder;

    Client(Pool pool, long key) {
      this.pool = pool;
      this.key = key;
    }

    @Override
    public void acquire() throws SQLException, InterruptedException {
      Connection connection = pool.borrow();
      try (PreparedStatement lock = connection.prepareStatement("SELECT pg_advisory_lock(?)")) {
        lock.setLong(1, key);
        lock.execute();
      } catch (SQLException failure) {
        pool.giveBack(connection);
        throw failure;
      }
      holder = connection;
    }

    @Override
    public void release() throws SQLException {
      Connection connection = Objects.requireNonNull(holder);
      holder = null;
      try (PreparedStatement unlock = connection.prepareStatement("SELECT pg_advisory_unlock(?)")) {
        unlock.setLong(1, key);
        ResultSet released = unlock.executeQuery();
        if (!released.next() || !released.getBoolean(1)) {
          throw new SQLException("the advisory lock " + key + " was not held at its release");
        }
      } finally {
        pool.giveBack(connection);
      }
    }
  }
}
