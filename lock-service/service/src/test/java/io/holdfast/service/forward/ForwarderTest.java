package io.holdfast.service.forward;

import static io.holdfast.service.HoldsOfClientsTest.hold;
import static io.holdfast.service.ServiceCluster.acquire;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.ProtocolCodec;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestMessage;
import io.holdfast.raft.PeerId;
import io.holdfast.service.ServiceCluster;
import io.holdfast.service.ServicePeer;
import io.holdfast.service.call.Refusals;
import io.holdfast.service.metrics.PeerCounter;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which frames a leader takes, and which refusals make a follower send a request again. */
class ForwarderTest {
  @ParameterizedTest
  @CsvSource({
    "UNKNOWN_FIELD, cron, true",
    "UNKNOWN_FIELD, waiter, true",
    "INVALID_REQUEST, at, true",
    "INVALID_REQUEST, cron, false",
    "OUTCOME_UNKNOWN, at, false"
  })
  void onlyWhatAnOlderLeaderSaysToAnUnknownFieldIsAReason(
      ErrorCode error, String field, boolean isReason) {
    Reply refusal = Reply.Failed.of(error, field, null, "refused");

    assertThat(Forwarder.mayRefuseAField(refusal)).isEqualTo(isReason);
  }

  @Test
  void whatAnOlderPeerCouldNotReadIsRefusedByName() {
    ServiceCluster cluster =
        new ServiceCluster(1, settings -> settings.withFeatureLevel(0), UnaryOperator.identity());
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long session = client.openSession("a", 60_000);
    Reply.Failed refused = client.call(Reply.Failed.class, hold(session, 1, "x", 5_000));
    assertThat(refused.error()).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(refused.field()).isEqualTo("holdMillis");
    assertThat(refused.message()).contains("older version");
    assertThat(Forwarder.mayRefuseAField(refused)).isFalse();
  }

  @Test
  void aReusedIdIsNoReasonForALaggingPeerToResendARequestWithoutItsWaiter() {
    ServiceCluster cluster = new ServiceCluster(1);
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long session = client.openSession("a", 60_000);
    client.call(Reply.Granted.class, acquire(session, 1, "x", 0));

    Reply.Failed refused = client.call(Reply.Failed.class, acquire(session, 1, "y", 0));

    assertThat(refused.error()).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(Forwarder.mayRefuseAField(refused)).isFalse();
  }

  @Test
  void aForwardedRequestThatNeedsNoLeaderIsRefusedAndTheLeaderGoesOn() {
    ServiceCluster cluster = new ServiceCluster(30);
    ServicePeer leader = cluster.settledLeader();
    PeerId from = cluster.follower().id();
    List<Request> local =
        List.of(
            new Request.Hello(1, "test", null),
            new Request.Watch("x", null, 0),
            new Request.Unwatch(1),
            new Request.Cluster());
    for (int i = 0; i < local.size(); i++) {
      forward(leader, from, 7, i + 1, local.get(i));
    }
    cluster.world.runMillis(50);

    assertThat(leader.node().status().degradedReason()).isEmpty();
    assertThat(leader.service().metrics().count(PeerCounter.FORWARDED_SERVED)).isEqualTo(4);
    ServiceCluster.Client client = cluster.client(cluster.follower());
    assertThat(client.openSession("a", 10_000)).isPositive();
    assertThat(cluster.settledLeader()).isSameAs(leader);
    assertThat(Refusals.notForwarded(io.holdfast.api.Op.WATCH).error())
        .isEqualTo(ErrorCode.INVALID_REQUEST);
  }

  @Test
  void aDoubledFrameOfAPeerThatStillAsksIsNotTakenTwiceHoweverManyOthersAsked() {
    ServiceCluster cluster = new ServiceCluster(31);
    ServicePeer leader = cluster.settledLeader();
    PeerId from = cluster.follower().id();
    Request read = new Request.GetLock("x", false);
    for (long other = 1; other <= 2L * Forwarder.ASKERS_MAX; other++) {
      forward(leader, from, 7, other, read);
      forward(leader, from, 1_000 + other, 1, read);
    }
    long served = leader.service().metrics().count(PeerCounter.FORWARDED_SERVED);

    forward(leader, from, 7, 1, read);

    assertThat(leader.service().metrics().count(PeerCounter.FORWARDED_SERVED)).isEqualTo(served);
  }

  private static void forward(
      ServicePeer leader, PeerId from, long life, long correlation, Request request) {
    byte[] bytes = ProtocolCodec.encodeRequest(new RequestMessage(correlation, request));
    ForwardFrame.Ask ask = new ForwardFrame.Ask(correlation, "", "", bytes);
    long term = leader.node().status().term();
    byte[] frame = ForwardCodec.encode(new ForwardFrame.Requests(life, term, List.of(ask)));
    leader.service().listener().applicationMessage(from, frame);
  }
}
