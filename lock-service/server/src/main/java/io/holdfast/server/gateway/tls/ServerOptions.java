package io.holdfast.server.gateway.tls;

import io.holdfast.api.Limits;
import io.holdfast.server.config.ClientCertificates;
import io.holdfast.server.gateway.access.GatewayException;
import io.holdfast.server.gateway.access.GatewaySettings;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.ServerSSLOptions;
import io.vertx.core.net.TrustOptions;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Translates the settings for Vert.x. */
public final class ServerOptions {
  static final Set<String> TLS_VERSIONS = Set.of("TLSv1.2", "TLSv1.3");

  private ServerOptions() {}

  public static HttpServerOptions of(GatewaySettings settings, @Nullable PortSecrets secrets)
      throws GatewayException {
    GatewaySettings.Bounds bounds = settings.bounds();
    GatewaySettings.Timeouts timeouts = settings.timeouts();
    HttpServerOptions options =
        new HttpServerOptions()
            .setHost(address(settings.host()))
            .setPort(settings.port())
            .setTcpNoDelay(true)
            .setTcpKeepAlive(true)
            .setIdleTimeoutUnit(TimeUnit.MILLISECONDS)
            .setIdleTimeout(timeouts.idleMillis())
            .setMaxInitialLineLength(bounds.uriBytes())
            .setMaxHeaderSize(bounds.headerBytes())
            .setHandle100ContinueAutomatically(false)
            .setMaxWebSocketFrameSize(Limits.FRAME_BYTES_MAX)
            .setMaxWebSocketMessageSize(Limits.FRAME_BYTES_MAX)
            .setPerFrameWebSocketCompressionSupported(false)
            .setPerMessageWebSocketCompressionSupported(false)
            .setRegisterWebSocketWriteHandlers(false)
            // Vert.x shows a clear-text connection only once it knows its protocol, so a silent one
            // could not be cut off. HTTP/2 therefore needs TLS, where the handshake has a time
            // limit.
            .setHttp2ClearTextEnabled(false)
            .setInitialSettings(
                new Http2Settings()
                    .setMaxConcurrentStreams(bounds.requestsPerConnection())
                    // In HTTP/2, the URI is one of the headers.
                    .setMaxHeaderListSize((long) bounds.headerBytes() + bounds.uriBytes()));
    if (secrets != null) {
      secure(options, secrets(settings, secrets));
    }
    return options;
  }

  private static void secure(HttpServerOptions options, ServerSSLOptions secrets) {
    options
        .setSsl(true)
        .setUseAlpn(true)
        // Vert.x serves only these versions, even to clients without ALPN, such as HAProxy's
        // checks.
        .setAlpnVersions(List.of(HttpVersion.HTTP_2, HttpVersion.HTTP_1_1, HttpVersion.HTTP_1_0))
        .setSslHandshakeTimeoutUnit(secrets.getSslHandshakeTimeoutUnit())
        .setSslHandshakeTimeout(secrets.getSslHandshakeTimeout())
        .setEnabledSecureTransportProtocols(TLS_VERSIONS)
        .setKeyCertOptions(secrets.getKeyCertOptions())
        .setClientAuth(secrets.getClientAuth());
    if (secrets.getTrustOptions() != null) {
      options.setTrustOptions(secrets.getTrustOptions());
    }
  }

  /** The settings that come from files, which can be read again while the port is open. */
  public static ServerSSLOptions secrets(GatewaySettings settings, PortSecrets secrets) {
    ServerSSLOptions options = new ServerSSLOptions();
    options
        .setUseAlpn(true)
        .setSslHandshakeTimeoutUnit(TimeUnit.MILLISECONDS)
        .setSslHandshakeTimeout(settings.timeouts().headerMillis())
        .setEnabledSecureTransportProtocols(TLS_VERSIONS)
        .setClientAuth(clientAuth(settings.tls().orElseThrow().clientCertificates()));
    options.setKeyCertOptions(KeyCertOptions.wrap(secrets.key().managers()));
    secrets.trust().ifPresent(it -> options.setTrustOptions(TrustOptions.wrap(it.manager())));
    return options;
  }

  private static ClientAuth clientAuth(ClientCertificates wanted) {
    return switch (wanted) {
      case NONE -> ClientAuth.NONE;
      case OPTIONAL -> ClientAuth.REQUEST;
      case REQUIRED -> ClientAuth.REQUIRED;
    };
  }

  private static String address(String host) throws GatewayException {
    try {
      return InetAddress.getByName(host).getHostAddress();
    } catch (UnknownHostException e) {
      throw new GatewayException(
          "client.bind-host \"" + host + "\" cannot be resolved; use an address of this machine",
          e);
    }
  }
}
