package io.holdfast.period;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.JobPeriod;
import io.holdfast.client.PeriodResult;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Locale;

/** A host that uses the Java client. */
public record JavaHost(HoldfastClient client, Duration standby) implements Host {
  public static void main(String[] arguments) {
    Duration wait = Duration.ofSeconds(Long.parseLong(arguments[0]));
    Duration timeout = Duration.ofSeconds(Long.parseLong(arguments[1]));
    try (HoldfastClient client =
        HoldfastClient.builder()
            .environment(System.getenv())
            .requestTimeout(timeout)
            .sessionTtl(timeout)
            .build()) {
      new JavaHost(client, wait).serve(client::close);
    }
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
            .run(standby, lease -> Host.job(lease, mode));
    return result.granted() ? "succeeded" : result.status().name().toLowerCase(Locale.ROOT);
  }

  @Override
  public boolean keep() throws InterruptedException {
    return client.lock("java-kept").keepFor(Duration.ofHours(1)).runIfFree(lease -> {});
  }
}
