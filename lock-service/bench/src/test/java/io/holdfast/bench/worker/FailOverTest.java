package io.holdfast.bench.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FailOverTest {
  private final FailOver failOver = new FailOver();

  @Test
  void theOutageEndsWithTheFirstGrantOfAnAcquireThatBeganAfterTheFailure() throws Exception {
    failOver.granted(millis(90), millis(95));
    failOver.leaderFailed(millis(100), millis(101));
    failOver.granted(millis(99), millis(102));
    failOver.granted(millis(100), millis(103));
    failOver.granted(millis(350), millis(400));
    failOver.granted(millis(401), millis(402));

    assertThat(failOver.awaitOutageMillis()).isEqualTo(300);
  }

  @Test
  void aCallThatHangsOrFailsIsRetried() throws Exception {
    CountDownLatch closed = new CountDownLatch(1);
    LockSystem.Clients clients =
        new LockSystem.Clients() {
          @Override
          public LockClient client(int number, String lock) {
            return new LockClient() {
              @Override
              public void acquire() throws Exception {
                if (lock.equals("lock/0-0")) {
                  closed.await();
                } else if (lock.equals("lock/0-1")) {
                  throw new IOException("no leader");
                }
              }

              @Override
              public void release() {}
            };
          }

          @Override
          public void close() {
            closed.countDown();
          }
        };
    long now = System.nanoTime();
    failOver.leaderFailed(now, now);

    try (clients;
        RetryingClients unused = new RetryingClients(clients, 1, "lock/", failOver)) {
      assertThat(failOver.awaitOutageMillis()).isGreaterThanOrEqualTo(250);
    }
  }

  private static long millis(long value) {
    return TimeUnit.MILLISECONDS.toNanos(value);
  }
}
