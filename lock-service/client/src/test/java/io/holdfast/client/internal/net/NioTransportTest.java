package io.holdfast.client.internal.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.ServerMessage;
import io.holdfast.cli.cluster.Ports;
import io.holdfast.client.ClientClosedException;
import io.holdfast.client.ClientListener;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.JobPeriod;
import io.holdfast.client.Lease;
import io.holdfast.client.LossReason;
import io.holdfast.client.PeriodLock;
import io.holdfast.client.UnavailableException;
import io.holdfast.client.spi.Connector;
import io.holdfast.fixtures.Identity;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import javax.net.ServerSocketFactory;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The client over real sockets on loopback. */
@Timeout(240)
@Tag("slow")
class NioTransportTest {
  private static final Duration WAIT = Duration.ofSeconds(30);

  /** A client that allows for a machine with much else to do. */
  private static HoldfastClient patient(LoopbackPeer peer) {
    return HoldfastClient.builder()
        .endpoints(peer.address())
        .sessionTtl(Duration.ofMinutes(5))
        .requestTimeout(Duration.ofMinutes(1))
        .build();
  }

  @Test
  void locksAreAcquiredAndReleasedOverTheSocket() throws Exception {
    try (LoopbackPeer peer = new LoopbackPeer();
        HoldfastClient client = patient(peer)) {
      for (int round = 1; round <= 100; round++) {
        try (Lease lease = client.lock("orders/42").acquire(WAIT)) {
          assertThat(lease.token()).isEqualTo(round);
          assertThat(lease.isValid()).isTrue();
        }
      }
    }
  }

  @Test
  void requestsOfManyThreadsShareTheConnection() throws Exception {
    try (LoopbackPeer peer = new LoopbackPeer();
        HoldfastClient client = patient(peer)) {
      CountDownLatch done = new CountDownLatch(16);
      ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
      for (int thread = 0; thread < 16; thread++) {
        new Thread(
                () -> {
                  try {
                    for (int round = 0; round < 200; round++) {
                      client.lock("a").acquire(WAIT).release();
                    }
                  } catch (InterruptedException | RuntimeException failure) {
                    failures.add(failure);
                  } finally {
                    done.countDown();
                  }
                })
            .start();
      }
      assertThat(done.await(120, TimeUnit.SECONDS)).isTrue();
      assertThat(failures).isEmpty();
      assertThat(peer.requestsReceived.get()).isGreaterThanOrEqualTo(16 * 200 * 2);
    }
  }

  @Test
  void brokenConnectionIsMadeAnewAndRequestsAreSentAgain() throws Exception {
    BlockingQueue<String> connected = new LinkedBlockingQueue<>();
    ClientListener listener =
        new ClientListener() {
          @Override
          public void connected(String address) {
            connected.add(address);
          }
        };
    try (LoopbackPeer peer = new LoopbackPeer();
        HoldfastClient client =
            HoldfastClient.builder().endpoints(peer.address()).listener(listener).build()) {
      Lease lease = client.lock("a").acquire(WAIT);
      assertThat(connected.poll(30, TimeUnit.SECONDS)).isNotNull();
      peer.breakConnections();
      assertThat(connected.poll(30, TimeUnit.SECONDS)).isNotNull();
      assertThat(lease.isValid()).isTrue();
      lease.release();
    }
  }

  @Test
  void closeReturnsToEachOfTwoThreads() throws Exception {
    try (LoopbackPeer peer = new LoopbackPeer()) {
      for (int round = 0; round < 30; round++) {
        HoldfastClient client = patient(peer);
        client.lock("a").acquire(WAIT);
        CyclicBarrier both = new CyclicBarrier(2);
        CountDownLatch returned = new CountDownLatch(2);
        for (int number = 0; number < 2; number++) {
          Thread closer =
              new Thread(
                  () -> {
                    try {
                      both.await();
                    } catch (InterruptedException | BrokenBarrierException impossible) {
                      throw new AssertionError(impossible);
                    }
                    client.close();
                    returned.countDown();
                  });
          closer.setDaemon(true);
          closer.start();
        }
        assertThat(returned.await(30, TimeUnit.SECONDS)).isTrue();
        client.close();
        assertThat(client.closeAsync().get(30, TimeUnit.SECONDS)).isNull();
        assertThatThrownBy(() -> client.lock("a").acquire())
            .isInstanceOf(ClientClosedException.class);
      }
    }
  }

