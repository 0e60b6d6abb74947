package io.holdfast.server.embedded;

import com.google.common.base.CharMatcher;
import com.google.common.net.InetAddresses;
import io.holdfast.client.ClientBuilder;
import io.holdfast.client.HoldfastClient;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigException;
import io.holdfast.server.config.ConfigKey;
import io.holdfast.server.config.ConfigKeys;
import io.holdfast.server.config.ConfigProblem;
import io.holdfast.server.config.ConfigSources;
import io.holdfast.server.config.OwnAddress;
import io.holdfast.server.config.PeerList.PeerAddress;
import io.holdfast.server.gateway.access.AuditLog;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Configures and starts an {@link EmbeddedPeer}. With only a directory, the peer is a durable
 * single node on free loopback ports. With listed peers, a new cluster waits for {@code holdfast
 * init}. The environment and system properties are not read. Not thread-safe.
 */
public final class EmbeddedPeerBuilder {
  private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.server");
  private static final String LOOPBACK = "127.0.0.1";
  private static final CharMatcher SEPARATORS = CharMatcher.anyOf("-._");

  /** Keys that configure the logging of a whole process. */
  private static final List<ConfigKey<?>> LOGGING_KEYS =
      List.of(ConfigKeys.LOG_LEVEL, ConfigKeys.LOG_FORMAT, ConfigKeys.AUDIT_FILE);

  /** Keys that show that the peer is meant to have others, or a fixed address. */
  private static final List<ConfigKey<?>> MEMBER_KEYS =
      List.of(ConfigKeys.PEER_ID, ConfigKeys.PEER_BIND_HOST, ConfigKeys.CLIENT_BIND_HOST);

  private final Map<String, String> settings = new LinkedHashMap<>();
  private Consumer<ClientBuilder> clientOptions = options -> {};

  EmbeddedPeerBuilder() {}

  /** Which of the peers this one is ({@code peer.id}). An id belongs to one directory forever. */
  public EmbeddedPeerBuilder id(int id) {
    return set(ConfigKeys.PEER_ID.name(), Integer.toString(id));
  }

  /**
   * Adds one peer to {@code cluster.peers}. Every instance names the same peers, itself included.
   *
   * @param host a name, an IPv4 address, or an IPv6 address in brackets
   * @param peerPort where the other peers reach it
   * @param clientPort where clients reach it
   */
  public EmbeddedPeerBuilder peer(int id, String host, int peerPort, int clientPort) {
    String peer =
        id + "=" + Objects.requireNonNull(host, "host") + ":" + peerPort + ":" + clientPort;
    settings.merge(ConfigKeys.CLUSTER_PEERS.name(), peer, (others, next) -> others + "," + next);
    return this;
  }

  /**
   * Sets all peers at once ({@code cluster.peers}).
   *
   * @param peers {@code id=host:peerPort:clientPort} for each peer, separated by commas
   */
  public EmbeddedPeerBuilder peers(String peers) {
    return set(ConfigKeys.CLUSTER_PEERS.name(), peers);
  }

  /** Where the log and the snapshots are kept ({@code data.dir}). Created if missing. Required. */
  public EmbeddedPeerBuilder directory(Path directory) {
    return set(ConfigKeys.DATA_DIR.name(), directory.toString());
  }

  /**
   * Sets a configuration key as in a peer's configuration file; {@link #start()} checks it. {@code
   * log.level}, {@code log.format} and {@code audit.file} are refused, because the application
   * configures logging. Case and separators in the key are ignored, because the names of
   * environment variables cannot have hyphens.
   */
  public EmbeddedPeerBuilder set(String key, String value) {
    settings.put(keyNamed(Objects.requireNonNull(key, "key")), Objects.requireNonNull(value, key));
    return this;
  }

