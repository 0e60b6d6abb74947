package io.holdfast.chaos.conformance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.api.Limits;
import io.holdfast.chaos.driver.Dialect;
import io.holdfast.chaos.holdfast.StreamDialect;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Makes one peer look cut off from the others, to one client. The peer still answers what it can
 * from its own state, but no request that needs a quorum reaches it. Unlike a real one it never
 * sends the client away, so the client must decide by itself.
 *
 * <p>It reads the frames of the stream protocol. To a client of another protocol, the peer is
 * silent altogether. Thread-safe.
 */
final class CutOffPeer {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Set<String> LOCAL_OPS = Set.of("hello", "cluster", "watch", "unwatch");
  private static final String HEAD_END = "\r\n\r\n";
  private static final int BACKLOG = 50;
  private static final String NONE = "";

  /** A real peer may hold a request this long, in the hope of a leader. */
  private static final long REFUSAL_DELAY_MILLIS = 1_200;

  /** What becomes of a request that needs a quorum. */
  enum Manner {
    SILENT,
    /** It fails with {@code no-leader}, after a delay. */
    REFUSING
  }

  private interface Transfer {
    void run() throws IOException;
  }

  private final Manner manner;
  private final AtomicReference<String> cut = new AtomicReference<>(NONE);
  private volatile boolean armed;

  /**
   * Puts a proxy between the wire and each peer. Earlier connections bypass it, and so are broken.
   */
  CutOffPeer(Wire wire, List<String> peers, Manner manner) throws IOException {
    this.manner = manner;
    for (String peer : peers) {
      ServerSocket listener = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
      wire.via(peer, listener);
      start(listener, () -> accept(listener, peer));
    }
    wire.disconnect();
  }

  /** Cuts off the peer that the client uses: the next to get a request that needs a quorum. */
  void cutAtNextRequest() {
    armed = true;
  }

  boolean isCut() {
    return !NONE.equals(cut.get());
  }

  private void accept(ServerSocket listener, String peer) throws IOException {
    while (true) {
      Socket client = listener.accept();
      start(client, () -> serve(client, peer));
    }
  }

  private void serve(Socket client, String peer) throws IOException {
    URI address = URI.create("//" + peer);
    try (Socket server = new Socket(address.getHost(), address.getPort())) {
      server.setTcpNoDelay(true);
      client.setTcpNoDelay(true);
      // Whole frames, so that a refusal can go between them.
      Dialect.Source answers = new StreamDialect().answers(server.getInputStream(), Map.of());
      start(
          client,
          () -> {
            for (byte[] data = answers.next(); data != null; data = answers.next()) {
              write(client, data);
            }
          });
      DataInputStream in = new DataInputStream(new BufferedInputStream(client.getInputStream()));
      String head = head(in);
      if (head.contains("holdfast/1")) {
        write(server, head.getBytes(ISO_8859_1));
        filterFrames(in, peer, server, client);
      } else {
        Dialect.Source rest = Dialect.chunks(in);
        for (byte[] data = head.getBytes(ISO_8859_1); data != null; data = rest.next()) {
          if (!withholds(peer, false)) {
            write(server, data);
          }
        }
      }
    }
  }

  private static String head(DataInputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf(HEAD_END, head.length() - HEAD_END.length()) < 0) {
      head.append((char) in.readUnsignedByte());
    }
    return head.toString();
  }

  private void filterFrames(DataInputStream in, String peer, Socket server, Socket client)
      throws IOException {
    while (true) {
      JsonNode frame = JSON.readTree(in.readNBytes(in.readInt()));
      for (JsonNode request : frame.isArray() ? frame : JSON.createArrayNode().add(frame)) {
        boolean local =
            LOCAL_OPS.contains(request.path("op").asText()) || request.path("stale").asBoolean();
        boolean probe = request.path("session").asLong() == Limits.PROBE_SESSION;
        if (local || !withholds(peer, probe)) {
          write(server, framed(request));
        } else if (manner == Manner.REFUSING) {
          refuseLater(client, framed(refusal(request)));
        }
      }
    }
  }

  /** A probe may go to a peer that the client does not use, so it does not start the cut. */
  private boolean withholds(String peer, boolean probe) {
    if (armed && !probe) {
      cut.compareAndSet(NONE, peer);
    }
    return peer.equals(cut.get());
  }

  private static void refuseLater(Socket client, byte[] refusal) {
    CompletableFuture.delayedExecutor(REFUSAL_DELAY_MILLIS, TimeUnit.MILLISECONDS)
        .execute(
            () -> {
              try {
                write(client, refusal);
              } catch (IOException left) {
                // The client has closed the connection.
              }
            });
  }

  private static JsonNode refusal(JsonNode request) {
    return JSON.createObjectNode()
        .put("id", request.path("id").asLong())
        .put("ok", false)
        .put("error", "no-leader")
        .put("message", "no leader is known; the request was not applied")
        .put("definite", true)
        .put("retry", true);
  }

  private static byte[] framed(JsonNode message) throws IOException {
    byte[] body = JSON.writeValueAsBytes(message);
    return ByteBuffer.allocate(Integer.BYTES + body.length).putInt(body.length).put(body).array();
  }

  private static void write(Socket to, byte[] data) throws IOException {
    synchronized (to) {
      to.getOutputStream().write(data);
    }
  }

  /** Closes the socket when the transfer ends. */
  private void start(Closeable socket, Transfer transfer) {
    Thread thread =
        new Thread(
            () -> {
              try (socket) {
                transfer.run();
              } catch (IOException ended) {
                // One side has closed its connection, and the other now sees that too.
              }
            },
            "cut-off-peer");
    thread.setDaemon(true);
    thread.start();
  }
}
