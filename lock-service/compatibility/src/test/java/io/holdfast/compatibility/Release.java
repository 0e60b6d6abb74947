package io.holdfast.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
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

  Path file(String name) {
    return FOLDERS.resolve(this.name).resolve(name);
  }

  /** The lines of a file without blank ones and comments; none if it does not exist. */
  static List<String> lines(Path file) throws IOException {
    return Files.exists(file)
        ? Files.readAllLines(file).stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .toList()
        : List.of();
  }

  /** The release to which this one's interfaces are recorded as {@link Additions}. */
  private Optional<Release> base() throws IOException {
    return lines(file("base.txt")).stream().findFirst().map(Release::new);
  }

  /** What the base has recorded. The facts of stored data are true only of a release's own data. */
  private List<String> inherited(String recording) throws IOException {
    Optional<Release> base = base();
    return base.isEmpty() || recording.equals("stored")
        ? List.of()
        : base.get().recorded(recording);
  }

  /** The whole of a recording; empty if this release has none. */
  List<String> recorded(String recording) throws IOException {
    return Additions.apply(inherited(recording), lines(file(recording + ".txt")));
  }

  void record(String recording, Collection<String> whole) throws IOException {
    List<String> added = Additions.of(inherited(recording), whole);
    if (!added.isEmpty()) {
      Files.write(file(recording + ".txt"), added);
    }
  }

  /** The modules that have a recording {@code api/MODULE}. */
  Set<String> modules() throws IOException {
    Optional<Release> base = base();
    Set<String> modules = base.isEmpty() ? new TreeSet<>() : base.get().modules();
    if (Files.exists(file("api"))) {
      try (Stream<Path> lists = Files.list(file("api"))) {
        lists.forEach(list -> modules.add(list.getFileName().toString().replace(".txt", "")));
      }
    }
    return modules;
  }

  /** Fails unless the recorded facts that do not hold today are exactly the known breaks. */
  void assertHolds(String recording, Facts today) throws IOException {
    List<String> recorded = recorded(recording);
    assertThat(recorded).as("the recording %s of release %s", recording, name).isNotEmpty();
    Set<String> facts = today.all();
    List<String> broken = recorded.stream().filter(fact -> !facts.contains(fact)).toList();
    assertIntended(broken, recording);
  }

  /** A break that the last release lists need not be listed again for the earlier ones. */
  void assertIntended(List<String> broken, String recording) throws IOException {
    String list = recording + "-breaks.txt";
    List<String> listed = equals(UpgradeIT.LAST) ? List.of() : lines(UpgradeIT.LAST.file(list));
    assertBreaks(broken.stream().filter(it -> !listed.contains(it)).toList(), file(list));
  }

  void assertBreaks(List<String> broken, Path knownFile) throws IOException {
    List<String> known = lines(knownFile);
    List<String> fresh = broken.stream().filter(it -> !known.contains(it)).toList();
    assertThat(fresh)
        .withFailMessage(
            "This build breaks release %s; see docs/releasing.md#compatibility:%n  %s",
            name, String.join("\n  ", fresh))
        .isEmpty();
    assertThat(known.stream().filter(it -> !broken.contains(it)))
        .as("lines of %s that are no breaks; delete them", knownFile)
        .isEmpty();
  }

  @Override
  public String toString() {
    return name;
  }
}
