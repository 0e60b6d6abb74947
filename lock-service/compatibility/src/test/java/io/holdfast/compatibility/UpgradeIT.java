package io.holdfast.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.cluster.ClusterPlan.PeerPlan;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToLongBiFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rolling upgrade from the last release and back, under that release's own client. */
@Tag("slow")
class UpgradeIT {
  @TempDir private Path folder;
  private final List<Peer> peers = new ArrayList<>();
  private List<PeerPlan> plans = List.of();

  @AfterEach
  void killPeers() {
    peers.forEach(Peer::close);
  }

  @Test
  void locksPassBetweenOldAndNewLeadersAndALeaseOutlivesTheUpgrade() throws Exception {
    ReleaseBuild old = new ReleaseBuild(Release.last());
    plans =
        Peer.configure(
            "upgrade",
            folder,
            3,
            "raft.election-timeout-min-millis = 1000",
            "raft.election-timeout-max-millis = 1500");
    for (PeerPlan plan : plans) {
      peers.add(new Peer(plan, old.classPath()));
    }
    Path program = Files.createDirectory(folder.resolve("program"));
    old.compileProgram("Holder", program);
    for (Peer peer : peers) {
      peer.awaitReady();
    }
    String[] endpoints = peers.stream().map(Peer::address).toArray(String[]::new);
    try (URLClassLoader loader = old.loader(program);
        AutoCloseable holder =
            (AutoCloseable)
                loader
                    .loadClass("Holder")
                    .getConstructor(String[].class)
                    .newInstance((Object) endpoints)) {
      @SuppressWarnings("unchecked")
      ToLongBiFunction<String, String> client = (ToLongBiFunction<String, String>) holder;
      assertThat(client.applyAsLong("acquire", "throughout")).isEqualTo(1);
      assertThat(client.applyAsLong("acquire", "passed")).isEqualTo(1);

      upgrade(1);
      peers.get(0).lead();
      assertThat(client.applyAsLong("release", "passed")).isEqualTo(1);
      assertThat(client.applyAsLong("acquire", "passed")).isEqualTo(2);
      runJob(1);

      peers.get(2).lead();
      runJob(2);
      assertThat(client.applyAsLong("release", "passed")).isEqualTo(2);
      assertThat(client.applyAsLong("acquire", "passed")).isEqualTo(3);

      assertTriesRecallCachedLocks(endpoints, client, "mixed");
      peers.get(0).await("old and new peers have the same state", this::digestsAreEqual);

      upgrade(2);
      peers.get(0).lead();
      assertForcedRelease(client, "below-11", false);
      restart(1, old.classPath()); // The old program opens what the new one has written.
      peers.get(0).lead();
      peers.get(0).await("the state is the same after a rollback", this::digestsAreEqual);
      upgrade(1);
      upgrade(3);
      awaitLevel(11);
      assertForcedRelease(client, "at-11", true);
      assertThat(client.applyAsLong("release", "passed")).isEqualTo(3);
      assertThat(client.applyAsLong("release", "throughout")).isEqualTo(1);
      assertThat(client.applyAsLong("acquire", "throughout")).isEqualTo(2);
      assertTriesRecallCachedLocks(endpoints, client, "upgraded");
      assertJobKeepsItsHistory();
      peers.get(0).await("all peers have the same state", this::digestsAreEqual);
    }
  }

  /** Sends the fields of levels 9 and 10 to the first peer, which is upgraded, whoever leads. */
  private void runJob(int day) throws Exception {
    Peer peer = peers.get(0);
    String acquire =
        "{'ttlMillis':600000,'cron':'@daily','zone':'UTC','confirmsEveryStart':true,"
            + "'requestId':'day-%d','at':'2025-06-0%<dT00:00:05Z'}";
    Callable<Peer.Answer> ask = () -> peer.post("/v1/locks/job/acquire", acquire.formatted(day));
    peer.await("the period is granted", () -> ask.call().status() == 200);
    var grant = ask.call().json();
    assertThat(grant.path("period").asText()).isEqualTo("2025-06-0%dT00:00:00Z", day);
    assertThat(grant.path("unconfirmed").asBoolean()).isTrue();
    String start = "{'session':%s,'token':%s}".formatted(grant.get("session"), grant.get("token"));
    peer.await("it starts", () -> peer.post("/v1/locks/job/start", start).status() == 200);
    String release =
        "{'session':%s,'token':%s,'requestId':'end','outcome':'succeeded','exitCode':0}"
            .formatted(grant.get("session"), grant.get("token"));
    peer.await(
        "the success is recorded",
        () -> peer.post("/v1/locks/job/release", release).status() == 200);
  }

