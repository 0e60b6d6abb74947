package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.LocalCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client generated from the OpenAPI file, in another language, does what a client has to do. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("nightly")
@Tag("slow")
class GeneratedClientTest {
  private static final Path TOOLS = Path.of("target", "client-generator").toAbsolutePath();
  private static final String TYPESCRIPT =
      "META-INF/resources/webjars/typescript/6.0.3/lib/typescript.js";

  @TempDir private Path folder;

  @Test
  void aGeneratedClientTakesTheWholeTour() throws Exception {
    assumeTrue(hasNode(), "Node.js (apt install nodejs)");
    ClusterPlan plan = ClusterPlan.onFreePorts("generated", folder.resolve("data"), 1);
    try (LocalCluster cluster = new LocalCluster(plan, List.of())) {
      cluster.startAll();
      cluster.awaitReady(Duration.ofSeconds(60));
      String url = "http://" + plan.clientAddresses().get(0);
      Path document = folder.resolve("openapi.json");
      HttpRequest get = HttpRequest.newBuilder(URI.create(url + "/openapi.json")).build();
      HttpClient.newHttpClient().send(get, HttpResponse.BodyHandlers.ofFile(document));

      Path client = folder.resolve("client");
      run(
          Path.of(System.getProperty("java.home"), "bin", "java").toString(),
          "-jar",
          TOOLS.resolve("openapi-generator.jar").toString(),
          "generate",
          "-g",
          "typescript-fetch",
          "-i",
          document.toString(),
          "-o",
          client.toString());
      run("node", resource("transpile.js"), typescript(), client.toString());
      assertThat(run("node", resource("tour.js"), client.toString(), url))
          .contains("the tour is complete");
    }
  }

  private static boolean hasNode() throws InterruptedException {
    try {
      return new ProcessBuilder("node", "--version").start().waitFor() == 0;
    } catch (IOException absent) {
      return false;
    }
  }

  private String typescript() throws IOException {
    Path library = folder.resolve("typescript.js");
    try (ZipFile jar = new ZipFile(TOOLS.resolve("typescript.jar").toFile());
        InputStream in = jar.getInputStream(jar.getEntry(TYPESCRIPT))) {
      Files.copy(in, library);
    }
    return library.toString();
  }

  private String resource(String name) throws IOException {
    Path file = folder.resolve(name);
    try (InputStream in = Objects.requireNonNull(getClass().getResourceAsStream(name))) {
      Files.copy(in, file);
    }
    return file.toString();
  }

  private String run(String... command) throws IOException, InterruptedException {
    Path log = Files.createTempFile(folder, "run", ".log");
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    int exitCode = process.waitFor();
    String output = Files.readString(log);
    assertThat(exitCode).as("%s said: %s", String.join(" ", command), output).isZero();
    return output;
  }
}
