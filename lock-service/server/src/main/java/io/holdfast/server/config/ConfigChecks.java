package io.holdfast.server.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The rules that join several keys. A rule is left out when one of its keys was refused. */
final class ConfigChecks {
  /** With fewer, one lost heartbeat would look like a lost leader. */
  private static final int HEARTBEATS_PER_ELECTION_TIMEOUT = 3;

  private final Config config;
  private final Set<ConfigKey<?>> refused;
  private final List<ConfigProblem> problems = new ArrayList<>();

  ConfigChecks(Config config, Set<ConfigKey<?>> refused) {
    this.config = config;
    this.refused = refused;
  }

  List<ConfigProblem> problems() {
    peerIsListed();
    timingsFit();
    filesAreThere();
    peersAreKnown();
    clientsAreKnown();
    return problems;
  }

  private void peerIsListed() {
    if (usable(ConfigKeys.PEER_ID) && usable(ConfigKeys.CLUSTER_PEERS)) {
      PeerList peers = config.get(ConfigKeys.CLUSTER_PEERS);
      if (!peers.byId().containsKey(config.get(ConfigKeys.PEER_ID))) {
        report(
            ConfigKeys.PEER_ID, "is not one of the ids in cluster.peers " + peers.byId().keySet());
      }
    }
  }

  private void timingsFit() {
    if (usable(ConfigKeys.RAFT_HEARTBEAT_MILLIS)
        && usable(ConfigKeys.RAFT_ELECTION_TIMEOUT_MIN_MILLIS)) {
      int least = config.get(ConfigKeys.RAFT_HEARTBEAT_MILLIS) * HEARTBEATS_PER_ELECTION_TIMEOUT;
      if (config.get(ConfigKeys.RAFT_ELECTION_TIMEOUT_MIN_MILLIS) < least) {
        report(
            ConfigKeys.RAFT_ELECTION_TIMEOUT_MIN_MILLIS,
            "is less than three times raft.heartbeat-millis; use at least " + least);
      }
    }
    ascending(
        ConfigKeys.RAFT_ELECTION_TIMEOUT_MIN_MILLIS,
        ConfigKeys.RAFT_ELECTION_TIMEOUT_MAX_MILLIS,
        1);
    ascending(ConfigKeys.CLIENT_HEARTBEAT_MILLIS, ConfigKeys.CLIENT_IDLE_TIMEOUT_MILLIS, 1);
    ascending(ConfigKeys.SESSION_TTL_MIN_MILLIS, ConfigKeys.SESSION_TTL_MAX_MILLIS, 0);
  }

  private void ascending(ConfigKey<Integer> lower, ConfigKey<Integer> upper, int differenceMin) {
    if (usable(lower) && usable(upper) && config.get(upper) - config.get(lower) < differenceMin) {
      report(
          upper,
          "is too small relative to "
              + lower
              + " = "
              + config.get(lower)
              + "; use at least "
              + (config.get(lower) + differenceMin));
    }
  }

  private void filesAreThere() {
    neededWith(ConfigKeys.TLS_ENABLED, ConfigKeys.TLS_CERTIFICATE_FILE, ConfigKeys.TLS_KEY_FILE);
    neededWith(
        ConfigKeys.PEER_TLS_ENABLED,
        ConfigKeys.PEER_TLS_KEY_STORE_FILE,
        ConfigKeys.PEER_TLS_TRUST_STORE_FILE,
        ConfigKeys.PEER_TLS_STORE_PASSWORD);
    neededWith(ConfigKeys.AUTH_ENABLED, ConfigKeys.AUTH_PRINCIPALS_FILE);
    if (usable(ConfigKeys.TLS_CLIENT_CERTIFICATES)
        && config.get(ConfigKeys.TLS_CLIENT_CERTIFICATES) != ClientCertificates.NONE) {
      needed(ConfigKeys.TLS_CLIENT_CA_FILE, "tls.client-certificates is not none");
      if (usable(ConfigKeys.TLS_ENABLED) && !config.get(ConfigKeys.TLS_ENABLED)) {
        report(ConfigKeys.TLS_CLIENT_CERTIFICATES, "needs tls.enabled = true");
      }
    }
    readable(ConfigKeys.TLS_CERTIFICATE_FILE);
    readable(ConfigKeys.TLS_KEY_FILE);
    readable(ConfigKeys.TLS_CLIENT_CA_FILE);
    readable(ConfigKeys.PEER_TLS_KEY_STORE_FILE);
    readable(ConfigKeys.PEER_TLS_TRUST_STORE_FILE);
    readable(ConfigKeys.AUTH_PRINCIPALS_FILE);
  }

