package io.holdfast.server.config;

import static io.holdfast.server.config.ConfigTypes.bool;
import static io.holdfast.server.config.ConfigTypes.choice;
import static io.holdfast.server.config.ConfigTypes.host;
import static io.holdfast.server.config.ConfigTypes.identifier;
import static io.holdfast.server.config.ConfigTypes.integer;
import static io.holdfast.server.config.ConfigTypes.path;
import static io.holdfast.server.config.ConfigTypes.text;
import static io.holdfast.server.config.ConfigTypes.url;
import static io.holdfast.server.config.ConfigTypes.wholeNumber;

import io.holdfast.api.Limits;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.Limit;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.server.history.HistorySettings;
import io.holdfast.service.settings.PeerServiceSettings;
import io.holdfast.service.settings.PeriodSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The registry: every key a peer knows, with type, default, range and description. The page
 * docs/generated/configuration.md is written from it.
 */
public final class ConfigKeys {
  private static final List<ConfigKey<?>> REGISTERED = new ArrayList<>();

  private static final int KIB = 1024;
  private static final int MIB = 1024 * KIB;
  private static final long GIB = 1024L * MIB;
  private static final int DAY_MILLIS = 24 * 60 * 60 * 1000;

  public static final ConfigKey<String> CLUSTER_ID =
      defaulted(
          "cluster.id",
          identifier(64),
          "holdfast",
          "Name of the cluster. Messages and data directories of another cluster are refused.");
  public static final ConfigKey<PeerList> CLUSTER_PEERS =
      required(
          "cluster.peers",
          ConfigTypes.of(PeerList.EXPECTED, PeerList::parse),
          "All peers of a new cluster, including this one, with the addresses at"
              + " which others reach them. Must be the same on every peer. Used only when"
              + " the data directory is new; after that, membership comes from the log.");
  public static final ConfigKey<Boolean> CLUSTER_JOIN =
      defaulted(
          "cluster.join",
          bool(),
          false,
          "Join an existing cluster. `cluster.peers` lists that cluster's members"
              + " and this peer, which does not participate until it is added with"
              + " `holdfast member add`. A peer with this setting never bootstraps a cluster by itself.");

  public static final ConfigKey<Boolean> CLUSTER_AUTO_INIT =
      defaulted(
          "cluster.auto-init",
          bool(),
          false,
          "For throwaway clusters; set it on every peer. Empty peers bootstrap a cluster without"
              + " `holdfast init`, and its fencing tokens start at 1, also after a loss of the data.");

  public static final ConfigKey<Boolean> CLUSTER_FOUND =
      defaulted(
          "cluster.found",
          bool(),
          false,
          "For `cluster.auto-init`, which otherwise waits for all of"
              + " `cluster.peers`: set to `true` on one peer to bootstrap while a minority is"
              + " unreachable. Use it for one start only, and never if a missing peer may"
              + " hold data. It has no effect on `holdfast init`.");

  public static final ConfigKey<Boolean> CLUSTER_OVERRIDE_ADDRESSES =
      defaulted(
          "cluster.override-addresses",
          bool(),
          false,
          "Connect to the members at their addresses in `cluster.peers`, not at those in the log."
              + " Set it on every peer if addresses changed while the cluster was down, until"
              + " `holdfast member move` has stored them.");

  public static final ConfigKey<Integer> PEER_ID =
      required(
          "peer.id",
          integer(1, 65_534),
          "This peer's ID in `cluster.peers`. An ID is permanently tied to one data"
              + " directory.");
  public static final ConfigKey<String> PEER_BIND_HOST =
      optional(
          "peer.bind-host",
          host(),
          "Interface to listen on for other peers. Unset: this peer's host in"
              + " `cluster.peers`.");
  public static final ConfigKey<Boolean> PEER_TRUST_NETWORK =
      defaulted(
          "peer.trust-network",
          bool(),
          false,
          "Accept peers on other machines without `peer-tls.enabled`. Anyone who"
              + " can reach the peer port can then act as a peer or as any client, so use"
              + " this only on a trusted network.");
  public static final ConfigKey<Path> DATA_DIR =
      required("data.dir", path(), "Directory of the log and the snapshots. Created if missing.");
  public static final ConfigKey<Boolean> DATA_HEAL =
      defaulted(
          "data.heal",
          bool(),
          false,
          "If the stored data is damaged, set it aside and rejoin with an empty store, once"
              + " a leader has a quorum without this peer. Otherwise the peer exits with code"
              + " 65.");
  public static final ConfigKey<Integer> DATA_SCRUB_INTERVAL_MILLIS =
      defaulted(
          "data.scrub-interval-millis",
          integer(0, 14 * DAY_MILLIS),
          DAY_MILLIS,
          "Interval at which a running peer rereads its files and replaces damaged ones from"
              + " memory. 0 turns this off.");
  public static final ConfigKey<Long> HISTORY_MAX_BYTES =
      defaulted(
          "history.max-bytes",
          wholeNumber(HistorySettings.BYTES_MIN, HistorySettings.BYTES_MAX),
          HistorySettings.DEFAULT.bytesMax(),
          "Space in `data.dir` for the history of holds. At least a third of it holds records, of"
              + " about 200 bytes per hold.");

