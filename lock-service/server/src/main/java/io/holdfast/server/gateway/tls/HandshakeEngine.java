package io.holdfast.server.gateway.tls;

import io.holdfast.server.gateway.connection.Handshakes;
import io.holdfast.server.log.RepeatedEvent;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.spi.tls.DefaultSslContextFactory;
import io.vertx.core.spi.tls.SslContextFactory;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * The TLS engine of the JDK or of {@link BoringSsl}, with its handshakes on {@link Handshakes}. The
 * worker pool of Vert.x does not know a task's connection, so it would also run those of clients
 * that have given up.
 */
public final class HandshakeEngine extends JdkSSLEngineOptions {
  private final Handshakes handshakes;
  private final RepeatedEvent refusals;

  public HandshakeEngine(Handshakes handshakes) {
    this(handshakes, new RepeatedEvent());
  }

  private HandshakeEngine(Handshakes handshakes, RepeatedEvent refusals) {
    this.refusals = refusals;
    this.handshakes = handshakes;
  }

  @Override
  public JdkSSLEngineOptions copy() {
    return new HandshakeEngine(handshakes, refusals);
  }

  @Override
  public SslContextFactory sslContextFactory() {
    return new Factory();
  }

  /** Vert.x would give BoringSSL all its cipher suites, and offers no access to its options. */
  private final class Factory extends DefaultSslContextFactory {
    private @Nullable KeyManagerFactory keys;
    private @Nullable TrustManagerFactory trust;
    private @Nullable ClientAuth clientAuth;
    private @Nullable List<String> protocols;

    Factory() {
      super(SslProvider.JDK, false);
    }

    @Override
    public SslContextFactory keyMananagerFactory(KeyManagerFactory keys) {
      this.keys = keys;
      return super.keyMananagerFactory(keys);
    }

    @Override
    public SslContextFactory trustManagerFactory(TrustManagerFactory trust) {
      this.trust = trust;
      return super.trustManagerFactory(trust);
    }

    @Override
    public SslContextFactory forServer(ClientAuth clientAuth) {
      this.clientAuth = clientAuth;
      return super.forServer(clientAuth);
    }

    @Override
    public SslContextFactory applicationProtocols(List<String> protocols) {
      this.protocols = protocols;
      return super.applicationProtocols(protocols);
    }

    @Override
    public SslContext create() throws SSLException {
      if (keys == null || !BoringSsl.hasAdopted(keys)) {
        return new Context(super.create());
      }
      SslContextBuilder builder =
          BoringSsl.server(keys).trustManager(trust).clientAuth(Objects.requireNonNull(clientAuth));
      if (protocols != null && !protocols.isEmpty()) {
        builder.applicationProtocolConfig(
            new ApplicationProtocolConfig(
                ApplicationProtocolConfig.Protocol.ALPN,
                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                protocols));
      }
      SslContext context = builder.build();
      // Netty's cache would keep thousands of sessions of clients that never return.
      ((OpenSslSessionContext) context.sessionContext()).setSessionCacheEnabled(false);
      return new Context(context);
    }
  }

  private final class Context extends DelegatingSslContext {
    Context(SslContext provider) {
      super(provider);
    }

    @Override
    protected void initEngine(SSLEngine engine) {}

    @Override
    protected SslHandler newHandler(ByteBufAllocator buffers, boolean startTls, Executor unused) {
      return handler(newEngine(buffers), startTls);
    }

    @Override
    protected SslHandler newHandler(
        ByteBufAllocator buffers, String host, int port, boolean startTls, Executor unused) {
      return handler(newEngine(buffers, host, port), startTls);
    }

    private SslHandler handler(SSLEngine engine, boolean startTls) {
      return engine instanceof ReferenceCountedOpenSslEngine
          ? new NativeHandshakeHandler(engine, startTls, handshakes, refusals)
          : new HandshakeHandler(engine, startTls, handshakes);
    }
  }
}
