package io.holdfast.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A release, and the folder with what {@link Recorder} recorded of it.
 *
 * @param name its tag or commit
 */
record Release(String name) {
  static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();
  static final Path FOLDERS = Path.of("releases");

  static List<Release> all() throws IOException {
    try (Stream<Path> entries = Files.list(FOLDERS)) {
      return entries
          .filter(Files::isDirectory)
          .sorted()
          .map(folder -> new Release(folder.getFileName().toString()))
          .toList();
    }
  }

  /** The only release whose interfaces are recorded. The others have just their stored data. */
  static Release last() throws IOException {
    List<Release> recorded =
        all().stream().filter(it -> Files.exists(it.file("interfaces.txt"))).toList();
    assertThat(recorded).as("releases with a recording of their interfaces").hasSize(1);
    return recorded.get(0);
  }

  Path file(String name) {
    return FOLDERS.resolve(this.name).resolve(name);
  }

  /** The lines of a file without blank ones and comments; none if it does not exist. */
  private static List<String> lines(Path file) throws IOException {
    return Files.exists(file)
        ? Files.readAllLines(file).stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .toList()
        : List.of();
  }

  List<String> recorded(String recording) throws IOException {
    List<String> recorded = lines(file(recording + ".txt"));
    assertThat(recorded).as("the recording %s of release %s", recording, name).isNotEmpty();
    return recorded;
  }

  Manual manual() throws IOException {
    return new Manual(Set.copyOf(recorded("manual")));
  }

  /** The modules that have a recording {@code api/MODULE}. */
  List<String> modules() throws IOException {
    try (Stream<Path> lists = Files.list(file("api"))) {
      return lists.map(list -> list.getFileName().toString().replace(".txt", "")).toList();
    }
  }

  /** Fails unless the promised facts that do not hold today are exactly the listed breaks. */
  void assertHolds(String recording, Facts today) throws IOException {
    Stream<String> promised = recorded(recording).stream().filter(manual()::promises);
    assertIntended(promised.filter(fact -> !today.all().contains(fact)).toList(), recording);
  }

  void assertIntended(List<String> broken, String recording) throws IOException {
    Path list = file(recording + "-breaks.txt");
    List<String> known = lines(list);
    List<String> fresh = broken.stream().filter(it -> !known.contains(it)).toList();
    assertThat(fresh)
        .withFailMessage(
            "This build breaks release %s; see docs/internals/releasing.md#compatibility:%n  %s",
            name, String.join("\n  ", fresh))
        .isEmpty();
    assertThat(known.stream().filter(it -> !broken.contains(it)))
        .as("lines of %s that are no breaks; delete them", list)
        .isEmpty();
  }

  @Override
  public String toString() {
    return name;
  }
}
