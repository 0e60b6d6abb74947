package io.holdfast.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.cli.cluster.Folders;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** The peer and the client of a release, compiled from Git history with today's libraries. */
final class ReleaseBuild {
  private static final List<String> MODULES =
      List.of("raft", "api", "locks", "service", "server", "client", "admin", "pages", "cli");

  private final Path classes;

  /** Aborts the test if the release is not in the history. The classes are kept in target/. */
  ReleaseBuild(Release release) throws IOException, InterruptedException {
    classes = Path.of("target", "releases", release.name()).toAbsolutePath();
    if (Files.exists(classes)) {
      return;
    }
    // Outside of the checkout, where other tests would find the release's poms and pages.
    Path scratch = Files.createTempDirectory("holdfast-release");
    try {
      Path archive = scratch.resolve("sources.zip");
      assumeTrue(
          export(release, archive), "git and the releases' commits (git fetch --unshallow --tags)");
      Path sources = Archives.unpack(archive, scratch.resolve("sources"));
      Path compiled =
          Files.createTempDirectory(Files.createDirectories(classes.getParent()), "partial");
      compile(folders(sources, "src/main/java"), compiled);
      for (Path resources : folders(sources, "src/main/resources")) {
        Archives.unpack(Archives.pack(resources, archive), compiled);
      }
      copyStyleSheet(sources, compiled);
      Files.move(compiled, classes);
    } finally {
      Folders.delete(scratch);
    }
  }

  private static boolean export(Release release, Path archive) throws InterruptedException {
    ProcessBuilder git =
        new ProcessBuilder("git", "archive", "-0", "-o", "" + archive, release.name())
            .directory(Release.CHECKOUT.toFile())
            .redirectError(Redirect.DISCARD);
    try {
      return git.start().waitFor() == 0;
    } catch (IOException noGit) {
      return false;
    }
  }

  /** Maven does this for the console, without which a peer does not start. */
  private static void copyStyleSheet(Path sources, Path classes) throws IOException {
    Files.copy(
        sources.resolve("lock-service/style/holdfast.css"),
        classes.resolve("io/holdfast/server/console/holdfast.css"));
  }

  private static List<Path> folders(Path sources, String part) {
    return MODULES.stream()
        .map(module -> sources.resolve("lock-service").resolve(module).resolve(part))
        .filter(Files::exists)
        .toList();
  }

  private static void compile(List<Path> roots, Path target) throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of("-nowarn", "-proc:none", "-encoding", "UTF-8"));
    arguments.addAll(List.of("-d", target.toString(), "-cp", join(libraries())));
    for (Path root : roots) {
      try (Stream<Path> files = Files.walk(root)) {
        files.map(Path::toString).filter(it -> it.endsWith(".java")).forEach(arguments::add);
      }
    }
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int exit =
        ToolProvider.getSystemJavaCompiler()
            .run(null, errors, errors, arguments.toArray(String[]::new));
    assertThat(exit).as(errors.toString(StandardCharsets.UTF_8)).isZero();
  }

  private static Stream<Path> libraries() {
    return Stream.of(Peer.OWN_CLASS_PATH.split(File.pathSeparator, -1))
        .map(Path::of)
        .filter(it -> String.valueOf(it.getFileName()).matches("(?!holdfast-|surefire).*\\.jar"));
  }

  private static String join(Stream<Path> entries) {
    return entries.map(Path::toString).collect(Collectors.joining(File.pathSeparator));
  }

  private Stream<Path> entries() {
    return Stream.concat(Stream.of(classes), libraries());
  }

  String classPath() {
    return join(entries());
  }

  /** Compiles a program of the folder programs/ against this release, into {@code target}. */
  void compileProgram(String name, Path target) throws IOException {
    Path source =
        Files.copy(Path.of("programs", name + ".java.txt"), target.resolve(name + ".java"));
    int exit =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                null,
                null,
                "-proc:none",
                "-cp",
                "" + classes,
                "-d",
                "" + target,
                "" + source);
    assertThat(exit).as("%s compiles", source).isZero();
  }

  /** Loads a program and this release's client, and nothing of today's. */
  URLClassLoader loader(Path program) throws IOException {
    List<URL> urls = new ArrayList<>(List.of(program.toUri().toURL()));
    for (Path entry : entries().toList()) {
      urls.add(entry.toUri().toURL());
    }
    return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }
}