  public static final ConfigKey<String> CLIENT_BIND_HOST =
      optional(
          "client.bind-host",
          host(),
          "Interface to listen on for clients. Unset: this peer's host in `cluster.peers`.");
  public static final ConfigKey<Integer> CLIENT_EVENT_LOOPS =
      defaulted(
          "client.event-loops",
          integer(1, 64),
          1,
          "Number of threads that serve client connections.");
  public static final ConfigKey<Integer> CLIENT_IDLE_TIMEOUT_MILLIS =
      defaulted(
          "client.idle-timeout-millis",
          integer(1_000, DAY_MILLIS),
          120_000,
          "A connection that is idle for this long is closed. Heartbeats count as"
              + " activity, so streams stay open.");
  public static final ConfigKey<Integer> CLIENT_REQUEST_TIMEOUT_MILLIS =
      defaulted(
          "client.request-timeout-millis",
          integer(100, 600_000),
          15_000,
          "A request whose outcome is still unknown after this time fails with"
              + " outcome-unknown. Time spent waiting for a lock does not count.");
  public static final ConfigKey<Integer> CLIENT_HEADER_TIMEOUT_MILLIS =
      defaulted(
          "client.header-timeout-millis",
          integer(100, 600_000),
          10_000,
          "A new connection is closed if its first request is not complete within"
              + " this time. The same applies to a request body that stalls.");
  public static final ConfigKey<Integer> CLIENT_LONG_POLL_MILLIS =
      defaulted(
          "client.long-poll-millis",
          integer(100, 600_000),
          30_000,
          "Maximum time that an HTTP acquire waits before it returns queued.");
  public static final ConfigKey<Boolean> CLIENT_FAIL_FAST =
      defaulted(
          "client.fail-fast",
          bool(),
          true,
          "Whether a peer that reaches no leader refuses at once and sends its clients away. If"
              + " false, it keeps their long polls and watches open, and each request waits for a"
              + " leader for two election timeouts.");
  public static final ConfigKey<Integer> CLIENT_HEARTBEAT_MILLIS =
      defaulted(
          "client.heartbeat-millis",
          integer(100, 600_000),
          15_000,
          "Heartbeat interval on idle streams and event streams. Must be less than"
              + " `client.idle-timeout-millis`.");
  public static final ConfigKey<Integer> CLIENT_DRAIN_MILLIS =
      defaulted(
          "client.drain-millis",
          integer(0, 600_000),
          5_000,
          "How long a peer that is shutting down continues to serve accepted requests.");

  public static final ConfigKey<Integer> RAFT_HEARTBEAT_MILLIS =
      defaulted(
          "raft.heartbeat-millis",
          integer(5, 10_000),
          50,
          "Interval between the leader's heartbeats.");
  public static final ConfigKey<Integer> RAFT_GATHER_MICROS =
      defaulted(
          "raft.gather-micros",
          integer(0, 5_000),
          5_000,
          "Maximum time that a busy leader delays a request to batch it with others, so that they"
              + " share messages and fsyncs. The leader chooses the delay from its commit time and"
              + " the requests in flight. A follower that the majority does not need gets its"
              + " entries up to six times as late. 0 disables both.");
  public static final ConfigKey<Integer> RAFT_ELECTION_TIMEOUT_MIN_MILLIS =
      defaulted(
          "raft.election-timeout-min-millis",
          integer(20, 60_000),
          300,
          "A follower starts an election after hearing from no leader for at least"
              + " this long. Must be at least three heartbeats.");
  public static final ConfigKey<Integer> RAFT_ELECTION_TIMEOUT_MAX_MILLIS =
      defaulted(
          "raft.election-timeout-max-millis",
          integer(21, 120_000),
          600,
          "Exclusive upper bound of the randomized election timeout.");

