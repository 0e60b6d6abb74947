package io.holdfast.chaos.failover;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.chaos.clients.DriverProcess;
import io.holdfast.chaos.failover.Programs.Language;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The process that hosts all clients of one language.
 *
 * @param losses the reason for each lease that it has reported as lost
 */
record Driver(Language language, DriverProcess process, Map<Long, String> losses) {
  private static final String ESTABLISHED = "01";

  /** An established TCP connection. */
  record Connection(int localPort, int remotePort) {}

  static Driver start(Language language, Path programs, Path logs)
      throws IOException, InterruptedException {
    Map<Long, String> losses = new ConcurrentHashMap<>();
    Path log = logs.resolve(Choices.word(language) + ".log");
    return new Driver(
        language,
        DriverProcess.start(Programs.driver(language, programs), log, it -> note(losses, it)),
        losses);
  }

  private static void note(Map<Long, String> losses, JsonNode event) {
    if (event.path("event").asText().equals("lost")) {
      losses.put(event.path("lease").asLong(), event.path("reason").asText());
    }
  }

  /** As the kernel lists them; see proc_net(5). */
  List<Connection> connections() throws IOException {
    Path home = Path.of("/proc", Long.toString(process.pid()));
    Set<String> descriptors = new HashSet<>();
    try (DirectoryStream<Path> links = Files.newDirectoryStream(home.resolve("fd"))) {
      for (Path link : links) {
        try {
          descriptors.add(Files.readSymbolicLink(link).toString());
        } catch (NoSuchFileException closed) {
          // It was closed meanwhile.
        }
      }
    }
    List<Connection> connections = new ArrayList<>();
    for (Path table : List.of(home.resolve("net/tcp"), home.resolve("net/tcp6"))) {
      for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
        String[] columns = line.strip().split(" +", -1);
        // A table that changes while it is read may repeat a line.
        if (columns[3].equals(ESTABLISHED) && descriptors.remove("socket:[" + columns[9] + "]")) {
          connections.add(new Connection(port(columns[1]), port(columns[2])));
        }
      }
    }
    return connections;
  }

  private static int port(String address) {
    return Integer.parseInt(address.substring(address.indexOf(':') + 1), 16);
  }
}
