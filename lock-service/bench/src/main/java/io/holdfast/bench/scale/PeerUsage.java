package io.holdfast.bench.scale;

import io.holdfast.cli.cluster.PeerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Measures the resources of a running peer from outside. Needs Linux and a JDK. */
public record PeerUsage(PeerProcess peer) {
  /** The size of the live objects. Pauses the peer for a full collection. */
  public long heapBytes() throws IOException, InterruptedException {
    List<String> histogram = histogram();
    String[] total = histogram.get(histogram.size() - 1).trim().split("\\s+", -1);
    return Long.parseLong(total[2]);
  }

  private List<String> histogram() throws IOException, InterruptedException {
    String program = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Process jcmd =
        new ProcessBuilder(program, Long.toString(peer.pid()), "GC.class_histogram")
            .redirectErrorStream(true)
            .start();
    List<String> lines;
    try (Stream<String> read = jcmd.inputReader().lines()) {
      lines = read.filter(line -> !line.isBlank()).toList();
    }
    if (jcmd.waitFor() != 0) {
      throw new IOException("jcmd failed: " + String.join("\n", lines));
    }
    return lines;
  }

  /** The peak of the resident memory since the peer started. */
  public long peakResidentBytes() throws IOException {
    return status("VmHWM") << 10;
  }

  /** The number of open files and sockets. */
  public long descriptors() throws IOException {
    try (Stream<Path> open = Files.list(proc("fd"))) {
      return open.count();
    }
  }

  /** The size of the files in the data directory. */
  public long diskBytes() throws IOException {
    try (Stream<Path> files = Files.list(peer.plan().dataDirectory())) {
      return files.mapToLong(file -> file.toFile().length()).sum(); // 0 if just deleted
    }
  }

  private long status(String field) throws IOException {
    for (String line : Files.readAllLines(proc("status"))) {
      if (line.startsWith(field + ":")) {
        return Long.parseLong(line.replaceAll("\\D", ""));
      }
    }
    throw new IOException(proc("status") + " has no " + field);
  }

  private Path proc(String name) {
    return Path.of("/proc", Long.toString(peer.pid()), name);
  }
}
