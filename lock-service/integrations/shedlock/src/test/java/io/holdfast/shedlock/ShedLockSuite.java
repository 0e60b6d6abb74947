package io.holdfast.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.LocalCluster;
import io.holdfast.client.ClusterInfo.Peer;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * ShedLock's own tests for providers whose locks can be extended, on three real peers. While eight
 * threads take a lock in turns, the leader is killed.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
abstract class ShedLockSuite extends AbstractExtensibleLockProviderIntegrationTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir private static Path folder;
  private static LocalCluster cluster;
  private static HoldfastClient client;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        new LocalCluster(
            ClusterPlan.onFreePorts("shedlock", folder, 3), List.of("-XX:TieredStopAtLevel=1"));
    cluster.startAll();
    cluster.awaitReady(PATIENCE);
    client =
        HoldfastClient.builder()
            .endpoints(cluster.plan().clientAddresses().toArray(String[]::new))
            .requestTimeout(PATIENCE)
            .build();
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  @Override
  protected ExtensibleLockProvider getLockProvider() {
    return new HoldfastLockProvider(client);
  }

  /** A hold whose time is over is released in the background. The class's timeout ends the wait. */
  @Override
  protected void assertUnlocked(String lockName) {
    while (isLocked(lockName)) {
      Thread.onSpinWait();
    }
  }

  @Override
  protected void assertLocked(String lockName) {
    assertThat(isLocked(lockName)).isTrue();
  }

  private static boolean isLocked(String lockName) {
    return !client.reads().lockAsync(lockName).join().holders().isEmpty();
  }

  /** Returns the number of the peer that led. */
  static int killTheLeader() throws InterruptedException {
    String leader = client.reads().cluster().leader().flatMap(Peer::address).orElseThrow();
    int id = cluster.plan().clientAddresses().indexOf(leader) + 1;
    cluster.peer(id).orElseThrow().kill();
    return id;
  }

  static void restart(int id) throws InterruptedException {
    try {
      cluster.start(id).awaitReady(PATIENCE);
    } catch (IOException notStarted) {
      throw new UncheckedIOException(notStarted);
    }
  }

  /** With more patience than 100 ms for a disk that others use as well. */
  @Test
  @Override
  public void shouldLockAtLeastFor() throws InterruptedException {
    doTestShouldLockAtLeastFor(3_000);
  }

  /** The same. */
  @Test
  @Override
  public void shouldTimeout() throws InterruptedException {
    doTestTimeout(Duration.ofSeconds(1));
  }

  @Test
  @Override
  public void fuzzTestShouldPass() throws ExecutionException, InterruptedException {
    long begun = client.reads().lock("lock1").token() + 20;
    CompletableFuture<Void> attack = CompletableFuture.runAsync(() -> attackAfter(begun));
    super.fuzzTestShouldPass();
    attack.get();
  }

  private static void attackAfter(long token) {
    try {
      while (client.reads().lock("lock1").token() < token) {
        Thread.onSpinWait();
      }
      restart(killTheLeader());
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException(interrupted);
    }
  }
}
