package io.holdfast.server.embedded;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.Resources;
import com.google.common.net.InetAddresses;
import io.holdfast.cli.cluster.Ports;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.server.config.ConfigKey;
import io.holdfast.server.config.ConfigKeys;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(180)
@Tag("slow")
class EmbeddedPeerTest {
  private static final String HOST = "127.0.0.1";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path directory;
  private final List<EmbeddedPeer> peers = new ArrayList<>();

  @AfterEach
  void closePeers() {
    peers.forEach(peer -> peer.client().close()); // while a majority still runs
    peers.parallelStream().forEach(EmbeddedPeer::close);
  }

  private EmbeddedPeer start(EmbeddedPeerBuilder builder) {
    EmbeddedPeer peer =
        builder.clientOptions(it -> it.sessionTtl(TIMEOUT).requestTimeout(TIMEOUT)).start();
    peers.add(peer);
    return peer;
  }

  private EmbeddedPeerBuilder singleNode() {
    return EmbeddedPeer.builder().directory(directory.resolve("data"));
  }

  private static ServerSocket listen() throws IOException {
    return new ServerSocket(0, 1, InetAddresses.forString(HOST));
  }

  /** Only an fsync of the end marker writes its second copy. */
  @Test
  void anIdlePeerMakesTheEndOfItsLogDurable() throws Exception {
    EmbeddedPeer peer = start(singleNode());
    peer.awaitReady();
    for (int i = 0; i < 10; i++) {
      peer.client().lock("a").acquire().release();
    }

    byte[] end;
    do {
      Thread.sleep(20);
      end = Files.readAllBytes(directory.resolve("data/log-end.db"));
    } while (!Arrays.equals(end, 0, 4096, end, 4096, 8192));
    assertThat(Arrays.copyOf(end, 4096)).isNotEqualTo(new byte[4096]);
  }

  @Test
  void aSingleNodeKeepsItsTokensAcrossARestartAndReleasesItsLocksOnClose() throws Exception {
    EmbeddedPeer first = start(singleNode());
    first.awaitReady();
    long token = first.client().lock("a").acquire().token();
    assertThat(token).as("from the clock, and exact as a double").isBetween(1L << 50, 1L << 53);
    assertThatIllegalStateException()
        .isThrownBy(() -> start(singleNode()))
        .withMessageContaining("in use by another peer in this JVM");
    first.close();
    assertThat(first.isReady()).isFalse();
    assertThatIllegalStateException().isThrownBy(first::awaitReady).withMessageContaining("closed");

    EmbeddedPeer second = start(singleNode());
    second.awaitReady(TIMEOUT);
    try (HoldfastClient other = HoldfastClient.connect(second.clientAddress())) {
      assertThat(other.lock("a").tryAcquire().map(Lease::token)).contains(token + 1);
      assertThat(second.client().lock("a").tryAcquire()).isEmpty();
    }
  }

  @Test
  void tokensStillRiseAfterTheLossOfTheDirectory() throws Exception {
    EmbeddedPeer first = start(singleNode());
    first.awaitReady();
    long token = first.client().lock("a").acquire().token();
    first.close();

    EmbeddedPeer empty = start(singleNode().directory(directory.resolve("empty")));
    empty.awaitReady();
    assertThat(empty.client().lock("a").acquire().token()).isGreaterThan(token);
  }

