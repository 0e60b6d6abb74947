package io.holdfast.cli;

import static io.holdfast.fixtures.Waits.TIMEOUT;
import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.holdfast.api.LockMode;
import io.holdfast.api.Reply;
import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Problem;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.server.HoldfastServer;
import io.holdfast.server.OfflineRestore;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigException;
import io.holdfast.server.config.ConfigSources;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What one peer keeps over restarts and restores. */
@Tag("slow")
class SinglePeerTest {
  private static final Map<String, String> DEPLOYED =
      Map.of(
          "DEFAULT_HOLDFAST_SESSION_TTL_MAX_INHERIT", "true",
          "DEFAULT_HOLDFAST_KEY_OF_A_LATER_VERSION", "1");

  @TempDir private Path folder;
  private final StringWriter said = new StringWriter();
  private ClusterPlan plan;
  private AdminClient admin;

  @BeforeEach
  void plan() throws Exception {
    plan = ClusterPlan.onFreePorts("unused", folder, 2);
    admin = AdminClient.plain(List.of(plan.peer(1).clientAddress()), TIMEOUT);
  }

  @Test
  void withoutABackupTokensAreStillHigherAndASecondRestoreChangesNothing() throws Exception {
    long first = tokenFrom("data");
    Instant before = Instant.now().minusSeconds(1);
    assertThat(restore("data/restored", "--no-backup")).as("%s", said).isZero();
    String date = said.toString().replaceFirst("(?s).*which reads (\\S+Z).*", "$1");
    assertThat(Instant.parse(date)).isBetween(before, Instant.now());
    long second = tokenFrom("data/restored", "cluster.join=true");
    assertThat(second).isGreaterThan(first + (1L << 40));

    assertThat(restore("data/restored", "--no-backup")).isEqualTo(ExitCodes.REFUSED);
    assertThat(tokenFrom("data/restored", "cluster.join=true")).isEqualTo(second + 1);
  }

  @Test
  void aStoreIsRefusedAndKeptWhileARestoredOneIsBelowIt() throws Exception {
    long old = tokenFrom("data");
    assertThat(restore("data/restore-1", "--no-backup", "--cluster-id=new"))
        .as("%s", said)
        .isZero();
    long restored = tokenFrom("data/restore-1", "cluster.id=new");

    assertThatThrownBy(() -> tokenFrom("data", "data.heal=true"))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining(
            folder.resolve("data/restore-1") + " holds the later cluster \"new\"");

    assertThat(tokenFrom("data/restore-1", "cluster.id=new")).isEqualTo(restored + 1);
    Path elsewhere = Files.createDirectory(folder.resolve("elsewhere"));
    Files.move(folder.resolve("data/restore-1"), elsewhere.resolve("restore-1"));
    assertThat(tokenFrom("data")).isEqualTo(old + 1);
  }

  @Test
  void anEarlierRestoreIsRefusedBesideTheLastOne() throws Exception {
    long token = 0;
    for (String name : List.of("first", "second", "last")) {
      assertThat(restore("data/" + name, "--no-backup", "--cluster-id=" + name))
          .as("%s", said)
          .isZero();
      token = tokenFrom("data/" + name, "cluster.id=" + name);
    }

    assertThatThrownBy(() -> tokenFrom("data/first", "cluster.id=first"))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining(folder.resolve("data/last") + " holds the later cluster \"last\"");

    assertThat(tokenFrom("data/last", "cluster.id=last")).isEqualTo(token + 1);
  }

  @Test
  void aLaterClusterAtAnotherAddressMayShareTheParentDirectory() throws Exception {
    long token = tokenFrom("first");
    Config other =
        config(Map.of(), "other", "cluster.id=other", "peer.id=2", "cluster.peers=" + entry(2));
    OfflineRestore.withoutBackup(other);

    assertThat(tokenFrom("first")).isEqualTo(token + 1);
  }

