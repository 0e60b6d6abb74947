package io.holdfast.client;

import static io.holdfast.client.Script.SESSION;
import static io.holdfast.client.Script.granted;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Event;
import io.holdfast.api.LeaderHint;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Sessions, indexes and addresses stay with the cluster that they came from. */
class OtherClusterTest {
  private final Script script = new Script();
  private final HoldfastClient client = script.client("a:1");

  @Test
  void leasesAreLostAndNoForeignSessionIsNamed() {
    script.cluster = "blue";
    Lease lease = script.held(client.lock("x"));
    List<LossReason> told = new ArrayList<>();
    lease.onLost(told::add);
    CompletableFuture<Void> unused = script.held(client.lock("y")).releaseAsync();
    CompletableFuture<Lease> waiting = client.lock("z").acquireAsync();
    int linesBefore = script.lines.size();
    script.cluster = "green";
    script.reconnect();
    script.advanceMillis(1_000);

    assertThat(told).containsExactly(LossReason.SESSION_ENDED);
    script.line().answer(Request.Acquire.class, granted("z", 1));
    assertThat(waiting).isCompletedWithValueMatching(it -> it.session() != SESSION);
    assertThat(client.closeAsync()).isNotDone();
    assertThat(script.lines.subList(linesBefore, script.lines.size()))
        .flatExtracting(line -> line.received)
        .noneMatch(sent -> sent.request().session() == SESSION);
  }

  @Test
  void closeOfASessionDoesNotFollowToAnotherCluster() {
    script.cluster = "blue";
    Lease unused = script.held(client.lock("x"));
    CompletableFuture<Void> closing = client.closeAsync();
    script.cluster = "green";
    script.reconnect();
    assertThat(closing).isCompleted();
    assertThat(script.line().all(Request.CloseSession.class)).isEmpty();
  }

  @Test
  void peerThatDoesNotKnowItsClusterIsNotUsed() {
    Lease lease = script.held(client.lock("x"));
    script.line().tell(new Event.LeaderChanged(null, "blue"));
    script.reconnect();
    assertThat(script.line().received).hasSize(1);
    script.cluster = "blue";
    script.advanceMillis(12_000);
    assertThat(lease.isValid()).isTrue();
  }

  @Test
  void learnedAddressOfAStrangerCostsNoLease() {
    script.cluster = "blue";
    Lease lease = script.held(client.lock("x"));
    Script.Line own = script.line();
    script.cluster = "green";
    own.tell(new Event.LeaderChanged(new LeaderHint("peer b:1", "b:1"), null));
    script.warmUp(client);
    assertThat(script.lines.get(1).address).isEqualTo("b:1");
    assertThat(script.lines.get(1).received).hasSize(1);
    assertThat(own.open).isTrue();
    assertThat(lease.isValid()).isTrue();
  }

  @Test
  void watchStartsOver() {
    script.cluster = "blue";
    List<Long> resets = new ArrayList<>();
    Watch unused =
        client.watch(
            "jobs/",
            new WatchListener() {
              @Override
              public void changed(LockChange change) {}

              @Override
              public void reset(long index) {
                resets.add(index);
              }
            });
    script.line().answer(Request.Watch.class, new Reply.Watching(1, 5_000, false));
    script.cluster = "green";
    script.reconnect();
    script.advanceMillis(1_000);
    assertThat(((Request.Watch) script.line().last(Request.Watch.class).request()).from()).isZero();
    script.line().answer(Request.Watch.class, new Reply.Watching(1, 7, false));
    assertThat(resets).containsExactly(7L);
  }
}
