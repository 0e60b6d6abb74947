package io.holdfast.period;

import io.holdfast.client.HoldfastClient;
import java.time.Duration;

/** A host that uses the Java client. */
public final class JavaHost {
  private JavaHost() {}

  public static void main(String[] arguments) {
    Duration keepFor = Duration.ofMillis(Long.parseLong(arguments[0]));
    Duration timeout = Duration.ofMillis(Long.parseLong(arguments[1]));
    try (HoldfastClient client =
        HoldfastClient.builder().environment(System.getenv()).requestTimeout(timeout).build()) {
      Host.serve(
          (period, keep) ->
              client
                  .lock("java")
                  .keepFor(keep ? keepFor : Duration.ZERO)
                  .runIfFree(lease -> Host.job(period)));
    }
  }
}
