package io.holdfast.bench.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExecutablesTest {
  @TempDir private Path root;

  @Test
  void thePathComesFirstAndThenTheNewestVersionThatHasTheProgram() throws IOException {
    Path versions = root.resolve("versions");
    install("versions/9.6/bin/postgres");
    install("versions/17/bin/psql");
    Path newest = install("versions/15/bin/postgres");
    Path own = install("own/postgres");

    assertThat(Executables.find("postgres", own.getParent().toString(), versions)).hasValue(own);
    assertThat(Executables.find("postgres", root.toString(), versions)).hasValue(newest);
  }

  @Test
  void aMachineWithoutPostgresHasNone() throws IOException {
    Files.createDirectory(root.resolve("postgres"));

    assertThat(Executables.find("postgres", root.toString(), root.resolve("versions"))).isEmpty();
  }

  private Path install(String name) throws IOException {
    Path program = root.resolve(name);
    Files.createDirectories(program.getParent());
    assertThat(Files.createFile(program).toFile().setExecutable(true)).isTrue();
    return program;
  }
}
