package io.holdfast.chaos.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.holdfast.JavaDriver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Builds the programs of the table from the checkout. */
final class Programs {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

  private static final String BUILD_GO_DRIVER =
      """
      source .ci/tools
      command -v go >/dev/null || PATH=$(environment python=3.15 go-nocgo=1.26):$PATH
      CGO_ENABLED=0 GOTOOLCHAIN=local GOPROXY=off \\
        go -C lock-service/clients/go build -buildvcs=false -o "$1" ./internal/driver
      """;

  /** The clients under test. */
  enum Language {
    JAVA,
    PYTHON,
    GO
  }

  private Programs() {}

  /** The command of a driver. It starts no shell, so the process is the driver itself. */
  static List<String> driver(Language language, Path folder)
      throws IOException, InterruptedException {
    return switch (language) {
      case JAVA -> JavaDriver.command();
      case PYTHON ->
          List.of("python3", "-B", ROOT + "/lock-service/clients/python/tools/driver.py");
      case GO -> List.of(build(BUILD_GO_DRIVER, folder.resolve("go-driver")).toString());
    };
  }

  /** The library that makes a peer's disk hang; see its source. */
  static Path gatedFsync(Path folder) throws IOException, InterruptedException {
    String source = "chaos/holdfast/src/test/resources/io/holdfast/chaos/failover/gated-fsync.c";
    return build("gcc -Wall -shared -fPIC -o \"$1\" " + source, folder.resolve("gated-fsync.so"));
  }

  private static Path build(String script, Path target) throws IOException, InterruptedException {
    Process build =
        new ProcessBuilder("bash", "-ec", script, "bash", target.toString())
            .directory(ROOT.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(build.getInputStream().readAllBytes(), UTF_8);
    assertThat(build.waitFor()).as("building %s: %s", target.getFileName(), output).isZero();
    return target;
  }
}
