package io.holdfast.bench.links;

import io.holdfast.bench.worker.LockSystem;
import io.holdfast.bench.worker.Setup;
import io.holdfast.cli.http.ClientAccess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;

/** The etcd on the path, filled with random values. */
final class LinkedEtcd extends LinkedCluster {
  private static final int SNAPSHOT_ENTRIES = 100;

  /** etcd keeps so many entries before a snapshot, and has no flag for it. */
  private static final int ENTRIES_KEPT = 5_000;

  private final Random random = new Random(1);

  private LinkedEtcd(Setup setup) throws IOException, InterruptedException {
    super(setup, ClientAccess.PLAIN);
  }

  /** Builds the link and starts the members. */
  public static final class Factory implements LockSystem.Factory {
    @Override
    public LockSystem start(Path directory, Setup setup) throws IOException, InterruptedException {
      return new LinkedEtcd(setup).started(directory);
    }
  }

  @Override
  public String version() throws IOException, InterruptedException {
    return "etcd " + getJson(1, "/version").required("etcdserver").asText();
  }

  @Override
  int defaultElectionMillis() {
    return 1_000;
  }

  @Override
  List<String> command(int member, Path directory) {
    StringJoiner members = new StringJoiner(",");
    for (int each = 1; each <= FAR; each++) {
      members.add(each + "=http://" + peerAddress(each));
    }
    return List.of(
        "etcd",
        "--name=" + member,
        "--data-dir=" + directory.resolve("data-" + member),
        "--listen-client-urls=http://0.0.0.0:" + clientPort(member),
        "--advertise-client-urls=http://localhost:" + clientPort(member),
        "--listen-peer-urls=http://" + peerAddress(member),
        "--initial-advertise-peer-urls=http://" + peerAddress(member),
        "--initial-cluster=" + members,
        "--pre-vote",
        "--election-timeout=" + electionMillis(),
        "--snapshot-count=" + SNAPSHOT_ENTRIES);
  }

  @Override
  String readyPath() {
    return "/health";
  }

  @Override
  void writeEntry() throws IOException, InterruptedException {
    post(1, "/v3/kv/put", Map.of("key", bytes(8), "value", bytes(ENTRY_BYTES - 8)));
  }

  private byte[] bytes(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return bytes;
  }

  /** Its snapshot is its database file, which deleting an absent key does not enlarge. */
  @Override
  long outrunLog() throws IOException, InterruptedException {
    for (int entry = 0; entry < ENTRIES_KEPT + 2 * SNAPSHOT_ENTRIES; entry++) {
      post(1, "/v3/kv/deleterange", Map.of("key", bytes(1)));
    }
    return status(1, "dbSize");
  }

  @Override
  long appliedIndex(int member) throws IOException, InterruptedException {
    // A snapshot raises only the commit index that etcd reports.
    return status(member, hasReceivedSnapshot() ? "raftIndex" : "raftAppliedIndex");
  }

  private long status(int member, String field) throws IOException, InterruptedException {
    return post(member, "/v3/maintenance/status", Map.of()).required(field).asLong();
  }

  @Override
  boolean hasReceivedSnapshot() throws IOException, InterruptedException {
    return hasCounted(FAR, "etcd_network_snapshot_receive_success");
  }
}
