package io.holdfast.server.fuzz;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.holdfast.api.Limits;
import io.holdfast.cli.cluster.Ports;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.message.FrameCodec;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Sender;
import io.holdfast.server.HoldfastServer;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigSources;
import io.holdfast.server.transport.TestPeerTls;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jgroups.util.DefaultSocketFactory;
import org.jgroups.util.SocketFactory;
import org.slf4j.LoggerFactory;

/**
 * A whole peer in this process, with both its ports on loopback. It leads a cluster of its own. It
 * has a second peer as a member, which is never there, and takes what comes in that peer's name.
 */
final class LivePeer implements AutoCloseable {
  private static final String CLUSTER = "fuzz";
  private static final int ANSWER_MILLIS = 10;
  private static final int PATIENCE_MILLIS = 60_000;
  private static final byte[] ARE_YOU_THERE =
      "GET /health/live HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"
          .getBytes(StandardCharsets.US_ASCII);

  private static final String SECOND_PEER =
      "{\"peer\":\"peer-2\",\"peerAddress\":\"127.0.0.1:1\",\"clientAddress\":\"127.0.0.1:2\"}";

  private final Path folder;
  private final HoldfastServer server;
  private final int peerPort;
  private final SocketFactory peerSockets;
  private final FrameCodec frames = new FrameCodec(CLUSTER, new PeerId(2), 1);
  private final AtomicReference<Throwable> fault = new AtomicReference<>();
  private final AppenderBase<ILoggingEvent> faults =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          if (event.getLevel().isGreaterOrEqual(Level.ERROR)
              && event.getThrowableProxy()
                  instanceof ch.qos.logback.classic.spi.ThrowableProxy thrown) {
            fault.compareAndSet(null, thrown.getThrowable());
          }
        }
      };

  LivePeer(Path folder, boolean tls) throws Exception {
    this.folder = folder;
    peerPort = Ports.reserve();
    List<String> flags =
        new ArrayList<>(
            List.of(
                "cluster.id=" + CLUSTER,
                "cluster.auto-init=true",
                "cluster.peers=1=127.0.0.1:" + peerPort + ":" + Ports.reserve(),
                "peer.id=1",
                "data.dir=" + folder.resolve("data")));
    if (tls) {
      TestPeerTls.create(folder);
      flags.addAll(TestPeerTls.flags(folder));
    }
    peerSockets = tls ? TestPeerTls.sockets(folder) : new DefaultSocketFactory();
    server =
        HoldfastServer.start(Config.load(new ConfigSources(Optional.empty(), Map.of(), flags)));
    addSecondPeer();
    faults.start();
    ((Logger) LoggerFactory.getLogger("io.holdfast")).addAppender(faults);
  }

  private void addSecondPeer() throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + server.clientPort() + "/v1/members"))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(SECOND_PEER))
            .build();
    int status = 0;
    while (status != 200) {
      HttpResponse<String> answer =
          HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
      status = answer.statusCode();
      if (status == 400) {
        throw new IllegalStateException(answer.body());
      }
    }
  }

  /** Bytes on a new connection of the client port. */
  void client(byte[] bytes) throws IOException {
    talk(new Socket(InetAddress.getLoopbackAddress(), server.clientPort()), bytes);
  }

  /** Bytes on a new connection of the peer port, past TLS if the port has it. */
  void peer(byte[] bytes) throws IOException {
    talk(peerSockets.createSocket("fuzz", InetAddress.getLoopbackAddress(), peerPort), bytes);
  }

  /** A message of the second peer in a good frame. */
  void peer(Message message) throws IOException {
    byte[] frame =
        frames.encode(
            new Sender(new PeerId(2), Limits.FEATURE_LEVEL, 0, 0), List.of(new PeerId(1)), message);
    peer(ByteBuffer.allocate(Integer.BYTES + frame.length).putInt(frame.length).put(frame).array());
  }

  private void talk(Socket socket, byte[] bytes) throws IOException {
    try (socket) {
      socket.setSoTimeout(ANSWER_MILLIS);
      socket.getOutputStream().write(bytes);
      socket.getInputStream().skip(Long.MAX_VALUE);
    } catch (SocketTimeoutException e) {
      // It has nothing more to say.
    } catch (IOException e) {
      // It may close the connection at any time.
    }
    requireHealth();
  }

  private void requireHealth() throws IOException {
    Throwable thrown = fault.getAndSet(null);
    if (thrown != null) {
      throw new IllegalStateException("the peer logged a fault", thrown);
    }
    if (server.failure().isDone()) {
      throw new IllegalStateException("the peer ended: " + server.failure().join());
    }
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.clientPort())) {
      socket.setSoTimeout(PATIENCE_MILLIS);
      socket.getOutputStream().write(ARE_YOU_THERE);
      InputStream answer = socket.getInputStream();
      String status = new String(answer.readNBytes(12), StandardCharsets.US_ASCII);
      if (!status.equals("HTTP/1.1 200")) {
        throw new IllegalStateException("not healthy any more: " + status);
      }
    }
  }

  /** Stops the peer and deletes its folder. */
  @Override
  public void close() throws IOException {
    ((Logger) LoggerFactory.getLogger("io.holdfast")).detachAppender(faults);
    server.close();
    MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
  }
}
