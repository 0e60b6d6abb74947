package io.holdfast.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LoopWatchTest {
  private final LoopWatch watch = new LoopWatch();

  @Test
  void aLoopHangsAfterThirtyChecksInARowWithoutATurnUntilItTurnsAgain() {
    checksFindNothingNew(29);
    watch.turned();
    checksFindNothingNew(30);
    assertThat(watch.isHung()).isFalse();

    assertThat(watch.check()).isTrue();
    checksFindNothingNew(5);
    assertThat(watch.isHung()).isTrue();

    watch.turned();
    checksFindNothingNew(1);
    assertThat(watch.isHung()).isFalse();
  }

  private void checksFindNothingNew(int checks) {
    for (int i = 0; i < checks; i++) {
      assertThat(watch.check()).isFalse();
    }
  }
}