  @Test
  void anInterruptedThreadClosesThePeerCompletelyAndKeepsItsInterrupt() throws Exception {
    EmbeddedPeer peer = start(singleNode());
    peer.awaitReady();
    long token = peer.client().lock("a").acquire().token();
    assertThat(peer.isLive()).isTrue();
    assertThat(peer.status()).isEqualTo("leads");
    Thread.currentThread().interrupt();
    try {
      peer.close();
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
    assertThat(peer.isLive()).isFalse();
    assertThat(Thread.getAllStackTraces().keySet())
        .map(Thread::getThreadGroup)
        .noneMatch(group -> group != null && group.getName().equals("holdfast-embedded-1"));

    EmbeddedPeer next = start(singleNode());
    next.awaitReady();
    assertThat(next.client().lock("a").tryAcquire().map(Lease::token)).contains(token + 1);
  }

  @Test
  void noTwoKeysDifferOnlyInTheirSeparators() {
    for (ConfigKey<?> key : ConfigKeys.ALL) {
      assertThat(EmbeddedPeerBuilder.keyNamed(key.name().replace('-', '.'))).isEqualTo(key.name());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"IoHandlerFactory", "ACCEPT_QUERY"})
  void aNettyThatLacksWhatVertxUsesIsRefusedByName(String missing) throws IOException {
    byte[] headers =
        Resources.toByteArray(HttpHeaderNames.class.getResource("HttpHeaderNames.class"));
    byte[] renamed =
        new String(headers, ISO_8859_1)
            .replace(missing, "X".repeat(missing.length()))
            .getBytes(ISO_8859_1);
    ClassLoader older =
        new ClassLoader(getClass().getClassLoader()) {
          @Override
          protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.endsWith(missing)) {
              throw new ClassNotFoundException(name);
            }
            if (name.equals(HttpHeaderNames.class.getName())) {
              definePackage(
                  HttpHeaderNames.class.getPackageName(),
                  null,
                  null,
                  null,
                  null,
                  "4.2.15",
                  null,
                  null);
              return defineClass(name, renamed, 0, renamed.length);
            }
            return super.loadClass(name, resolve);
          }
        };
    assertThatIllegalStateException()
        .isThrownBy(() -> NettyVersion.require(older))
        .withMessageContainingAll("needs Netty 4.2.16", "has Netty 4.2.15", "holdfast-embedded");
  }

  /** An interrupt closes the file that the thread writes next. */
  @Test
  void aPeerWhoseStorageHasFailedIsOpenButNotLive() throws Exception {
    try (EmbeddedPeer peer =
        singleNode().clientOptions(it -> it.requestTimeout(Duration.ofSeconds(1))).start()) {
      peer.awaitReady();
      Thread.getAllStackTraces().keySet().stream()
          .filter(thread -> thread.getName().equals("holdfast-storage-log"))
          .filter(thread -> thread.getThreadGroup().getName().equals("holdfast-embedded-1"))
          .forEach(Thread::interrupt);
      while (!peer.status().contains("ClosedByInterruptException")) {
        peer.client().lock("a").acquireAsync(Duration.ZERO).handle((lease, failed) -> true).get();
      }
      assertThat(peer.isLive()).isFalse();
      assertThatIllegalStateException()
          .isThrownBy(peer::awaitReady)
          .withMessageContaining("has failed");
    }
  }

  private List<EmbeddedPeerBuilder> listedPeers(int count) throws IOException {
    List<EmbeddedPeerBuilder> builders = new ArrayList<>();
    for (int id = 1; id <= count; id++) {
      builders.add(EmbeddedPeer.builder().id(id).directory(directory.resolve("peer-" + id)));
    }
    for (int id = 1; id <= count; id++) {
      int peerPort = Ports.reserve();
      int clientPort = Ports.reserve();
      for (EmbeddedPeerBuilder builder : builders) {
        builder.peer(id, HOST, peerPort, clientPort);
      }
    }
    return builders;
  }

  private void initialize() throws Exception {
    AdminClient.plain(List.of(peers.get(0).clientAddress()), TIMEOUT).initialize(null);
    for (EmbeddedPeer peer : peers) {
      peer.awaitReady(TIMEOUT);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void listedPeersThatLostAllDirectoriesGrantNothingUntilTheyAreInitialized(int count)
      throws Exception {
    List<EmbeddedPeerBuilder> builders = listedPeers(count);
    builders.forEach(this::start);
    initialize();
    long token = peers.get(0).client().lock("a").acquire().token();
    closePeers();
    peers.clear();

    for (int i = 0; i < count; i++) {
      start(builders.get(i).directory(directory.resolve("empty-" + i)));
    }
    assertThatThrownBy(() -> peers.get(0).awaitReady(Duration.ofSeconds(3)))
        .isInstanceOf(TimeoutException.class)
        .hasMessageContainingAll("not ready after 3000 ms", "holdfast init", "restore a backup");

    initialize();
    assertThat(peers.get(0).client().lock("a").acquire().token()).isGreaterThan(token);
  }

  @Test
  void threePeersFormAClusterThatOutlivesOneOfThem() throws Exception {
    listedPeers(3).forEach(this::start);
    initialize();
    Lease held = peers.get(1).client().lock("a").acquire();
    peers.get(0).close();

    assertThat(peers.get(2).client().lock("a").tryAcquire()).isEmpty();
    held.close();
    assertThat(peers.get(2).client().lock("a").acquire().token()).isEqualTo(held.token() + 1);
  }

  @Test
  void aFailedStartNamesThePortAndFreesTheDirectory() throws Exception {
    try (ServerSocket taken = listen()) {
      int free = Ports.reserve();
      assertThatIllegalStateException()
          .isThrownBy(() -> start(singleNode().id(1).peer(1, HOST, free, taken.getLocalPort())))
          .withMessageContaining("client port " + HOST + ":" + taken.getLocalPort());
    }
    start(singleNode()).awaitReady(TIMEOUT);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          peer.id              | 2                     | peer.id is set, but no peers are configured
          client.bind-host     | 127.0.0.1             | client.bind-host is set, but no peers
          cluster.peers        | 1=127.0.0.1:7800:7070 | this peer's id is not set
          raft.hartbeat-millis | 50                    | did you mean raft.heartbeat-millis?
          limit.locks          | many                  | limit.locks = "many" is not valid
          audit.file           | audit.log             | configure the loggers
          """)
  void aWrongSettingIsNamedBeforeAnythingIsWritten(String key, String value, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> start(singleNode().set(key, value)))
        .withMessageContaining(message)
        .withMessageNotContaining("--set");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void emptyPeersAreNoSingleNode() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> start(singleNode().id(1).peers("")))
        .withMessageContaining("cluster.peers");
  }

  @Test
  void theDirectoryIsRequired() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> start(EmbeddedPeer.builder()))
        .withMessageContaining("no directory is set");
  }
}
