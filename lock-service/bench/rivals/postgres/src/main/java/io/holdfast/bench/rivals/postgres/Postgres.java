package io.holdfast.bench.rivals.postgres;

import io.holdfast.bench.worker.LockClient;
import io.holdfast.bench.worker.LockSystem;
import io.holdfast.bench.worker.Setup;
import java.nio.file.Path;
import java.util.List;

/**
 * Locks in PostgreSQL, through its JDBC driver. An acquire and a release are each one prepared
 * statement that commits by itself.
 */
public final class Postgres implements LockSystem {
  private final Servers servers;
  private final Recipe recipe;

  /** Listed before a load, because listing the children of a process reads all of /proc. */
  private volatile List<Long> pids = List.of();

  /** A way to lock. */
  interface Recipe {
    String title();

    /** Starts the servers that it needs, and creates its tables. */
    void setUp(Servers servers) throws Exception;

    /** Throws if the servers do not give the guarantee that the report states. */
    default void verify(Servers servers) throws Exception {}

    LockClient client(Pool pool, String owner, String lock) throws Exception;
  }

  /** Starts one server, for advisory locks. */
  public static final class Advisory implements Factory {
    @Override
    public LockSystem start(Path directory, Setup setup) throws Exception {
      return Postgres.start(directory, new AdvisoryLocks());
    }
  }

  /** Starts a primary and a synchronous standby, for a table of leases. */
  public static final class Leases implements Factory {
    @Override
    public LockSystem start(Path directory, Setup setup) throws Exception {
      return Postgres.start(directory, new LeaseTable());
    }
  }

  private Postgres(Servers servers, Recipe recipe) {
    this.servers = servers;
    this.recipe = recipe;
  }

  private static LockSystem start(Path directory, Recipe recipe) throws Exception {
    Servers servers = new Servers(directory.toAbsolutePath());
    try {
      recipe.setUp(servers);
      recipe.verify(servers);
    } catch (Exception failure) {
      servers.close();
      throw failure;
    }
    return new Postgres(servers, recipe);
  }

  @Override
  public String version() throws Exception {
    // Distributions append their own version, after a space.
    String version = servers.query("SELECT split_part(current_setting('server_version'), ' ', 1)");
    return "PostgreSQL " + version + ", " + recipe.title();
  }

  @Override
  public List<Long> memberPids() {
    return pids;
  }

  @Override
  public Clients open(int count) throws Exception {
    recipe.verify(servers);
    pids = servers.pids();
    return new Clients() {
      @Override
      public LockClient client(int number, String lock) throws Exception {
        return recipe.client(servers.pool(), "client-" + number, lock);
      }

      /** The pool stays open for the next load. */
      @Override
      public void close() {}
    };
  }

  @Override
  public void close() {
    servers.close();
  }
}
