package io.holdfast.service.leader;

import static io.holdfast.service.ServiceCluster.acquire;
import static io.holdfast.service.ServiceCluster.release;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Holder;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.locks.command.LockName;
import io.holdfast.service.HoldsOfClientsTest;
import io.holdfast.service.ServiceCluster;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Programs, peers and stored answers of the first release. */
class FirstReleaseTest {
  private static final RequestId EMERGENCY = RequestId.of("emergency");

  private ServiceCluster cluster;
  private ServiceCluster.Client client;
  private long one;
  private long other;

  private void start(boolean mixed, boolean ownerAsWaiter) {
    cluster =
        new ServiceCluster(
            1,
            mixed ? node -> node.withFeatureLevel(0) : UnaryOperator.identity(),
            service -> service.withOwnerAsWaiter(ownerAsWaiter));
    if (!mixed) {
      HoldsOfClientsTest.activate(cluster);
    }
    client = cluster.client(cluster.settledLeader());
    one = client.openSession("one", 60_000);
    other = client.openSession("other", 60_000);
  }

  private List<String> ownersOf(String lock) {
    return client.call(Reply.LockState.class, new Request.GetLock(lock, false)).holders().stream()
        .map(Holder::owner)
        .toList();
  }

  @Test
  void aHoldHasTheOwnerUnderWhichAnOldLeaderWillReleaseIt() {
    start(true, false);
    client.call(Reply.Granted.class, acquire(one, 1, "a", 0));
    client.call(Reply.Granted.class, acquire(one, 2, "b", -1));
    client.call(Reply.Granted.class, acquire(other, 1, "c", 0));
    client.call(Reply.Queued.class, acquire(one, 3, "c", -1));
    client.call(Reply.Released.class, release(other, 2, "c", 1));

    assertThat(List.of("a", "b", "c"))
        .allSatisfy(lock -> assertThat(ownersOf(lock)).containsExactly("main"));
  }

  @Test
  void acquiresThatAreInFlightTogetherCompeteAndTheirRetriesAreRecognised() {
    start(true, false);
    List<Request> requests = List.of(acquire(one, 1, "a", 0), acquire(one, 2, "a", 0));
    ServiceCluster.Client second = cluster.client(cluster.leader());
    List<Long> first = requests.stream().map(client::send).toList();
    List<Long> again = requests.stream().map(second::send).toList();

    assertThat(first.stream().map(client::await))
        .hasExactlyElementsOfTypes(Reply.Granted.class, Reply.Busy.class);
    assertThat(again.stream().map(second::await))
        .hasExactlyElementsOfTypes(Reply.Granted.class, Reply.Busy.class);
    client.call(Reply.Released.class, release(one, 3, "a", 1));
    assertThat(client.call(Reply.Busy.class, requests.get(1)).repeated()).isTrue();
  }

  @Test
  void twoWaitsOfOneOwnerKeepTheirPlaces() {
    start(true, false);
    client.call(Reply.Granted.class, acquire(other, 1, "a", 0));
    client.call(Reply.Queued.class, acquire(one, 1, "a", -1));
    client.call(Reply.Queued.class, acquire(one, 2, "a", -1));

    assertThat(cluster.leader().machine().sessions().waits(one)).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({
    "false, false, false",
    "false, true, false",
    "true, false, false",
    "true, true, false",
    "true, false, true",
    "true, true, true"
  })
  void aCycleOfOwnersIsADeadlockOnlyWithTheSetting(
      boolean mixed, boolean ownerAsWaiter, boolean together) {
    start(mixed, ownerAsWaiter);
    client.call(Reply.Granted.class, acquire(one, 1, "a", 0));
    client.call(Reply.Granted.class, acquire(other, 1, "b", 0));
    long waiting = client.send(acquire(one, 2, "b", -1));
    if (!together) {
      client.await(waiting);
    }

    Reply last = client.call(acquire(other, 2, "a", -1));

    if (ownerAsWaiter) {
      assertThat(last)
          .isInstanceOfSatisfying(
              Reply.Failed.class, it -> assertThat(it.error()).isEqualTo(ErrorCode.DEADLOCK));
    } else {
      assertThat(last).isInstanceOf(Reply.Queued.class);
    }
  }

  @Test
  void aForcedReleaseIsStoredUnderTheKeyOfAnOldLeaderAndItsRetrySparesTheNextHolder() {
    start(true, false);
    client.call(Reply.Granted.class, acquire(one, 1, "a", 0));
    client.call(Reply.ForceReleased.class, new Request.ForceRelease("a", EMERGENCY));
    client.call(Reply.Granted.class, acquire(other, 1, "a", 0));

    assertThat(cluster.leader().machine().olderPeers().forcedBefore("emergency"))
        .contains(new CommandResult.ForceReleased(LockName.of("a"), 1));
    assertThat(client.call(new Request.ForceRelease("a", EMERGENCY)))
        .isEqualTo(new Reply.ForceReleased("a", 1, true));
    assertThat(ownersOf("a")).hasSize(1);
  }

  @Test
  void oneIdForTwoLocksReleasesBothOnce() {
    start(true, false);
    List<String> locks = List.of("a", "b");
    client.call(Reply.Granted.class, acquire(one, 1, "a", 0));
    client.call(Reply.Granted.class, acquire(one, 2, "b", 0));
    List<Long> sent =
        locks.stream().map(lock -> client.send(new Request.ForceRelease(lock, EMERGENCY))).toList();

    assertThat(sent.stream().map(client::await))
        .containsExactly(
            new Reply.ForceReleased("a", 1, false), new Reply.ForceReleased("b", 1, false));
    assertThat(locks.stream().map(lock -> client.call(new Request.ForceRelease(lock, EMERGENCY))))
        .containsExactly(
            new Reply.ForceReleased("a", 1, true), new Reply.ForceReleased("b", 1, true));
  }
}
