package io.holdfast.bench.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ExclusionTest {
  private final Exclusion exclusion = new Exclusion();

  @Test
  void aLockThatExcludesNobodyIsCaught() throws Exception {
    Measured measured = load(16);
    // On a busy machine, one load of two seconds may be too short.
    for (int tries = 1; tries < 30 && measured.overlaps() <= 16; tries++) {
      measured = load(16);
    }

    assertThat(measured.overlaps()).isGreaterThan(16);
  }

  @Test
  void aCorrectLockHasNoOverlap() throws Exception {
    Measured measured = load(1);

    assertThat(measured.operations()).isPositive();
    assertThat(measured.overlaps()).isZero();
  }

  @Test
  void leasesMayShareATokenButNotReturnToAnOlderOne() {
    for (long token : new long[] {7, 7, 9, 9}) {
      exclusion.pass(exclusion.highestTokenOf("a"), token);
    }
    exclusion.pass(exclusion.highestTokenOf("b"), 8);
    assertThat(exclusion.overlaps()).isZero();

    exclusion.pass(exclusion.highestTokenOf("a"), 7);
    assertThat(exclusion.overlaps()).isEqualTo(1);
  }

  private static Measured load(int holders) throws Exception {
    try (LockLoad load =
        new LockLoad(new Permits(new Semaphore(holders, true)), 16, 1, "a", false)) {
      return load.measure(1, 1, 0);
    }
  }

  /** Each call takes a while, like a request. */
  private record Permits(Semaphore permits) implements LockSystem, LockSystem.Clients {
    @Override
    public LockClient client(int number, String lock) {
      return new LockClient() {
        @Override
        public void acquire() throws InterruptedException {
          permits.acquire();
          LockSupport.parkNanos(500_000);
        }

        @Override
        public void release() {
          LockSupport.parkNanos(500_000);
          permits.release();
        }
      };
    }

    @Override
    public String version() {
      return "permits";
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
    public void close() {}
  }
}
