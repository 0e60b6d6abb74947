package io.holdfast.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProvenanceTest {
  private static final int COMMAND_NOT_FOUND = 127;

  @TempDir private Path root;

  @Tag("slow") // It needs git.
  @Test
  void onlyBuildOutputHasTheCommitOfTheCheckoutAroundIt() throws Exception {
    Path classes = Files.createDirectories(root.resolve("target/classes"));
    Path downloaded = Files.createDirectories(root.resolve("lib")).resolve("a.jar");
    Files.writeString(root.resolve("source"), "one");
    Process git =
        new ProcessBuilder(
                "sh",
                "-c",
                "git init -q && git add source && git -c user.name=t -c user.email=t@example.org"
                    + " -c commit.gpgsign=false commit -qm one && git rev-parse HEAD >head")
            .directory(root.toFile())
            .start();
    assumeTrue(git.waitFor() != COMMAND_NOT_FOUND, "git (apt install git)");
    assertThat(git.exitValue()).isZero();
    String head = Files.readString(root.resolve("head")).strip();

    assertThat(Provenance.commit(classes)).contains(head);
    assertThat(Provenance.commit(downloaded)).isEmpty();
    Files.writeString(root.resolve("source"), "changed");
    assertThat(Provenance.commit(classes)).contains(head + " with uncommitted changes");
  }

  @Test
  void distributionHasItsCommitInAFile() throws IOException {
    Files.writeString(root.resolve("commit.txt"), "abc\n");

    assertThat(Provenance.commit(root.resolve("a.jar"))).contains("abc");
  }
}