  public static final ConfigKey<Long> SNAPSHOT_LOG_ENTRIES =
      defaulted(
          "snapshot.log-entries",
          wholeNumber(100, 1_000_000_000),
          SnapshotPolicy.DEFAULT.entriesBetween(),
          "Number of log entries after which a snapshot is taken.");
  public static final ConfigKey<Long> SNAPSHOT_LOG_BYTES =
      optional(
          "snapshot.log-bytes",
          wholeNumber(64 * KIB, 1024 * GIB),
          "Bytes of log entries after which a snapshot is taken. The log grows to"
              + " twice this size, and startup needs twice the log's size in heap. Unset:"
              + " 1/16 of the heap, at most 256 MiB.");
  public static final ConfigKey<Long> SNAPSHOT_ENTRIES_KEPT =
      defaulted(
          "snapshot.entries-kept",
          wholeNumber(0, 1_000_000_000),
          SnapshotPolicy.DEFAULT.retainedEntries(),
          "Entries retained before a snapshot, so that a slightly lagging peer can"
              + " catch up without one. Fewer are retained if `snapshot.log-bytes`"
              + " triggered the snapshot.");

  public static final ConfigKey<Integer> SESSION_TTL_MIN_MILLIS =
      defaulted(
          "session.ttl-min-millis",
          integer((int) Limits.TTL_MILLIS_MIN, (int) Limits.TTL_MILLIS_MAX),
          (int) Limit.TTL_FLOOR_MILLIS.defaultValue(),
          "Minimum session TTL. Values below 1000 are meant for tests.");
  public static final ConfigKey<Integer> SESSION_TTL_MAX_MILLIS =
      defaulted(
          "session.ttl-max-millis",
          integer((int) Limits.TTL_MILLIS_MIN, (int) Limits.TTL_MILLIS_MAX),
          (int) Limit.TTL_CEILING_MILLIS.defaultValue(),
          "Maximum session TTL.");
  public static final ConfigKey<Boolean> SESSION_TTL_MAX_INHERIT =
      defaulted(
          "session.ttl-max-inherit",
          bool(),
          false,
          "If `session.ttl-max-millis` is not set, keep the maximum that the cluster last had,"
              + " instead of returning to the default. For files that serve both new and existing"
              + " clusters. That maximum also caps `session.ttl-min-millis`.");

  public static final ConfigKey<Integer> PERIOD_AHEAD_MAX_MILLIS =
      defaulted(
          "period.ahead-max-millis",
          integer(0, Integer.MAX_VALUE),
          (int) PeriodSettings.AHEAD_MILLIS_DEFAULT,
          "How far a [period](../periods.md#clocks) may begin after the leader's clock. A later one"
              + " is refused, because it would supersede all others until its time has come.");

  public static final ConfigKey<Integer> JOB_RESERVE_PERCENT =
      defaulted(
          "job.reserve-percent",
          integer(0, 90),
          PeriodSettings.RESERVE_PERCENT_DEFAULT,
          "The share of `limit.state-bytes` and `limit.locks` that the [records of"
              + " jobs](../periods.md#records) leave to sessions and locks. Only new jobs are"
              + " refused for it. With 0, records can fill the state. The leader's value applies.");

  public static final ConfigKey<Long> LOCK_OVERTAKE_PAUSE_MILLIS =
      defaulted(
          "lock.overtake-pause-millis",
          wholeNumber(0, Command.WAIT_MILLIS_MAX),
          PeerServiceSettings.Times.DEFAULT.overtakePauseMillis(),
          "How long a multi-lock waits for the current holders before requests that declare no"
              + " nesting overtake it. They do so earlier if a time limit is about to end."
              + " Should be the same on every peer.");

