package io.holdfast.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An embedded peer leaves its host's JVM as it was. Needs a fresh JVM, without Logback. */
@Tag("slow")
class GoodGuestIT {
  /** Of the trace exporter's HTTP client, the JDK's or OkHttp, which ends them only later. */
  private static final String EXPORTER_THREAD =
      "thread left: (HttpClient-N-SelectorManager|OkHttp TaskRunner)";

  @Test
  void thePeerChangesNothingGlobalNeverCollectsAndLeavesNoThread(@TempDir Path directory)
      throws Exception {
    Path output = directory.resolve("output");
    Path errors = directory.resolve("errors");
    Path gcLog = directory.resolve("gc.log");
    String classPath =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(entry -> !entry.contains("logback"))
            .collect(Collectors.joining(File.pathSeparator));
    Process host =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xmx256m",
                "-Xmn16m",
                "-Xlog:gc:file=" + gcLog.getFileName(),
                "--add-opens=java.base/java.lang=ALL-UNNAMED",
                "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                "-cp",
                classPath,
                HostApplication.class.getName(),
                directory.toString())
            .directory(directory.toFile())
            .redirectOutput(output.toFile())
            .redirectError(errors.toFile())
            .start();
    try {
      boolean ended = host.waitFor(120, TimeUnit.SECONDS);
      List<String> lines = Files.readAllLines(output);
      assertThat(ended).as("the JVM ends by itself: %s", lines).isTrue();
      assertThat(lines.stream().filter(line -> !line.matches(EXPORTER_THREAD)))
          .as("standard error: %s", Files.readString(errors))
          .containsExactly("metrics: true", "token: 1", "main returns");
      assertThat(Files.readAllLines(gcLog))
          .filteredOn(line -> line.contains("System.gc()"))
          .as("only the host's own two collections; the JVM drops one that meets a JNI call")
          .hasSizeBetween(1, 2);
    } finally {
      host.destroyForcibly();
    }
  }
}
