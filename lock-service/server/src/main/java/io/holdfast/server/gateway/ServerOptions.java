package io.holdfast.server.gateway;

import io.holdfast.api.Limits;
import io.holdfast.client.internal.files.Authorities.Purpose;
import io.holdfast.client.internal.files.PemFile;
import io.holdfast.client.internal.files.TlsFiles;
import io.holdfast.server.config.ClientCertificates;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.ServerSSLOptions;
import io.vertx.core.net.TrustOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Translates the settings for Vert.x. */
final class ServerOptions {
  private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.gateway");
  static final Set<String> TLS_VERSIONS = Set.of("TLSv1.2", "TLSv1.3");

  private ServerOptions() {}

  static HttpServerOptions of(GatewaySettings settings) throws GatewayException {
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
    if (settings.tls().isPresent()) {
      secure(options, secrets(settings.tls().get(), timeouts));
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
  static ServerSSLOptions secrets(GatewaySettings.Tls tls, GatewaySettings.Timeouts timeouts)
      throws GatewayException {
    ServerSSLOptions options = new ServerSSLOptions();
    options
        .setUseAlpn(true)
        .setSslHandshakeTimeoutUnit(TimeUnit.MILLISECONDS)
        .setSslHandshakeTimeout(timeouts.headerMillis())
        .setEnabledSecureTransportProtocols(TLS_VERSIONS)
        .setClientAuth(clientAuth(tls.clientCertificates()));
    Set<String> warnings = new LinkedHashSet<>(); // One file may serve several keys.
    try {
      TlsFiles.Own own = new TlsFiles.Own(tls.certificateFile(), tls.keyFile());
      KeyManagerFactory keys = TlsFiles.keys(own, warnings::add);
      if (tls.clientCaFile().isPresent()) {
        PemFile file = PemFile.read(tls.clientCaFile().get(), warnings::add);
        options.setTrustOptions(
            TrustOptions.wrap(file.authorities(Purpose.CLIENTS).trustManager()));
      }
      KeyPairCheck.require(keys);
      options.setKeyCertOptions(KeyCertOptions.wrap(forProvider(tls, keys)));
    } catch (IOException | GeneralSecurityException e) {
      throw new GatewayException("cannot load the files of tls.*: " + e.getMessage(), e);
    }
    warnings.forEach(LOG::warn);
    return options;
  }

  /** The provider is chosen with each key, because a reload may bring one of another type. */
  private static KeyManagerFactory forProvider(GatewaySettings.Tls tls, KeyManagerFactory keys)
      throws GeneralSecurityException {
    Optional<String> obstacle = BoringSsl.obstacle(tls, keys);
    LOG.info(
        "TLS provider of the client port: {}",
        obstacle.map(why -> "JDK (" + why + ")").orElse("BoringSSL"));
    return obstacle.isPresent() ? keys : BoringSsl.adopt(keys);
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
