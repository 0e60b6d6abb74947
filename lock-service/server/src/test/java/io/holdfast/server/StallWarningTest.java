package io.holdfast.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.locks.MultiLockStall;
import io.holdfast.locks.command.LockName;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StallWarningTest {
  private static final MultiLockStall STALL =
      new MultiLockStall(7, LockName.of("inner"), LockName.of("outer"), 9);

  private final StallWarning warning = new StallWarning();

  @Test
  void theWarningNamesBothLocksAndTheSetting() {
    assertThat(warning.about(STALL, 0).orElseThrow())
        .containsSubsequence("session 7", "'inner'", "'outer'", "lock.overtake-pause-millis");
  }

  @Test
  void itIsRepeatedOnceAMinuteAtMost() {
    IntStream seconds = IntStream.of(-5, 0, 54, 55, 56, 114, 300);

    assertThat(seconds.filter(at -> warning.about(STALL, TimeUnit.SECONDS.toNanos(at)).isPresent()))
        .containsExactly(-5, 55, 300);
  }
}
