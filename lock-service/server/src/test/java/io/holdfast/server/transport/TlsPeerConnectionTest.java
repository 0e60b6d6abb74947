package io.holdfast.server.transport;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.HostAndPort;
import io.holdfast.fixtures.Waits;
import io.holdfast.raft.PeerId;
import io.holdfast.server.transport.PeerConnection.Taken;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.jgroups.blocks.cs.TcpServer;
import org.jgroups.util.DefaultThreadFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A connection whose receiver does not read until the kernel is full. */
@Tag("slow")
class TlsPeerConnectionTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final int FRAME_BYTES = 3_000;

  @TempDir private static Path folder;

  private TcpServer server;
  private PeerConnection connection;
  private SSLSocket receiver;
  private int offered;

  @BeforeAll
  static void createCertificates() throws Exception {
    TestPeerTls.create(folder);
  }

  @BeforeEach
  void fillTheKernel() throws Exception {
    PeerCertificates certificates = new PeerCertificates(TestPeerTls.at(folder, "peer"));
    server =
        new TcpServer(
            new DefaultThreadFactory("test", true),
            certificates.sockets(),
            LOOPBACK,
            0,
            0,
            null,
            0,
            0);
    server.sendBufferSize(64 << 10);
    try (ServerSocket listening = certificates.sockets().createServerSocket("", 0, 1, LOOPBACK)) {
      int port = listening.getLocalPort();
      PeerLink link = link(port);
      connection =
          new TlsPeerConnection(
              new DialedAddress(link, LOOPBACK, port), server, link, certificates);
      FutureTask<Boolean> opened = inBackground(connection::open);
      receiver = (SSLSocket) listening.accept();
      receiver.setSoTimeout((int) Waits.TIMEOUT.toMillis());
      receiver.startHandshake();
      finish(opened);
    }
    await("a frame is begun").until(this::offersUntilBegun);
  }

  @AfterEach
  void close() throws IOException {
    connection.abort();
    receiver.close();
    server.close();
  }

  @Test
  void offeredFramesArriveWholeAndBeforeALaterPing() throws Exception {
    assertThat(connection.offer(new byte[1], 1)).isEqualTo(Taken.NOTHING);
    FutureTask<Boolean> ping = inBackground(() -> connection.write(new byte[0], 0, 0));

    DataInputStream in = new DataInputStream(receiver.getInputStream());
    for (int number = 0; number < offered; number++) {
      assertThat(in.readNBytes(in.readInt())).isEqualTo(frame(number));
    }
    assertThat(in.readInt()).isZero();
    finish(ping);
  }

  @Test
  void anAbortEndsTheWaitForTheKernel() {
    byte[] large = new byte[8 << 20];
    FutureTask<Boolean> write = inBackground(() -> connection.write(large, 0, large.length));

    connection.abort();

    assertThatThrownBy(() -> finish(write)).hasCauseInstanceOf(SocketException.class);
    assertThat(connection.isClosed()).isTrue();
  }

  /** The reader has the turn while it takes the session ticket, so an offer may be refused. */
  private boolean offersUntilBegun() throws Exception {
    Taken taken;
    do {
      taken = connection.offer(frame(offered), FRAME_BYTES);
      offered += taken == Taken.NOTHING ? 0 : 1;
    } while (taken == Taken.ALL);
    return taken == Taken.BEGUN;
  }

  private static byte[] frame(int number) {
    return ByteBuffer.allocate(FRAME_BYTES).putInt(number).array();
  }

  private static PeerLink link(int port) {
    return new PeerLink(
        new PeerId(2),
        HostAndPort.fromParts(LOOPBACK.getHostAddress(), port),
        address -> {
          throw new IOException("the link is not used");
        },
        1,
        LinkTiming.DEFAULT);
  }

  private interface Step {
    void run() throws Exception;
  }

  private static FutureTask<Boolean> inBackground(Step step) {
    Callable<Boolean> call =
        () -> {
          step.run();
          return true;
        };
    FutureTask<Boolean> task = new FutureTask<>(call);
    new Thread(task).start();
    return task;
  }

  private static void finish(FutureTask<Boolean> task) throws Exception {
    assertThat(task.get(Waits.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
  }
}
