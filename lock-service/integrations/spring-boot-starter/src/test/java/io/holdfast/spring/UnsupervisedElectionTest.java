package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Leadership;
import io.holdfast.client.LossReason;
import io.holdfast.client.OutcomeUnknownException;
import io.holdfast.server.embedded.EmbeddedPeer;
import io.holdfast.testing.InMemoryHoldfast;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ApplicationEventPublisher;

/** What applications without {@code holdfast.supervised-elections} rely on. */
@Timeout(120)
class UnsupervisedElectionTest {
  private final HoldfastClient client = new InMemoryHoldfast().newClient();
  private final List<Leadership> terms = new ArrayList<>();
  private final List<Boolean> leadsWhileStopping = new ArrayList<>();

  private static HoldfastElections stand(
      HoldfastClient client, ApplicationEventPublisher listener) {
    HoldfastElections elections = new HoldfastElections(() -> client, listener);
    elections.standFor("e");
    elections.start();
    return elections;
  }

  private void record(Object event) {
    if (event instanceof LeadershipGrantedEvent granted) {
      terms.add(granted.leadership());
    } else {
      leadsWhileStopping.add(terms.get(0).isLeader());
    }
  }

  @Test
  void aListenerStillLeadsAtAShutdown() {
    stand(client, this::record).stop();
    assertThat(leadsWhileStopping).containsExactly(true);
    assertThat(terms.get(0).isLeader()).isFalse();
  }

  @Test
  void aResignationEndsTheLeaseBeforeTheListenersRun() {
    stand(client, this::record);
    terms.get(0).resign();
    assertThat(terms.get(0).lease().isReleased()).isTrue();
    assertThat(leadsWhileStopping).doesNotContain(true);
  }

  @Test
  void resignationsCauseNoPause() {
    stand(client, this::record);
    terms.get(0).resign();
    terms.get(1).resign();
    assertThat(terms).hasSize(3);
  }

  @Test
  void aClosedClientIsALoss() {
    stand(client, this::record);
    List<LossReason> losses = new ArrayList<>();
    terms.get(0).onLost(losses::add);
    client.close();
    assertThat(losses).containsExactly(LossReason.CLOSED);
    assertThat(leadsWhileStopping).containsExactly(false);
  }

  @Test
  void aResignationThrowsInAnOutage() throws Exception {
    try (InMemoryHoldfast real = InMemoryHoldfast.inRealTime()) {
      HoldfastClient isolated =
          real.newClient(
              it -> it.requestTimeout(Duration.ofSeconds(2)).sessionTtl(Duration.ofMinutes(1)));
      CompletableFuture<Object> granted = new CompletableFuture<>();
      stand(isolated, granted::complete);
      Leadership leadership = ((LeadershipGrantedEvent) granted.get()).leadership();
      real.freeze(isolated);
      assertThatThrownBy(leadership::resign).isInstanceOf(OutcomeUnknownException.class);
    }
  }

  @Test
  void aGrantIsPublishedOnTheCallbackExecutor(@TempDir Path directory) throws Exception {
    try (EmbeddedPeer peer =
        EmbeddedPeer.builder()
            .directory(directory)
            .clientOptions(it -> it.callbackExecutor(task -> new Thread(task, "custom").start()))
            .start()) {
      CompletableFuture<String> thread = new CompletableFuture<>();
      stand(peer.client(), event -> thread.complete(Thread.currentThread().getName()));
      assertThat(thread.get()).isEqualTo("custom");
    }
  }
}
