package io.holdfast.chaos.mutation;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the quick tests of a mutant's module with Maven. The module's classes stay unchanged. */
final class ModuleTests {
  private static final Pattern FAILED_TEST =
      Pattern.compile("(?m)^\\[ERROR] io\\.holdfast\\.([\\w.$]+).* <<< (?:FAILURE|ERROR)!$");
  private static final Pattern SOME_TEST = Pattern.compile("Tests run: [1-9]");

  /** Builds a module and runs its tests. */
  interface Build {
    /** Whether the build succeeds when these classes take the place of the module's. */
    boolean succeeds(String module, Path overridingClasses, Path log)
        throws IOException, InterruptedException;
  }

  /** Only a failed test kills. A build that fails otherwise, as by a timeout, proves nothing. */
  record Result(boolean killed, String description) {}

  private static final Result PASSED = new Result(false, "passed");

  private final Path folders;
  private final Mutator mutator;
  private final Build build;
  private final Set<String> passingModules = new HashSet<>();

  /** The mutated classes and the output of the builds stay in {@code folders}. */
  ModuleTests(Path folders, Mutator mutator, Build build) {
    this.folders = folders.toAbsolutePath();
    this.mutator = mutator;
    this.build = build;
  }

  /**
   * @throws IOException if the tests do not pass without the mutant either
   */
  Result against(Mutant mutant) throws IOException, InterruptedException {
    String module = mutant.file().module();
    Files.createDirectories(folders);
    if (passingModules.add(module)) {
      Path empty = Files.createTempDirectory(folders, "unmutated-");
      if (!run(module, empty).equals(PASSED)) {
        throw new IOException(module + " does not pass without a mutant; see " + empty + ".log");
      }
    }
    Path classes = Files.createTempDirectory(folders, mutant.name().replace(':', '-') + "-");
    Path classFile = classes.resolve(mutant.className().replace('.', '/') + ".class");
    Files.createDirectories(classFile.getParent());
    Files.write(classFile, mutator.classFileOf(mutant));
    return run(module, classes);
  }

  private Result run(String module, Path classes) throws IOException, InterruptedException {
    Path log = Path.of(classes + ".log");
    boolean succeeded = build.succeeds(module, classes, log);
    String output = new String(Files.readAllBytes(log), UTF_8);
    Matcher failed = FAILED_TEST.matcher(output);
    if (!succeeded && failed.find()) {
      return new Result(true, "killed by " + failed.group(1));
    }
    return succeeded && SOME_TEST.matcher(output).find()
        ? PASSED
        : new Result(false, "aborted without a result");
  }

  /** Selects the tests by their package, so that those of the upstream modules do not run. */
  static Build maven(Path checkout) {
    return (module, overridingClasses, log) -> {
      Path folder = checkout.toAbsolutePath().resolve(module);
      ProcessBuilder maven =
          new ProcessBuilder(
              "mvn",
              "-B",
              "-pl",
              module,
              "-am",
              "test",
              "-Dtest.classes=io/holdfast/" + folder.getFileName() + "/**/*Test.java",
              "-Dunit.classes=" + overridingClasses,
              "-Dmaven.test.additionalClasspath=" + folder.resolve("target/classes"),
              "-Dsurefire.skipAfterFailureCount=1",
              "-Dsurefire.timeout=600");
      maven.directory(checkout.toFile()).redirectErrorStream(true).redirectOutput(log.toFile());
      return maven.start().waitFor() == 0;
    };
  }
}
