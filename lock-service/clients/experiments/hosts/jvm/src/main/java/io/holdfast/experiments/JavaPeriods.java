package io.holdfast.experiments;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.JobPeriod;
import io.holdfast.client.PeriodResult;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Locale;

/** The row of the Java client. */
record JavaPeriods(HoldfastClient client, Duration standby) implements Periods {
  static void serve(Duration wait, Duration timeout) {
    HoldfastClient client =
        HoldfastClient.builder()
            .environment(System.getenv())
            .requestTimeout(timeout)
            .sessionTtl(timeout)
            .build();
    new JavaPeriods(client, wait).serve(client::close);
  }

  @Override
  public String start(Instant period, Instant now, String mode) throws InterruptedException {
    JobPeriod hour =
        now.getEpochSecond() % 2 == 1
            ? JobPeriod.cron("0 * * * *", ZoneOffset.UTC)
            : JobPeriod.every("1h", ZoneOffset.UTC);
    PeriodResult result =
        client
            .lock("java")
            .oncePer(hour.at(now))
            .standBy()
            .run(standby, lease -> Periods.job(lease, mode));
    return result.granted() ? "succeeded" : result.status().name().toLowerCase(Locale.ROOT);
  }

  @Override
  public boolean keep() throws InterruptedException {
    return client.lock("java-kept").keepFor(Duration.ofHours(1)).runIfFree(lease -> {});
  }
}
