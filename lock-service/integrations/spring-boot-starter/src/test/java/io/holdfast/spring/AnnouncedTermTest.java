package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.LeaderWork;
import io.holdfast.client.LeaseLostException;
import io.holdfast.testing.InMemoryHoldfast;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.event.EventListener;

/** The ends of a term. */
@Timeout(60)
class AnnouncedTermTest {
  private final InMemoryHoldfast holdfast = new InMemoryHoldfast();
  private final HoldfastClient rival = holdfast.newClient();
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();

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

  private HoldfastElections start(InMemoryHoldfast service, LeaderWork start) {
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
  }

  @Test
  void aResignationIsAnnouncedOnceBeforeTheStandbyLeads() {
    HoldfastElections elections = start(holdfast, me -> {});
    standBy();
    elections.leadership("e").orElseThrow().resign();
    assertThat(elections.leadership("e")).isEmpty();
    context.close();
    assertThat(events).containsExactly("granted", "CLOSED", "standby");
  }

  @Test
  void soIsOneByAListenerOfTheGrant() {
    start(
        holdfast,
        me -> {
          standBy();
          me.resign();
        });
    assertThat(events).containsExactly("granted", "CLOSED", "standby");
  }

  @Test
  void aListenerThatThrowsHandsOver() {
    start(
        holdfast,
        me -> {
          throw new IllegalStateException();
        });
    standBy();
    assertThat(events).containsExactly("granted", "CLOSED", "standby");
  }

  @Test
  void aShutdownInterruptsAListenerAndAnnouncesTheEndOnce() throws Exception {
    try (InMemoryHoldfast real = InMemoryHoldfast.inRealTime()) {
      HoldfastElections elections = start(real, me -> new CountDownLatch(1).await());
      assertThat(events.take()).isEqualTo("granted");
      elections.stop();
      assertThat(events).containsExactly("CLOSED");
      context.close();
      assertThat(events).containsExactly("CLOSED");
    }
  }

  @Test
  void aCallThatOutlastsALossDelaysTheCampaign() {
    HoldfastElections elections = start(holdfast, me -> {});
    Callable<?> hangs =
        () -> {
          rival.forceRelease("e");
          holdfast.advance(Duration.ofSeconds(30));
          return events.add("leads: " + elections.isLeader("e"));
        };
    assertThatThrownBy(() -> context.getBean(Poller.class).poll(hangs))
        .isInstanceOf(LeaseLostException.class);
    assertThat(events).containsOnlyOnce("REVOKED", "leads: false");
    assertThat(elections.isLeader("e")).isTrue();
  }

  @Test
  void aRestartedApplicationLeadsAgain() {
    start(holdfast, me -> {});
    context.stop();
    context.start();
    assertThat(events).containsExactly("granted", "CLOSED", "granted");
  }
}