  public static final ConfigKey<Integer> LIMIT_BODY_BYTES =
      defaulted(
          "limit.body-bytes",
          integer(1 * KIB, Limits.HTTP_BODY_BYTES_MAX),
          Limits.HTTP_BODY_BYTES_MAX,
          "Maximum size of an HTTP request body.");
  public static final ConfigKey<Integer> LIMIT_HEADER_BYTES =
      defaulted(
          "limit.header-bytes",
          integer(1 * KIB, 1 * MIB),
          16 * KIB,
          "Maximum size of the headers of an HTTP request.");
  public static final ConfigKey<Integer> LIMIT_URI_BYTES =
      defaulted(
          "limit.uri-bytes",
          integer(1 * KIB, 64 * KIB),
          8 * KIB,
          "Maximum length of a request URI.");
  public static final ConfigKey<Integer> LIMIT_CONNECTIONS =
      defaulted(
          "limit.connections",
          integer(1, 1_000_000),
          10_000,
          "Maximum number of active client connections: streams, and connections"
              + " with a request in flight. Further ones receive overloaded and are"
              + " closed. Idle connections are evicted to admit new ones.");
  public static final ConfigKey<Integer> LIMIT_REQUESTS_IN_FLIGHT =
      defaulted(
          "limit.requests-in-flight",
          integer(1, 1_000_000),
          20_000,
          "Maximum number of requests in flight, including long polls.");
  public static final ConfigKey<Integer> LIMIT_REQUESTS_PER_CONNECTION =
      defaulted(
          "limit.requests-per-connection",
          integer(1, 1_000_000),
          4_096,
          "Maximum number of requests in flight on one connection.");
  public static final ConfigKey<Integer> LIMIT_WATCHES_PER_CONNECTION =
      defaulted(
          "limit.watches-per-connection",
          integer(1, 10_000),
          64,
          "Maximum number of watches on one connection. Values above 256 count as 256.");
  public static final ConfigKey<Integer> LIMIT_UNREAD_BYTES =
      defaulted(
          "limit.unread-bytes",
          integer(16 * KIB, 1024 * MIB),
          4 * MIB,
          "Bytes of responses and events that a client may leave unread before it"
              + " is disconnected.");
  public static final ConfigKey<Long> LIMIT_CLIENT_BYTES =
      optional(
          "limit.client-bytes",
          wholeNumber(MIB, 1L << 50),
          "Total bytes of unread responses across all clients; a quarter of this"
              + " applies to partially received requests. Above the limit, the connection"
              + " that uses the most is closed. Unset: 1/16 of the heap.");
  public static final ConfigKey<Integer> LIMIT_SHARE_PERCENT =
      defaulted(
          "limit.share-percent",
          integer(1, 100),
          50,
          "Percentage that one client may use of a peer's connections, requests in"
              + " flight, waits and watches; of the cluster's sessions, locks and state"
              + " bytes; and of each lock's queue and holders. A client is a principal,"
              + " or an IP address if authentication is off.");
  public static final ConfigKey<Integer> LIMIT_SESSIONS =
      defaulted(
          "limit.sessions",
          integer(1, 10_000_000),
          100_000,
          "Maximum number of open sessions in the cluster.");
  public static final ConfigKey<Integer> LIMIT_LOCKS =
      defaulted(
          "limit.locks",
          integer(1, 100_000_000),
          1_000_000,
          "Maximum number of locks in the cluster, whether held, awaited or idle.");
  public static final ConfigKey<Long> LIMIT_STATE_BYTES =
      optional(
          "limit.state-bytes",
          wholeNumber(MIB, 1L << 50),
          "Maximum heap used by sessions, locks and values together. At the limit,"
              + " new ones are refused. Unset: a quarter of the leader's heap.");
  public static final ConfigKey<Integer> LIMIT_LOCKS_PER_SESSION =
      defaulted(
          "limit.locks-per-session",
          integer(1, 1_000_000),
          10_000,
          "Maximum number of locks that one session holds or waits for.");
  public static final ConfigKey<Integer> LIMIT_LOCKS_PER_REQUEST =
      defaulted(
          "limit.locks-per-request",
          integer(1, Limits.LOCKS_PER_ACQUIRE_MAX),
          64,
          "Maximum number of locks in one multi-lock acquire.");
  public static final ConfigKey<Integer> LIMIT_WAITERS_PER_LOCK =
      defaulted(
          "limit.waiters-per-lock",
          integer(1, 1_000_000),
          10_000,
          "Maximum number of waiters for one lock.");

  public static final ConfigKey<Boolean> TLS_ENABLED =
      defaulted(
          "tls.enabled",
          bool(),
          false,
          "Serve clients over TLS 1.2 and 1.3 only, with HTTP/2 by ALPN.");
  public static final ConfigKey<Path> TLS_CERTIFICATE_FILE =
      optional(
          "tls.certificate-file", path(), "Certificate chain, PEM. Needed with `tls.enabled`.");
  public static final ConfigKey<Path> TLS_KEY_FILE =
      optional(
          "tls.key-file",
          path(),
          "Private key, PEM (PKCS #8, PKCS #1 or SEC 1). Needed with `tls.enabled`.");
  public static final ConfigKey<ClientCertificates> TLS_CLIENT_CERTIFICATES =
      defaulted(
          "tls.client-certificates",
          choice(ClientCertificates.class),
          ClientCertificates.NONE,
          "Whether clients must present a certificate.");
  public static final ConfigKey<Path> TLS_CLIENT_CA_FILE =
      optional(
          "tls.client-ca-file",
          path(),
          "CA certificates for verifying clients, PEM. Needed unless"
              + " `tls.client-certificates` is none.");
  public static final ConfigKey<TlsProvider> TLS_PROVIDER =
      defaulted(
          "tls.provider",
          choice(TlsProvider.class),
          TlsProvider.AUTO,
          "Implementation of TLS on the client port. `auto` uses BoringSSL unless client"
              + " certificates or the JDK's TLS properties are configured. The JDK's provider"
              + " serves wherever BoringSSL does not load or cannot use the key, and in embedded peers.");

