package io.holdfast.chaos.mutation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/** Runs the quick tests of a mutant's module with Maven. The module's classes stay unchanged. */
final class ModuleTests {
  private final Path checkout;
  private final Mutator mutator;
  private final Set<String> passingModules = new HashSet<>();

  ModuleTests(Path checkout, Mutator mutator) {
    this.checkout = checkout.toAbsolutePath();
    this.mutator = mutator;
  }

  /**
   * Whether the tests fail with the mutant. Maven's output stays in {@code target/mutants}.
   *
   * @throws IOException if they also fail without it
   */
  boolean kill(Mutant mutant) throws IOException, InterruptedException {
    SourceFile file = mutant.file();
    Path folders = Files.createDirectories(checkout.resolve("target/mutants"));
    if (passingModules.add(file.module())) {
      Path empty = Files.createTempDirectory(folders, "unmutated-");
      if (!pass(file, empty)) {
        throw new IOException(file.module() + " fails without a mutant; see " + empty + ".log");
      }
    }
    Path classes = Files.createTempDirectory(folders, mutant.name().replace(':', '-') + "-");
    Path classFile = classes.resolve(mutant.className().replace('.', '/') + ".class");
    Files.createDirectories(classFile.getParent());
    Files.write(classFile, mutator.classFileOf(mutant));
    return !pass(file, classes);
  }

  /** Selects the tests by their package, so that those of the upstream modules do not run. */
  private boolean pass(SourceFile file, Path overridingClasses)
      throws IOException, InterruptedException {
    Path module = checkout.resolve(file.module());
    return new ProcessBuilder(
                "mvn",
                "-B",
                "-pl",
                file.module(),
                "-am",
                "test",
                "-Dtest.classes=io/holdfast/" + module.getFileName() + "/**/*Test.java",
                "-Dunit.classes=" + overridingClasses,
                "-Dmaven.test.additionalClasspath=" + module.resolve("target/classes"),
                "-Dsurefire.skipAfterFailureCount=1",
                "-Dsurefire.timeout=600")
            .directory(checkout.toFile())
            .redirectErrorStream(true)
            .redirectOutput(Path.of(overridingClasses + ".log").toFile())
            .start()
            .waitFor()
        == 0;
  }
}
