package io.holdfast.chaos.clients;

import static io.holdfast.chaos.clients.DriverProcess.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.chaos.clients.DriverProcess.Call;
import io.holdfast.chaos.driver.OutcomeException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One contract for the three languages. Each driver sees only the unpacked kit. */
class DriverKitTest {
  private static final String SCRIPTS = "src/test/resources/io/holdfast/chaos/clients/";

  private final BlockingQueue<JsonNode> events = new LinkedBlockingQueue<>();
  @TempDir private Path work;
  private DriverProcess driver;

  @Test
  void javaKitKeepsTheContractWithoutAnyLibrary() throws Exception {
    keepsTheContract(
        "'%s/bin/java' -XX:TieredStopAtLevel=1 -cp \"$DRIVER_KIT:target/test-classes\" %s"
            .formatted(System.getProperty("java.home"), KitDriver.class.getName()));
  }

  @Test
  @Tag("slow")
  void pythonKitKeepsTheContract() throws Exception {
    assumeTrue(
        succeeds("python3 -c 'import sys; sys.exit(sys.version_info < (3, 10))'"),
        "Python 3.10+ (apt install python3)");
    keepsTheContract("python3 " + SCRIPTS + "kit_driver.py");
  }

  @Test
  @Tag("slow")
  void javaScriptKitKeepsTheContract() throws Exception {
    assumeTrue(succeeds("node --version"), "Node.js (apt install nodejs)");
    keepsTheContract("node " + SCRIPTS + "kit-driver.js");
  }

  @Test
  void usersOwnSearchPathComesFirst() throws Exception {
    Map<String, String> environment = new HashMap<>(Map.of("PYTHONPATH", "own", "NODE_PATH", ""));

    DriverKit.addTo(environment);

    String kit = environment.get("DRIVER_KIT");
    assertThat(environment)
        .containsEntry("PYTHONPATH", "own:" + kit)
        .containsEntry("NODE_PATH", kit);
  }

  private void keepsTheContract(String command) throws Exception {
    Path log = work.resolve("driver.log");
    try (var started = DriverProcess.start(DriverProcess.shell(command), log, events::add)) {
      driver = started;
      assertThat(driver.name()).isEqualTo("memory");
      open("a", "server:1");
      waiterGetsTheLockAfterItsRelease();
      failureIsDefiniteOnlyIfNothingHappened();
      onlyRenewedHoldOutlivesItsTtl();
      lossIsReportedOnceAndTheUnlockStillRuns();
      assertThat(driver.features()).containsExactly("sharedThread");
      assertThat(token(acquire("a", "waits", -1))).isZero();
      fails(driver.call(request("cancel").put("call", 1)), "unsupported", true, "cancel");
      closeEndsTheClientsCallsAndHolds();
    }
    assertThat(log).content().contains("a library's banner", "broken");
    try (var started =
        DriverProcess.start(DriverProcess.shell(command + " opt-in"), log, events::add)) {
      driver = started;
      assertThat(driver.features()).containsExactlyInAnyOrder("wait", "cancel", "manyLocks");
      open("a", "server:1");
      libraryWaitsForAtMostHalfTheTtl();
      cancelledCallEndsAndKeepsNoLock();
      onlyAcquiresThatNameAThreadShareIt(command.startsWith("node"));
    }
    assertThat(log).content().doesNotContain("cancelled after its end");
    try (var started =
        DriverProcess.start(DriverProcess.shell(command + " opt-out"), log, events::add)) {
      assertThat(started.features()).isEmpty();
    }
  }

  private void libraryWaitsForAtMostHalfTheTtl() {
    assertThat(token(acquire("a", "waits 0", 0))).isZero();
    assertThat(token(acquire("a", "waits 1", 400_000))).isBetween(1L, 400_000L);
    assertThat(token(acquire("a", "waits 2", -1))).isEqualTo(500_000);
  }

  private void cancelledCallEndsAndKeepsNoLock() {
    Call held = granted("x");
    for (String lock : new String[] {"blocks", "x"}) {
      Call waiter = acquire("a", lock, -1);
      assertThat(result(acquire("a", "x", 100))).isEqualTo("busy");
      driver.call(request("cancel").put("call", waiter.id())).answer().join();
      assertThat(result(waiter)).isEqualTo("cancelled");
    }
    for (String lock : new String[] {"blocks", "ignores"}) {
      assertThat(result(driver.call(asking("a", lock, -1).put("cancelled", true))))
          .isEqualTo("cancelled");
    }
    granted("ignores");
    driver.call(request("cancel").put("call", held.id())).answer().join();
    release(held).answer().join();
  }

  /** The token of these locks identifies the thread as a reentrant lock would. */
  private void onlyAcquiresThatNameAThreadShareIt(boolean hasOneThread) {
    List<Call> shared =
        IntStream.range(0, 60)
            .mapToObj(it -> driver.call(asking("a", "thread " + it, 0).put("thread", "t")))
            .toList();
    assertThat(shared).map(DriverKitTest::token).containsOnly(token(shared.get(0)));
    shared.forEach(it -> release(it).answer().join());
    Set<Long> threads = new HashSet<>();
    for (int round = 0; round < 20; round++) {
      Call hold = granted("thread stolen " + round);
      threads.add(token(hold));
      release(hold).answer().handle((done, failure) -> true).join();
    }
    assertThat(threads).hasSize(hasOneThread ? 1 : 20);
  }

