package io.holdfast.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A class path that was written by hand for a release needs no further jar of Holdfast. */
@Tag("slow")
class ClassPathIT {
  @Test
  void checkerStandsAlone() throws IOException {
    assertThat(missingPackages("checker")).isEmpty();
  }

  @Test
  void harnessNeedsOnlyTheChecker() throws IOException {
    assertThat(missingPackages("chaos/harness")).anyMatch(it -> it.contains("holdfast.checker"));
    assertThat(missingPackages("chaos/harness", "checker")).isEmpty();
  }

  private static List<String> missingPackages(String... modules) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("-verbose:package"));
    for (String module : modules) {
      Path target = Release.CHECKOUT.resolve(module).resolve("target");
      try (DirectoryStream<Path> jars = Files.newDirectoryStream(target, "holdfast-*.jar")) {
        jars.forEach(jar -> arguments.add(jar.toString()));
      }
    }
    StringWriter output = new StringWriter();
    PrintWriter out = new PrintWriter(output, true);
    ToolProvider.findFirst("jdeps").orElseThrow().run(out, out, arguments.toArray(String[]::new));
    assertThat(output.toString()).contains("-> java.lang");
    return output
        .toString()
        .lines()
        .filter(it -> it.matches(".*-> io.holdfast.* not found"))
        .toList();
  }
}
