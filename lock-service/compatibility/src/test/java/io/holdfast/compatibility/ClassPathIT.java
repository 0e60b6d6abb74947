package io.holdfast.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.run.Conductor;
import io.holdfast.checker.history.History;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URISyntaxException;
import java.net.URL;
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
  void checkerStandsAlone() throws Exception {
    assertThat(missingPackages(History.class)).isEmpty();
  }

  @Test
  void harnessNeedsOnlyTheChecker() throws Exception {
    assertThat(missingPackages(Conductor.class)).anyMatch(it -> it.contains("holdfast.checker"));
    assertThat(missingPackages(Conductor.class, History.class)).isEmpty();
  }

  /** The packages of Holdfast that the jars of these types use and lack. */
  private static List<String> missingPackages(Class<?>... types) throws URISyntaxException {
    List<String> arguments = new ArrayList<>(List.of("-verbose:package"));
    for (Class<?> type : types) {
      URL jar = type.getProtectionDomain().getCodeSource().getLocation();
      arguments.add(Path.of(jar.toURI()).toString());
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
