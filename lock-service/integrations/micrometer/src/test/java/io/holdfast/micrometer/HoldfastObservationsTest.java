package io.holdfast.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.testing.InMemoryHoldfast;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HoldfastObservationsTest {
  private final ObservationRegistry registry = ObservationRegistry.create();
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private final InMemoryHoldfast holdfast = new InMemoryHoldfast();
  private final HoldfastClient client =
      holdfast.newClient(options -> options.observer(new HoldfastObservations(registry, 2)));

  HoldfastObservationsTest() {
    registry
        .observationConfig()
        .observationHandler(DefaultMeterObservationHandler.builder(meters).build());
  }

  private long count(String what, String group, String outcome) {
    Timer timer =
        meters
            .find("holdfast.lock." + what)
            .tags("group", group, "mode", "exclusive", "outcome", outcome)
            .timer();
    return timer == null ? 0 : timer.count();
  }

  @Test
  void acquiresAreTimedByTheirOutcome() throws Exception {
    Lease held = client.lock("orders/1").acquire();
    assertThat(client.lock("orders/1").tryAcquire()).isEmpty();
    CompletableFuture<Lease> waiting = client.lock("orders/1").acquireAsync();
    waiting.cancel(false);
    holdfast.cutOff(client);
    CompletableFuture<Lease> failing = client.lock("orders/2").acquireAsync(Duration.ofSeconds(1));
    holdfast.advance(Duration.ofMinutes(1));
    assertThat(failing).isCompletedExceptionally();
    assertThat(held.isValid()).isFalse();
    for (String outcome : List.of("granted", "timed_out", "withdrawn", "failed")) {
      assertThat(count("acquire", "orders", outcome)).as(outcome).isEqualTo(1);
    }
  }

  @Test
  void holdsAreTimedByTheirEnd() throws Exception {
    client.lock("orders/1").acquire().release();
    client.lock("orders/1").acquire().endAfter(Duration.ofSeconds(1));
    holdfast.advance(Duration.ofSeconds(1));
    client.lock("orders/1").acquire();
    client.close();
    for (String outcome : List.of("released", "hold_expired", "closed")) {
      assertThat(count("hold", "orders", outcome)).as(outcome).isEqualTo(1);
    }
  }

  @Test
  void furtherGroupsAreCountedTogether() throws Exception {
    for (String lock : List.of("a/1", "b", "c/1", "d", "a/2")) {
      client.lock(lock).acquire().release();
    }
    assertThat(count("hold", "a", "released")).isEqualTo(2);
    assertThat(count("hold", "b", "released")).isEqualTo(1);
    assertThat(count("hold", "others", "released")).isEqualTo(2);
  }

  @Test
  void bothAreChildrenOfWhatTheApplicationObserves() {
    List<String> seen = new ArrayList<>();
    registry
        .observationConfig()
        .observationHandler(
            new io.micrometer.observation.ObservationHandler<Observation.Context>() {
              @Override
              public void onStop(Observation.Context context) {
                if (context.getParentObservation() != null) {
                  seen.add(
                      context.getName()
                          + " in "
                          + context.getParentObservation().getContextView().getName());
                }
              }

              @Override
              public boolean supportsContext(Observation.Context context) {
                return true;
              }
            });
    Observation.createNotStarted("ship", registry)
        .observe(() -> client.lock("orders/1").acquireAsync().join().close());
    assertThat(seen).containsExactly("holdfast.lock.acquire in ship", "holdfast.lock.hold in ship");
  }
}
