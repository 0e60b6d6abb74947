package io.holdfast.cli;

import static io.holdfast.fixtures.Waits.TIMEOUT;
import static io.holdfast.fixtures.Waits.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.LocalCluster;
import io.holdfast.client.ClientListener;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.fixtures.Identity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tokens and certificates are replaced under running clients and commands, at a real peer. */
@EnabledOnOs(OS.LINUX)
@Timeout(240)
@Tag("slow")
class RotationTest {
  private final Semaphore connections = new Semaphore(0);

  @TempDir private Path folder;
  private LocalCluster cluster;

  @BeforeEach
  void startAPeer() throws Exception {
    for (String name : List.of("peer", "old", "new")) {
      Identity.create(folder, name);
    }
    Files.writeString(file("clients.pem"), read("old.pem") + read("new.pem"));
    accept("old");
    present("old");
    List<String> settings =
        List.of(
            "auth.enabled = true",
            "auth.principals-file = " + file("principals.json"),
            "tls.enabled = true",
            "tls.certificate-file = " + file("peer.pem"),
            "tls.key-file = " + file("peer.key"),
            "tls.client-certificates = optional",
            "tls.client-ca-file = " + file("clients.pem"));
    cluster =
        new LocalCluster(
            ClusterPlan.onFreePorts("test", file("data"), 1).with(settings),
            List.of("-XX:TieredStopAtLevel=1"));
    cluster.startAll();
  }

  @AfterEach
  void stopIt() {
    cluster.close();
  }

  @Test
  void leasesWaitsJobsAndWatchesOutlastARotation() throws Exception {
    Map<String, String> certificate =
        Map.of("HOLDFAST_TLS_CERTIFICATE", path("own.pem"), "HOLDFAST_TLS_KEY", path("own.key"));
    String token = "--auth-token-file=" + file("token");
    try (HoldfastClient byToken = client(Map.of("HOLDFAST_BEARER_TOKEN_FILE", path("token")));
        HoldfastClient byCertificate = client(certificate)) {
      Lease held = byToken.lock("held").acquire();
      CompletableFuture<Lease> waiting = byCertificate.lock("held").acquireAsync();
      await("the wait").until(() -> byToken.reads().lock("held").waiting() == 1);
      String script = "until [ -e $0 ]; do sleep 0.05; done";
      try (RunningCommand watch = command("watch", token, "--from=1");
          RunningCommand job = command("lock", token, "job", "sh", "-c", script, path("go"))) {
        watch.awaitOutput("\"job\"");

        connections.drainPermits();
        present("new");
        accept("new");
        connections.acquire(2);

        held.release();
        assertThat(waiting).succeedsWithin(TIMEOUT).matches(Lease::isValid);
        Files.createFile(file("go"));
        assertThat(job.awaitExit()).isZero();
        assertThat(job.output()).isEmpty();
        assertThat(byToken.reads().lock("job").holders()).isEmpty();

        accept("nobody");
        watch.awaitOutput("the watch waits for valid credentials");
        connections.drainPermits();
        accept("new");
        connections.acquire(2);
        byToken.lock("later").acquire().release();
        watch.awaitOutput("\"later\"");
      }
    }
  }

  /** Whoever is named may use that token, or the certificate of that name. */
  private void accept(String name) throws Exception {
    byte[] hash = MessageDigest.getInstance("SHA-256").digest(name.getBytes(UTF_8));
    String principals =
        """
        {"principals": [{"name": "jobs", "tokenSha256": ["%s"],
          "certificateSubjects": ["CN=%s,O=Example"],
          "permissions": [{"prefix": "", "allow": ["acquire", "read"]}]}]}
        """
            .formatted(HexFormat.of().formatHex(hash), name);
    Files.move(
        Files.writeString(file("next"), principals), file("principals.json"), REPLACE_EXISTING);
  }

  private void present(String name) throws IOException {
    Files.writeString(file("token"), name + "\n");
    Files.writeString(file("own.pem"), read(name + ".pem"));
    Files.writeString(file("own.key"), read(name + ".key"));
  }

  private HoldfastClient client(Map<String, String> credentials) {
    Map<String, String> variables = new HashMap<>(credentials);
    variables.put("HOLDFAST_ENDPOINTS", cluster.plan().clientAddresses().get(0));
    variables.put("HOLDFAST_TLS_CA", path("peer.pem"));
    return HoldfastClient.builder()
        .environment(variables)
        .sessionTtl(TIMEOUT)
        .requestTimeout(TIMEOUT)
        .listener(
            new ClientListener() {
              @Override
              public void connected(String address) {
                connections.release();
              }
            })
        .build();
  }

  private RunningCommand command(String name, String... arguments) {
    List<String> line = new ArrayList<>(List.of(name, "--timeout=60s"));
    line.add("--endpoints=" + cluster.plan().clientAddresses().get(0));
    line.add("--tls-ca=" + file("peer.pem"));
    line.addAll(List.of(arguments));
    return new RunningCommand(line);
  }

  private Path file(String name) {
    return folder.resolve(name);
  }

  private String path(String name) {
    return file(name).toString();
  }

  private String read(String name) throws IOException {
    return Files.readString(file(name));
  }
}
