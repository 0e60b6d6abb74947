package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.LeaderWork;
import io.holdfast.client.LeaseLostException;
import io.holdfast.testing.InMemoryHoldfast;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.MapPropertySource;

/** The ends of a term, with and without {@code holdfast.supervised-elections}. */
@Timeout(60)
class AnnouncedTermTest {
  private final InMemoryHoldfast holdfast = new InMemoryHoldfast();
  private final HoldfastClient rival = holdfast.newClient();
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();
  private final LogLines log = new LogLines();

  record Listeners(BlockingQueue<String> events, LeaderWork start) {
    @EventListener
    void granted(LeadershipGrantedEvent event) throws Exception {
      events.add("granted");
      start.run(event.leadership());
    }

    @EventListener
    void lost(LeadershipLostEvent event) {
      events.add(event.reason().name());
    }
  }

  static class Poller {
    @LeaderOnly("e")
    public Object poll(Callable<?> work) throws Exception {
      return work.call();
    }
  }

  private HoldfastElections start(InMemoryHoldfast service, boolean supervised, LeaderWork start) {
    context
        .getEnvironment()
        .getPropertySources()
        .addFirst(
            new MapPropertySource(
                "test", supervised ? Map.of("holdfast.supervised-elections", "true") : Map.of()));
    context.register(HoldfastGuards.class, Poller.class);
    context.registerBean(HoldfastClient.class, () -> service.newClient());
    context.registerBean(Listeners.class, () -> new Listeners(events, start));
    context.refresh();
    return context.getBean(HoldfastElections.class);
  }

  private void standBy() {
    rival.election("e").lead(me -> events.add("standby"), me -> {});
  }

  @AfterEach
  void close() {
    context.close();
    log.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aResignationIsAnnouncedOnceBeforeTheStandbyLeads(boolean supervised) {
    HoldfastElections elections = start(holdfast, supervised, me -> {});
    standBy();
    elections.leadership("e").orElseThrow().resign();
    assertThat(elections.leadership("e")).isEmpty();
    context.close();
    assertThat(events).containsExactly("granted", "CLOSED", "standby");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void soIsOneByAListenerOfTheGrant(boolean supervised) {
    start(
        holdfast,
        supervised,
        me -> {
          standBy();
          me.resign();
        });
    assertThat(events).containsExactly("granted", "CLOSED", "standby");
  }

  @Test
  void aSupervisedListenerThatThrowsHandsOver() {
    start(
        holdfast,
        true,
        me -> {
          throw new IllegalStateException();
        });
    standBy();
    assertThat(events).containsExactly("granted", "CLOSED", "standby");
  }

  @Test
  void byDefaultItKeepsLeadingAndTheSettingIsNamed() {
    HoldfastElections elections =
        start(
            holdfast,
            false,
            me -> {
              throw new IllegalStateException();
            });
    assertThat(elections.isLeader("e")).isTrue();
    assertThat(log.lines()).anyMatch(it -> it.matches("SEVERE .*supervised-elections=true.*"));
  }

  @Test
  void aShutdownInterruptsASupervisedListenerAndAnnouncesTheEndOnce() throws Exception {
    try (InMemoryHoldfast real = InMemoryHoldfast.inRealTime()) {
      HoldfastElections elections = start(real, true, me -> new CountDownLatch(1).await());
      assertThat(events.take()).isEqualTo("granted");
      elections.stop();
      assertThat(events).containsExactly("CLOSED");
      context.close();
      assertThat(events).containsExactly("CLOSED");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCallThatOutlastsALossDelaysASupervisedCampaign(boolean supervised) {
    HoldfastElections elections = start(holdfast, supervised, me -> {});
    Callable<?> hangs =
        () -> {
          rival.forceRelease("e");
          holdfast.advance(Duration.ofSeconds(30));
          return events.add("leads: " + elections.isLeader("e"));
        };
    assertThatThrownBy(() -> context.getBean(Poller.class).poll(hangs))
        .isInstanceOf(LeaseLostException.class);
    assertThat(events).containsOnlyOnce("REVOKED", "leads: " + !supervised);
    assertThat(log.lines()).filteredOn(it -> it.contains("still runs")).hasSize(supervised ? 0 : 1);
    assertThat(elections.isLeader("e")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anUnsupervisedListenerThatWatchesItsLeaseSeesTheEnd(boolean byResignation) {
    start(
        holdfast,
        false,
        me -> {
          (byResignation ? me : context.getBean(HoldfastClient.class)).close();
          events.add("valid: " + me.lease().isValid());
        });
    assertThat(events).contains("valid: false").doesNotContain("valid: true");
  }

  @Test
  void aRestartedApplicationLeadsAgain() {
    start(holdfast, true, me -> {});
    context.stop();
    context.start();
    assertThat(events).containsExactly("granted", "CLOSED", "granted");
  }
}
