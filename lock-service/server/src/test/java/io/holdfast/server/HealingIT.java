package io.holdfast.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.cli.cluster.Ports;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigSources;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real peers on real files repair themselves. */
@Timeout(120)
@Tag("slow")
class HealingIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Where the records of a file begin. */
  private static final long RECORDS = 1 << 20;

  @TempDir private Path folder;
  private final Map<Integer, HoldfastServer> peers = new TreeMap<>();
  private final List<String> members = new ArrayList<>();
  private final List<String> endpoints = new ArrayList<>();

  @AfterEach
  void closePeers() {
    peers.values().parallelStream().forEach(HoldfastServer::close);
  }

  @Test
  void aDamagedPeerVotesAgainWithoutAManualStepAndNoAcquireFails() throws Exception {
    String[] settings = {
      "data.heal=true", "data.scrub-interval-millis=50", "snapshot.log-entries=100"
    };
    startThree(settings);
    AtomicBoolean over = new AtomicBoolean();
    AtomicLong token = new AtomicLong();
    FutureTask<?> load = new FutureTask<>(() -> acquireUntil(over, token));
    new Thread(load, "load").start();
    try {
      awaitGrants(50, token, load);
      peers.remove(1).close();
      zeroFirstRecord(1, "seg-");
      start(1, settings);
      awaitHealed();
      awaitGrants(10, token, load); // so that the promotion is no longer joint
      double scrubs = metric(3, "scrubs_total");
      await(() -> metric(3, "scrubs_total") >= scrubs + 2);

      // Only if the healed peer really votes is there still a majority.
      peers.remove(2).close();
      awaitGrants(50, token, load);
    } finally {
      over.set(true);
      load.get();
    }
    assertThat(findings(1) + findings(3)).as("false alarms of the scrub").isZero();
    assertThat(folder.resolve("peer-1/damaged-1-seg-00000001.db")).exists();
  }

  @Test
  void aLeaderReplacesTheDamagedSnapshotThatAHealingPeerNeeds() throws Exception {
    String[] settings = {"data.heal=true", "snapshot.log-entries=100", "snapshot.entries-kept=0"};
    startThree(settings);
    peers.remove(1).close();
    try (HoldfastClient client = client()) {
      for (int grant = 0; grant < 45; grant++) { // enough for one snapshot, and far from the next
        client.lock("a").acquire(TIMEOUT).close();
      }
    }
    await(() -> newest(2, "snap-").isPresent() && newest(3, "snap-").isPresent());
    zeroRecords(2, "snap-", 4_096);
    zeroRecords(3, "snap-", 4_096);
    zeroFirstRecord(1, "seg-");

    start(1, settings);
    awaitHealed();

    assertThat(findings(2) + findings(3)).isPositive();
    assertThat(peers.values()).allMatch(peer -> peer.state().live() && !peer.failure().isDone());
  }

  @Test
  void aRunningPeerReplacesDamagedFilesAndAStoppedOneWaitsForAQuorum() throws Exception {
    plan(1);
    start(1, "data.scrub-interval-millis=50");
    await(() -> peers.get(1).state().ready());
    assertThat(acquire()).isEqualTo(1);
    zeroFirstRecord(1, "seg-");
    await(() -> metric(1, "repairs_total") == 1);
    zeroFirstRecord(1, "snap-"); // while the log is idle, so its successor has the same name
    await(() -> metric(1, "repairs_total") == 2);
    peers.remove(1).close();
    start(1, "data.heal=false");
    assertThat(acquire()).isEqualTo(2);

    peers.remove(1).close();
    zeroFirstRecord(1, "seg-");
    start(1, "data.heal=true");
    assertThat(metric(1, "damaged")).isEqualTo(1);
    assertThat(peers.get(1).state().live()).isTrue();
    assertThat(peers.get(1).state().detail()).contains("damaged data");
  }

  private void startThree(String... settings) throws Exception {
    plan(3);
    for (int id = 1; id <= 3; id++) {
      start(id, settings);
    }
    await(() -> peers.values().stream().allMatch(peer -> peer.state().ready()));
  }

  private void awaitHealed() throws Exception {
    await(() -> metric(1, "healings_total") == 1 && peers.get(1).state().ready());
    await(() -> voters() == 3);
  }

  private static void awaitGrants(int count, AtomicLong token, FutureTask<?> load)
      throws Exception {
    long before = token.get();
    await(() -> token.get() > before + count || load.isDone());
  }

  /** Damage that awaits its repair, or was repaired. */
  private double findings(int id) throws IOException {
    return metric(id, "damaged") + metric(id, "repairs_total");
  }

  private Void acquireUntil(AtomicBoolean over, AtomicLong token) throws Exception {
    try (HoldfastClient client = client()) {
      while (!over.get()) {
        try (Lease lease = client.lock("a").acquire(TIMEOUT)) {
          assertThat(lease.token()).isGreaterThan(token.getAndSet(lease.token()));
        }
      }
    }
    return null;
  }

  private long acquire() throws Exception {
    try (HoldfastClient client = client();
        Lease lease = client.lock("a").acquire(TIMEOUT)) {
      return lease.token();
    }
  }

  private HoldfastClient client() {
    return HoldfastClient.builder()
        .endpoints(endpoints.toArray(String[]::new))
        .sessionTtl(TIMEOUT)
        .requestTimeout(TIMEOUT)
        .build();
  }

  private void plan(int count) throws IOException {
    for (int id = 1; id <= count; id++) {
      int clientPort = Ports.reserve();
      members.add(id + "=127.0.0.1:" + Ports.reserve() + ":" + clientPort);
      endpoints.add("127.0.0.1:" + clientPort);
    }
  }

  private void start(int id, String... settings) throws Exception {
    List<String> keys = new ArrayList<>(List.of(settings));
    keys.add("cluster.peers=" + String.join(",", members));
    keys.add("cluster.auto-init=true");
    keys.add("peer.id=" + id);
    keys.add("data.dir=" + folder.resolve("peer-" + id));
    Config config = Config.load(new ConfigSources(Optional.empty(), Map.of(), keys));
    peers.put(id, HoldfastServer.startEmbedded(config));
  }

  private void zeroFirstRecord(int id, String kind) throws IOException {
    zeroRecords(id, kind, 64);
  }

  /** In the newest file of a kind. */
  private void zeroRecords(int id, String kind, int bytes) throws IOException {
    try (RandomAccessFile file =
        new RandomAccessFile(newest(id, kind).orElseThrow().toFile(), "rw")) {
      file.seek(RECORDS);
      file.write(new byte[bytes]);
    }
  }

  private Optional<Path> newest(int id, String kind) throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve("peer-" + id))) {
      return files
          .filter(file -> file.getFileName().toString().matches(kind + ".*db"))
          .max(Comparator.naturalOrder());
    }
  }

  private String get(int id, String path) throws IOException {
    URI uri = URI.create("http://" + endpoints.get(id - 1) + path);
    try (InputStream body = uri.toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private double metric(int id, String name) throws IOException {
    return get(id, "/metrics")
        .lines()
        .filter(line -> line.startsWith("holdfast_storage_" + name + "{"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .findFirst()
        .orElseThrow();
  }

  private long voters() {
    try {
      List<String> roles =
          new ObjectMapper().readTree(get(1, "/v1/members")).findValuesAsText("role");
      return roles.stream().filter("voter"::equals).count();
    } catch (IOException noLeader) {
      return 0;
    }
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      Thread.sleep(100);
    }
  }
}
