package io.holdfast.compatibility;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.sun.net.httpserver.HttpServer;
import io.holdfast.api.Reply;
import io.holdfast.cli.cluster.ClusterPlan.PeerPlan;
import io.holdfast.client.HoldfastClient;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;

/** holdfast-embedded is the same peer as holdfast-server, and shares nothing with its host. */
@Tag("slow")
class EmbeddedJarIT {
  private static final Path JAR =
      Release.CHECKOUT.resolve("lock-service/embedded/target/holdfast-embedded.jar");
  private static final String PUBLIC_PACKAGE = "io/holdfast/server/embedded";
  private static final String OWN_NAMES =
      "io/holdfast/(shaded|server/(embedded|shaded))/.*|holdfast-.*"
          + "|META-INF/(MANIFEST.MF|(licenses/|maven/|holdfast-|services/io.holdfast.shaded.).*)";

  /** Each would move the port for peers. */
  private static final List<String> ADDRESS_PROPERTIES =
      List.of(
          "-Djgroups.bind_port=1", "-Djgroups.bind_addr=127.0.0.2", "-Djgroups.external_port=1");

  /** Each would stop the peer if its library read it. */
  private static final List<String> OTHER_PROPERTIES =
      List.of(
          "-Djgroups.log_class=missing",
          "-Djgroups.conf.magic_number_file=missing",
          "-Djgroups.msg.default_headers=many",
          "-Dio.opentelemetry.sdk.common.export.HttpSenderProvider=missing");

  @TempDir private Path folder;

  private static Peer embedded(PeerPlan plan, List<String> properties, String... classPath)
      throws IOException {
    List<String> arguments = new ArrayList<>(properties);
    arguments.addAll(
        List.of("-cp", String.join(File.pathSeparator, classPath), EmbeddedHost.class.getName()));
    return new Peer(plan, arguments);
  }

  /** The jar, its declared dependencies and the host. */
  private static String[] jarAlone() throws URISyntaxException {
    List<String> entries = new ArrayList<>(List.of(JAR.toString()));
    for (Class<?> type :
        List.of(
            HoldfastClient.class,
            Reply.class,
            JsonFactory.class,
            Logger.class,
            EmbeddedHost.class)) {
      entries.add(
          Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString());
    }
    return entries.toArray(String[]::new);
  }

  @Test
  void everyEntryHasANameOfItsOwnAndTheNoticesAreIncluded() throws IOException {
    try (ZipFile jar = new ZipFile(JAR.toFile())) {
      List<String> names =
          jar.stream().filter(it -> !it.isDirectory()).map(ZipEntry::getName).toList();
      assertThat(names.stream().filter(Pattern.compile(OWN_NAMES).asMatchPredicate().negate()))
          .isEmpty();
      assertThat(names.stream().filter(it -> it.startsWith("META-INF/licenses/")))
          .contains(
              "META-INF/licenses/LICENSE",
              "META-INF/licenses/third-party/README.md",
              "META-INF/licenses/third-party/jackson-core-jar/META-INF/NOTICE");
    }
    assertThat(ModuleFinder.of(JAR).find("io.holdfast.embedded")).isPresent();
  }

  @Test
  void itsApiIsThatOfTheServer() throws IOException {
    Path server = Signatures.published(Release.CHECKOUT).get("server");
    try (FileSystem jar = FileSystems.newFileSystem(JAR)) {
      assertThat(Signatures.list(jar.getPath(PUBLIC_PACKAGE)))
          .isNotEmpty()
          .isEqualTo(Signatures.list(server.resolve(PUBLIC_PACKAGE)));
    }
  }

  @ParameterizedTest
  @MethodSource("io.holdfast.compatibility.Release#all")
  void aStoredDirectoryReadsAsTheReleaseReadIt(Release release) throws Exception {
    Path stored = Archives.unpack(release.file("stored.zip"), folder.resolve("stored"));
    Facts facts = new Facts();
    try (Peer peer = embedded(StoredData.reopen(stored, folder), List.of(), jarAlone())) {
      StoredData.readDirectory(peer, facts);
    }
    List<String> recorded =
        release.recorded("stored").stream()
            .filter(fact -> !fact.matches("(backup|restored|chaos)\\b.*"))
            .toList();
    assertThat(recorded).isNotEmpty().isSubsetOf(facts.all());
  }

  @Test
  void itFormsAClusterWithPlainPeersWhateverTheHostHasSet() throws Exception {
    CompletableFuture<String> spans = new CompletableFuture<>();
    HttpServer collector =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    collector.createContext(
        "/",
        exchange -> {
          spans.complete(new String(exchange.getRequestBody().readAllBytes(), ISO_8859_1));
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    collector.start();
    List<PeerPlan> plans =
        Peer.configure(
            "mixed",
            folder,
            2,
            "snapshot.log-entries = 100",
            "snapshot.entries-kept = 10",
            "raft.election-timeout-min-millis = 1000",
            "raft.election-timeout-max-millis = 1500");
    Files.writeString(
        plans.get(0).configurationFile(),
        "traces.endpoint = http://127.0.0.1:" + collector.getAddress().getPort() + "/\n",
        StandardOpenOption.APPEND);
    List<String> all =
        Stream.concat(ADDRESS_PROPERTIES.stream(), OTHER_PROPERTIES.stream()).toList();
    // Both have both jars, and the first on the class path provides the peer. A commit needs both.
    try (Peer shaded = embedded(plans.get(0), all, JAR.toString(), Peer.OWN_CLASS_PATH);
        Peer plain =
            embedded(plans.get(1), ADDRESS_PROPERTIES, Peer.OWN_CLASS_PATH, JAR.toString())) {
      shaded.await("it bootstraps", () -> shaded.post("/v1/cluster/init", "{}").status() != 503);
      shaded.awaitReady();
      plain.awaitReady();
      plain.lead();
      long session = shaded.openSession();
      assertThat(shaded.on("a", "acquire", session, "").json().path("token").asLong())
          .isGreaterThan(1L << 50);
      shaded.lead();
      assertThat(plain.on("a", "acquire", plain.openSession(), "").status()).isEqualTo(409);
      shaded.await(
          "it has a snapshot",
          () -> {
            shaded.openSession();
            return files(plans.get(0)).stream()
                .anyMatch(it -> it.toString().matches(".*snap-[^/]*\\.db"));
          });

      assertThat(shaded.get("/metrics").text()).contains("holdfast_", "jvm_memory_used_bytes");
      assertThat(shaded.get("/openapi.json").status()).isEqualTo(200);
      assertThat(shaded.get("/console/main.js").status()).isEqualTo(200);
      String traced = "00-" + "1".repeat(32) + "-" + "2".repeat(16) + "-01";
      shaded.post("/v1/locks/b/acquire", "{'session':" + session + "}", "traceparent", traced);
      shaded.stop();
      assertThat(spans.getNow("no export")).contains("holdfast.serve", "io.holdfast.server");
      for (Path file : files(plans.get(0))) {
        assertThat(Files.readString(file, ISO_8859_1).contains("shaded")).as("%s", file).isFalse();
      }
    } finally {
      collector.stop(0);
    }
  }

  private static List<Path> files(PeerPlan plan) throws IOException {
    try (Stream<Path> files = Files.list(plan.dataDirectory())) {
      return files.filter(Files::isRegularFile).toList();
    }
  }
}
