package io.holdfast.bench.worker;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Reads the TCP sockets of a process from Linux's {@code /proc}. */
final class OpenSockets {
  private static final List<Path> TABLES =
      List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));
  private static final int LOCAL_COLUMN = 1;
  private static final int REMOTE_COLUMN = 2;
  private static final int INODE_COLUMN = 9;

  /** The two ends of a connection. */
  record Ports(int local, int remote) {}

  private OpenSockets() {}

  /** Empty if the process has ended. */
  static Set<Ports> of(long pid) throws IOException {
    Set<String> files = openFiles(pid);
    Set<Ports> sockets = new HashSet<>();
    for (Path table : TABLES.stream().filter(Files::exists).toList()) {
      for (String line : Files.readAllLines(table)) {
        String[] columns = line.strip().split(" +", -1);
        if (files.contains("socket:[" + columns[INODE_COLUMN] + "]")) {
          sockets.add(new Ports(port(columns[LOCAL_COLUMN]), port(columns[REMOTE_COLUMN])));
        }
      }
    }
    return sockets;
  }

  private static Set<String> openFiles(long pid) throws IOException {
    Set<String> files = new HashSet<>();
    try (DirectoryStream<Path> links = Files.newDirectoryStream(Path.of("/proc/" + pid + "/fd"))) {
      for (Path link : links) {
        try {
          files.add(Files.readSymbolicLink(link).toString());
        } catch (NoSuchFileException closedMeanwhile) {
          // It is not open any more.
        }
      }
    } catch (NoSuchFileException ended) {
      return Set.of();
    }
    return files;
  }

  private static int port(String address) {
    return Integer.parseInt(address.substring(address.indexOf(':') + 1), 16);
  }
}
