package io.holdfast.chaos.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.chaos.clients.Daemons;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Queues of expiring entries, whose first holds the lock. A request is the line "COMMAND LOCK ENTRY
 * TTL", and its response names the entry ahead, "none" or "gone".
 */
final class QueueServer implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
  private final Map<String, Map<String, Long>> queues = new HashMap<>();
  private final long originNanos = System.nanoTime();

  QueueServer() throws IOException {
    Daemons.start("queue-accept", this::accept);
  }

  String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        Daemons.start("queue-client", () -> serve(client));
      }
    } catch (IOException closed) {
      // The test is over.
    }
  }

  private void serve(Socket client) {
    try (client) {
      var requests = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
      for (String line = requests.readLine(); line != null; line = requests.readLine()) {
        client.getOutputStream().write((apply(line.split(" ", -1)) + "\n").getBytes(UTF_8));
      }
    } catch (IOException broken) {
      // The harness breaks connections.
    }
  }

  private synchronized String apply(String[] words) {
    long now = (System.nanoTime() - originNanos) / 1_000_000;
    Map<String, Long> queue = queues.computeIfAbsent(words[1], lock -> new LinkedHashMap<>());
    queue.values().removeIf(end -> end <= now);
    switch (words[0]) {
      case "join" -> queue.put(words[2], now + Long.parseLong(words[3]));
      case "persist" -> queue.put(words[2], Long.MAX_VALUE);
      case "leave" -> queue.remove(words[2]);
      default -> {}
    }
    List<String> entries = List.copyOf(queue.keySet());
    int at = entries.indexOf(words[2]);
    return at < 0 ? "gone" : at == 0 ? "none" : entries.get(at - 1);
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
