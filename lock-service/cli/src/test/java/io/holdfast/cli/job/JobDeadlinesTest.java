package io.holdfast.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.text.Durations;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobDeadlinesTest {
  private static final Duration HOUR = Duration.ofHours(1);

  @ParameterizedTest
  @CsvSource({"PT10S, PT10S", "PT1S, PT0S", "PT1S, PT0.3S", "PT10S, PT1H", "PT1H, PT1S"})
  void sigtermComesAsWithoutAGraceWhichThenFitsIntoTheLease(Duration ttl, Duration grace) {
    Duration sessionGrace = JobDeadlines.sessionGrace(grace);
    Duration session = ttl.plus(sessionGrace);
    JobDeadlines deadlines = new JobDeadlines(session, sessionGrace, () -> validPartOf(session));

    assertThat(deadlines.untilSigterm()).isEqualTo(validPartOf(ttl));
    assertThat(deadlines.untilSigkill().minus(deadlines.untilSigterm()))
        .isBetween(grace.minusMillis(1), grace.plusMillis(500));
  }

  private static Duration validPartOf(Duration ttl) {
    return ttl.multipliedBy(19).dividedBy(20);
  }

  @Test
  void anUnlimitedGraceCountsAsTenSecondsAndNoneExceedsADay() {
    assertThat(JobDeadlines.sessionGrace(Durations.FOREVER))
        .isEqualTo(JobDeadlines.sessionGrace(Duration.ofSeconds(10)));
    assertThat(JobDeadlines.sessionGrace(Duration.ofDays(400))).hasHours(24);
  }

  @Test
  void aJumpOfTheWallClockDoesNotEndTheJob() {
    AtomicReference<Duration> remaining = new AtomicReference<>(HOUR);
    JobDeadlines deadlines = new JobDeadlines(HOUR, Duration.ZERO, remaining::get);
    assertThat(deadlines.untilSigkill()).isEqualTo(HOUR);

    remaining.set(Duration.ZERO);

    assertThat(deadlines.untilSigterm()).isBetween(HOUR.dividedBy(2), HOUR);
  }

  @Test
  void theGuardNeverWaitsBeyondTheLease() {
    Duration left = Duration.ofSeconds(1);
    assertThat(new JobDeadlines(HOUR, Duration.ofMinutes(1), () -> left).silence()).isEqualTo(left);
  }
}
