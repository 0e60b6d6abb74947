package io.holdfast.bench.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX) // CPU time is read from /proc.
class ArrivalLoadTest {
  private final FakeSystem system = new FakeSystem();

  /** A closed loop would record one slow acquire, and none of those that were due behind it. */
  @Test
  void everyAcquireThatIsDueDuringAStallCountsFromItsDueTime() throws Exception {
    try (ArrivalLoad load = new ArrivalLoad(system, 1, "lock/")) {
      CountDownLatch stall = new CountDownLatch(1);
      system.onAcquire = lock -> stall.await();

      Measured measured =
          load.measure(
                  500,
                  () -> {
                    TimeUnit.MILLISECONDS.sleep(200);
                    stall.countDown();
                  })
              .measured();

      assertThat(measured.operations()).isGreaterThan(70);
      assertThat(measured.percentileMillis(50)).isGreaterThan(70);
      assertThat(measured.errors()).isZero();
    }
  }

  @Test
  void aRollingRestartEndsWithTheLeaderAndCountsFailedAcquires() throws Exception {
    try (ArrivalLoad load = new ArrivalLoad(system, 1, "lock/")) {
      AtomicBoolean first = new AtomicBoolean(true);
      system.onAcquire =
          lock -> {
            if (first.getAndSet(false)) {
              throw new IOException("no leader");
            }
            assertThat(lock).as("the lock after a failure").isEqualTo("lock/0-1");
            system.grants.release();
          };

      RollingRestart restart = RollingRestart.measure(system, load);

      assertThat(system.steps)
          .containsExactly("stop 2", "start 2", "stop 0", "start 0", "stop 1", "start 1");
      assertThat(restart.acquires()).isGreaterThanOrEqualTo(4);
      assertThat(restart.failedAcquires()).isEqualTo(1);
      assertThat(restart.failedReleases()).isZero();
      assertThat(restart.firstError()).contains("no leader");
      assertThat(OrdersTest.piped(restart)).isEqualTo(restart);
    }
  }

  @Test
  void anErrorOfAClientFailsTheMeasurement() throws Exception {
    try (ArrivalLoad load = new ArrivalLoad(system, 1, "lock/")) {
      system.onAcquire =
          lock -> {
            system.grants.release();
            throw new NoClassDefFoundError("Missing");
          };
      assertThatThrownBy(() -> load.measure(500, system.grants::acquire))
          .hasRootCauseInstanceOf(NoClassDefFoundError.class);
    }
  }

  private interface Acquire {
    void run(String lock) throws Exception;
  }

  private static final class FakeSystem implements LockSystem, LockSystem.Clients {
    final List<String> steps = new ArrayList<>();
    final Semaphore grants = new Semaphore(0);
    volatile Acquire onAcquire = lock -> {};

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
      return this;
    }

    @Override
    public LockClient client(int number, String lock) {
      return new LockClient() {
        @Override
        public void acquire() throws Exception {
          onAcquire.run(lock);
        }

        @Override
        public void release() {}
      };
    }

    @Override
    public int leader() {
      return 1;
    }

    @Override
    public void stop(int member) {
      steps.add("stop " + member);
    }

    @Override
    public void restart(int member) throws InterruptedException {
      assertThat(grants.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
      steps.add("start " + member);
    }

    @Override
    public void close() {}
  }
}
