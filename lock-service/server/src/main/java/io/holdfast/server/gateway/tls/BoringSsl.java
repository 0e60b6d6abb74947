package io.holdfast.server.gateway.tls;

import io.holdfast.server.config.ClientCertificates;
import io.holdfast.server.config.TlsProvider;
import io.holdfast.server.gateway.access.GatewaySettings;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.ReferenceCountUtil;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

/** Decides whether Netty's BoringSSL serves the client port, and configures it like the JDK. */
final class BoringSsl {
  /** With these an operator restricts the JDK's provider. BoringSSL would ignore them. */
  private static final List<String> JDK_PROPERTIES =
      List.of(
          "java.security.properties",
          "jdk.tls.namedGroups",
          "jdk.tls.server.SignatureSchemes",
          "jdk.tls.server.cipherSuites",
          "jdk.tls.server.protocols");

  private static final int TRIAL_STEPS_MAX = 100;
  private static final int TRIAL_BUFFER_BYTES = 128 << 10;

  private BoringSsl() {}

  /** Why the JDK's provider has to serve these settings and keys; empty if BoringSSL can. */
  static Optional<String> obstacle(GatewaySettings.Tls tls, KeyManagerFactory keys)
      throws GeneralSecurityException {
    if (tls.provider() == TlsProvider.JDK) {
      return Optional.of("tls.provider is jdk, or the peer is embedded");
    }
    Optional<String> setting =
        tls.provider() == TlsProvider.AUTO ? settingForJdk(tls) : Optional.empty();
    if (setting.isPresent()) {
      return setting;
    }
    if (!OpenSsl.isAvailable() || !"BoringSSL".equals(OpenSsl.versionString())) {
      return Optional.of(
          "BoringSSL does not load on this platform, or java.io.tmpdir is read-only or noexec");
    }
    return completesHandshake(keys)
        ? Optional.empty()
        : Optional.of("BoringSSL cannot use this key or certificate");
  }

  private static Optional<String> settingForJdk(GatewaySettings.Tls tls)
      throws GeneralSecurityException {
    if (tls.clientCertificates() != ClientCertificates.NONE) {
      return Optional.of("BoringSSL would refuse client certificates with Ed25519 or P-521 keys");
    }
    String provider = SSLContext.getInstance("TLS").getProvider().getName();
    if (!provider.equals("SunJSSE")) {
      return Optional.of("the JDK is configured to use " + provider);
    }
    return JDK_PROPERTIES.stream()
        .filter(name -> System.getProperty(name) != null)
        .findFirst()
        .map(name -> name + " is set");
  }

  /** Marks keys as BoringSSL's, which then parses them once and not in every handshake. */
  static KeyManagerFactory adopt(KeyManagerFactory keys) {
    return new OpenSslCachingX509KeyManagerFactory(keys);
  }

  static boolean hasAdopted(KeyManagerFactory keys) {
    return keys instanceof OpenSslCachingX509KeyManagerFactory;
  }

  /**
   * A server with no protocol or cipher suite that the JDK has disabled. It delegates no task,
   * because {@link HandshakeHandler} runs its whole handshake off the event loop.
   */
  static SslContextBuilder server(KeyManagerFactory keys) throws SSLException {
    SSLEngine jdk;
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[0], new TrustManager[0], null);
      jdk = context.createSSLEngine();
    } catch (GeneralSecurityException e) {
      throw new SSLException(e);
    }
    jdk.setUseClientMode(false);
    return SslContextBuilder.forServer(keys)
        .sslProvider(SslProvider.OPENSSL)
        .option(OpenSslContextOption.USE_TASKS, false)
        .protocols(
            Arrays.stream(jdk.getEnabledProtocols())
                .filter(ServerOptions.TLS_VERSIONS::contains)
                .toList())
        .ciphers(
            Arrays.stream(jdk.getEnabledCipherSuites())
                .filter(OpenSsl::isCipherSuiteAvailable)
                .toList());
  }

  /** BoringSSL examines a key only in a handshake, so this runs one in memory. */
  static boolean completesHandshake(KeyManagerFactory keys) {
    SSLEngine client = null;
    SSLEngine server = null;
    try {
      server =
          server(adopt(keys))
              .trustManager(InsecureTrustManagerFactory.INSTANCE)
              .build()
              .newEngine(ByteBufAllocator.DEFAULT);
      client =
          SslContextBuilder.forClient()
              .sslProvider(SslProvider.OPENSSL)
              .option(OpenSslContextOption.USE_TASKS, false)
              .endpointIdentificationAlgorithm(null)
              .trustManager(InsecureTrustManagerFactory.INSTANCE)
              .build()
              .newEngine(ByteBufAllocator.DEFAULT);
      return shakeHands(client, server);
    } catch (SSLException unusable) {
      return false;
    } finally {
      ReferenceCountUtil.release(client);
      ReferenceCountUtil.release(server);
    }
  }

  private static boolean shakeHands(SSLEngine client, SSLEngine server) throws SSLException {
    ByteBuffer toServer = ByteBuffer.allocate(TRIAL_BUFFER_BYTES);
    ByteBuffer toClient = ByteBuffer.allocate(TRIAL_BUFFER_BYTES);
    ByteBuffer plain = ByteBuffer.allocate(TRIAL_BUFFER_BYTES);
    server.beginHandshake();
    for (int step = 0; step < TRIAL_STEPS_MAX; step++) {
      send(client, toServer, server, plain);
      send(server, toClient, client, plain);
      if (server.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING) {
        return true;
      }
    }
    return false;
  }

  private static void send(SSLEngine from, ByteBuffer wire, SSLEngine to, ByteBuffer plain)
      throws SSLException {
    from.wrap(ByteBuffer.allocate(0), wire);
    to.unwrap(wire.flip(), plain);
    wire.compact();
  }
}
