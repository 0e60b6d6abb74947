package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class BacklogTest {
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private final Backlog backlog = new Backlog("stalled", timers::add);

  @Test
  void aStallIsReportedOnceAndAQueueThatMovesNever() {
    try (LoggedLines log = new LoggedLines()) {
      Runnable first = backlog.add(() -> {});
      Runnable second = backlog.add(() -> {});
      first.run();
      timers.remove().run();
      assertThat(log.lines).doesNotContain("stalled");
      timers.remove().run();
      timers.remove().run();
      second.run();
      timers.remove().run();
      assertThat(log.lines).containsOnlyOnce("stalled");
      assertThat(timers).isEmpty();
    }
  }
}
