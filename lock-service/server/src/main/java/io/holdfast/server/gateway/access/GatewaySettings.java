package io.holdfast.server.gateway.access;

import io.holdfast.server.config.ClientCertificates;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigKeys;
import io.holdfast.server.config.PeerList;
import io.holdfast.server.config.TlsProvider;
import io.holdfast.service.settings.Share;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The settings of a gateway.
 *
 * @param host interface to listen on
 * @param port to listen on; 0 lets the system choose
 * @param gatekeeper knows who may use the service
 */
public record GatewaySettings(
    String host,
    int port,
    int eventLoops,
    Timeouts timeouts,
    Bounds bounds,
    Optional<Tls> tls,
    Gatekeeper gatekeeper,
    String clusterName) {

  /** What clients may make the peer keep besides the state, if nothing else is configured. */
  private static final int PART_OF_HEAP = 16;

  /** All in milliseconds; the keys of the same names describe them. */
  public record Timeouts(
      int idleMillis,
      int headerMillis,
      int requestMillis,
      int longPollMillis,
      int heartbeatMillis,
      int drainMillis) {}

  /** Sizes in bytes, counts as they are; the keys of the same names describe them. */
  public record Bounds(
      int bodyBytes,
      int headerBytes,
      int uriBytes,
      int connections,
      int requestsInFlight,
      int requestsPerConnection,
      int watchesPerConnection,
      int unreadBytes,
      long clientBytes,
      int sharePercent) {

    /** The part of a bound that one client may use. */
    public int shareOf(int bound) {
      return (int) Share.of(bound, sharePercent);
    }
  }

  /**
   * TLS towards clients.
   *
   * @param clientCaFile present unless certificates of clients are not asked for
   */
  public record Tls(
      Path certificateFile,
      Path keyFile,
      ClientCertificates clientCertificates,
      Optional<Path> clientCaFile,
      TlsProvider provider) {}

  /** The settings that a configuration asks for. */
  public static GatewaySettings from(Config config, Gatekeeper gatekeeper, boolean ownsProcess) {
    PeerList.PeerAddress self =
        config.get(ConfigKeys.CLUSTER_PEERS).byId().get(config.get(ConfigKeys.PEER_ID));
    return new GatewaySettings(
        withoutBrackets(config.find(ConfigKeys.CLIENT_BIND_HOST).orElse(self.host())),
        self.clientPort(),
        config.get(ConfigKeys.CLIENT_EVENT_LOOPS),
        timeouts(config),
        bounds(config),
        tls(config, ownsProcess),
        gatekeeper,
        config.get(ConfigKeys.CLUSTER_ID));
  }

  private static Timeouts timeouts(Config config) {
    return new Timeouts(
        config.get(ConfigKeys.CLIENT_IDLE_TIMEOUT_MILLIS),
        config.get(ConfigKeys.CLIENT_HEADER_TIMEOUT_MILLIS),
        config.get(ConfigKeys.CLIENT_REQUEST_TIMEOUT_MILLIS),
        config.get(ConfigKeys.CLIENT_LONG_POLL_MILLIS),
        config.get(ConfigKeys.CLIENT_HEARTBEAT_MILLIS),
        config.get(ConfigKeys.CLIENT_DRAIN_MILLIS));
  }

  private static Bounds bounds(Config config) {
    return new Bounds(
        config.get(ConfigKeys.LIMIT_BODY_BYTES),
        config.get(ConfigKeys.LIMIT_HEADER_BYTES),
        config.get(ConfigKeys.LIMIT_URI_BYTES),
        DescriptorLimit.connections(config.get(ConfigKeys.LIMIT_CONNECTIONS)),
        config.get(ConfigKeys.LIMIT_REQUESTS_IN_FLIGHT),
        config.get(ConfigKeys.LIMIT_REQUESTS_PER_CONNECTION),
        config.get(ConfigKeys.LIMIT_WATCHES_PER_CONNECTION),
        config.get(ConfigKeys.LIMIT_UNREAD_BYTES),
        config
            .find(ConfigKeys.LIMIT_CLIENT_BYTES)
            .orElse(Runtime.getRuntime().maxMemory() / PART_OF_HEAP),
        config.get(ConfigKeys.LIMIT_SHARE_PERCENT));
  }

  private static Optional<Tls> tls(Config config, boolean ownsProcess) {
    if (!config.get(ConfigKeys.TLS_ENABLED)) {
      return Optional.empty();
    }
    return Optional.of(
        new Tls(
            config.find(ConfigKeys.TLS_CERTIFICATE_FILE).orElseThrow(),
            config.find(ConfigKeys.TLS_KEY_FILE).orElseThrow(),
            config.get(ConfigKeys.TLS_CLIENT_CERTIFICATES),
            config.find(ConfigKeys.TLS_CLIENT_CA_FILE),
            ownsProcess ? config.get(ConfigKeys.TLS_PROVIDER) : TlsProvider.JDK));
  }

  private static String withoutBrackets(String host) {
    return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
  }
}
