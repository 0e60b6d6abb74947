package io.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.JobPeriod;
import io.holdfast.client.JobRun.Outcome;
import io.holdfast.client.Lease;
import io.holdfast.client.PeriodLock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Only finished work is a success. */
class PeriodWorkTest {
  private static final String NAME = "jobs/unfinished";

  private final HoldfastClient client = new InMemoryHoldfast().newClient();
  private final PeriodLock job = client.lock(NAME).oncePer(JobPeriod.every("1d", ZoneOffset.UTC));
  private final Logger logger = Logger.getLogger("io.holdfast.client");
  private final List<String> logged = new CopyOnWriteArrayList<>();

  @BeforeEach
  void listen() {
    logger.setFilter(it -> !it.getMessage().contains(NAME) || !logged.add(it.getMessage()));
  }

  @AfterEach
  void stopListening() {
    logger.setFilter(null);
  }

  private Outcome recorded() throws InterruptedException {
    return client.reads().job(NAME).orElseThrow().lastAttempt().outcome();
  }

  @Test
  void workThatReturnsInterruptedHasFailedAndKeepsTheFlag() throws Exception {
    job.runIfFree(lease -> Thread.currentThread().interrupt());

    assertThat(Thread.interrupted()).isTrue();
    assertThat(recorded()).isEqualTo(Outcome.FAILED);
    assertThat(logged).singleElement().asString().contains("was interrupted");
  }

  @Test
  void workThatReleasesItsOwnLeaseGetsAWarning() throws Exception {
    job.runIfFree(Lease::close);
    assertThat(job.runAsync(Duration.ZERO, Lease::releaseAsync)).isCompleted();

    assertThat(recorded()).isEqualTo(Outcome.FAILED);
    assertThat(logged).hasSize(2).allMatch(it -> it.contains("released its own lease"));
  }

  @Test
  void workThatNamesItsOutcomeGetsNone() throws Exception {
    job.runIfFree(Lease::giveBack);
    job.runIfFree(Lease::succeed);

    assertThat(recorded()).isEqualTo(Outcome.SUCCEEDED);
    assertThat(logged).isEmpty();
  }
}
