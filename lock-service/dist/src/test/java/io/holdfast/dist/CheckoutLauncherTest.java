package io.holdfast.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When {@code ./holdfast} builds. Maven is replaced by a script that records the commit. */
class CheckoutLauncherTest {
  private static final String COMMIT =
      "git -c user.name=test -c user.email=test@holdfast.invalid commit -q --no-gpg-sign"
          + " --allow-empty -m change";

  @TempDir private Path checkout;

  @BeforeEach
  void createCheckout() throws IOException {
    Files.copy(Path.of("../../holdfast"), checkout.resolve("holdfast"));
    Files.writeString(checkout.resolve("pom.xml"), "");
    script(
        "bin/mvn",
        """
        [ "$1" != -v ] || { echo 'Apache Maven 3.10.3'; echo "Java version: 25, runtime: $RUNTIME"; exit; }
        classes=lock-service/server/target/classes/io/holdfast/server
        mkdir -p $classes lock-service/cli/target
        echo "commit=$(git --git-dir=.git rev-parse HEAD || echo unknown)" >$classes/version.properties
        [ "$1" != test ] || exit 0
        cp $classes/version.properties lock-service/cli/target/holdfast-cli.jar
        echo >>builds
        """);
    script("lock-service/dist/bin/holdfast", "cat \"$HOLDFAST_HOME/holdfast-cli.jar\"");
  }

  private void script(String name, String text) throws IOException {
    Path file = checkout.resolve(name);
    Files.createDirectories(file.getParent());
    assertThat(Files.writeString(file, "#!/bin/sh\n" + text).toFile().setExecutable(true)).isTrue();
  }

  private String run(String commands) throws IOException {
    Process shell =
        new ProcessBuilder("sh", "-ec", "PATH=$PWD/bin:$PATH; " + commands)
            .directory(checkout.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(shell.onExit().join().exitValue()).as(commands).isZero();
    return output.strip();
  }

  private void assertShowsHeadAfter(int builds) throws IOException {
    assertThat(run("sh holdfast --version")).isEqualTo("commit=" + run("git rev-parse HEAD"));
    assertThat(Files.readAllLines(checkout.resolve("builds"))).hasSize(builds);
  }

  @Test
  void anotherCommitIsBuiltOnceAlthoughNoSourceDiffers() throws IOException {
    run("git init -q; " + COMMIT);
    assertShowsHeadAfter(1);
    assertShowsHeadAfter(1);
    run(COMMIT);
    assertShowsHeadAfter(2);
    assertShowsHeadAfter(2);
  }

  @Test
  void whatMavenHasPackagedIsNotBuiltAgain() throws IOException {
    run("git init -q; " + COMMIT + "; mvn package");
    assertShowsHeadAfter(1);
  }

  @Test
  void theOtherSystemsAreBuiltAlsoIfMavenHasPackagedTheBenchmark() throws IOException {
    script("bin/java", "echo 'java.specification.version = 17'");
    run("git init -q; " + COMMIT + "; mvn package; mkdir -p lock-service/bench/target");
    run("touch lock-service/bench/target/holdfast-bench.jar; JAVA_HOME=$PWD sh holdfast compare");

    assertThat(checkout.resolve("target/rivals.built")).exists();
    assertThat(Files.readAllLines(checkout.resolve("builds"))).hasSize(2);
  }

  @Test
  void aBuildThatPackagesNothingDoesNotHideAnotherCommit() throws IOException {
    run("git init -q; " + COMMIT + "; sh holdfast --version; " + COMMIT + "; mvn test");
    assertShowsHeadAfter(2);
  }

  @Test
  void anotherCommitIsNoticedWithinOneSecond() throws IOException {
    run("git init -q; " + COMMIT + "; sh holdfast --version; " + COMMIT + "; mvn test");
    run("find . -type f -exec touch -d 2020-01-01T00:00:00.1 {} +");
    run("find . -name version.properties -exec touch -d 2020-01-01T00:00:00.2 {} +");
    assertShowsHeadAfter(2);
  }

  @Test
  void aSecondLauncherWaitsForTheBuildOfTheFirst() throws IOException {
    run("mv bin/mvn bin/quick-mvn; touch said");
    // Each launcher prints one line before it builds or waits.
    script(
        "bin/mvn",
        """
        until [ "$1" = -v ] || [ $(wc -l <said) -ge 2 ]; do sleep 0.05; done
        exec quick-mvn "$@"
        """);
    run("sh holdfast dev 2>>said & sh holdfast status 2>>said; wait $!");

    assertThat(checkout.resolve("said")).content().contains("another build is running");
    assertThat(Files.readAllLines(checkout.resolve("builds"))).hasSize(1);
  }

  @Test
  void mavensJdkReplacesAJavaThatDoesNotStartAlsoAfterAnUpgrade() throws IOException {
    script("bin/java", "echo 'no runtime' >&2; exit 1");
    script("jdk 1/bin/java", "echo 'java.specification.version = 25'");
    script("lock-service/dist/bin/holdfast", "cd -P \"$HOLDFAST_JDK\" && pwd");
    String launch = " JAVA_HOME= sh holdfast --version";

    assertThat(run("!" + launch + " 2>&1")).contains("Java does not start", "no runtime");
    assertThat(run("RUNTIME=\"$PWD/jdk 1\"" + launch)).endsWith("/jdk 1");
    assertThat(run(launch)).endsWith("/jdk 1");
    assertThat(run("mv 'jdk 1' 'jdk 2'; RUNTIME=\"$PWD/jdk 2\"" + launch)).endsWith("/jdk 2");
  }

  @Test
  void toolsThatAreTooOldAreNamed() throws IOException {
    String launch = "! JAVA_HOME=$PWD sh holdfast --version 2>&1";
    script("bin/java", "echo 'java.specification.version = 1.8'");
    assertThat(run(launch)).contains("Java 1.8 is too old");
    script("bin/java", "echo 'java.specification.version = 17'");
    script("bin/mvn", "echo 'Apache Maven 3.9.16'");
    assertThat(run(launch)).contains("Maven 3.10 or newer", "3.9.16");
  }

  @Test
  void sourcesWithoutARepositoryAreBuiltOnce() throws IOException {
    assertThat(run("sh holdfast --version; sh holdfast --version")).endsWith("commit=unknown");
    assertThat(Files.readAllLines(checkout.resolve("builds"))).hasSize(1);
  }
}
