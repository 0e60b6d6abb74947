package io.holdfast.service;

import io.holdfast.api.PeerRole;
import io.holdfast.api.PeerRow;
import io.holdfast.api.Reply;
import io.holdfast.api.ServerLimits;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LimitsInForce;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.Role;
import io.holdfast.raft.driver.NodeStatus;
import io.holdfast.raft.spi.LinkState;
import io.holdfast.service.context.PeerContext;
import io.holdfast.service.forward.PeerBuilds;
import io.holdfast.service.settings.PeerServiceSettings;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The cluster as this peer sees it, for clients. */
final class ClusterView {
  private ClusterView() {}

  static Reply welcome(PeerContext context) {
    LimitsInForce limits = context.machine().capacity().limits();
    PeerServiceSettings.Told told = context.settings().told();
    return new Reply.Welcome(
        context.self().toString(),
        context.leaderHint(),
        new ServerLimits(
            limits.get(Limit.TTL_FLOOR_MILLIS),
            limits.get(Limit.TTL_CEILING_MILLIS),
            told.requestsInFlightMax(),
            told.frameBytesMax()),
        io.holdfast.api.Limits.FEATURE_LEVEL,
        identity(context.founding()),
        context.machine().level());
  }

  /** Then its indexes may never be those of a cluster, and it has no identity that says so. */
  static boolean awaitsRestoredCluster(PeerContext context) {
    return context.founding() == Configuration.RESTORED && context.leader() == null;
  }

  /** The identity of the cluster as clients see it; null while it has none. */
  static @Nullable String identity(long founding) {
    return founding == 0 || founding == Configuration.RESTORED
        ? null
        : HexFormat.of().toHexDigits(founding);
  }

  static Reply of(PeerContext context, PeerBuilds builds) {
    NodeStatus status = context.node().status();
    List<PeerRow> rows = new ArrayList<>();
    for (Member member : status.configuration().members().values()) {
      rows.add(row(member, status, builds, context.node().linkTo(member.id())));
    }
    return new Reply.ClusterState(
        status.self().toString(),
        context.leaderHint(),
        status.term(),
        status.commitIndex(),
        status.appliedIndex(),
        rows,
        status.degradedReason().or(status::waitsFor).orElse(null),
        context.machine().level());
  }

  private static PeerRow row(Member member, NodeStatus status, PeerBuilds builds, LinkState link) {
    PeerId peer = member.id();
    boolean isSelf = peer.equals(status.self());
    Optional<NodeStatus.PeerStatus> known =
        status.peers().stream().filter(row -> row.peer().equals(peer)).findFirst();
    Optional<PeerBuilds.Announcement> announced = builds.of(peer);
    return new PeerRow(
        peer.toString(),
        member.clientAddress(),
        role(peer, status),
        isSelf ? status.durableIndex() : known.map(NodeStatus.PeerStatus::matchIndex).orElse(0L),
        known.map(NodeStatus.PeerStatus::lag).orElse(0L),
        isSelf ? 0 : known.map(row -> TimeUnit.NANOSECONDS.toMillis(row.silentNanos())).orElse(-1L),
        announced
            .map(PeerBuilds.Announcement::supportedLevel)
            .or(
                () ->
                    known
                        .filter(row -> row.matchIndex() > 0)
                        .map(NodeStatus.PeerStatus::featureLevel))
            .orElse(-1),
        announced.map(PeerBuilds.Announcement::build).orElse(null),
        link.roundTripMicros(),
        link.failure());
  }

  private static PeerRole role(PeerId peer, NodeStatus status) {
    Configuration configuration = status.configuration();
    if (status.leader().filter(peer::equals).isPresent()) {
      return PeerRole.LEADER;
    }
    if (!configuration.isVoter(peer)) {
      return PeerRole.LEARNER;
    }
    if (!peer.equals(status.self())) {
      return status.role() == Role.LEADER ? PeerRole.FOLLOWER : PeerRole.UNKNOWN;
    }
    return switch (status.role()) {
      case LEADER -> PeerRole.LEADER;
      case FOLLOWER -> PeerRole.FOLLOWER;
      case PRE_CANDIDATE, CANDIDATE -> PeerRole.CANDIDATE;
    };
  }
}
