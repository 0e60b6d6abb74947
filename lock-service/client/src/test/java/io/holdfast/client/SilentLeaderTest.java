package io.holdfast.client;

import static io.holdfast.client.Script.granted;
import static io.holdfast.client.Script.idOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.LeaderHint;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader that stops responding is left as soon as another peer names its successor. */
class SilentLeaderTest {
  private static final LeaderHint OLD = new LeaderHint("peer a:1", "a:1");
  private static final LeaderHint NEW = new LeaderHint("peer c:1", "c:1");

  private final Script script = new Script();
  private HoldfastClient client;
  private Script.Line silent;
  private CompletableFuture<Lease> acquiring;
  private int linesBefore;

  @BeforeEach
  void sendARequestThatIsNotAnswered() {
    script.leader = OLD;
    script.cluster = "blue";
    client = script.client("a:1", "b:1", "c:1");
    Lease unused = script.held(client.lock("x"));
    script.advanceMillis(150);
    silent = script.line();
    assertThat(silent.address).isEqualTo("a:1");
    linesBefore = script.lines.size();
    acquiring = client.lock("y").acquireAsync();
  }

  private List<Script.Line> added() {
    return script.lines.subList(linesBefore, script.lines.size());
  }

  private void assertRetriedAtNewLeader() {
    Script.Line line = script.line();
    assertThat(line.address).isEqualTo("c:1");
    assertThat(idOf(line.last(Request.Acquire.class)))
        .isEqualTo(idOf(silent.last(Request.Acquire.class)));
    line.answer(Request.Acquire.class, granted("y", 1));
    assertThat(acquiring).isCompleted();
    script.advanceMillis(100);
    assertThat(script.lines).filteredOn(it -> it.open).containsExactly(line);
  }

  @Test
  void clientMovesWhenTheElectionEnds() {
    script.advanceMillis(300);
    assertThat(added()).hasSize(1);
    Script.Line probe = added().get(0);
    assertThat(probe.received).hasSize(1);
    assertThat(silent.open).isTrue();

    script.leader = NEW;
    probe.tell(new Event.LeaderChanged(NEW, "blue"));
    assertRetriedAtNewLeader();
  }

  @Test
  void unreachablePeerIsSkipped() {
    script.unreachable.add("b:1");
    script.leader = NEW;
    script.advanceMillis(400);
    assertRetriedAtNewLeader();
  }

  @Test
  void slowLeaderIsPingedOnceASecondAndKept() {
    script.clusterAnswer = Reply.Failed.of(ErrorCode.OVERLOADED, "busy");
    int before = silent.all(Request.Cluster.class).size();
    script.advanceMillis(1_900);
    assertThat(silent.all(Request.Cluster.class)).hasSize(before + 2);
    assertThat(added()).isEmpty();
  }

  @Test
  void falseAlarmRepeatsNothingAndClosesItsConnection() {
    script.advanceMillis(900);
    silent.answer(Request.Acquire.class, granted("y", 1));
    script.advanceMillis(100);
    assertThat(acquiring).isCompleted();
    assertThat(silent.all(Request.Acquire.class)).hasSize(2);
    assertThat(added()).singleElement().matches(it -> !it.open);
    assertThat(silent.open).isTrue();
  }

  @Test
  void leaderOfAnotherClusterIsIgnored() {
    script.cluster = "green";
    script.leader = NEW;
    script.advanceMillis(900);
    assertThat(added()).hasSize(1);
    assertThat(silent.open).isTrue();
  }

  @Test
  void closingTheClientClosesTheProbe() {
    script.advanceMillis(300);
    assertThat(added()).singleElement().matches(it -> it.open);
    CompletableFuture<Void> closing = client.closeAsync();
    silent.answer(Request.CloseSession.class, Reply.Failed.of(ErrorCode.SESSION_EXPIRED, "gone"));
    assertThat(closing).isCompleted();
    assertThat(script.lines).noneMatch(it -> it.open);
  }
}