  private void assertJobKeepsItsHistory() throws Exception {
    Peer peer = peers.get(0);
    runJob(3);
    runJob(5);
    assertThat(
            peer.get("/v1/jobs?state=all&stale=true")
                .json()
                .at("/jobs/0/periods")
                .findValuesAsText("outcome"))
        .startsWith("succeeded", "succeeded", "succeeded", "missed");
  }

  private void awaitLevel(int level) throws Exception {
    Peer peer = peers.get(0);
    peer.await(
        "level " + level + " is in force",
        () -> peer.get("/v1/cluster").json().path("enabledLevel").asInt() >= level);
  }

  /** The old client reads the answers about a revoked hold, and gets the lock once it is free. */
  private void assertForcedRelease(
      ToLongBiFunction<String, String> old, String lock, boolean isDelayed) throws Exception {
    Peer peer = peers.get(0);
    String path = "/v1/locks/" + lock;
    String acquire = "{'ttlMillis':600000,'requestId':'%s'}".formatted(lock);
    peer.await("it is granted", () -> peer.post(path + "/acquire", acquire).status() == 200);
    Callable<Peer.Answer> force =
        () -> peer.post(path + "/force-release", "{'requestId':'force %s'}".formatted(lock));
    peer.await("it is revoked", () -> force.call().status() == 200);
    assertThat(force.call().json().path("delayMillis").asLong()).isEqualTo(isDelayed ? 600_000 : 0);
    if (isDelayed) {
      assertThat(old.applyAsLong("try", lock)).isZero();
      peer.await(
          "the delay is ended",
          () -> peer.post(path + "/force-release", "{'now':true}").status() == 200);
    }
    assertThat(old.applyAsLong("acquire", lock)).isEqualTo(2);
  }

  private static HoldfastClient currentClient(String[] endpoints) {
    return HoldfastClient.builder()
        .endpoints(endpoints)
        .sessionTtl(Duration.ofHours(1))
        .requestTimeout(Duration.ofMinutes(5))
        .cacheIdleTime(Duration.ofHours(1))
        .build();
  }

  /** A loaded machine may miss the time for a recall, so each try gets further chances. */
  private void assertTriesRecallCachedLocks(
      String[] endpoints, ToLongBiFunction<String, String> old, String prefix) throws Exception {
    Peer peer = peers.get(0);
    AtomicInteger names = new AtomicInteger();
    try (HoldfastClient current = currentClient(endpoints)) {
      Callable<String> idleCachedLock =
          () -> {
            String name = prefix + "-" + names.incrementAndGet();
            current.lock(name).cached().acquire().release();
            return name;
          };
      peer.await(
          "locks are cached",
          () -> !current.reads().lock(idleCachedLock.call()).holders().isEmpty());
      peer.await(
          "the release's try succeeds", () -> old.applyAsLong("try", idleCachedLock.call()) == 2);
      String overHttp = "{'ttlMillis':60000}";
      peer.await(
          "a try over HTTP succeeds",
          () ->
              peer.post("/v1/locks/" + idleCachedLock.call() + "/acquire", overHttp).status()
                  == 200);

      Lease inUse = current.lock("in-use").cached().acquire();
      assertThat(old.applyAsLong("try", "in-use")).isZero();
      Peer.Answer busy = peer.post("/v1/locks/in-use/acquire", overHttp);
      assertThat(busy.status()).isEqualTo(409);
      assertThat(busy.json().at("/holders/0/cached").asBoolean()).isTrue();
      inUse.release();
    }
  }

  private void upgrade(int id) throws Exception {
    restart(id, Peer.OWN_CLASS_PATH);
  }

  private void restart(int id, String classPath) throws Exception {
    peers.get(id - 1).stop();
    peers.set(id - 1, new Peer(plans.get(id - 1), classPath));
    peers.get(id - 1).awaitReady();
  }

  private boolean digestsAreEqual() throws Exception {
    List<String> digests = new ArrayList<>();
    for (Peer peer : peers) {
      digests.add(peer.get("/v1/digest").json().path("digest").asText());
    }
    return !digests.contains("") && digests.stream().distinct().count() == 1;
  }
}
