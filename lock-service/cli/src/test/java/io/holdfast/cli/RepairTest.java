package io.holdfast.cli;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.client.Lease;
import io.holdfast.locks.command.LockName;
import io.holdfast.server.backup.BackupFile;
import io.holdfast.server.embedded.EmbeddedPeer;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One cluster in this process goes through the repairs of docs/operations.md. */
@Timeout(300)
@Tag("slow")
class RepairTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path folder;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private final Map<Integer, EmbeddedPeer> running = new TreeMap<>();
  private final Map<Integer, ClusterPlan.PeerPlan> places = new TreeMap<>();

  @AfterEach
  void stop() {
    running.values().forEach(EmbeddedPeer::close);
    running.clear();
  }

  @Test
  void aPeerIsReplacedOneIsMovedAndOneDirectoryRestoresTheCluster() throws Exception {
    ClusterPlan ports = ClusterPlan.onFreePorts("unused", folder, 5);
    List.of(1, 2, 3).forEach(id -> places.put(id, ports.peer(id)));
    List.of(1, 2, 3).forEach(id -> start(id, false));
    running.get(3).awaitReady(TIMEOUT);
    replaceTheThird(ports.peer(4));
    moveTheSecond(ports.peer(5));

    long token = 0;
    for (int i = 0; i < 120; i++) { // more than a snapshot's worth
      try (Lease lease = running.get(2).client().lock("job").acquire(TIMEOUT)) {
        token = lease.token();
      }
    }
    recoverFromTheSecond(token);
  }

  private void replaceTheThird(ClusterPlan.PeerPlan place) {
    running.remove(3).close();
    places.remove(3);
    assertThat(member("replace", "9", "4", place)).as("a wrong ID").isEqualTo(ExitCodes.REFUSED);
    assertThat(err.toString()).contains("peer-9 is not a member").doesNotContain("adding");
    assertThat(member("replace", "3", "4", place, "--wait=0")).isEqualTo(ExitCodes.REFUSED);
    assertThat(err.toString()).contains("still waiting for peer-4").doesNotContain("removing");

    places.put(4, place);
    start(4, true);
    for (int time = 0; time < 2; time++) {
      assertThat(member("replace", "3", "4", place)).as(err.toString()).isZero();
      assertThat(out.toString()).containsPattern("peer-4 +voter").doesNotContain("peer-3");
    }
  }

  private void moveTheSecond(ClusterPlan.PeerPlan place) throws Exception {
    // Refused until the others hold the last change.
    await("the move")
        .untilAsserted(
            () -> assertThat(member("move", null, "2", place)).as(err::toString).isZero());
    running.remove(2).close();
    places.put(2, place);
    start(2, false).awaitReady(TIMEOUT);
    running.remove(1).close(); // The majority needs the moved peer now.
  }

  private void recoverFromTheSecond(long token) throws Exception {
    Path directory = folder.resolve("data-2");
    String backup = folder.resolve("rescued.backup").toString();
    String[] save = {"snapshot", "save", backup, "--data-dir=" + directory};
    assertThat(run(save)).isEqualTo(ExitCodes.REFUSED);
    assertThat(err.toString()).contains("is in use");
    stop();

    Map<Path, Integer> before = contents(directory);
    assertThat(before.keySet()).anyMatch(file -> file.toString().contains("snap"));
    assertThat(run(save)).as(err.toString()).isZero();
    assertThat(out.toString()).contains("peers peer-1 peer-2 peer-4", "1 lock(s)", "up to 24 h");
    assertThat(err.toString()).contains("the log of peer-2 ends at index", "may be missing");
    assertThat(contents(directory)).isEqualTo(before);
    assertThat(
            BackupFile.read(Path.of(backup))
                .machine()
                .locks()
                .find(LockName.of("job"))
                .orElseThrow()
                .lastToken())
        .isEqualTo(token);

    for (Path file : before.keySet()) {
      Files.write(directory.resolve(file), new byte[4096]);
    }
    assertThat(run("snapshot", "save", backup + "2", "--data-dir=" + directory))
        .isEqualTo(ExitCodes.REFUSED);
    assertThat(err.toString()).contains("is damaged", "keep it").doesNotContain("empty one");

    places.keySet().retainAll(List.of(1));
    Path restored = folder.resolve("restored");
    assertThat(
            run(
                "snapshot",
                "restore",
                backup,
                "--data-dir=" + restored,
                "--cluster-id=new",
                "--peer-id=1",
                "--peers=" + peers()))
        .as(err.toString())
        .isZero();
    EmbeddedPeer peer =
        EmbeddedPeer.builder()
            .id(1)
            .peers(peers())
            .directory(restored)
            .set("cluster.id", "new")
            .start();
    running.put(1, peer);
    assertThat(peer.client().lock("job").acquire(TIMEOUT).token())
        .isGreaterThan(token + (1L << 31));
  }

  private static Map<Path, Integer> contents(Path directory) throws Exception {
    Map<Path, Integer> hashes = new TreeMap<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        hashes.put(file.getFileName(), Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return hashes;
  }

  private EmbeddedPeer start(int id, boolean joins) {
    EmbeddedPeer peer =
        EmbeddedPeer.builder()
            .id(id)
            .peers(peers())
            .directory(folder.resolve("data-" + id))
            .set("cluster.auto-init", "true")
            .set("cluster.join", Boolean.toString(joins))
            .set("snapshot.log-entries", "100")
            .set("raft.election-timeout-max-millis", "2000")
            .clientOptions(client -> client.requestTimeout(TIMEOUT).sessionTtl(TIMEOUT))
            .start();
    running.put(id, peer);
    return peer;
  }

  private String peers() {
    return places.entrySet().stream()
        .map(
            it ->
                "%d=127.0.0.1:%d:%d"
                    .formatted(it.getKey(), it.getValue().peerPort(), it.getValue().clientPort()))
        .collect(Collectors.joining(","));
  }

  private int member(
      String command, String old, String peer, ClusterPlan.PeerPlan at, String... more) {
    String endpoints =
        running.values().stream().map(EmbeddedPeer::clientAddress).collect(Collectors.joining(","));
    Stream<String> line =
        Stream.of(
            "member",
            command,
            old,
            peer,
            "127.0.0.1:" + at.peerPort(),
            at.clientAddress(),
            "--endpoints=" + endpoints,
            "--timeout=60s");
    return run(
        Stream.concat(line, Stream.of(more)).filter(word -> word != null).toArray(String[]::new));
  }

  private int run(String... arguments) {
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    return Main.commandLine()
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(arguments);
  }
}