  @Test
  void anErrorInsideTheClientEndsLeasesAloudAndTheClientGoesOn() throws Exception {
    survivesAnError();
  }

  /** Memory that was full may leave a logger behind that fails for ever. */
  @Test
  void aLoggerThatFailsKeepsTheClientFromNothing() throws Exception {
    Logger logger = Logger.getLogger("io.holdfast.client");
    Handler broken =
        new StreamHandler() {
          @Override
          public void publish(LogRecord words) {
            throw new NoClassDefFoundError("planted");
          }
        };
    logger.addHandler(broken);
    try {
      survivesAnError();
    } finally {
      logger.removeHandler(broken);
    }
  }

  private static void survivesAnError() throws Exception {
    AtomicReference<@Nullable Error> planted = new AtomicReference<>();
    NioRuntime runtime = NioRuntime.start("holdfast-client");
    NioConnector sockets = new NioConnector(runtime, null);
    Connector failing =
        (address, listener) -> sockets.connect(address, new FailingListener(listener, planted));
    try (LoopbackPeer peer = new LoopbackPeer();
        HoldfastClient client =
            HoldfastClient.builder()
                .endpoints(peer.address())
                .sessionTtl(Duration.ofMinutes(5))
                .requestTimeout(Duration.ofMinutes(1))
                .transport(runtime, failing)
                .build()) {
      Lease lease = client.lock("a").acquire(WAIT);
      CompletableFuture<LossReason> loss = new CompletableFuture<>();
      lease.onLost(loss::complete);
      planted.set(new OutOfMemoryError("planted"));

      assertThatThrownBy(() -> client.lock("b").acquire(WAIT))
          .isInstanceOf(HoldfastException.class)
          .hasMessageContaining("OutOfMemoryError");
      assertThat(loss.get(30, TimeUnit.SECONDS)).isEqualTo(LossReason.CLIENT_FAILED);
      assertThat(lease.isValid()).isFalse();
      assertThat(client.lock("c").acquire(WAIT).isValid()).isTrue();
    }
  }

  /** Throws what was planted when the lock "b" is granted. */
  private record FailingListener(
      Connector.Listener listener, AtomicReference<@Nullable Error> planted)
      implements Connector.Listener {
    @Override
    public void connected() {
      listener.connected();
    }

    @Override
    public void received(List<ServerMessage> messages) {
      Error error =
          messages.toString().contains("Granted[lock=b,") ? planted.getAndSet(null) : null;
      if (error != null) {
        throw error;
      }
      listener.received(messages);
    }

    @Override
    public void closed(String reason) {
      listener.closed(reason);
    }
  }

  @Test
  void deadEndpointIsPassedOver() throws Exception {
    int deadPort = Ports.reserve();
    try (LoopbackPeer peer = new LoopbackPeer();
        HoldfastClient client =
            HoldfastClient.connect("localhost:" + deadPort + "," + peer.address())) {
      assertThat(client.lock("a").acquire(WAIT).isValid()).isTrue();
    }
  }

  @Test
  void portThatIsNotHoldfastIsNamedAsSuch() throws Exception {
    BlockingQueue<String> reasons = new LinkedBlockingQueue<>();
    ClientListener listener =
        new ClientListener() {
          @Override
          public void disconnected(String address, String reason) {
            reasons.add(reason);
          }
        };
    String answer = "HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n";
    try (LoopbackPeer peer = new LoopbackPeer(ServerSocketFactory.getDefault(), answer);
        HoldfastClient client =
            HoldfastClient.builder()
                .endpoints(peer.address())
                .requestTimeout(Duration.ofMillis(500))
                .listener(listener)
                .build()) {
      assertThatThrownBy(() -> client.lock("a").acquire()).isInstanceOf(UnavailableException.class);
      String reason = reasons.poll(30, TimeUnit.SECONDS);
      while (reason != null && !reason.contains("404 Not Found")) {
        reason = reasons.poll(30, TimeUnit.SECONDS); // A busy machine may be late at first.
      }
      assertThat(reason).contains("Holdfast client port");
    }
  }

