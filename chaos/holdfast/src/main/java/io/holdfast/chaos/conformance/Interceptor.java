package io.holdfast.chaos.conformance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.chaos.driver.Dialect;
import io.holdfast.chaos.holdfast.StreamDialect;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A proxy between a {@link Wire} and the peers that reads the requests of the stream protocol, so
 * that a scenario can withhold single ones or respond in a peer's place.
 */
final class Interceptor {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String HEAD_END = "\r\n\r\n";
  private static final int BACKLOG = 50;

  /** Called on one thread for each connection. */
  @FunctionalInterface
  interface Policy {
    /** Whether the request goes on to the peer. */
    boolean passes(JsonNode request, Connection connection) throws IOException;

    /** Whether the upgrade goes on to the peer. If not, the connection is closed. */
    default boolean admits(Connection connection) throws IOException {
      return true;
    }

    /** Whether data of another protocol goes on to the peer. */
    default boolean passesOther(Connection connection) {
      return true;
    }
  }

  /**
   * One connection of the client. Thread-safe.
   *
   * @param unanswered the ids of the requests whose next response is dropped
   */
  record Connection(String peer, Socket client, Socket server, Set<Long> unanswered) {
    void forward(JsonNode request) throws IOException {
      write(server, framed(request));
    }

    void respond(JsonNode response) throws IOException {
      write(client, framed(response));
    }

    void respondOverHttp(String text) throws IOException {
      write(client, text.getBytes(ISO_8859_1));
    }

    /** The client gets nothing more, and then sees the end of the connection. */
    void end() throws IOException {
      synchronized (client) {
        client.shutdownOutput();
      }
    }
  }

  private interface Transfer {
    void run() throws IOException;
  }

  private final Policy policy;

  private Interceptor(Policy policy) {
    this.policy = policy;
  }

  /** It ends with the wire. Earlier connections would bypass it, and so are broken. */
  static void install(Wire wire, List<String> peers, Policy policy) throws IOException {
    Interceptor interceptor = new Interceptor(policy);
    for (String peer : peers) {
      ServerSocket listener = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
      wire.via(peer, listener);
      start(listener, () -> interceptor.accept(listener, peer));
    }
    wire.disconnect();
  }

  /** A definite failure, as a peer sends it. */
  static ObjectNode refusal(long id, String error, boolean retry) {
    return JSON.createObjectNode()
        .put("id", id)
        .put("ok", false)
        .put("error", error)
        .put("message", "refused by the conformance suite")
        .put("definite", true)
        .put("retry", retry);
  }

  static boolean is(JsonNode request, String op) {
    return request.path("op").asText().equals(op);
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
      Connection connection = new Connection(peer, client, server, ConcurrentHashMap.newKeySet());
      // Whole frames, so that a response of the policy can go between them.
      Dialect.Source answers = new StreamDialect().answers(server.getInputStream(), Map.of());
      start(
          client,
          () -> {
            for (byte[] data = answers.next(); data != null; data = answers.next()) {
              deliver(data, connection);
            }
          });
      DataInputStream in = new DataInputStream(new BufferedInputStream(client.getInputStream()));
      String head = head(in);
      if (!head.contains("holdfast/1")) {
        Dialect.Source rest = Dialect.chunks(in);
        for (byte[] data = head.getBytes(ISO_8859_1); data != null; data = rest.next()) {
          if (policy.passesOther(connection)) {
            write(server, data);
          }
        }
      } else if (policy.admits(connection)) {
        write(server, head.getBytes(ISO_8859_1));
        filterFrames(in, connection);
      } else {
        // Closing with a pipelined hello unread would reset the connection, and drop the response.
        connection.end();
        in.transferTo(OutputStream.nullOutputStream());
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

  private void filterFrames(DataInputStream in, Connection connection) throws IOException {
    while (true) {
      for (JsonNode request : messages(in)) {
        if (!connection.client().isOutputShutdown() && policy.passes(request, connection)) {
          connection.forward(request);
        }
      }
    }
  }

  private static void deliver(byte[] data, Connection connection) throws IOException {
    if (connection.unanswered().isEmpty()) {
      write(connection.client(), data);
      return;
    }
    for (JsonNode message : messages(new DataInputStream(new ByteArrayInputStream(data)))) {
      if (!connection.unanswered().remove(message.path("id").asLong())) {
        connection.respond(message);
      }
    }
  }

  /** Reads one frame. */
  private static JsonNode messages(DataInputStream in) throws IOException {
    JsonNode frame = JSON.readTree(in.readNBytes(in.readInt()));
    return frame.isArray() ? frame : JSON.createArrayNode().add(frame);
  }

  private static byte[] framed(JsonNode message) throws IOException {
    byte[] body = JSON.writeValueAsBytes(message);
    return ByteBuffer.allocate(Integer.BYTES + body.length).putInt(body.length).put(body).array();
  }

  private static void write(Socket to, byte[] data) throws IOException {
    synchronized (to) {
      if (!to.isOutputShutdown()) {
        to.getOutputStream().write(data);
      }
    }
  }

  /** Closes the socket when the transfer ends. */
  private static void start(Closeable socket, Transfer transfer) {
    Thread thread =
        new Thread(
            () -> {
              try (socket) {
                transfer.run();
              } catch (IOException ended) {
                // One side has closed its connection, and the other now sees that too.
              }
            },
            "interceptor");
    thread.setDaemon(true);
    thread.start();
  }
}
