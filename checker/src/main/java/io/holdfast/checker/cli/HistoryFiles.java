package io.holdfast.checker.cli;

import io.holdfast.checker.input.InputException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds the histories in the folder of a run, or in a Jepsen store with many runs. */
final class HistoryFiles {
  /** A run has its history several times; the first of these is the most complete. */
  private static final List<String> NAMES =
      List.of(
          "history.edn",
          "history.jsonl",
          "history.json",
          "history.csv",
          "history.txt",
          "jepsen.log");

  private HistoryFiles() {}

  /**
   * The path itself, or for a folder one file of each run in or below it.
   *
   * @throws InputException if a folder has no history or cannot be listed
   */
  static List<Path> of(Path path) {
    if (!Files.isDirectory(path)) {
      return List.of(path);
    }
    List<Path> found = new ArrayList<>();
    try {
      collect(path, found);
    } catch (IOException | UncheckedIOException e) {
      throw new InputException(path.toString(), 0, 0, "cannot be listed: " + e);
    }
    if (found.isEmpty()) {
      throw new InputException(
          path.toString(),
          0,
          0,
          "the directory contains no history; expected one of "
              + String.join(", ", NAMES)
              + " in it or below it, or the name of a file");
    }
    return found;
  }

  /** The next best copy of the history of the run in which this file was found. */
  static Optional<Path> after(Path file) {
    return copies(file::resolveSibling).dropWhile(copy -> !copy.equals(file)).skip(1).findFirst();
  }

  private static Stream<Path> copies(Function<String, Path> inFolder) {
    return NAMES.stream()
        .flatMap(name -> Stream.of(name, name + ".gz"))
        .map(inFolder)
        .filter(Files::isRegularFile);
  }

  private static void collect(Path folder, List<Path> found) throws IOException {
    Optional<Path> best = copies(folder::resolve).findFirst();
    if (best.isPresent()) {
      found.add(best.get());
      return;
    }
    List<Path> below;
    // A store's links "latest" and "current" lead to runs that are found anyway.
    try (Stream<Path> all = Files.list(folder)) {
      below =
          all.filter(one -> Files.isDirectory(one, LinkOption.NOFOLLOW_LINKS)).sorted().toList();
    }
    for (Path next : below) {
      collect(next, found);
    }
  }
}