  /** Without TLS, anyone who reaches the peer port can act as a peer, which may do everything. */
  private void peersAreKnown() {
    if (!usable(ConfigKeys.PEER_TLS_ENABLED)
        || config.get(ConfigKeys.PEER_TLS_ENABLED)
        || !usable(ConfigKeys.PEER_TRUST_NETWORK)
        || config.get(ConfigKeys.PEER_TRUST_NETWORK)) {
      return;
    }
    if (exposedHost(ConfigKeys.PEER_BIND_HOST).isPresent()) {
      report(
          ConfigKeys.PEER_TLS_ENABLED,
          "leaves the peer port open to anyone who can reach it; configure"
              + " peer-tls.*, or set peer.trust-network = true if the network is trusted");
    }
  }

  /** Without authentication every caller is an administrator, which must be a choice. */
  private void clientsAreKnown() {
    if (config.isSet(ConfigKeys.AUTH_ENABLED)
        || refused.contains(ConfigKeys.AUTH_ENABLED)
        || !usable(ConfigKeys.TLS_CLIENT_CERTIFICATES)
        || config.get(ConfigKeys.TLS_CLIENT_CERTIFICATES) == ClientCertificates.REQUIRED) {
      return;
    }
    String problem =
        "auth.enabled is not set, but the client port listens on %s, where every caller would be"
            + " an administrator; set auth.enabled = true or tls.client-certificates = required"
            + " (docs/security.md), or auth.enabled = false if the network is trusted";
    exposedHost(ConfigKeys.CLIENT_BIND_HOST)
        .map(
            host ->
                new ConfigProblem(
                    ConfigKeys.AUTH_ENABLED.name(), "configuration", problem.formatted(host)))
        .ifPresent(problems::add);
  }

  /** The host on which a port listens, if it is known and not loopback. */
  private Optional<String> exposedHost(ConfigKey<String> bindHost) {
    if (!usable(ConfigKeys.CLUSTER_PEERS)
        || !usable(ConfigKeys.PEER_ID)
        || refused.contains(bindHost)) {
      return Optional.empty();
    }
    return Optional.ofNullable(
            config.get(ConfigKeys.CLUSTER_PEERS).byId().get(config.get(ConfigKeys.PEER_ID)))
        .map(self -> config.find(bindHost).orElse(self.host()))
        .filter(host -> !Config.isLoopback(host));
  }

  private void neededWith(ConfigKey<Boolean> toggle, ConfigKey<?>... keys) {
    if (usable(toggle) && config.get(toggle)) {
      for (ConfigKey<?> key : keys) {
        needed(key, toggle + " is true");
      }
    }
  }

  private void needed(ConfigKey<?> key, String reason) {
    if (!refused.contains(key) && config.find(key).isEmpty()) {
      problems.add(
          new ConfigProblem(
              key.name(),
              "configuration",
              key + " is not set, but " + reason + ": expected " + key.expected()));
    }
  }

  private void readable(ConfigKey<Path> key) {
    config
        .find(key)
        .filter(path -> !Files.isReadable(path) || Files.isDirectory(path))
        .ifPresent(path -> report(key, "is not a readable file"));
  }

  private boolean usable(ConfigKey<?> key) {
    return !refused.contains(key) && config.find(key).isPresent();
  }

  private <T> void report(ConfigKey<T> key, String message) {
    problems.add(
        new ConfigProblem(
            key.name(),
            config.sourceOf(key),
            key + " = " + key.format(config.get(key)) + " " + message));
  }
}