  static String keyNamed(String name) {
    String wanted = SEPARATORS.removeFrom(name);
    return ConfigKeys.ALL.stream()
        .map(ConfigKey::name)
        .filter(key -> SEPARATORS.removeFrom(key).equalsIgnoreCase(wanted))
        .findFirst()
        .orElse(name);
  }

  /** Sets options of {@link EmbeddedPeer#client()}, such as its session TTL, TLS or token. */
  public EmbeddedPeerBuilder clientOptions(Consumer<ClientBuilder> options) {
    clientOptions = Objects.requireNonNull(options, "options");
    return this;
  }

  /**
   * Recovers the stored state and opens both ports. It does not wait for the other peers; {@link
   * EmbeddedPeer#awaitReady()} does.
   *
   * @throws IllegalArgumentException if a setting is missing or wrong
   * @throws IllegalStateException if a port or a file cannot be used, or the directory is in use,
   *     damaged or another peer's
   */
  public EmbeddedPeer start() {
    NettyVersion.require(EmbeddedPeerBuilder.class.getClassLoader());
    Config config = config();
    Map<Integer, PeerAddress> peers = config.get(ConfigKeys.CLUSTER_PEERS).byId();
    ClientBuilder options =
        HoldfastClient.builder()
            .endpoints(
                peers.values().stream().map(PeerAddress::clientAddress).toArray(String[]::new));
    clientOptions.accept(options);
    HoldfastClient client = options.build();
    try {
      PeerAddress self = Objects.requireNonNull(peers.get(config.get(ConfigKeys.PEER_ID)));
      return EmbeddedPeer.start(
          config, has(ConfigKeys.CLUSTER_PEERS), client, self.clientAddress());
    } catch (RuntimeException | Error failed) {
      client.close();
      throw failed;
    }
  }

  private Config config() {
    require(has(ConfigKeys.DATA_DIR), "no directory is set; a peer needs one for its log");
    for (ConfigKey<?> key : LOGGING_KEYS) {
      require(
          !has(key),
          key.name()
              + " does not apply to an embedded peer; configure the loggers io.holdfast and "
              + AuditLog.LOGGER
              + " in the application's logging");
    }
    Map<String, String> all = new LinkedHashMap<>(settings);
    if (has(ConfigKeys.CLUSTER_PEERS)) {
      require(has(ConfigKeys.PEER_ID), "peers are configured, but this peer's id is not set");
    } else {
      all.putAll(singleNode());
    }
    List<String> flags =
        all.entrySet().stream().map(it -> it.getKey() + "=" + it.getValue()).toList();
    try {
      Config config = Config.load(new ConfigSources(Optional.empty(), Map.of(), flags));
      OwnAddress.check(config).ifPresent(LOG::warn);
      return config;
    } catch (ConfigException wrong) {
      // Without the exception itself, whose text names command-line flags as the source.
      throw new IllegalArgumentException(
          wrong.problems().stream().map(ConfigProblem::message).collect(Collectors.joining("\n")));
    }
  }

  private Map<String, String> singleNode() {
    // Instances that all fell back to a single node would each grant the same lock.
    for (ConfigKey<?> key : MEMBER_KEYS) {
      require(
          !has(key),
          key.name()
              + " is set, but no peers are configured; list them, or remove it for a single node");
    }
    LOG.info(
        "no peers are configured: this is a single node, and its locks exclude only its own clients");
    try (ServerSocket peer = new ServerSocket(0, 1, InetAddresses.forString(LOOPBACK));
        ServerSocket client = new ServerSocket(0, 1, peer.getInetAddress())) {
      return Map.of(
          ConfigKeys.PEER_ID.name(),
          "1",
          ConfigKeys.CLUSTER_PEERS.name(),
          "1=" + LOOPBACK + ":" + peer.getLocalPort() + ":" + client.getLocalPort());
    } catch (IOException e) {
      throw new IllegalStateException("no port is free on " + LOOPBACK + ": " + e, e);
    }
  }

  private boolean has(ConfigKey<?> key) {
    return settings.containsKey(key.name());
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }
}
