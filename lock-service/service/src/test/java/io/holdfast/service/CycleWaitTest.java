package io.holdfast.service;

import static io.holdfast.service.ServiceCluster.acquire;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The time limit that a deadlock reports, through a follower. */
class CycleWaitTest {
  private ServiceCluster.Client client;
  private long session;
  private long requests;

  /** The waiters a, b and c hold the locks of their names. */
  private void start() {
    ServiceCluster cluster = new ServiceCluster(1);
    HoldsOfClientsTest.activate(cluster);
    cluster.settledLeader();
    client = cluster.client(cluster.follower());
    session = client.openSession("one", 60_000);
    for (String name : new String[] {"a", "b", "c"}) {
      client.call(Reply.Granted.class, ask(name, name, 0));
    }
  }

  private Request ask(String waiter, String lock, long waitMillis) {
    return acquire(session, ++requests, lock, waitMillis).with(waiter, null);
  }

  private long reportedTo(Request request) {
    Reply.Failed failed = client.call(Reply.Failed.class, request);
    assertThat(failed.error()).isEqualTo(ErrorCode.DEADLOCK);
    return failed.cycleWaitMillis();
  }

  @Test
  void theOtherWaitsOfACycleAreNotified() {
    start();
    client.call(Reply.Attached.class, new Request.Attach(session));
    client.call(Reply.Queued.class, ask("a", "b", 15_000));
    client.call(Reply.Queued.class, ask("b", "c", -1));
    reportedTo(ask("c", "a", 5_000));

    client.awaitEvent(Event.Cycle.class);
    assertThat(client.events(Event.Cycle.class))
        .containsExactly(new Event.Cycle(session, "b"), new Event.Cycle(session, "c"));
  }

  @ParameterizedTest
  @CsvSource({
    "-1, -1, -1",
    "15000, -1, 15000",
    "-1, 86400000, 86400000",
    "15000, 7001, 7001",
    "7001, 15000, 7001"
  })
  void itIsTheShortestOfTheOtherWaitsAlsoInARetry(long first, long second, long expected) {
    start();
    client.call(Reply.Queued.class, ask("a", "b", first));
    client.call(Reply.Queued.class, ask("b", "c", second));
    Request closing = ask("c", "a", 5_000);

    assertThat(reportedTo(closing)).isEqualTo(expected);
    assertThat(reportedTo(closing)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"-1, -1", "15000, 15000"})
  void aRequestThatIsOnlyQueuedBetweenTwoMembersDoesNotCount(long member, long expected) {
    start();
    client.call(Reply.Queued.class, ask("c", "a", 5_000));
    client.call(Reply.Queued.class, ask("a", "b", member));

    assertThat(reportedTo(ask("b", "a", -1))).isEqualTo(expected);
  }
}