  @Test
  void aDamagedStoreBesideAPeerDoesNotStopIt() throws Exception {
    long token = tokenFrom("first");
    assertThat(restore("damaged", "--no-backup", "--cluster-id=new")).as("%s", said).isZero();
    try (Stream<Path> files = Files.list(folder.resolve("damaged"))) {
      for (Path file : files.toList()) {
        Files.writeString(file, "damaged");
      }
    }

    assertThat(tokenFrom("first")).isEqualTo(token + 1);
  }

  @Test
  void anEarlierStoreBelowARestoredOneDoesNotStopIt() throws Exception {
    assertThat(restore("old", "--no-backup", "--cluster-id=old")).as("%s", said).isZero();
    long old = tokenFrom("old", "cluster.id=old");
    assertThat(restore("data", "--no-backup")).as("%s", said).isZero();
    Files.move(folder.resolve("old"), folder.resolve("data/old"));

    assertThat(tokenFrom("data")).isGreaterThan(old);
  }

  @Test
  void aRestoreNeedsEitherAFileOrTheFlag() {
    assertThat(restore("data")).isEqualTo(ExitCodes.USAGE);
    assertThat(restore("data", "--no-backup", "file")).isEqualTo(ExitCodes.USAGE);
    assertThat(folder.resolve("data")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({"data, data/peer-1", "data/peer-1, data"})
  void noClusterIsBootstrappedBesideAStore(String store, String empty) throws Exception {
    assertThat(restore(store, "--no-backup")).as("%s", said).isZero();

    // This leaves the files of a peer that belongs to no cluster.
    String two = "cluster.peers=" + entry(1) + "," + entry(2);
    try (HoldfastServer peer = HoldfastServer.start(config(Map.of(), empty, two))) {
      await("the peer joins")
          .untilAsserted(
              () -> assertThat(admin.cluster().reply().degraded()).contains("waiting to be added"));
    }
    assertThatThrownBy(() -> HoldfastServer.start(config(Map.of(), empty)).close())
        .isInstanceOf(StorageException.class)
        .hasMessageContaining(folder.resolve(store) + " holds a store or a restored backup");
  }

  @ParameterizedTest
  @CsvSource({"data, data/second", "data/first, data"})
  void aPeerBootstrapsBesideARunningOneWhichKeepsItsLock(String running, String empty)
      throws Exception {
    Config other = config(Map.of(), running, "peer.id=2", "cluster.peers=" + entry(2));
    try (HoldfastServer peer = HoldfastServer.start(other)) {
      AdminClient.plain(List.of(plan.peer(2).clientAddress()), TIMEOUT)
          .openSession(Duration.ofMinutes(1), "so that it has data");

      assertThat(tokenFrom(empty)).isEqualTo(1);

      Path locks = Path.of("/proc/locks");
      assumeThat(locks).as("Linux lists the locks of files").exists();
      Object inode = Files.getAttribute(folder.resolve(running).resolve("LOCK"), "unix:ino");
      assertThat(Files.readString(locks)).contains(":" + inode + " ");
    }
  }

  @Test
  void aWaitingAcquireRenewsAGivenSessionAtThePaceOfItsOwnTtl() throws Exception {
    try (HoldfastServer peer = HoldfastServer.start(config(Map.of(), "data"))) {
      assertThat(acquire("--ttl=5m")).startsWith("granted");
      long session = admin.openSession(Duration.ofSeconds(5), "test").session();

      assertThat(acquire("--ttl=5m --wait=6s --session=" + session)).startsWith("busy");
    }
  }

  private String acquire(String options) throws Exception {
    String line = "acquire a --timeout=1m -e " + plan.peer(1).clientAddress() + " " + options;
    try (RunningCommand command = new RunningCommand(List.of(line.split(" ")))) {
      command.awaitExit();
      return command.output();
    }
  }

  @Test
  void deployedFilesKeepTheMaximumTtlOfACluster() throws Exception {
    assertThat(acceptsAnHour(Map.of())).isTrue();
    assertThat(acceptsAnHour(DEPLOYED)).isTrue();
    assertThat(acceptsAnHour(DEPLOYED, "session.ttl-max-millis=600000")).isFalse();
    assertThat(acceptsAnHour(DEPLOYED)).isFalse();
    assertThat(acceptsAnHour(DEPLOYED, "session.ttl-max-inherit=false")).isTrue();
  }

  @Test
  void aTtlBeyondTheProtocolsRangeIsRefusedWithTheInheritedMaximum() throws Exception {
    tokenFrom("data", "session.ttl-max-millis=600000");

    try (HoldfastServer peer = HoldfastServer.start(config(DEPLOYED, "data"))) {
      admin.openSession(Duration.ofMinutes(1), "after the replay");
      assertThatThrownBy(() -> admin.openSession(Duration.ofHours(25), "test"))
          .hasMessageContaining("from 1000 to 600000");
    }
  }

  @Test
  void aMinimumTtlAboveTheInheritedMaximumIsCappedAndOtherLimitsStillChange() throws Exception {
    tokenFrom("data", "session.ttl-max-millis=600000");

    Config changed = config(DEPLOYED, "data", "session.ttl-min-millis=900000", "limit.sessions=1");
    try (HoldfastServer peer = HoldfastServer.start(changed)) {
      admin.openSession(Duration.ofMinutes(10), "the only one");
      assertThatThrownBy(() -> admin.openSession(Duration.ofMinutes(10), "one too many"))
          .hasMessageContaining("sessions");
      assertThatThrownBy(() -> admin.openSession(Duration.ofMinutes(1), "too short"))
          .hasMessageContaining("from 600000 to 600000");
    }
  }

  private boolean acceptsAnHour(Map<String, String> environment, String... settings)
      throws Exception {
    try (HoldfastServer peer = HoldfastServer.start(config(environment, "data", settings))) {
      admin.openSession(Duration.ofMinutes(1), "after the leader's limits");
      try {
        return admin.openSession(Duration.ofHours(1), "test").ttlMillis() == 3_600_000;
      } catch (Problem refused) {
        assertThat(refused).hasMessageContaining("600000");
        return false;
      }
    }
  }

  private long tokenFrom(String directory, String... settings) throws Exception {
    try (HoldfastServer peer = HoldfastServer.start(config(Map.of(), directory, settings))) {
      long session = admin.openSession(Duration.ofMinutes(1), "test").session();
      Reply reply =
          admin
              .acquire(
                  new AdminClient.Acquire(
                      "job", session, UUID.randomUUID(), "main", 0, LockMode.EXCLUSIVE, 0))
              .reply();
      admin.closeSession(session);
      return ((Reply.Granted) reply).token();
    }
  }

  private int restore(String directory, String... arguments) {
    List<String> line = new ArrayList<>(List.of("snapshot", "restore", "--peer-id=1"));
    line.addAll(List.of("--peers=" + entry(1), "--data-dir=" + folder.resolve(directory)));
    line.addAll(List.of(arguments));
    PrintWriter out = new PrintWriter(said, true);
    return Main.commandLine().setOut(out).setErr(out).execute(line.toArray(String[]::new));
  }

  private Config config(Map<String, String> environment, String directory, String... settings)
      throws ConfigException {
    List<String> flags = new ArrayList<>(List.of("peer.id=1", "cluster.peers=" + entry(1)));
    flags.add("data.dir=" + folder.resolve(directory));
    flags.add("cluster.auto-init=true");
    flags.addAll(List.of(settings));
    return Config.load(new ConfigSources(Optional.empty(), environment, flags));
  }

  private String entry(int id) {
    return "%d=127.0.0.1:%d:%d".formatted(id, plan.peer(id).peerPort(), plan.peer(id).clientPort());
  }
}
