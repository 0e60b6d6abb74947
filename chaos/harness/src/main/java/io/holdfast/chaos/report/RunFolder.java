package io.holdfast.chaos.report;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The folder of a run.
 *
 * @param path the folder
 */
public record RunFolder(Path path) {
  private static final ObjectMapper JSON =
      new ObjectMapper()
          .enable(SerializationFeature.INDENT_OUTPUT)
          // An index may hold records that a later version wrote.
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  /** Every operation and mark of the run. */
  public Path history() {
    return path.resolve("history.jsonl");
  }

  /** The record of the run. */
  public Path record() {
    return path.resolve("run.json");
  }

  /** The faults as they were planned. */
  public Path schedule() {
    return path.resolve("schedule.json");
  }

  /** What the peers said about themselves during the run. */
  public Path samples() {
    return path.resolve("samples.jsonl");
  }

  /** The output of a run that a night started. */
  public Path log() {
    return path.resolve("run.log");
  }

  /** The page for people. */
  public Path report() {
    return path.resolve("report.html");
  }

  /** The peers' logs, configurations and metrics, one folder each. */
  public Path peers() {
    return path.resolve("peers");
  }

  /** The judged parts of the history, with the pages that explain their verdicts. */
  public Path judged() {
    return path.resolve("judged");
  }

  /** The longest time for which one peer was down, paused or unresponsive; -1 without samples. */
  public long longestOutageMillis(long endMillis) throws IOException {
    return PeerLane.read(samples(), endMillis).stream()
        .mapToLong(PeerLane::longestOutageMillis)
        .max()
        .orElse(-1);
  }

  /** Writes something as indented JSON. */
  public static void writeJson(Path file, Object value) throws IOException {
    JSON.writeValue(file.toFile(), value);
  }

  public static <T> T readJson(Path file, Class<T> type) throws IOException {
    return JSON.readValue(file.toFile(), type);
  }

  /** Reads a file of JSON lines, such as the samples. A missing file has none. */
  public static List<JsonNode> readLines(Path file) throws IOException {
    return Files.exists(file)
        ? JSON.readerFor(JsonNode.class).<JsonNode>readValues(Files.readString(file)).readAll()
        : List.of();
  }

  /** Reads the record. */
  public RunRecord read() throws IOException {
    return readJson(record(), RunRecord.class);
  }

  /** The run folders below a folder, oldest first by name; those without a record are left out. */
  public static List<RunFolder> below(Path root) throws IOException {
    List<RunFolder> found = new ArrayList<>();
    if (Files.isDirectory(root)) {
      try (Stream<Path> entries = Files.list(root)) {
        entries
            .sorted(Comparator.comparing(entry -> entry.getFileName().toString()))
            .map(RunFolder::new)
            .filter(folder -> Files.isRegularFile(folder.record()))
            .forEach(found::add);
      }
    }
    return found;
  }
}
