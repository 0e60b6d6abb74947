package io.holdfast.bench.rivals.postgres;

import io.holdfast.bench.worker.Members;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Stream;

/** A primary, perhaps with a standby, and the connections to the primary. */
final class Servers implements AutoCloseable {
  private static final int PRIMARY = 0;
  private static final int STANDBY = 1;
  private static final String USER = "compare";

  private static final List<String> SETTINGS =
      List.of(
          "listen_addresses=" + Members.HOST,
          "unix_socket_directories=",
          "fsync=on",
          "synchronous_commit=on",
          // Each statement is planned once, and keeps the index however small the table is.
          "plan_cache_mode=force_generic_plan",
          "enable_seqscan=off");

  private static final String REPLICATION =
      """
      SELECT format('fsync %s, synchronous_commit %s, standby %s',
        current_setting('fsync'), current_setting('synchronous_commit'),
        (SELECT coalesce(string_agg(state || ' ' || sync_state, ', '), 'missing')
         FROM pg_stat_replication))""";

  private static final String SYNCHRONOUS =
      "fsync on, synchronous_commit on, standby streaming sync";

  private final Members members;
  private final Installation installation;
  private final List<Integer> ports = Members.freePorts(2);

  /** A superuser can run programs, so other users of this machine must not be able to log in. */
  private final String password = UUID.randomUUID().toString();

  private final Pool pool = new Pool();

  Servers(Path directory) throws IOException {
    this.members = new Members(directory);
    this.installation = new Installation(directory);
  }

  void startAlone() throws IOException, InterruptedException {
    startPrimary("");
  }

  void startWithStandby() throws IOException, InterruptedException {
    startPrimary("standby");
    installation.run(
        Map.of("PGPASSWORD", password),
        "pg_basebackup",
        "--pgdata=" + data(STANDBY),
        "--host=" + Members.HOST,
        "--port=" + ports.get(PRIMARY),
        "--username=" + USER,
        "--no-password",
        "--checkpoint=fast",
        "--write-recovery-conf");
    launch(STANDBY, "cluster_name=standby", "hot_standby=off");
    Members.await(
        "PostgreSQL's synchronous standby",
        () -> {
          requireSynchronousStandby();
          return true;
        });
  }

  private void startPrimary(String standbyName) throws IOException, InterruptedException {
    Path passwordFile = Files.writeString(members.folder(PRIMARY).resolve("password"), password);
    installation.handOver(passwordFile, "r--------");
    installation.run(
        Map.of(),
        "initdb",
        "--pgdata=" + data(PRIMARY),
        "--username=" + USER,
        "--pwfile=" + passwordFile,
        "--auth=scram-sha-256",
        "--encoding=UTF8",
        "--no-locale");
    launch(PRIMARY, "synchronous_standby_names=" + standbyName);
    Members.await(
        "PostgreSQL's primary",
        () -> {
          connect();
          return true;
        });
  }

  private Path data(int member) throws IOException {
    return installation.dataDirectory(members.folder(member));
  }

  private void launch(int member, String... moreSettings) throws IOException {
    List<String> arguments = new ArrayList<>();
    arguments.add("-D" + data(member));
    arguments.add("-p" + ports.get(member));
    Stream.concat(SETTINGS.stream(), Stream.of(moreSettings))
        .forEach(setting -> arguments.add("-c" + setting));
    members.start(member, installation.command("postgres", arguments));
  }

  void requireSynchronousStandby() throws SQLException, InterruptedException {
    String state = query(REPLICATION);
    if (!state.equals(SYNCHRONOUS)) {
      throw new SQLException("PostgreSQL reports '" + state + "', not '" + SYNCHRONOUS + "'");
    }
  }

  /** The one value that a query returns. */
  String query(String sql) throws SQLException, InterruptedException {
    return pool.use(
        connection -> {
          try (Statement statement = connection.createStatement()) {
            ResultSet rows = statement.executeQuery(sql);
            rows.next();
            return rows.getString(1);
          }
        });
  }

  private void connect() throws SQLException {
    Properties options = new Properties();
    options.setProperty("user", USER);
    options.setProperty("password", password);
    options.setProperty("sslmode", "disable");
    // The driver keeps a statement prepared on the server from its first use, not its fifth.
    options.setProperty("prepareThreshold", "1");
    pool.fill(
        "jdbc:postgresql://" + Members.HOST + ":" + ports.get(PRIMARY) + "/postgres", options);
  }

  Pool pool() {
    return pool;
  }

  /** Includes the servers' child processes, which do nearly all of the work. */
  List<Long> pids() {
    return members.pids().stream()
        .flatMap(pid -> ProcessHandle.of(pid).stream())
        .flatMap(server -> Stream.concat(Stream.of(server), server.children()))
        .map(ProcessHandle::pid)
        .toList();
  }

  /** After SIGTERM a server waits for its connections to end, so they are closed first. */
  @Override
  public void close() {
    pool.close();
    members.close();
  }
}
