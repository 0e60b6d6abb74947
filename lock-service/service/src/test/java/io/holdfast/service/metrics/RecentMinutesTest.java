package io.holdfast.service.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RecentMinutesTest {
  private final PeerMetrics metrics = new PeerMetrics();
  private final RecentMinutes recent = new RecentMinutes();
  private long seconds = -500;

  private void pass(int count) {
    seconds += count;
    recent.note(TimeUnit.SECONDS.toNanos(seconds), metrics);
  }

  @Test
  void eachMinuteCountsWhatHappenedInIt() {
    metrics.add(PeerCounter.GRANTS, 7);
    pass(1);
    metrics.add(PeerCounter.GRANTS, 2);
    pass(30);
    assertThat(recent.minutes()).isEmpty();
    metrics.add(PeerCounter.WAITS);
    recent.answered(TimeUnit.MILLISECONDS.toNanos(1));
    pass(30);
    metrics.add(PeerCounter.SESSIONS_EXPIRED);
    pass(60);
    assertThat(recent.minutes())
        .containsExactly(new Minute(2, 1, 0, 1_024, 1_024), new Minute(0, 0, 1, -1, -1));
  }

  @Test
  void anHourIsRemembered() {
    for (int minute = 0; minute <= 70; minute++) {
      metrics.add(PeerCounter.GRANTS, minute);
      pass(60);
    }
    assertThat(recent.minutes()).hasSize(RecentMinutes.MINUTES_MAX);
    assertThat(recent.minutes().get(0).grants()).isEqualTo(11);
    assertThat(recent.minutes().get(59).grants()).isEqualTo(70);
  }
}
