package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.LocalCluster;
import io.holdfast.cli.cluster.RunningJava;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.client.ClientListener;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A cluster is saved, lost with all its disks, and restored under another name. */
@Timeout(value = 5, unit = java.util.concurrent.TimeUnit.MINUTES)
@Tag("slow")
class SnapshotTest {
  private static final Duration PATIENCE = Duration.ofSeconds(120);

  /** For so long the restored cluster keeps what was held at the time of the backup. */
  private static final Duration SHORT_TTL = Duration.ofSeconds(10);

  private static final Duration TTL = Duration.ofSeconds(30);
  private static final List<String> QUICK_START = List.of("-XX:TieredStopAtLevel=1");

  @TempDir private Path folder;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @Test
  void tokensOfARestoredClusterAreAboveAllThatWereEverGranted() throws Exception {
    Path backup = folder.resolve("monday.backup");
    long held;
    long free;
    long afterTheBackup;
    long lostSession;
    ClusterPlan old = ClusterPlan.onFreePorts("old", folder.resolve("old"), 3);
    try (LocalCluster cluster = new LocalCluster(old, QUICK_START)) {
      cluster.startAll();
      cluster.awaitReady(PATIENCE);
      try (HoldfastClient client = client(old, SHORT_TTL)) {
        held = client.lock("jobs/held").acquire(PATIENCE).token();
        Lease released = client.lock("jobs/free").acquire(PATIENCE);
        free = released.token();
        released.release();
        assertThat(run("snapshot", "save", backup.toString(), endpoints(old))).isZero();
        assertThat(out.toString())
            .contains(
                "is intact", "trial restore succeeded", "cluster old", "peer-1 peer-2 peer-3");
        assertThat(run("snapshot", "save", backup.toString(), endpoints(old)))
            .as("never overwrites files")
            .isEqualTo(ExitCodes.REFUSED);
        try (HoldfastClient late = client(old, SHORT_TTL)) {
          Lease last = late.lock("jobs/free").acquire(PATIENCE);
          afterTheBackup = last.token();
          lostSession = last.session();
          assertThat(afterTheBackup).isGreaterThan(free);
        }
      }
      // A client that is closed waits for its peers, so that comes first.
      cluster.killAll();
    }
    requireWarningsApartFromTheJson(old.peer(1).dataDirectory());

    ClusterPlan restored = ClusterPlan.onFreePorts("new", folder.resolve("new"), 3);
    ClusterPlan.PeerPlan one = restored.peer(2);
    assertThat(restore(backup, restored, one)).as(err.toString()).isZero();
    assertThat(restore(backup, restored, one))
        .as("never overwrites files")
        .isEqualTo(ExitCodes.REFUSED);
    assertThat(err.toString()).contains("is not empty");
    try (LocalCluster cluster = new LocalCluster(restored, QUICK_START)) {
      cluster.startAll();
      cluster.awaitReady(PATIENCE);
      try (HoldfastClient client = client(restored, TTL)) {
        Lease again = client.lock("jobs/free").acquire(PATIENCE);
        assertThat(again.token()).isGreaterThan(afterTheBackup + (1L << 31));
        assertThat(again.session()).as("ids of sessions").isGreaterThan(lostSession);
        Lease taken = client.lock("jobs/held").acquire(PATIENCE);
        assertThat(taken.token()).isGreaterThan(held);
        assertThat(client.lock("jobs/never-seen").acquire(PATIENCE).token())
            .isGreaterThan(1L << 32);
        again.release();
        assertThat(client.lock("jobs/free").acquire(PATIENCE).token())
            .as("tokens are dense again")
            .isEqualTo(again.token() + 1);
        long beforeTheRestart = client.lock("jobs/other").acquire(PATIENCE).token();
        cluster.killAll();
        cluster.startAll();
        cluster.awaitReady(PATIENCE);
        assertThat(client.check("jobs/other", beforeTheRestart)).isTrue();
      }
    }
  }

  @Test
  void aBackupThatIsDamagedIsNeitherShownNorRestored() throws Exception {
    Path file = folder.resolve("broken");
    Files.writeString(file, "HOLDFAST BACKUP\nand then something else");

    assertThat(run("snapshot", "inspect", file.toString())).isEqualTo(ExitCodes.REFUSED);
    assertThat(err.toString()).contains("format version", file.toString());
    assertThat(
            run(
                "snapshot",
                "restore",
                file.toString(),
                "--data-dir=" + folder.resolve("data"),
                "--peer-id=1",
                "--peers=1=127.0.0.1:29800:29070"))
        .isEqualTo(ExitCodes.REFUSED);
    assertThat(folder.resolve("data")).doesNotExist();
    assertThat(run("snapshot", "restore", file.toString())).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).contains("data.dir", "peer.id");
  }

  @Test
  void variablesConfigureTheRestoredPeerAsTheyDoAServer() throws Exception {
    Path file = Files.writeString(folder.resolve("broken"), "no backup");
    ProcessBuilder restore =
        process(
            "snapshot",
            "restore",
            file.toString(),
            "--peer-id=1",
            "--peers=1=127.0.0.1:29800:29070");
    restore.environment().keySet().removeIf(name -> name.startsWith("HOLDFAST_"));
    restore.environment().put("HOLDFAST_DATA_DIR", folder.resolve("data").toString());
    Process process = restore.redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isEqualTo(ExitCodes.REFUSED);
    assertThat(said).contains(file.toString()).doesNotContain("data.dir");
  }

  private void requireWarningsApartFromTheJson(Path data) throws Exception {
    Files.writeString(data.resolve("snap-1-1.db"), "no snapshot");
    Path warnings = folder.resolve("warnings");
    String rescued = folder.resolve("rescued").toString();
    Process save =
        process("snapshot", "save", rescued, "--json", "--data-dir=" + data)
            .redirectError(warnings.toFile())
            .start();
    String printed = new String(save.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(save.waitFor()).as(Files.readString(warnings)).isZero();
    assertThat(printed.strip()).startsWith("{").endsWith("}");
    assertThat(warnings).content().contains("snap-1-1.db", "the snapshot is not used");
  }

  private static ProcessBuilder process(String... arguments) {
    List<String> command = new ArrayList<>(List.of(RunningJava.program()));
    command.addAll(QUICK_START);
    command.addAll(RunningJava.classOptions());
    command.add(Main.class.getName());
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command);
  }

  private int restore(Path backup, ClusterPlan plan, ClusterPlan.PeerPlan peer) throws Exception {
    Files.createDirectories(peer.directory());
    Files.writeString(
        peer.configurationFile(), plan.configurationOf(peer) + "\ncluster.join = true\n");
    return run("snapshot", "restore", backup.toString(), "--config=" + peer.configurationFile());
  }

  private static String endpoints(ClusterPlan plan) {
    return "--endpoints=" + String.join(",", plan.clientAddresses());
  }

  private static HoldfastClient client(ClusterPlan plan, Duration ttl) {
    return HoldfastClient.builder()
        .endpoints(plan.clientAddresses().toArray(new String[0]))
        .sessionTtl(ttl)
        .requestTimeout(PATIENCE)
        .listener(new ClientListener() {})
        .build();
  }

  private int run(String... arguments) {
    CommandLine commandLine = Main.commandLine();
    commandLine.setOut(new PrintWriter(out, true));
    commandLine.setErr(new PrintWriter(err, true));
    return commandLine.execute(new ArrayList<>(List.of(arguments)).toArray(new String[0]));
  }
}
