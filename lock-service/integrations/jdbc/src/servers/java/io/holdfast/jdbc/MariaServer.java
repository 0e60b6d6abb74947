package io.holdfast.jdbc;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A MariaDB server from the program that is installed on this machine. */
public final class MariaServer implements AutoCloseable {
  private final ServerProcess server = new ServerProcess();

  public MariaServer() throws IOException, InterruptedException {
    Path program = program().orElseThrow(() -> new IOException("MariaDB is not installed"));
    server.run(Path.of("/bin/mkdir"), "-m700", server.data().toString());
    // Without users and system tables, an empty directory is enough to begin with.
    server.start(
        "ready for connections",
        program,
        "--no-defaults",
        "--skip-grant-tables",
        "--datadir=" + server.data(),
        "--socket=" + server.data().resolve("socket"),
        "--bind-address=127.0.0.1",
        "--port=" + server.port(),
        "--innodb-flush-log-at-trx-commit=0");
  }

  private static Optional<Path> program() {
    return ServerProcess.program("mariadbd", List.of(Path.of("/usr/sbin")));
  }

  /** Reports the test as skipped if MariaDB is not installed. */
  public static void assumeInstalled() {
    assumeTrue(program().isPresent(), "MariaDB (apt install mariadb-server-core)");
  }

  /** Append a database's name to it. */
  public String url() {
    return "jdbc:mariadb://127.0.0.1:" + server.port() + "/";
  }

  @Override
  public void close() {
    server.close();
  }
}
