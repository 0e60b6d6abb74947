package io.holdfast.chaos.failover;

import io.holdfast.chaos.driver.Dialect;
import io.holdfast.chaos.holdfast.StreamDialect;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A round-robin TCP balancer in front of all peers. It checks their health as the Helm chart does,
 * leaves the connections of an unhealthy peer open, and tries the next peer if one refuses.
 *
 * <p>The addresses that peers advertise are replaced by ports that accept nothing. Once their
 * backlog is full, the kernel drops connection attempts, as a firewall does.
 */
final class Balancer implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final int BACKLOG = 512;
  private static final int CHECK_SECONDS = 2;
  private static final int FAILED_CHECKS_MAX = 3;

  private final Cluster cluster;
  private final ServerSocket listener = new ServerSocket(0, BACKLOG, LOOPBACK);
  private final List<ServerSocket> blackHoles = new ArrayList<>();
  private final Map<String, String> advertised = new HashMap<>();
  private final Map<Integer, Integer> failedChecks = new ConcurrentHashMap<>();
  private final Map<Socket, Integer> peerOfClient = new ConcurrentHashMap<>();
  private final AtomicInteger turn = new AtomicInteger();
  private final ExecutorService pumps = Executors.newCachedThreadPool();
  private final ScheduledExecutorService checks;
  private volatile Optional<Integer> pinned = Optional.empty();

  /** All peers must be ready. */
  Balancer(Cluster cluster) throws IOException {
    this.cluster = cluster;
    List<Integer> peers = cluster.processes().peers();
    checks = Executors.newScheduledThreadPool(peers.size());
    for (int peer : peers) {
      ServerSocket blackHole = new ServerSocket(0, 1, LOOPBACK);
      blackHoles.add(blackHole);
      advertised.put(cluster.processes().clientAddress(peer), addressOf(blackHole));
      failedChecks.put(peer, 0);
      var unused =
          checks.scheduleAtFixedRate(() -> check(peer), 0, CHECK_SECONDS, TimeUnit.SECONDS);
    }
    pumps.execute(this::accept);
  }

  String address() {
    return addressOf(listener);
  }

  int port() {
    return listener.getLocalPort();
  }

  private static String addressOf(ServerSocket socket) {
    return LOOPBACK.getHostAddress() + ":" + socket.getLocalPort();
  }

  /** Sends new connections to one peer, to place clients; empty for round robin. */
  void pin(Optional<Integer> peer) {
    pinned = peer;
  }

  /** Whether the connection from this port of a client leads to the peer. */
  boolean leadsTo(int clientPort, int peer) {
    return peerOfClient.entrySet().stream()
        .anyMatch(it -> it.getKey().getPort() == clientPort && it.getValue() == peer);
  }

  private void check(int peer) {
    try {
      failedChecks.put(peer, cluster.isReady(peer) ? 0 : failedChecks.get(peer) + 1);
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        List<Integer> candidates = candidates();
        pumps.execute(() -> serve(client, candidates));
      }
    } catch (IOException closed) {
      // The balancer was closed.
    }
  }

  /** The peers for the next connection, in the order in which they are tried. */
  private List<Integer> candidates() {
    List<Integer> healthy = new ArrayList<>(cluster.processes().peers());
    healthy.removeIf(peer -> failedChecks.get(peer) >= FAILED_CHECKS_MAX);
    Collections.rotate(healthy, -turn.getAndIncrement());
    return pinned.map(List::of).orElse(healthy);
  }

  private void serve(Socket client, List<Integer> candidates) {
    try (client) {
      for (int peer : candidates) {
        try (Socket server = new Socket(LOOPBACK, cluster.clientPort(peer))) {
          peerOfClient.put(client, peer);
          Dialect.Source requests = Dialect.chunks(client.getInputStream());
          pumps.execute(() -> copy(requests, server));
          copy(new StreamDialect().answers(server.getInputStream(), advertised), client);
          return;
        } catch (ConnectException refused) {
          // The next peer is tried.
        }
      }
    } catch (IOException broken) {
      // The client sees its connection close.
    } finally {
      peerOfClient.remove(client);
    }
  }

  private static void copy(Dialect.Source from, Socket to) {
    try (to) {
      to.setTcpNoDelay(true);
      for (byte[] data = from.next(); data != null; data = from.next()) {
        to.getOutputStream().write(data);
      }
    } catch (IOException broken) {
      // Closing the socket ends the other direction too.
    }
  }

  @Override
  public void close() throws IOException {
    checks.shutdownNow();
    listener.close();
    for (ServerSocket blackHole : blackHoles) {
      blackHole.close();
    }
    for (Socket client : peerOfClient.keySet()) {
      client.close();
    }
    pumps.shutdown();
  }
}
