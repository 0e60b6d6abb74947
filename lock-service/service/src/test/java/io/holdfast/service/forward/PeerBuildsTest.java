package io.holdfast.service.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Limits;
import io.holdfast.api.PeerBuild;
import io.holdfast.api.PeerRow;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.service.ServiceCluster;
import io.holdfast.service.ServicePeer;
import io.holdfast.service.metrics.PeerCounter;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What peers know of each other's binaries. */
class PeerBuildsTest {
  private static final PeerBuild KNOWN = new PeerBuild("1.0", "c0ffee");
  private static final PeerBuild WITHOUT_COMMIT = new PeerBuild("1.1", null);

  private final ServiceCluster cluster = new ServiceCluster(5);
  private final ServicePeer leader = cluster.settledLeader();
  private final ServicePeer first = cluster.followers().get(0);
  private final ServicePeer second = cluster.followers().get(1);

  @BeforeEach
  void followersAnnounce() {
    first.service().identify(KNOWN);
    second.service().identify(WITHOUT_COMMIT);
    cluster.world.runMillis(3_000);
  }

  private Reply.ClusterState viewOf(ServicePeer asked) {
    return cluster.client(asked).call(Reply.ClusterState.class, new Request.Cluster());
  }

  private PeerRow row(ServicePeer asked, ServicePeer member) {
    return viewOf(asked).peers().get(cluster.ids().indexOf(member.id()));
  }

  @Test
  void everyPeerKnowsTheBuildsThatAreAnnounced() {
    for (ServicePeer asked : cluster.peers()) {
      assertThat(row(asked, first).build()).isEqualTo(KNOWN);
      assertThat(row(asked, second).build()).isEqualTo(WITHOUT_COMMIT);
      assertThat(row(asked, first).supportedLevel()).isEqualTo(Limits.FEATURE_LEVEL);
      assertThat(row(asked, leader).build()).isNull();
      assertThat(viewOf(asked).enabledLevel()).isEqualTo(Limits.FEATURE_LEVEL);
    }
  }

  @Test
  void aPeerThatRestartsWithoutAnnouncingLosesItsBuildButTheLeaderKnowsItsLevel() {
    first.crash();
    first.start();
    cluster.world.runMillis(8_000);

    assertThat(row(leader, first).build()).isNull();
    assertThat(row(leader, first).supportedLevel()).isEqualTo(Limits.FEATURE_LEVEL);
    assertThat(row(second, first).supportedLevel()).isEqualTo(-1);
    assertThat(row(leader, second).build()).isEqualTo(WITHOUT_COMMIT);
  }

  @Test
  void anUnreadableAnnouncementIsCountedAndChangesNothing() {
    byte[] frame = answersTo(PeerBuilds.ORIGIN);
    leader.service().listener().applicationMessage(first.id(), frame);

    assertThat(leader.service().metrics().count(PeerCounter.FORWARD_FRAMES_REFUSED)).isEqualTo(1);
    assertThat(row(leader, first).build()).isEqualTo(KNOWN);
  }

  @Test
  void onlyAnnouncementsAreHiddenFromRaft() {
    assertThat(leader.service().listener().isPeriodic(answersTo(PeerBuilds.ORIGIN))).isTrue();
    assertThat(leader.service().listener().isPeriodic(answersTo(1))).isFalse();
    assertThat(leader.service().listener().isPeriodic(new byte[0])).isFalse();
  }

  private static byte[] answersTo(long origin) {
    return ForwardCodec.encode(
        new ForwardFrame.Answers(origin, List.of(new ForwardFrame.Answer(0, 0, new byte[1]))));
  }
}
