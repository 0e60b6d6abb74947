package io.holdfast.bench.worker;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the programs of the compared systems. */
public final class Executables {
  /** Debian keeps PostgreSQL's servers off the PATH, in a folder for each version. */
  private static final Path POSTGRES_VERSIONS = Path.of("/usr/lib/postgresql");

  private Executables() {}

  /** Looks on the PATH, and then in Debian's newest PostgreSQL that has the program. */
  public static Optional<Path> find(String program) {
    return find(program, System.getenv().getOrDefault("PATH", ""), POSTGRES_VERSIONS);
  }

  static Optional<Path> find(String program, String path, Path versions) {
    Stream<Path> newestFirst =
        Stream.of(Objects.requireNonNullElse(versions.toFile().list(), new String[0]))
            .filter(version -> version.matches("[0-9]+(\\.[0-9]+)?"))
            .sorted(Comparator.<String>comparingDouble(Double::parseDouble).reversed())
            .map(version -> versions.resolve(version).resolve("bin"));
    return Stream.concat(Stream.of(path.split(File.pathSeparator, -1)).map(Path::of), newestFirst)
        .map(folder -> folder.resolve(program))
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst();
  }
}
