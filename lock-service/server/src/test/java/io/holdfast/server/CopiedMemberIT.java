package io.holdfast.server;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.holdfast.api.Reply;
import io.holdfast.cli.cluster.Folders;
import io.holdfast.cli.cluster.Ports;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.Problem;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigSources;
import io.holdfast.server.storage.MapDbLogStorage;
import io.holdfast.server.transport.TestPeerTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * Real peers, and a second machine with the data of peer 3. All loopback connections come from that
 * machine's address, so the members appear to be behind NAT, and any of them can find the copy.
 */
@Tag("nightly")
class CopiedMemberIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private enum Machine {
    ONE(1, "127.0.0.11"),
    TWO(2, "127.0.0.12"),
    THREE(3, "127.0.0.13"),
    COPY(3, "127.0.0.1");

    private final int peer;
    private final String host;

    Machine(int peer, String host) {
      this.peer = peer;
      this.host = host;
    }
  }

  @TempDir private Path folder;
  private final Map<Machine, HoldfastServer> running = new EnumMap<>(Machine.class);
  private final List<String> settings = new ArrayList<>();
  private final Logger log = (Logger) LoggerFactory.getLogger("io.holdfast.raft");
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
  private int peerPort;
  private int clientPort;

  @BeforeEach
  void prepare() throws IOException {
    peerPort = Ports.reserve();
    clientPort = Ports.reserve();
    lines.list = new CopyOnWriteArrayList<>();
    lines.start();
    log.addAppender(lines);
  }

  @AfterEach
  void closePeers() {
    log.detachAppender(lines);
    running.values().parallelStream().forEach(HoldfastServer::close);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRecognisedCopyDoesNotElectAPeerThatMissedAGrant(boolean tls) throws Exception {
    if (tls) {
      TestPeerTls.create(folder);
      settings.addAll(TestPeerTls.flags(folder));
    }
    long store = startClusterAndCopyThree();
    runBothUntilTheCopyGivesUp();

    stop(Machine.ONE);
    try (HoldfastClient holder = clientOf(Machine.TWO)) {
      Lease lease = holder.lock("payroll").acquire(TIMEOUT);
      stop(Machine.THREE, Machine.TWO, Machine.COPY);
      assertThat(storeOf(Machine.THREE)).isEqualTo(store);
      assertThat(storeOf(Machine.COPY)).isNotEqualTo(store);

      start(Machine.ONE, Machine.COPY);
      await("no leader").during(Duration.ofSeconds(5)).until(() -> !isReady(Machine.ONE));

      start(Machine.TWO);
      awaitReady(Machine.ONE, Machine.TWO);
      await("the copy is not admitted")
          .during(Duration.ofSeconds(3))
          .until(() -> !isReady(Machine.COPY));

      stop(Machine.TWO);
      start(Machine.THREE);
      acquireAt(Machine.ONE); // The original has kept its vote.
      Reply.LockState payroll = admin(Machine.ONE).lock("payroll").reply();
      assertThat(payroll.holders())
          .singleElement()
          .matches(it -> it.token().value() == lease.token());
      start(Machine.TWO); // for the holder's close
    }
  }

  @Test
  void aMemberThatMovesToItsCopyRejoinsAsANewStore() throws Exception {
    long store = startClusterAndCopyThree();
    runBothUntilTheCopyGivesUp();

    long moved = moveThreeToTheCopy().index();
    awaitReady(Machine.COPY);
    await("peer 3 is admitted as a copy and then as a new store, in four entries each")
        .ignoreException(Problem.class)
        .until(
            () -> admin(Machine.ONE).members().reply(),
            list -> !list.changing() && list.index() >= moved + 8);
    stop(Machine.THREE, Machine.TWO);
    acquireAt(Machine.ONE);
    assertThat(storeOf(Machine.THREE)).isEqualTo(store);
  }

  @Test
  void aPeerThatRestartsAndMovesBehindNatKeepsItsStore() throws Exception {
    long store = startClusterAndCopyThree();
    for (int restart = 0; restart < 3; restart++) {
      start(Machine.THREE);
      awaitReady(Machine.THREE);
      stop(Machine.THREE);
    }
    copyThree();
    start(Machine.COPY);
    awaitReady(Machine.COPY); // The others follow it without being told.
    moveThreeToTheCopy();
    stop(Machine.TWO);
    acquireAt(Machine.ONE);

    stop(Machine.COPY);
    assertThat(storeOf(Machine.COPY)).isEqualTo(store);
  }

  /** Leaves peer 3 stopped, and returns its store. */
  private long startClusterAndCopyThree() throws Exception {
    start(Machine.ONE, Machine.TWO, Machine.THREE);
    awaitReady(Machine.ONE, Machine.TWO, Machine.THREE);
    stop(Machine.THREE);
    copyThree();
    return storeOf(Machine.THREE);
  }

  private void runBothUntilTheCopyGivesUp() throws Exception {
    start(Machine.THREE);
    awaitReady(Machine.THREE);
    start(Machine.COPY);
    await("the copy gives up")
        .until(
            () ->
                lines.list.stream()
                    .anyMatch(it -> it.getFormattedMessage().contains("has given up its store")));
  }

  private Reply.MemberList moveThreeToTheCopy() throws InterruptedException {
    String host = Machine.COPY.host;
    return admin(Machine.ONE)
        .moveMember("3", host + ":" + peerPort, host + ":" + clientPort)
        .reply();
  }

  private void copyThree() throws IOException {
    Path target = directoryOf(Machine.COPY);
    Folders.delete(target);
    Files.createDirectory(target);
    try (Stream<Path> files = Files.list(directoryOf(Machine.THREE))) {
      for (Path file : files.toList()) {
        Files.copy(file, target.resolve(file.getFileName()));
      }
    }
  }

  private void start(Machine... machines) throws Exception {
    for (Machine machine : machines) {
      running.put(machine, HoldfastServer.startEmbedded(configOf(machine)));
    }
  }

  private void stop(Machine... machines) {
    Stream.of(machines).map(running::remove).forEach(HoldfastServer::close);
  }

  private boolean isReady(Machine machine) {
    HoldfastServer server = running.get(machine);
    return server != null && server.state().ready();
  }

  private void awaitReady(Machine... machines) {
    await(List.of(machines) + " ready").until(() -> Stream.of(machines).allMatch(this::isReady));
  }

  private long storeOf(Machine stopped) throws Exception {
    try (MapDbLogStorage storage =
        MapDbLogStorage.open(new PeerConfiguration(configOf(stopped)).storage())) {
      return storage.recover().hardState().store();
    }
  }

  private Config configOf(Machine machine) throws Exception {
    List<String> members =
        Stream.of(Machine.ONE, Machine.TWO, Machine.THREE)
            .map(it -> it.peer + "=" + it.host + ":" + peerPort + ":" + clientPort)
            .toList();
    List<String> keys = new ArrayList<>(settings);
    keys.add("cluster.peers=" + String.join(",", members));
    keys.add("cluster.auto-init=true");
    keys.add("peer.id=" + machine.peer);
    keys.add("peer.bind-host=" + machine.host);
    keys.add("client.bind-host=" + machine.host);
    keys.add("data.dir=" + directoryOf(machine));
    return Config.load(new ConfigSources(Optional.empty(), Map.of(), keys));
  }

  private Path directoryOf(Machine machine) {
    return folder.resolve(machine.name());
  }

  private void acquireAt(Machine machine) throws Exception {
    try (HoldfastClient client = clientOf(machine);
        Lease lease = client.lock("other").acquire(TIMEOUT)) {
      assertThat(lease.isValid()).isTrue();
    }
  }

  private HoldfastClient clientOf(Machine machine) {
    return HoldfastClient.builder()
        .endpoints(machine.host + ":" + clientPort)
        .sessionTtl(Duration.ofMinutes(10))
        .requestTimeout(TIMEOUT)
        .build();
  }

  private AdminClient admin(Machine machine) {
    return AdminClient.plainAt(machine.host + ":" + clientPort, TIMEOUT);
  }
}