  @Test
  void aRefusalForOverloadIsReportedAsSuch() throws Exception {
    BlockingQueue<String> calls = new LinkedBlockingQueue<>();
    Connector.Listener listener =
        new Connector.Listener() {
          @Override
          public void connected() {}

          @Override
          public void received(List<ServerMessage> messages) {}

          @Override
          public void notAdmitted() {
            calls.add("not admitted");
          }

          @Override
          public void closed(String reason) {
            calls.add(reason);
          }
        };
    String answer = "HTTP/1.1 503 Cluster Overloaded\r\n\r\n";
    NioRuntime runtime = NioRuntime.start("holdfast-client");
    try (LoopbackPeer peer = new LoopbackPeer(ServerSocketFactory.getDefault(), answer)) {
      runtime.execute(() -> new NioConnector(runtime, null).connect(peer.address(), listener));

      assertThat(calls.poll(30, TimeUnit.SECONDS)).isEqualTo("not admitted");
      assertThat(calls.poll(30, TimeUnit.SECONDS)).isEqualTo("the peer admits no new connection");
    } finally {
      runtime.close();
    }
  }

  @Test
  void tlsCarriesTheSameMessages(@TempDir Path directory) throws Exception {
    SSLContext tls = selfSigned(directory);
    try (LoopbackPeer peer = new LoopbackPeer(tls.getServerSocketFactory(), LoopbackPeer.UPGRADED);
        HoldfastClient client =
            HoldfastClient.builder()
                .endpoints(peer.address())
                .sessionTtl(Duration.ofMinutes(5))
                .requestTimeout(Duration.ofMinutes(2))
                .tls(tls)
                .build()) {
      List<CompletableFuture<Lease>> leases = new ArrayList<>();
      for (int round = 0; round < 500; round++) {
        leases.add(client.lock("a/" + "x".repeat(400)).acquireAsync());
      }
      for (CompletableFuture<Lease> lease : leases) {
        lease.get(120, TimeUnit.SECONDS).release();
      }
    }
  }

  @Test
  void certificateNobodyTrustsIsRefused(@TempDir Path directory) throws Exception {
    SSLContext serverSide = selfSigned(directory);
    BlockingQueue<String> reasons = new LinkedBlockingQueue<>();
    ClientListener listener =
        new ClientListener() {
          @Override
          public void disconnected(String address, String reason) {
            reasons.add(reason);
          }
        };
    try (LoopbackPeer peer =
            new LoopbackPeer(serverSide.getServerSocketFactory(), LoopbackPeer.UPGRADED);
        HoldfastClient client =
            HoldfastClient.builder()
                .endpoints(peer.address())
                .requestTimeout(Duration.ofSeconds(2))
                .tls(SSLContext.getDefault())
                .listener(listener)
                .build()) {
      assertThatThrownBy(() -> client.lock("a").acquire()).isInstanceOf(UnavailableException.class);
      assertThat(reasons.poll(30, TimeUnit.SECONDS)).isNotNull();
      PeriodLock job = client.lock("a").oncePer(JobPeriod.every("1d", ZoneOffset.UTC)).standBy();
      assertThatThrownBy(() -> job.acquire(Duration.ofMinutes(1)))
          .hasMessageContaining("a certificate is refused at every endpoint");
    }
  }

  @Test
  void interruptedThreadLeavesAndTheLockIsGivenBack() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        HoldfastClient client =
            HoldfastClient.builder()
                .endpoints("localhost:" + silent.getLocalPort())
                .requestTimeout(Duration.ofSeconds(1))
                .build()) {
      CompletableFuture<Throwable> thrown = new CompletableFuture<>();
      Thread waiter =
          new Thread(
              () -> {
                try {
                  client.lock("a").acquire();
                  thrown.complete(new AssertionError("acquired"));
                } catch (InterruptedException expected) {
                  thrown.complete(expected);
                } catch (RuntimeException unexpected) {
                  thrown.complete(unexpected);
                }
              });
      waiter.start();
      waiter.interrupt();
      assertThat(thrown.get(30, TimeUnit.SECONDS)).isInstanceOf(InterruptedException.class);
    }
  }

  private static SSLContext selfSigned(Path directory) throws Exception {
    Identity own = Identity.create(directory, "own");
    return own.trustedBy(own);
  }

  @Test
  void noncesComeFromTheSourceThatPlatformsReseedAfterASnapshot() {
    NioRuntime own = NioRuntime.start("nonces");
    try {
      assertThat(own.random()).isInstanceOf(SecureRandom.class);
    } finally {
      own.close();
    }
  }
}
