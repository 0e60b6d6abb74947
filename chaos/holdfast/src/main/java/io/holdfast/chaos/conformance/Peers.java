package io.holdfast.chaos.conformance;

import io.holdfast.chaos.processes.ProcessCluster;
import io.holdfast.cli.cluster.Folders;
import io.holdfast.cli.cluster.ServerCertificate;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.client.ClientBuilder;
import io.holdfast.client.ClientListener;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The real peers of one suite: a cluster of three, a single peer of another cluster, a single peer
 * that demands TLS and a token, and, once it is needed, a {@link StrictPeer}.
 */
final class Peers implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Path folder;
  private final String token = UUID.randomUUID().toString();
  private final List<ProcessCluster> clusters = new ArrayList<>();
  private @Nullable HoldfastClient witness;
  private @Nullable StrictPeer strict;

  private Peers(Path folder) {
    this.folder = folder;
  }

  static Peers start() throws IOException, InterruptedException {
    Peers peers = new Peers(Files.createTempDirectory("holdfast-conformance"));
    boolean started = false;
    try {
      // A new leader restarts the pause, so the usual one could outlast a scenario's deadline.
      peers.launch(3, List.of("lock.overtake-pause-millis = 2000"));
      peers.launch(1, List.of());
      peers.launch(1, peers.security());
      started = true;
      return peers;
    } catch (GeneralSecurityException e) {
      throw new IOException("no certificate for the peer with TLS: " + e.getMessage(), e);
    } finally {
      if (!started) {
        peers.close();
      }
    }
  }

  /** Waits until the peers without TLS serve. */
  void awaitReady() throws IOException, InterruptedException {
    cluster().startAll(START_TIMEOUT);
    clusters.get(1).startAll(START_TIMEOUT);
  }

  private ProcessCluster launch(int size, List<String> settings)
      throws IOException, InterruptedException {
    Path home = folder.resolve("cluster-" + clusters.size());
    ProcessCluster cluster = ProcessCluster.plan(size, home, settings, Optional.empty());
    clusters.add(cluster);
    for (int peer : cluster.peers()) {
      cluster.start(peer);
    }
    return cluster;
  }

  private List<String> security()
      throws IOException, InterruptedException, GeneralSecurityException {
    Path key = selfSigned("own").key();
    selfSigned("wrong");
    Path principals = folder.resolve("principals.json");
    Principal.write(
        principals, List.of(new Principal("conformance", token, List.of("acquire", "read"))));
    return List.of(
        "tls.enabled = true",
        "tls.certificate-file = " + caFile(),
        "tls.key-file = " + key,
        "auth.enabled = true",
        "auth.principals-file = " + principals);
  }

  private ServerCertificate selfSigned(String name)
      throws IOException, InterruptedException, GeneralSecurityException {
    return ServerCertificate.create(folder, name, "-keyalg", "EC", "-ext", "san=ip:127.0.0.1");
  }

  ProcessCluster cluster() {
    return clusters.get(0);
  }

  String otherCluster() {
    return clusters.get(1).clientAddress(1);
  }

  /** It may still be starting; a client's retries wait for it. */
  String secured() {
    return clusters.get(2).clientAddress(1);
  }

  /** For one scenario at a time. */
  synchronized StrictPeer strict() throws IOException, InterruptedException {
    if (strict == null) {
      Path principals = folder.resolve("strict-principals.json");
      ProcessCluster cluster = launch(1, StrictPeer.prepare(principals, token));
      cluster.startAll(START_TIMEOUT);
      strict = new StrictPeer(cluster, principals, token);
    }
    return strict;
  }

  String token() {
    return token;
  }

  Path caFile() {
    return folder.resolve("own.pem");
  }

  Path wrongCaFile() {
    return folder.resolve("wrong.pem");
  }

  Path driverLog() {
    return folder.resolve("driver.log");
  }

  /** The suite's own client: it competes, reads the service's state and forces releases. */
  synchronized HoldfastClient witness() {
    if (witness == null) {
      witness = witnessOf(cluster()).build();
    }
    return witness;
  }

  static ClientBuilder witnessOf(ProcessCluster cluster) {
    return HoldfastClient.builder()
        .endpoints(cluster.clientAddresses().toArray(String[]::new))
        .sessionTtl(Stage.LONG_TTL)
        .requestTimeout(TIMEOUT)
        .listener(new ClientListener() {});
  }

  static HttpApi http(String address) {
    return http(address, null);
  }

  static HttpApi http(String address, @Nullable String token) {
    return new HttpApi(List.of(URI.create("http://" + address)), TIMEOUT, token, Optional.empty());
  }

  @Override
  public synchronized void close() throws IOException {
    if (witness != null) {
      witness.close();
    }
    if (strict != null) {
      strict.witness().close();
    }
    // Nothing in them is worth an orderly stop, which takes seconds.
    boolean interrupted = Thread.interrupted();
    for (ProcessCluster cluster : clusters) {
      try {
        for (int peer : cluster.peers()) {
          cluster.kill(peer);
        }
      } catch (InterruptedException e) {
        interrupted = true;
      }
      cluster.close();
    }
    Folders.delete(folder);
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
