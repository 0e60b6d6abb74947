package io.holdfast.chaos.sim.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import org.junit.jupiter.api.Test;

class BlockingTriesTest {
  private final BlockingTries tries = new BlockingTries(3);

  @Test
  void aTryBlocksFromTheLastRequestOfItsWindowUntilItsAnswer() {
    tries.sent(acquire(1, 0), 0);
    tries.sent(acquire(2, 50), 10);
    assertThat(tries.blockedSince(0)).isFalse();

    tries.sent(acquire(3, 50), 20);
    assertThat(tries.blockedSince(20)).isTrue();

    tries.answered(acquire(1, 0), 30);
    assertThat(tries.blockedSince(30)).isTrue();
    assertThat(tries.blockedSince(31)).isFalse();
  }

  @Test
  void anUnansweredWaitOrAnOverdueTryExcusesNothing() {
    tries.sent(acquire(1, 50), 0);
    tries.sent(acquire(3, 0), 0);
    assertThat(tries.blockedSince(0)).isFalse();

    tries.sent(acquire(5, 50), 0);
    assertThat(tries.blockedSince(BlockingTries.ANSWER_NANOS_MAX + 1)).isFalse();
  }

  private static Request acquire(int id, long waitMillis) {
    return new Request.Acquire(
        1,
        0,
        RequestId.of(id),
        0,
        "lock",
        "owner",
        AcquireMode.exclusive(),
        waitMillis,
        0,
        null,
        null);
  }
}