  private static long token(Call grant) {
    return grant.answer().join().required("token").asLong();
  }

  private void waiterGetsTheLockAfterItsRelease() {
    Call first = granted("x");
    assertThat(first.answer().join().path("token").longValue()).isEqualTo(Long.MAX_VALUE);
    assertThat(remaining(first)).isBetween(1L, 950_000L);
    Call waiter = acquire("a", "x", -1);
    assertThat(result(acquire("a", "x", 0))).isEqualTo("busy");
    assertThat(result(acquire("a", "x", 100))).isEqualTo("busy");
    assertThat(waiter.answer()).isNotDone();

    release(first).answer().join();

    assertThat(result(waiter)).isEqualTo("granted");
    assertThat(remaining(first)).isZero();
    fails(release(first), "lease-lost", false, "no such lease");
  }

  private void failureIsDefiniteOnlyIfNothingHappened() {
    fails(acquire("a", "broken \"{ü}\": $1\\\n\1", -1), "outcome-unknown", false, "\"{ü}\": $1\\");
    fails(acquire("a", "broken badly", -1), "outcome-unknown", false, "badly");
    fails(acquire("a", "down", 50), "unavailable", true, "down");
    fails(driver.call(request("read")), "unsupported", true, "read");
    ObjectNode shared = request("acquire").put("client", "a").put("mode", "shared");
    fails(driver.call(shared), "unsupported", true, "shared");
    open("b", "flaky:7");
    fails(acquire("b", "y", 0), "unavailable", true, "port 7");
    assertThat(result(acquire("b", "y", 0))).isEqualTo("granted");
  }

  private void onlyRenewedHoldOutlivesItsTtl() throws Exception {
    Call renewed = granted("renewed");
    Call brief = granted("brief");
    assertThat(renewed.answer().join().required("renews").asBoolean()).isTrue();
    assertThat(brief.answer().join().required("renews").asBoolean()).isFalse();
    await(() -> remaining(brief) == 0);
    await(() -> remaining(renewed) > 0);
    release(brief).answer().join();
    assertThat(remaining(granted("counted"))).isEqualTo(42);
  }

  private void lossIsReportedOnceAndTheUnlockStillRuns() throws Exception {
    for (String lock : new String[] {"lost", "revoked", "lost"}) {
      Call hold = granted(lock);
      assertThat(events.take().path("lease").asLong()).isEqualTo(hold.id());
      assertThat(remaining(hold)).isZero();
      fails(release(hold), "lease-lost", false, "no longer held");
    }
    fails(release(granted("stolen")), "lease-lost", false, "no longer held");
    assertThat(events).isEmpty();
  }

  private void closeEndsTheClientsCallsAndHolds() {
    Call hold = granted("z");
    Call waiter = acquire("a", "down", -1);

    driver.call(request("close").put("client", "a")).answer().join();

    fails(waiter, "closed", false, "closed");
    fails(acquire("a", "z", 0), "closed", false, "closed");
    assertThat(remaining(hold)).isZero();
    assertThat(result(acquire("b", "z", 0))).isEqualTo("granted");
  }

  private void open(String client, String endpoint) {
    ObjectNode open = request("open").put("client", client).put("ttlMillis", 1_000_000);
    open.put("requestTimeoutMillis", 1000).putArray("endpoints").add(endpoint).add("other:2");
    open.putObject("unknown").put("client", "nobody");
    driver.call(open).answer().join();
  }

  private Call acquire(String client, String lock, long waitMillis) {
    return driver.call(asking(client, lock, waitMillis));
  }

  private static ObjectNode asking(String client, String lock, long waitMillis) {
    ObjectNode acquire = request("acquire").put("client", client).put("lock", lock);
    return acquire.put("mode", "exclusive").put("waitMillis", waitMillis);
  }

  private Call granted(String lock) {
    Call call = acquire("a", lock, 0);
    assertThat(result(call)).isEqualTo("granted");
    return call;
  }

  private Call release(Call grant) {
    return driver.call(request("release").put("lease", grant.id()));
  }

  private long remaining(Call grant) {
    Call call = driver.call(request("remaining").put("lease", grant.id()));
    return call.answer().join().required("remainingMillis").asLong();
  }

  /** The test's timeout ends it. */
  private static void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      Thread.sleep(10);
    }
  }

  private static String result(Call call) {
    return call.answer().join().path("result").asText();
  }

  private static void fails(Call call, String error, boolean definite, String message) {
    assertThatThrownBy(call.answer()::join)
        .cause()
        .isInstanceOf(OutcomeException.class)
        .hasMessageContaining(message)
        .hasFieldOrPropertyWithValue("error", error)
        .hasFieldOrPropertyWithValue("definite", definite);
  }

  private static boolean succeeds(String command) throws Exception {
    return new ProcessBuilder(DriverProcess.shell(command)).start().waitFor() == 0;
  }
}
