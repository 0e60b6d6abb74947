package io.holdfast.chaos.clients;

import io.holdfast.chaos.driver.Dialect;
import io.holdfast.chaos.driver.Dialect.Source;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A TCP proxy between one client and all peers, with a loopback port for each peer. It lets the
 * harness delay or cut the traffic of a client in any language, without root. Thread-safe.
 */
public final class Relay implements AutoCloseable {
  private static final String LOOPBACK = "127.0.0.1";
  private static final int CONNECT_MILLIS_MAX = 2_000;
  private static final int RESPONSE_MILLIS_MAX = 30_000;

  /** Where data is going. */
  public enum Direction {
    TO_PEER,
    TO_CLIENT
  }

  /** Decides the fate of data. Called on one thread for each direction of each connection. */
  @FunctionalInterface
  public interface Filter {
    /**
     * Blocks for as long as the data is to be delayed.
     *
     * @param peer the real address
     * @param data empty for the start and for the end of a connection
     * @return false to drop the data and break the connection
     */
    boolean passes(String peer, Direction direction, byte[] data) throws InterruptedException;
  }

  private final Dialect dialect;
  private final Filter filter;
  private final Map<String, String> addresses = new LinkedHashMap<>();
  private final Map<String, String> redirects = new ConcurrentHashMap<>();
  private final List<ServerSocket> listeners = new ArrayList<>();
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final Set<Thread> pumps = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  private Relay(Dialect dialect, Filter filter) {
    this.dialect = dialect;
    this.filter = filter;
  }

  /** Listens for connections to these peers, which are {@code host:port}. */
  public static Relay to(List<String> peers, Dialect dialect, Filter filter) throws IOException {
    Relay relay = new Relay(dialect, filter);
    try {
      for (String peer : peers) {
        ServerSocket listener = new ServerSocket();
        relay.listeners.add(listener);
        listener.bind(socketAddress(LOOPBACK + ":0"));
        relay.addresses.put(peer, LOOPBACK + ":" + listener.getLocalPort());
      }
    } catch (IOException e) {
      relay.close();
      throw e;
    }
    for (int at = 0; at < peers.size(); at++) {
      ServerSocket listener = relay.listeners.get(at);
      String peer = peers.get(at);
      Daemons.start("relay-accept", () -> relay.accept(listener, peer));
    }
    return relay;
  }

  /** Resolves {@code host:port}; an IPv6 host stands in brackets. */
  static InetSocketAddress socketAddress(String address) {
    int colon = address.lastIndexOf(':');
    return new InetSocketAddress(
        address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
  }

  /** What the client is to use in place of the peers' addresses. */
  public List<String> endpoints() {
    return List.copyOf(addresses.values());
  }

  /** Sends all further connections to another server, as a changed DNS record would. */
  public void redirect(String address) {
    addresses.keySet().forEach(peer -> redirects.put(peer, address));
  }

  /** Sends further connections to one peer to another server. */
  public void redirect(String peer, String address) {
    redirects.put(peer, address);
  }

  /** Breaks all connections. The client may open new ones. */
  public void disconnect() {
    sockets.forEach(this::discard);
    pumps.forEach(Thread::interrupt);
  }

  private void accept(ServerSocket listener, String peer) {
    try {
      while (true) {
        Socket client = listener.accept();
        sockets.add(client);
        Daemons.start("relay-to-peer", () -> connect(client, peer));
      }
    } catch (IOException stopped) {
      // The relay was closed.
    }
  }

  private void connect(Socket client, String peer) {
    Socket server = new Socket();
    sockets.add(server);
    pump(
        client,
        server,
        () -> {
          if (closed || !filter.passes(peer, Direction.TO_PEER, new byte[0])) {
            return;
          }
          server.connect(socketAddress(redirects.getOrDefault(peer, peer)), CONNECT_MILLIS_MAX);
          server.setTcpNoDelay(true);
          client.setTcpNoDelay(true);
          Source answers = dialect.answers(server.getInputStream(), addresses);
          Thread toClient =
              Daemons.start(
                  "relay-to-client",
                  () ->
                      pump(client, server, () -> copy(answers, client, peer, Direction.TO_CLIENT)));
          if (copy(Dialect.chunks(client.getInputStream()), server, peer, Direction.TO_PEER)) {
            // A client that has stopped sending may still wait for a response.
            server.shutdownOutput();
            toClient.join(RESPONSE_MILLIS_MAX);
          }
        });
  }

  private interface Transfer {
    void run() throws IOException, InterruptedException;
  }

  private void pump(Socket client, Socket server, Transfer transfer) {
    pumps.add(Thread.currentThread());
    try {
      transfer.run();
    } catch (IOException | InterruptedException broken) {
      // Both ends see their connection close.
    } finally {
      pumps.remove(Thread.currentThread());
      discard(client);
      discard(server);
    }
  }

  /** Returns whether everything passed, including the end. */
  private boolean copy(Source from, Socket to, String peer, Direction direction)
      throws IOException, InterruptedException {
    OutputStream out = to.getOutputStream();
    for (byte[] data = from.next(); data != null; data = from.next()) {
      if (!filter.passes(peer, direction, data)) {
        return false;
      }
      out.write(data);
    }
    // A partition hides the end of a connection as well.
    return filter.passes(peer, direction, new byte[0]);
  }

  private void discard(Closeable socket) {
    sockets.remove(socket);
    try {
      socket.close();
    } catch (IOException ignored) {
      // Nothing more is sent on it either way.
    }
  }

  @Override
  public void close() {
    closed = true;
    listeners.forEach(this::discard);
    disconnect();
  }
}
