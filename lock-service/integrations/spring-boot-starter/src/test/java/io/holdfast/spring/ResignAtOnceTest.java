package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Leadership;
import io.holdfast.client.Lease;
import io.holdfast.fixtures.Waits;
import io.holdfast.testing.InMemoryHoldfast;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.event.EventListener;

/** A resignation while a listener of the end is blocked. */
@Tag("slow")
@Timeout(60)
class ResignAtOnceTest {
  static class Listeners {
    final CompletableFuture<Leadership> granted = new CompletableFuture<>();
    final CompletableFuture<Boolean> stopping = new CompletableFuture<>();
    final CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();

    @EventListener
    void start(LeadershipGrantedEvent event) {
      granted.complete(event.leadership());
    }

    @EventListener(LeadershipLostEvent.class)
    void stop() {
      stopping.complete(true);
      mayReturn.join();
    }
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void onlyTheSettingReleasesUnderARunningListener(boolean atOnce, boolean supervised)
      throws Exception {
    Listeners listeners = new Listeners();
    try (InMemoryHoldfast holdfast = InMemoryHoldfast.inRealTime();
        var context = new AnnotationConfigApplicationContext();
        LogLines log = new LogLines("io.holdfast.client")) {
      TestPropertyValues.of(
              "holdfast.resign-at-once=" + atOnce, "holdfast.supervised-elections=" + supervised)
          .applyTo(context);
      context.register(HoldfastGuards.class);
      context.registerBean(Listeners.class, () -> listeners);
      context.registerBean(
          HoldfastClient.class,
          () -> holdfast.newClient(it -> it.requestTimeout(Duration.ofSeconds(atOnce ? 600 : 1))));
      context.refresh();
      context.getBean(HoldfastElections.class).standFor("e");
      Leadership leadership = listeners.granted.get();
      CompletableFuture<Lease> rival = holdfast.newClient().lock("e").acquireAsync();
      try {
        leadership.resign();
        listeners.stopping.get();
        if (atOnce) {
          assertThat(rival.get().isValid()).isTrue();
        } else {
          Waits.await("the advice")
              .until(() -> log.lines().toString().contains("holdfast.resign-at-once=true"));
          assertThat(rival).isNotDone();
        }
      } finally {
        listeners.mayReturn.complete(true);
      }
      rival.get().release();
      Waits.await("the next term")
          .until(() -> context.getBean(HoldfastElections.class).isLeader("e"));
    }
  }
}