  public static final ConfigKey<Boolean> PEER_TLS_ENABLED =
      defaulted(
          "peer-tls.enabled",
          bool(),
          false,
          "Require mutual TLS 1.3 between peers. Must be the same on every peer.");
  public static final ConfigKey<Path> PEER_TLS_KEY_STORE_FILE =
      optional(
          "peer-tls.key-store-file",
          path(),
          "PKCS #12 file with this peer's key and certificate. Needed with `peer-tls.enabled`.");
  public static final ConfigKey<Path> PEER_TLS_TRUST_STORE_FILE =
      optional(
          "peer-tls.trust-store-file",
          path(),
          "PKCS #12 file with the CA certificates for verifying peers. Needed with"
              + " `peer-tls.enabled`.");
  public static final ConfigKey<PeerSubjects> PEER_TLS_ALLOWED_SUBJECTS =
      optional(
          "peer-tls.allowed-subjects",
          ConfigTypes.of(PeerSubjects.EXPECTED, PeerSubjects::parse),
          "The subject of each peer's certificate. Unset: any certificate from a"
              + " trusted CA is accepted for any peer.");
  public static final ConfigKey<Boolean> PEER_TLS_TRUSTS_ITSELF =
      defaulted(
          "peer-tls.trusts-itself",
          bool(),
          true,
          "Check this peer's key against its own trust store, at a start and at a reload. Turn it"
              + " off if only the other peers trust this peer's certificate.");
  public static final ConfigKey<String> PEER_TLS_STORE_PASSWORD =
      secret(
          "peer-tls.store-password",
          text(),
          "Password of both files. Needed with `peer-tls.enabled`; preferably set"
              + " through the environment.");

  public static final ConfigKey<Boolean> AUTH_ENABLED =
      defaulted(
          "auth.enabled",
          bool(),
          false,
          "Require an authorized principal for every request except /health. Without it, every"
              + " caller is an administrator. Must be set explicitly if the client port listens"
              + " beyond loopback, unless `tls.client-certificates` is `required`.");
  public static final ConfigKey<Path> AUTH_PRINCIPALS_FILE =
      optional(
          "auth.principals-file",
          path(),
          "JSON file of principals, their tokens and permissions. Needed with `auth.enabled`.");

  public static final ConfigKey<Path> AUDIT_FILE =
      optional(
          "audit.file",
          path(),
          "File for the audit trail, as JSON lines: administrative requests, forced"
              + " releases, expired holds and rejected credentials. Unset: the main log.");

  public static final ConfigKey<LogFormat> LOG_FORMAT =
      defaulted("log.format", choice(LogFormat.class), LogFormat.TEXT, "Format of the log.");
  public static final ConfigKey<LogLevel> LOG_LEVEL =
      defaulted("log.level", choice(LogLevel.class), LogLevel.INFO, "Minimum severity to log.");
  public static final ConfigKey<String> TRACES_ENDPOINT =
      optional(
          "traces.endpoint",
          url(),
          "OTLP/HTTP endpoint of an OpenTelemetry collector, such as"
              + " `http://localhost:4318/v1/traces`. Unset: tracing is off.");
  public static final ConfigKey<Boolean> METRICS_ENABLED =
      defaulted("metrics.enabled", bool(), true, "Serve /metrics.");

  /** Every key, in the order of the page. */
  public static final List<ConfigKey<?>> ALL = List.copyOf(REGISTERED);

  private ConfigKeys() {}

  private static <T> ConfigKey<T> required(String name, ConfigType<T> type, String description) {
    return register(ConfigKey.required(name, type, description));
  }

  private static <T> ConfigKey<T> defaulted(
      String name, ConfigType<T> type, T defaultValue, String description) {
    return register(ConfigKey.defaulted(name, type, defaultValue, description));
  }

  private static <T> ConfigKey<T> optional(String name, ConfigType<T> type, String description) {
    return register(ConfigKey.optional(name, type, description));
  }

  private static <T> ConfigKey<T> secret(String name, ConfigType<T> type, String description) {
    return register(ConfigKey.secret(name, type, description));
  }

  private static <T> ConfigKey<T> register(ConfigKey<T> key) {
    REGISTERED.add(key);
    return key;
  }
}
