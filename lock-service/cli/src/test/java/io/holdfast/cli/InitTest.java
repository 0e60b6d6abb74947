package io.holdfast.cli;

import static io.holdfast.fixtures.Waits.TIMEOUT;
import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.Folders;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.server.HoldfastServer;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigSources;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code holdfast init} against real peers. */
@Tag("slow")
class InitTest {
  @TempDir private Path folder;
  private final Map<Integer, HoldfastServer> peers = new HashMap<>();
  private ClusterPlan plan;

  private record Result(int code, String output) {}

  @BeforeEach
  void plan() throws Exception {
    plan = ClusterPlan.onFreePorts("init", folder, 3).with(List.of("client.drain-millis = 0"));
  }

  @AfterEach
  void stop() {
    peers.values().parallelStream().forEach(HoldfastServer::close);
    peers.clear();
  }

  @Test
  void emptyPeersWaitForOneOfTwoRequestsAndALostDiskRejoinsByItself() throws Exception {
    start(1);
    start(2, "cluster.join=true");
    start(3, "cluster.join=true");
    for (HoldfastServer peer : peers.values()) {
      await("it says why").until(() -> peer.state().detail().contains("run 'holdfast init'"));
    }
    assertThat(run("status", 1).output()).contains("run 'holdfast init'", "leases have expired");
    assertThat(
            run(List.of(
                    "acquire", "a", "--ttl=5s", "-e", plan.peer(1).clientAddress(), "--timeout=8s"))
                .output())
        .contains("run 'holdfast init'");

    CompletableFuture<Result> rival = CompletableFuture.supplyAsync(() -> run("init", 3));
    List<Result> results = List.of(run("init", 2), rival.join());

    assertThat(results)
        .satisfiesExactlyInAnyOrder(
            first -> assertThat(first.code()).as(first.output()).isZero(),
            this::isRefusedAsInitialized);
    long token = token();
    assertThat(token).isBetween(1L << 50, 1L << 53);
    assertThat(results).anyMatch(it -> it.output().strip().endsWith("above " + (token - 1)));

    wipe(1);
    start(1);
    isRefusedAsInitialized(run("init", 1));
    await("it has rejoined").until(() -> peers.get(1).state().ready());
  }

  @Test
  void aPeerThatIsDownOrHasDataPreventsIt() throws Exception {
    start(1);
    start(2);
    Result incomplete = run("init", 1, "--timeout=4s");
    assertThat(incomplete.code()).as(incomplete.output()).isEqualTo(ExitCodes.UNAVAILABLE);
    assertThat(incomplete.output()).contains("peer-3] did not report");

    start(3);
    assertThat(run("init", 3).code()).isZero();
    stop();
    wipe(1);
    wipe(2);
    for (int id = 1; id <= 3; id++) {
      start(id);
    }

    isRefusedAsInitialized(run("init", 1));
  }

  @Test
  void afterTheLossOfAllDataTokensAndSessionIdsAreHigher() throws Exception {
    plan = ClusterPlan.onFreePorts("init", folder, 1).with(plan.settings());
    AdminClient admin = AdminClient.plain(plan.clientAddresses(), TIMEOUT);
    start(1);
    assertThat(run("init", 1).code()).isZero();
    long token = token();
    long session = admin.openSession(TIMEOUT, "before").session();
    stop();
    start(1);
    assertThat(token()).as("after a restart").isEqualTo(token + 1);

    wipe(1);
    start(1, "cluster.join=true");
    assertThat(run("init", 1).code()).isZero();

    assertThat(token()).isGreaterThan(token + 1);
    assertThat(admin.openSession(TIMEOUT, "after").session()).isGreaterThan(session);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPeerBesideItsStoreRefuses(boolean join) throws Exception {
    plan = ClusterPlan.onFreePorts("init", folder, 1).with(plan.settings());
    start(1);
    assertThat(run("init", 1).code()).isZero();
    stop();
    Path store = plan.peer(1).dataDirectory();
    start(1, "data.dir=" + store.resolve("data"), "cluster.join=" + join);

    Result refused = run("init", 1);

    assertThat(refused.code()).as(refused.output()).isEqualTo(ExitCodes.REFUSED);
    assertThat(refused.output()).contains(store + " holds a store");
  }

  @Test
  void waitingPeersAcceptARestoredBackup() throws Exception {
    plan.writeConfiguration(plan.peer(2));
    String config = "--config=" + plan.peer(2).configurationFile();
    assertThat(run(List.of("snapshot", "restore", "--no-backup", config)).code()).isZero();
    start(1);
    start(2);
    Result refused = run("init", 1);
    assertThat(refused.code()).isEqualTo(ExitCodes.REFUSED);
    assertThat(refused.output()).contains("[peer-2] holds a restored backup");

    start(3);

    assertThat(token()).isGreaterThan(1L << 50);
  }

  @Test
  void withAuthenticationOnlyAnAdministratorMayInitialize() throws Exception {
    plan = ClusterPlan.onFreePorts("init", folder, 1).with(plan.settings());
    Path principals =
        Files.writeString(
            folder.resolve("principals.json"),
            """
            {"principals": [
              {"name": "worker", "tokenSha256": ["%s"], "permissions": [{"prefix": "", "allow": ["acquire", "read"]}]},
              {"name": "root", "tokenSha256": ["%s"], "permissions": [{"prefix": "", "allow": ["read", "admin"]}]}]}
            """
                .formatted(sha256("worker"), sha256("root")));
    start(1, "auth.enabled=true", "auth.principals-file=" + principals);

    assertThat(run("init", 1).output()).contains("unauthorized");
    assertThat(initAs("worker").output()).contains("forbidden");
    assertThat(initAs("root").code()).isZero();
  }

  private static String sha256(String token) {
    return Hashing.sha256().hashString(token, StandardCharsets.UTF_8).toString();
  }

  private Result initAs(String token) throws Exception {
    Path file = Files.writeString(folder.resolve("token"), token);
    return run(List.of("init", "-e", plan.peer(1).clientAddress(), "--auth-token-file=" + file));
  }

  private void isRefusedAsInitialized(Result result) {
    assertThat(result.output()).contains("the cluster is already initialized");
    assertThat(result.code()).isEqualTo(ExitCodes.REFUSED);
  }

  private void start(int id, String... settings) throws Exception {
    plan.writeConfiguration(plan.peer(id));
    Optional<Path> file = Optional.of(plan.peer(id).configurationFile());
    peers.put(
        id,
        HoldfastServer.start(Config.load(new ConfigSources(file, Map.of(), List.of(settings)))));
  }

  private void wipe(int id) throws Exception {
    Optional.ofNullable(peers.remove(id)).ifPresent(HoldfastServer::close);
    Folders.delete(plan.peer(id).dataDirectory());
  }

  private long token() throws Exception {
    await("all are ready").until(() -> peers.values().stream().allMatch(it -> it.state().ready()));
    try (HoldfastClient client = HoldfastClient.connect(String.join(",", plan.clientAddresses()));
        Lease lease = client.lock("a").acquire()) {
      return lease.token();
    }
  }

  private Result run(String command, int peer) {
    return run(command, peer, "--timeout=1m");
  }

  private Result run(String command, int peer, String timeout) {
    return run(List.of(command, "-e", plan.peer(peer).clientAddress(), timeout));
  }

  private static Result run(List<String> line) {
    StringWriter said = new StringWriter();
    PrintWriter out = new PrintWriter(said, true);
    int code = Main.commandLine().setOut(out).setErr(out).execute(line.toArray(String[]::new));
    return new Result(code, said.toString());
  }
}
