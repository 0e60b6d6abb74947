package io.holdfast.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.holdfast.client.Lease;
import io.holdfast.testing.InMemoryHoldfast;
import java.time.Duration;
import java.util.OptionalDouble;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("slow")
class LoadTest {
  private static final long LONG_MICROS = 100_000;

  private final InMemoryHoldfast holdfast = InMemoryHoldfast.inRealTime();

  @AfterEach
  void endTheService() {
    holdfast.close();
  }

  /** A loop that waits for the answer would see one late pair, however long the service stood. */
  @Test
  void pairsThatWereDueWhileTheServiceStoodStillAreLateToo() throws Exception {
    Lease stall = holdfast.newClient().lock("open/0").acquire();
    Load load = new Load(plan(OptionalDouble.of(500)), holdfast::newClient);
    AtomicInteger seconds = new AtomicInteger();

    Load.Outcome outcome =
        load.run(
            rate -> {
              if (seconds.incrementAndGet() == 1) {
                stall.release();
              } else {
                load.finish();
              }
            });

    long late = outcome.latencyMicros().getCountBetweenValues(LONG_MICROS, Long.MAX_VALUE / 2);
    assertThat(late).isGreaterThan(10);
    assertThat(outcome.firstError()).isEmpty();
    assertThat(outcome.course()).hasSizeGreaterThanOrEqualTo(2);
    assertThat(outcome.course().stream().mapToLong(it -> it.latencyMicros().getTotalCount()).sum())
        .isEqualTo(outcome.pairs());
  }

  @Test
  void endDoesNotWaitForPairsThatAreNotDueYet() throws Exception {
    Load load = new Load(plan(OptionalDouble.of(0.001)), holdfast::newClient);

    Load.Outcome outcome = load.run(rate -> load.finish());

    assertThat(outcome.firstError()).isEmpty();
  }

  @Test
  @Tag("nightly")
  @Timeout(600)
  void loadEndsAlsoWhenItsEndMeetsPairsThatBecomeDue() throws Exception {
    for (int run = 0; run < 300; run++) {
      Load load =
          new Load(
              new Load.Plan(
                  64,
                  1,
                  64,
                  "open/",
                  Duration.ZERO,
                  Duration.ofMillis(1),
                  OptionalDouble.of(100_000),
                  0),
              holdfast::newClient);
      Load.Outcome outcome =
          assertTimeoutPreemptively(Duration.ofSeconds(30), () -> load.run(rate -> {}));
      assertThat(outcome.firstError()).isEmpty();
    }
  }

  @Test
  void loadEndsAlsoIfALockIsNeverFree() throws Exception {
    Lease held = holdfast.newClient().lock("open/0").acquire();
    Load load = new Load(plan(OptionalDouble.empty()), holdfast::newClient);
    Load.Outcome outcome = load.run(rate -> load.finish());
    assertThat(held.isValid()).isTrue();
    assertThat(outcome.errors()).isEqualTo(1);
    assertThat(outcome.firstError())
        .hasValueSatisfying(it -> assertThat(it).contains("still waiting for a lock"));
  }

  private static Load.Plan plan(OptionalDouble rate) {
    return new Load.Plan(1, 1, 1, "open/", Duration.ZERO, Duration.ofMinutes(1), rate, 16);
  }
}
