package io.holdfast.bench.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.bench.holdfast.ClassPathLauncher;
import io.holdfast.bench.holdfast.Holdfast;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX) // Connections and CPU time are read from /proc.
class BurstLoadTest {
  private final AtomicInteger term = new AtomicInteger(7);

  private static Burst measure(LockSystem system, int hosts) throws Exception {
    try (BurstLoad load = new BurstLoad(system)) {
      return load.measure(hosts, Duration.ZERO, Duration.ZERO);
    }
  }

  @Test
  void allHostsRunAtOnceWhileTheBystandersHold() throws Exception {
    CyclicBarrier together = new CyclicBarrier(30);
    AtomicInteger holding = new AtomicInteger();
    Client client =
        (lock, job) -> {
          if (lock.contains("bystander")) {
            holding.incrementAndGet();
            job.run();
            holding.decrementAndGet();
          } else {
            together.await(1, TimeUnit.MINUTES);
            job.run();
            assertThat(holding).hasValue(Burst.BYSTANDERS);
          }
        };

    Burst burst = measure(new FakeSystem(client, term), 30);

    assertThat(burst.firstError()).isEmpty();
    assertThat(burst.jobsRun()).isEqualTo(30);
    assertThat(burst.p50Millis()).isBetween(0.0, burst.lastMillis());
  }

  @Test
  void everyKindOfTroubleIsCounted() throws Exception {
    Client client =
        (lock, job) -> {
          if (lock.endsWith("job-0")) {
            term.addAndGet(4);
            throw new IOException("no leader");
          }
          job.run();
          if (lock.endsWith("job-1")) {
            job.run();
          } else if (lock.matches(".*(job-2|bystander-[345])")) {
            throw new IOException("lost");
          }
        };

    Burst burst = measure(new FakeSystem(client, term), 10);

    assertThat(burst)
        .extracting(
            Burst::jobsRun, Burst::repeats, Burst::failedHosts, Burst::lostLeases, Burst::elections)
        .containsExactly(9, 1, 2, 3, 4L);
    assertThat(burst.firstError()).contains("no leader");
    assertThat(OrdersTest.piped(burst)).isEqualTo(burst);
  }

  @Test
  void aClusterThatServesNoBystanderIsNotMeasured() {
    Client refused =
        (lock, job) -> {
          throw new IOException("refused");
        };

    assertThatThrownBy(() -> measure(new FakeSystem(refused, term), 1))
        .hasMessageContaining("refused");
  }

  @Test
  @Tag("slow")
  void realPeersRunASmallBurstOverTls(@TempDir Path directory) throws Exception {
    ClassPathLauncher.install(directory);

    Setup setup =
        Setup.DEFAULT.with(Setup.Trait.CLIENT_TLS).withSettings("limit.share-percent = 100");
    try (LockSystem system = new Holdfast.Factory().start(directory, setup)) {
      Burst burst = measure(system, 3);

      assertThat(burst.jobsRun()).as(burst.firstError()).isEqualTo(3);
      assertThat(burst.connections()).isGreaterThanOrEqualTo(3);
      assertThat(system.term()).isPositive();
    } finally {
      ClassPathLauncher.remove();
    }
  }

  private interface Client {
    void run(String lock, LockSystem.Job job) throws Exception;
  }

  private record FakeSystem(Client client, AtomicInteger currentTerm) implements LockSystem {
    @Override
    public String version() {
      return "fake";
    }

    @Override
    public List<Long> memberPids() {
      return List.of();
    }

    @Override
    public Clients open(int count) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void runOnNewClient(String lock, Duration wait, Job job) throws Exception {
      client.run(lock, job);
    }

    @Override
    public long term() {
      return currentTerm.get();
    }

    @Override
    public void close() {}
  }
}
