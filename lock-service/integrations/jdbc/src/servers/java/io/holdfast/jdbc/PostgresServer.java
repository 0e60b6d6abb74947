package io.holdfast.jdbc;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A PostgreSQL server from the programs that are installed on this machine. */
public final class PostgresServer implements AutoCloseable {
  private static final Path DEBIAN = Path.of("/usr/lib/postgresql");

  private final ServerProcess server = new ServerProcess();

  public PostgresServer() throws IOException, InterruptedException {
    Path initdb = initdb().orElseThrow(() -> new IOException("PostgreSQL is not installed"));
    server.run(
        initdb,
        "--pgdata=" + server.data(),
        "--username=holdfast",
        "--auth=trust",
        "--encoding=UTF8",
        "--no-locale",
        "--no-sync");
    server.start(
        "ready to accept connections",
        initdb.resolveSibling("postgres"),
        "-D" + server.data(),
        "-p" + server.port(),
        "-clisten_addresses=127.0.0.1",
        "-cunix_socket_directories=",
        "-cfsync=off");
  }

  /** Debian leaves the server's programs out of the PATH. */
  private static Optional<Path> initdb() throws IOException {
    if (!Files.isDirectory(DEBIAN)) {
      return ServerProcess.program("initdb", List.of());
    }
    try (Stream<Path> versions = Files.list(DEBIAN)) {
      return ServerProcess.program(
          "initdb", versions.map(version -> version.resolve("bin")).toList());
    }
  }

  /** Reports the test as skipped if PostgreSQL is not installed. */
  public static void assumeInstalled() throws IOException {
    assumeTrue(initdb().isPresent(), "PostgreSQL (apt install postgresql)");
  }

  public String url() {
    return "jdbc:postgresql://127.0.0.1:" + server.port() + "/postgres?user=holdfast";
  }

  @Override
  public void close() {
    server.close();
  }
}
