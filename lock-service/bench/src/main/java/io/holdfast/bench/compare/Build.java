package io.holdfast.bench.compare;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A checkout of Holdfast that is measured: its launcher starts the peers, so that its JVM options
 * count, and its Java client makes the load.
 *
 * @param version with the commit, if the checkout has one
 * @param clientJars the class path of its client, without third-party libraries
 */
record Build(Path launcher, String version, String clientJars) {
  /** Builds the checkout and its class archive if necessary, so that no measurement includes it. */
  static Build prepare(Path checkout) throws IOException {
    Path launcher = checkout.toAbsolutePath().resolve("holdfast");
    if (!Files.isRegularFile(launcher) || !Files.isExecutable(launcher)) {
      throw new IOException(checkout + " is not a checkout of Holdfast: it has no ./holdfast");
    }
    String version = output(launcher.toString(), "--version").replaceFirst("^holdfast", "Holdfast");
    if (Files.exists(checkout.resolve(".git"))) {
      version += " " + output("git", "-C", checkout.toString(), "describe", "--always", "--dirty");
    }
    try (Stream<Path> jars = Files.list(launcher.resolveSibling("lock-service/cli/target/lib"))) {
      String client =
          jars.filter(jar -> jar.getFileName().toString().matches("holdfast-(api|client)-.*jar"))
              .map(Path::toString)
              .collect(Collectors.joining(File.pathSeparator));
      if (client.isEmpty()) {
        throw new IOException("the build in " + checkout + " has no Java client");
      }
      return new Build(launcher, version, client);
    }
  }

  /** The options of a worker that runs this build. */
  List<String> workerOptions(String classPath) {
    return List.of(
        "-Dholdfast.launcher=" + launcher,
        "-Dholdfast.build=" + version,
        "-cp",
        clientJars + File.pathSeparator + classPath);
  }

  Path checkout() {
    return launcher.resolveSibling(".").normalize();
  }

  /** Builds the release that {@link #install} copies. */
  void buildRelease() throws IOException {
    output(launcher.resolveSibling("lock-service/dist/build").toString());
  }

  /** Makes a new installation below a directory, and returns its launcher. */
  String install(Path directory) throws IOException {
    Path release = launcher.resolveSibling("lock-service/dist/target/holdfast");
    Path parent = Files.createTempDirectory(directory, "installation-");
    // As when the archive is unpacked, the files keep their times, which class archives record.
    output("cp", "-a", release.toString(), parent.toString());
    return parent.resolve("holdfast/bin/holdfast").toString();
  }

  private static String output(String... command) throws IOException {
    return Child.output(List.of(command));
  }
}
