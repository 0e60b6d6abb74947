package io.holdfast.server.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.io.Closer;
import com.google.common.net.HostAndPort;
import io.holdfast.api.Limits;
import io.holdfast.client.ClientListener;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Lease;
import io.holdfast.client.LimitExceededException;
import io.holdfast.client.LockChange;
import io.holdfast.client.OutcomeUnknownException;
import io.holdfast.client.UnavailableException;
import io.holdfast.client.WatchListener;
import io.holdfast.fixtures.Waits;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The Java client meets the limits of a real peer, and its errors name them. No client can reach
 * the limits of HTTP bodies, headers and URIs: its only HTTP request is the short upgrade.
 */
@Timeout(180)
@Tag("slow")
class ClientAtLimitsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String SIX_BYTES_IN_JSON = "\1";

  private final Path directory;

  ClientAtLimitsTest(@TempDir Path directory) {
    this.directory = directory;
  }

  private EmbeddedPeer start(String limit, int value, int sharePercent) throws Exception {
    EmbeddedPeer peer =
        EmbeddedPeer.builder()
            .directory(directory)
            .set("limit." + limit, Integer.toString(value))
            .set("limit.share-percent", Integer.toString(sharePercent))
            .clientOptions(it -> it.sessionTtl(TIMEOUT).requestTimeout(TIMEOUT))
            .start();
    peer.awaitReady(TIMEOUT);
    return peer;
  }

  /** A session that is opened before a new cluster has enabled its level counts for no address. */
  private static void awaitFeatureLevel(EmbeddedPeer peer) throws Exception {
    URL cluster = URI.create("http://" + peer.clientAddress() + "/v1/cluster").toURL();
    Waits.await("the feature level")
        .until(
            () -> {
              try (InputStream body = cluster.openStream()) {
                return new ObjectMapper().readTree(body).path("enabledLevel").asInt()
                    == Limits.FEATURE_LEVEL;
              }
            });
  }

  private static CompletableFuture<?>[] calls(int count, IntFunction<CompletableFuture<?>> call) {
    return IntStream.range(0, count).mapToObj(call).toArray(CompletableFuture<?>[]::new);
  }

  private static void assertExceeds(CompletableFuture<?> call, String limit) {
    assertThatThrownBy(call::get)
        .cause()
        .isInstanceOf(LimitExceededException.class)
        .hasMessageContaining(limit);
  }

  /** Callers repeat this, because on a slow machine a try can end before the peer has responded. */
  private static void assertOverloaded(HoldfastClient client, String limit) {
    assertThatThrownBy(() -> client.lock("a").tryAcquire())
        .isInstanceOf(UnavailableException.class)
        .hasMessageContainingAll("overloaded", "(" + limit + ")");
  }

  private static HoldfastClient impatient(EmbeddedPeer peer) {
    return HoldfastClient.builder()
        .endpoints(peer.clientAddress())
        .requestTimeout(Duration.ofSeconds(1))
        .build();
  }

  @ParameterizedTest
  @CsvSource({"1, 100, limit.connections", "2, 50, limit.share-percent of limit.connections"})
  void aTryAtAFullPeerNamesTheConnectionLimit(int limit, int share, String name) throws Exception {
    try (EmbeddedPeer peer = start("connections", limit, share);
        HoldfastClient late = impatient(peer)) {
      peer.client().lock("a").acquire().release();

      Waits.await("a refusal").untilAsserted(() -> assertOverloaded(late, name));
    }
  }

  @Test
  void aTryBehindLongPollsNamesTheRequestLimit() throws Exception {
    try (EmbeddedPeer peer = start("requests-in-flight", 16, 50);
        HoldfastClient late = impatient(peer);
        Closer polls = Closer.create()) {
      assertThat(peer.client().lock("a").tryAcquire()).isPresent();
      HostAndPort address = HostAndPort.fromString(peer.clientAddress());
      String body = "{\"ttlMillis\":600000,\"waitMillis\":30000}";
      String poll =
          "POST /v1/locks/a/acquire HTTP/1.1\r\nhost: localhost\r\ncontent-type: application/json\r\n"
              + "content-length: "
              + body.length()
              + "\r\n\r\n"
              + body;

      Waits.await("a refusal")
          .untilAsserted(
              () -> {
                Socket oneMore = polls.register(new Socket(address.getHost(), address.getPort()));
                oneMore.getOutputStream().write(poll.getBytes(UTF_8));
                assertOverloaded(late, "limit.share-percent of limit.requests-in-flight");
              });
    }
  }

  @Test
  void theClientStaysBelowTheRequestLimitOfItsConnection() throws Exception {
    try (EmbeddedPeer peer = start("requests-per-connection", 16, 100)) {
      assertThat(
              CompletableFuture.allOf(
                  calls(100, it -> peer.client().lock("a" + it).acquireAsync())))
          .succeedsWithin(TIMEOUT);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "locks, 4, 50, 3, limit.share-percent of locks",
    "locks-per-session, 2, 100, 3, holdsPerSession",
    "state-bytes, 1048576, 100, 3000, stateBytes"
  })
  void tooManyHoldsNameTheirLimit(String limit, int value, int share, int holds, String name)
      throws Exception {
    try (EmbeddedPeer peer = start(limit, value, share)) {
      awaitFeatureLevel(peer);

      assertExceeds(
          CompletableFuture.allOf(
              calls(holds, it -> peer.client().lock("a".repeat(200) + it).acquireAsync())),
          name);
    }
  }

  @ParameterizedTest
  @CsvSource({"waiters-per-lock, 2 waiters for one lock", "locks-per-session, waitsPerSession"})
  void tooManyWaitsNameTheirLimit(String limit, String name) throws Exception {
    try (EmbeddedPeer peer = start(limit, 2, 100)) {
      assertThat(peer.client().newSession().lock("a").tryAcquire()).isPresent();

      assertExceeds(
          CompletableFuture.anyOf(calls(3, it -> peer.client().lock("a").acquireAsync())), name);
    }
  }

  @Test
  void aRequestThatThePeerHasNoRoomForNamesTheLimit() throws Exception {
    try (EmbeddedPeer peer = start("client-bytes", 1 << 20, 100);
        HoldfastClient client =
            HoldfastClient.builder()
                .endpoints(peer.clientAddress())
                .sessionTtl(TIMEOUT)
                .requestTimeout(Duration.ofSeconds(5))
                .build()) {
      Lease lease = client.lock("a").acquire();

      assertThatThrownBy(() -> lease.publish(SIX_BYTES_IN_JSON.repeat(65_536)))
          .isInstanceOf(OutcomeUnknownException.class)
          .hasMessageContaining("limit.client-bytes");
    }
  }

  @Test
  void readsOutlastADisconnectionThatNamesTheUnreadLimit() throws Exception {
    List<String> reasons = new CopyOnWriteArrayList<>();
    ClientListener listener =
        new ClientListener() {
          @Override
          public void disconnected(String address, String reason) {
            reasons.add(reason);
          }
        };
    try (EmbeddedPeer peer = start("unread-bytes", 16_384, 100);
        Lease lease = peer.client().lock("a").acquire()) {
      lease.publish(SIX_BYTES_IN_JSON.repeat(4096));

      while (!reasons.toString().contains("limit.unread-bytes")) {
        // A new socket has small buffers.
        try (HoldfastClient reader =
            HoldfastClient.builder()
                .endpoints(peer.clientAddress())
                .requestTimeout(TIMEOUT)
                .listener(listener)
                .build()) {
          CompletableFuture.allOf(calls(1000, it -> reader.reads().lockAsync("a"))).get();
        }
      }
    }
  }

  @Test
  void tooManySessionsNameTheirLimit() throws Exception {
    try (EmbeddedPeer peer = start("sessions", 2, 100)) {
      assertExceeds(
          CompletableFuture.allOf(calls(3, it -> peer.client().newSessionAsync())),
          "the 2 sessions allowed");
    }
  }

  @Test
  void tooManyWatchesNameTheirLimit() throws Exception {
    CompletableFuture<Void> watching = new CompletableFuture<>();
    WatchListener listener =
        new WatchListener() {
          @Override
          public void changed(LockChange change) {}

          @Override
          public void refused(HoldfastException why) {
            watching.completeExceptionally(why);
          }
        };
    try (EmbeddedPeer peer = start("watches-per-connection", 1, 100)) {
      peer.client().watch("a", listener);
      peer.client().lock("a").acquire().release(); // The peer counts a watch once it has begun.
      peer.client().watch("b", listener);

      assertExceeds(watching, "limit.watches-per-connection");
    }
  }

  @ParameterizedTest
  @CsvSource({"100", "255"})
  void aMultiLockOfTheLongestNamesReachesItsConfiguredLimit(int limit) throws Exception {
    IntFunction<String[]> names =
        count ->
            IntStream.range(0, count)
                .mapToObj(it -> (100 + it) + "\"".repeat(509))
                .toArray(String[]::new);
    try (EmbeddedPeer peer = start("locks-per-request", limit, 100)) {
      var tooMany = peer.client().locks(names.apply(limit + 1)).acquireAsync(TIMEOUT);
      assertExceeds(tooMany, "locksPerRequest");
      assertThatThrownBy(tooMany::join).hasMessageContaining("raise limit.locks-per-request");
      assertThat(peer.client().acquireAll(names.apply(limit)).leases()).hasSize(limit);
    }
  }
}
