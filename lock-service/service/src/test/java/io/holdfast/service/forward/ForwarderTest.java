package io.holdfast.service.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.ProtocolCodec;
import io.holdfast.api.Request;
import io.holdfast.api.RequestMessage;
import io.holdfast.raft.PeerId;
import io.holdfast.service.ServiceCluster;
import io.holdfast.service.ServicePeer;
import io.holdfast.service.call.Refusals;
import io.holdfast.service.metrics.PeerCounter;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which frames a leader takes. */
class ForwarderTest {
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
