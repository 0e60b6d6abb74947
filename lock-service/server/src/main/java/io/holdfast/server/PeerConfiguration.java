package io.holdfast.server;

import com.google.common.net.HostAndPort;
import io.holdfast.locks.command.Limit;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.BootstrapMode;
import io.holdfast.raft.core.ListedAddresses;
import io.holdfast.raft.core.Timing;
import io.holdfast.raft.driver.BootstrapPolicy;
import io.holdfast.raft.driver.RaftNodeSettings;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.server.backup.BackupRestore;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigKeys;
import io.holdfast.server.config.PeerList;
import io.holdfast.server.history.HistorySettings;
import io.holdfast.server.peer.PeerSettings;
import io.holdfast.server.storage.StorageSettings;
import io.holdfast.server.transport.LinkFilter;
import io.holdfast.server.transport.PeerTls;
import io.holdfast.server.transport.TransportSettings;
import io.holdfast.service.settings.Authority;
import io.holdfast.service.settings.PeerServiceSettings;
import io.holdfast.service.settings.PeriodSettings;
import io.holdfast.service.settings.Traces;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.security.auth.x500.X500Principal;

/** Turns the configuration into the settings of each part of a peer. */
final class PeerConfiguration {
  private final Config config;
  private final PeerId self;

  PeerConfiguration(Config config) {
    this.config = config;
    this.self = new PeerId(config.get(ConfigKeys.PEER_ID));
  }

  /**
   * @param epoch differs at every start of the process
   * @param filter which links are cut
   * @param authority says who may do what
   * @param traces learns how traced requests were served
   * @param unset what an empty peer does if {@code cluster.auto-init} is not set
   */
  PeerSettings settings(
      long epoch, LinkFilter filter, Authority authority, Traces traces, BootstrapMode unset) {
    return new PeerSettings(
        node(Bootstrap.of(config, unset)),
        service()
            .withAuthority(authority, config.get(ConfigKeys.LIMIT_SHARE_PERCENT))
            .withTraces(traces),
        storage().withCare(care()),
        transport(epoch).withFilter(filter),
        history(),
        PeerSettings.DEFAULT_STOP_MILLIS_MAX);
  }

  /** The history leaves space for a whole log, and stops well before the disk counts as full. */
  private HistorySettings history() {
    return new HistorySettings(
        config.get(ConfigKeys.HISTORY_MAX_BYTES),
        2 * (snapshotLogBytes() + Shortages.DISK_BYTES_MIN),
        Shortages.DISK_BYTES_MIN);
  }

  /** Where this peer keeps its data. */
  StorageSettings storage() {
    return new StorageSettings(
        config.get(ConfigKeys.DATA_DIR), config.get(ConfigKeys.CLUSTER_ID), self);
  }

  private StorageSettings.Care care() {
    return new StorageSettings.Care(
        config.get(ConfigKeys.DATA_HEAL), config.get(ConfigKeys.DATA_SCRUB_INTERVAL_MILLIS));
  }

  /** The members that a restored cluster begins with, whatever {@code cluster.join} says. */
  Configuration members() {
    return Configuration.ofVoters(listedPeers());
  }

  private List<Member> listedPeers() {
    List<Member> members = new ArrayList<>();
    config
        .get(ConfigKeys.CLUSTER_PEERS)
        .byId()
        .forEach(
            (id, address) ->
                members.add(
                    new Member(new PeerId(id), address.peerAddress(), address.clientAddress())));
    return members;
  }

  private RaftNodeSettings node(Bootstrap bootstrap) {
    List<Member> members = listedPeers();
    if (bootstrap.joins()) {
      // If this peer believed that it may vote, it could elect itself with a minority of the
      // others.
      members.removeIf(member -> member.id().equals(self));
    }
    SnapshotPolicy snapshots = SnapshotPolicy.DEFAULT;
    RaftNodeSettings settings = RaftNodeSettings.defaults(self, Configuration.ofVoters(members));
    return (config.get(ConfigKeys.CLUSTER_FOUND) ? settings.foundingWithoutSilentOnes() : settings)
        .withListed(
            new ListedAddresses(listedPeers(), config.get(ConfigKeys.CLUSTER_OVERRIDE_ADDRESSES)))
        .withBootstrap(
            new BootstrapPolicy(
                bootstrap.mode(),
                () -> BackupRestore.initialSnapshot(members(), Instant.now()),
                bootstrap.refusal()))
        .withTiming(timing())
        .withSnapshots(
            new SnapshotPolicy(
                config.get(ConfigKeys.SNAPSHOT_LOG_ENTRIES),
                snapshotLogBytes(),
                config.get(ConfigKeys.SNAPSHOT_ENTRIES_KEPT),
                snapshots.chunkBytes(),
                snapshots.windowChunks()));
  }

  private long snapshotLogBytes() {
    long ofHeap = Runtime.getRuntime().maxMemory() / 16;
    return config
        .find(ConfigKeys.SNAPSHOT_LOG_BYTES)
        .orElse(Math.min(ofHeap, SnapshotPolicy.DEFAULT.bytesBetween()));
  }

