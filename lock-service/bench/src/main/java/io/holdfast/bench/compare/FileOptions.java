package io.holdfast.bench.compare;

import io.holdfast.server.storage.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code compare} that say where its data and its reports go. */
final class FileOptions {
  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Write performance.md, performance.json and the SVG charts to this folder.")
  private @Nullable Path out;

  @Option(names = "--json", paramLabel = "FILE", description = "Write every round as JSON.")
  private @Nullable Path json;

  @Option(names = "--markdown", paramLabel = "FILE", description = "Write a Markdown page.")
  private @Nullable Path markdown;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Directory for temporary data, on the disk to measure (default: /var/tmp).")
  private @Nullable Path data;

  @Option(
      names = "--logs",
      paramLabel = "DIR",
      description = "Copy the logs of the members and clients to this folder.")
  private @Nullable Path logs;

  Path dataRoot() throws IOException {
    if (data != null) {
      return Files.createDirectories(data);
    }
    Path root = Path.of("/var/tmp");
    if (Files.getFileStore(root).type().equals("tmpfs")) {
      throw new IOException("/var/tmp is in memory; use --data to choose a directory on a disk");
    }
    return root;
  }

  /** Runs after each part, so that a later failure loses nothing. */
  void save(Report report) throws IOException {
    if (out != null) {
      report.writeTo(Files.createDirectories(out));
    }
    if (json != null) {
      DurableFile.writeOutput(json, report.json());
    }
    if (markdown != null) {
      DurableFile.writeOutput(markdown, report.page());
    }
  }

  /** Runs before the data is deleted. */
  void keepLogs(Path directory) throws IOException {
    if (logs == null) {
      return;
    }
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path log : files.filter(FileOptions::isLog).toList()) {
        Path copy = logs.resolve(directory.getFileName()).resolve(directory.relativize(log));
        Files.createDirectories(copy.getParent());
        Files.copy(log, copy);
      }
    }
  }

  /** A peer's data directory has files with that ending too. */
  private static boolean isLog(Path file) {
    return file.toString().matches(".*/(worker|peer|member|[0-9]+)\\.log");
  }
}
