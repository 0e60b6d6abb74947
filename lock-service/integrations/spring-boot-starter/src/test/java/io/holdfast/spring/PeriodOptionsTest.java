package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.ClientListener;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.JobRun.Outcome;
import io.holdfast.server.embedded.EmbeddedPeer;
import io.holdfast.spring.HoldfastSkips.Reason;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.scheduling.annotation.Scheduled;

@Timeout(120)
class PeriodOptionsTest extends PeriodFixture {
  static class StandingBy {
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true, standBy = true, waitFor = "1h")
    public void report() {}
  }

  private record Outage(Instance instance, HoldfastClient client, Future<?> tick) {}

  /** Returns when the tick's first request has failed. */
  private Outage tickDuringAnOutage() {
    CountDownLatch failed = new CountDownLatch(1);
    ClientListener listener =
        new ClientListener() {
          @Override
          public void standbyRetries(String lock, String why) {
            failed.countDown();
          }
        };
    clients =
        () ->
            holdfast.newClient(
                options -> options.requestTimeout(Duration.ofMillis(500)).listener(listener));
    Instance instance = start(StandingBy.class);
    HoldfastClient client = instance.context().getBean(HoldfastClient.class);
    holdfast.cutOff(client);
    Future<?> tick = instance.scheduler().submit(instance.scheduler().dispatch());
    await("the warning").until(() -> failed.getCount() == 0 || tick.isDone());
    return new Outage(instance, client, tick);
  }

  @Test
  void aStandbyRunsItsPeriodWhenTheServiceIsBack() throws Exception {
    Outage outage = tickDuringAnOutage();
    holdfast.heal(outage.client);
    outage.tick.get();

    awaitOutcome(FIRST, 1, Outcome.SUCCEEDED);
  }

  @Test
  void aStandbyWithdrawsWhileTheServiceIsAway() throws Exception {
    Outage outage = tickDuringAnOutage();
    HoldfastSkips skips = outage.instance.context().getBean(HoldfastSkips.class);
    outage.instance.context().close();
    outage.tick.get();

    assertThat(skips.count(Reason.STOPPING)).isOne();
  }

  static class Delayed {
    @Autowired Runs runs;

    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true, waitFor = "0s", retryDelay = "${delay:1h}")
    public void report() {
      runs.run();
    }
  }

  @Test
  void aRetryDelayHoldsBackTheNextAttemptButNotTheNextPeriod() {
    runs.work =
        () -> {
          runs.work = () -> {};
          throw new ArithmeticException("the work failed");
        };
    assertThatThrownBy(start(Delayed.class).scheduler()::tick)
        .isInstanceOf(ArithmeticException.class);
    Instance other = start(Delayed.class);
    other.scheduler().tick();
    other.scheduler().tick();

    assertThat(runs.all).containsExactly(FIRST + " #1", SECOND + " #1");
  }

  static class OnWeekdays {
    @Scheduled(cron = "0 0 3 * * MON-FRI", zone = "Europe/Berlin")
    @Scheduled(cron = "0 0 4 * * MON-FRI", zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true, lateAfter = "20m")
    public void report() {}
  }

  @Test
  @Tag("slow")
  void theRecordHasTheScheduleAndTheGraceAndNoGapAtTheWeekend(@TempDir Path directory)
      throws Exception {
    try (EmbeddedPeer peer = EmbeddedPeer.builder().directory(directory).start()) {
      clients = () -> HoldfastClient.builder().endpoints(peer.clientAddress()).build();
      Instant friday = Instant.parse("2025-06-06T00:00:00Z");
      Instance instance = start(friday, ZoneId.of("UTC"), NIGHTLY, OnWeekdays.class);
      for (int tick = 0; tick < 12; tick++) {
        instance.scheduler().tick();
      }
      instance.context().close();

      URI jobs = URI.create("http://" + peer.clientAddress() + "/v1/jobs?state=all");
      try (InputStream body = jobs.toURL().openStream()) {
        assertThat(new String(body.readAllBytes(), StandardCharsets.UTF_8))
            .contains("0 0 3 * * MON-FRI (Europe/Berlin); 0 0 4 * * MON-FRI (UTC)")
            .contains("\"lateAt\":\"2025-06-16T01:20:00Z\"")
            .containsPattern("\"periods\":\\[(\\{[^}]*\"succeeded\"[^}]*},?){12}");
      }
    }
  }

  static class WithGrace {
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true, lateAfter = "${cron}")
    public void report() {}
  }

  @ParameterizedTest
  @ValueSource(strings = {"0s", "-1m", "367d", "soon"})
  void anInvalidTimeFailsStartupByName(String time) {
    assertThatThrownBy(() -> start(START, ZoneOffset.UTC, time, WithGrace.class))
        .hasStackTraceContaining("report(): lateAfter must be a time from 1ms to 366d")
        .hasStackTraceContaining("it is '" + time + "'");
  }

  static class WithoutPeriods {
    @HoldfastLock(value = "job", standBy = true)
    public void report() {}
  }

  @Test
  void anOptionWithoutPeriodsFailsStartup() {
    assertThatThrownBy(() -> start(WithoutPeriods.class))
        .hasStackTraceContaining("need oncePerPeriod = true");
  }

  @Test
  void aScheduleThatIsTooLongForTheRecordStillRuns() {
    start(
            START,
            ZoneOffset.UTC,
            "0\t " + "0,".repeat(200) + "0 3 * * *",
            PeriodTicksContractTest.Plain.class)
        .scheduler()
        .tick();

    assertThat(runs.all).containsExactly(FIRST + " #1");
  }
}
