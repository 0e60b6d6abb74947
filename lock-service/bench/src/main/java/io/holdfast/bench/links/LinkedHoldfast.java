package io.holdfast.bench.links;

import io.holdfast.bench.worker.LockSystem;
import io.holdfast.bench.worker.Setup;
import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.ClusterSecrets;
import io.holdfast.cli.http.ClientAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Holdfast, filled with held locks that have long random names. */
final class LinkedHoldfast extends LinkedCluster {
  private static final int NAME_BYTES = 500;
  private static final int ENTRIES_PER_SESSION = 100;

  private final Optional<ClusterSecrets> secrets;
  private final int snapshotEntries;
  private final Random random = new Random(1);
  private long session;
  private int written;

  private LinkedHoldfast(Setup setup, Optional<ClusterSecrets> secrets)
      throws IOException, InterruptedException {
    super(setup, secrets.map(ClusterSecrets::operator).orElse(ClientAccess.PLAIN));
    this.secrets = secrets;
    this.snapshotEntries = 2 * entries() + 100; // A peer takes its first snapshot early.
  }

  /** Builds the link and starts the peers. */
  public static final class Factory implements LockSystem.Factory {
    @Override
    public LockSystem start(Path directory, Setup setup) throws IOException, InterruptedException {
      List<String> hosts =
          IntStream.rangeClosed(1, FAR).mapToObj(LinkedCluster::clientHost).toList();
      Optional<ClusterSecrets> secrets =
          setup.has(Setup.Trait.SECURED)
              ? Optional.of(ClusterSecrets.generate(directory, hosts))
              : Optional.empty();
      return new LinkedHoldfast(setup, secrets).started(directory);
    }
  }

  @Override
  public String version() {
    return System.getProperty("holdfast.build") + (secrets.isPresent() ? ", secured" : "");
  }

  @Override
  int defaultElectionMillis() {
    return 300;
  }

  @Override
  List<String> command(int member, Path directory) throws IOException {
    StringJoiner peers = new StringJoiner(",");
    for (int each = 1; each <= FAR; each++) {
      peers.add(each + "=" + peerAddress(each) + ":" + clientPort(each));
    }
    List<String> settings =
        new ArrayList<>(
            secrets.isPresent()
                ? secrets.get().lines(member)
                : List.of("peer.trust-network = true", "auth.enabled = false"));
    settings.addAll(
        List.of(
            "cluster.id = links",
            "cluster.peers = " + peers,
            "peer.id = " + member,
            "cluster.found = " + (member == 1),
            "client.bind-host = 0.0.0.0",
            "data.dir = " + directory.resolve("data-" + member),
            "raft.election-timeout-min-millis = " + electionMillis(),
            "raft.election-timeout-max-millis = " + 2 * electionMillis(),
            "snapshot.log-entries = " + snapshotEntries,
            "snapshot.entries-kept = 0"));
    Path file = Files.write(directory.resolve(member + ".properties"), settings);
    return List.of(
        "env",
        ClusterPlan.AUTO_INIT + "=true",
        launcher().toString(),
        "server",
        "--config",
        file.toString());
  }

  @Override
  String readyPath() {
    return "/health/ready";
  }

  @Override
  void writeEntry() throws IOException, InterruptedException {
    if (written++ % ENTRIES_PER_SESSION == 0) {
      session = openSession();
    }
    List<String> names = Stream.generate(this::name).limit(ENTRY_BYTES / NAME_BYTES).toList();
    post(1, "/v1/acquire-all", Map.of("session", session, "locks", names));
  }

  private String name() {
    byte[] bytes = new byte[NAME_BYTES / 2];
    random.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private long openSession() throws IOException, InterruptedException {
    return post(1, "/v1/sessions", Map.of("ttlMillis", 900_000)).required("session").asLong();
  }

  /** A backup is a snapshot with a short header. */
  @Override
  long outrunLog() throws IOException, InterruptedException {
    while (appliedIndex(1) <= snapshotEntries) {
      session = openSession();
    }
    return get(1, "/v1/snapshot").length;
  }

  @Override
  long appliedIndex(int member) throws IOException, InterruptedException {
    return getJson(member, "/v1/cluster").required("appliedIndex").asLong();
  }

  @Override
  boolean hasReceivedSnapshot() throws IOException, InterruptedException {
    return hasCounted(FAR, "holdfast_peer_snapshots_restored_total");
  }
}