  private Timing timing() {
    int heartbeatMillis = config.get(ConfigKeys.RAFT_HEARTBEAT_MILLIS);
    int electionMinMillis = config.get(ConfigKeys.RAFT_ELECTION_TIMEOUT_MIN_MILLIS);
    return new Timing(
        heartbeatMillis,
        electionMinMillis,
        config.get(ConfigKeys.RAFT_ELECTION_TIMEOUT_MAX_MILLIS),
        Math.min(Timing.DEFAULT.commitNotifyMicros(), heartbeatMillis * 1_000L),
        Math.min(Timing.DEFAULT.disconnectDelayMaxMillis(), electionMinMillis),
        config.get(ConfigKeys.RAFT_GATHER_MICROS));
  }

  private PeerServiceSettings service() {
    return PeerServiceSettings.DEFAULT
        .withTimes(
            PeerServiceSettings.Times.forElectionTimeout(
                    config.get(ConfigKeys.RAFT_ELECTION_TIMEOUT_MAX_MILLIS))
                .withOvertakePauseMillis(config.get(ConfigKeys.LOCK_OVERTAKE_PAUSE_MILLIS)))
        .withTold(
            new PeerServiceSettings.Told(
                config.get(ConfigKeys.LIMIT_REQUESTS_PER_CONNECTION),
                io.holdfast.api.Limits.FRAME_BYTES_MAX))
        .withFailsFast(config.get(ConfigKeys.CLIENT_FAIL_FAST))
        .withPeriods(
            new PeriodSettings(
                System::currentTimeMillis,
                config.get(ConfigKeys.PERIOD_AHEAD_MAX_MILLIS),
                new SupersededLog()::superseded,
                config.get(ConfigKeys.JOB_RESERVE_PERCENT)))
        .withLimits(replicatedLimits());
  }

  private Map<Limit, Long> replicatedLimits() {
    Map<Limit, Long> limits = new EnumMap<>(Limit.class);
    limits.put(Limit.SESSIONS, (long) config.get(ConfigKeys.LIMIT_SESSIONS));
    limits.put(Limit.LOCKS, (long) config.get(ConfigKeys.LIMIT_LOCKS));
    limits.put(Limit.WAITERS_PER_LOCK, (long) config.get(ConfigKeys.LIMIT_WAITERS_PER_LOCK));
    limits.put(Limit.LOCKS_PER_REQUEST, (long) config.get(ConfigKeys.LIMIT_LOCKS_PER_REQUEST));
    long perSession = config.get(ConfigKeys.LIMIT_LOCKS_PER_SESSION);
    limits.put(Limit.HOLDS_PER_SESSION, perSession);
    limits.put(Limit.WAITS_PER_SESSION, perSession);
    long heap = Math.max(Limit.STATE_BYTES.min(), Runtime.getRuntime().maxMemory() / 4);
    limits.put(Limit.STATE_BYTES, config.find(ConfigKeys.LIMIT_STATE_BYTES).orElse(heap));
    limits.put(Limit.TTL_FLOOR_MILLIS, (long) config.get(ConfigKeys.SESSION_TTL_MIN_MILLIS));
    if (config.isSet(ConfigKeys.SESSION_TTL_MAX_MILLIS)
        || !config.get(ConfigKeys.SESSION_TTL_MAX_INHERIT)) {
      limits.put(Limit.TTL_CEILING_MILLIS, (long) config.get(ConfigKeys.SESSION_TTL_MAX_MILLIS));
    }
    return limits;
  }

  private Map<PeerId, X500Principal> subjects() {
    Map<PeerId, X500Principal> subjects = new HashMap<>();
    config
        .find(ConfigKeys.PEER_TLS_ALLOWED_SUBJECTS)
        .ifPresent(
            named -> named.byId().forEach((id, subject) -> subjects.put(new PeerId(id), subject)));
    return subjects;
  }

  private TransportSettings transport(long epoch) {
    PeerList.PeerAddress address = config.get(ConfigKeys.CLUSTER_PEERS).byId().get(self.value());
    String host = config.find(ConfigKeys.PEER_BIND_HOST).orElse(address.host());
    TransportSettings settings =
        TransportSettings.of(
            new TransportSettings.Identity(config.get(ConfigKeys.CLUSTER_ID), self, epoch),
            HostAndPort.fromString(host).withDefaultPort(address.peerPort()));
    if (!config.get(ConfigKeys.PEER_TLS_ENABLED)) {
      return settings;
    }
    return settings.withTls(
        new PeerTls(
            config.find(ConfigKeys.PEER_TLS_KEY_STORE_FILE).orElseThrow(),
            config.find(ConfigKeys.PEER_TLS_TRUST_STORE_FILE).orElseThrow(),
            config.find(ConfigKeys.PEER_TLS_STORE_PASSWORD).orElseThrow(),
            subjects(),
            config.get(ConfigKeys.PEER_TLS_TRUSTS_ITSELF)));
  }
}
