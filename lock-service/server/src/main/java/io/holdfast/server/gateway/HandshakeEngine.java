package io.holdfast.server.gateway;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.spi.tls.DefaultSslContextFactory;
import io.vertx.core.spi.tls.SslContextFactory;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * The JDK's TLS engine, with its delegated tasks on {@link Handshakes}. The worker pool of Vert.x
 * does not know a task's connection, so it would also run those of clients that have given up.
 */
final class HandshakeEngine extends JdkSSLEngineOptions {
  private final Handshakes handshakes;

  HandshakeEngine(Handshakes handshakes) {
    this.handshakes = handshakes;
  }

  @Override
  public JdkSSLEngineOptions copy() {
    return new HandshakeEngine(handshakes);
  }

  @Override
  public SslContextFactory sslContextFactory() {
    return new DefaultSslContextFactory(SslProvider.JDK, false) {
      @Override
      public SslContext create() throws SSLException {
        return new Context(super.create());
      }
    };
  }

  private final class Context extends DelegatingSslContext {
    Context(SslContext jdk) {
      super(jdk);
    }

    @Override
    protected void initEngine(SSLEngine engine) {}

    @Override
    protected SslHandler newHandler(ByteBufAllocator buffers, boolean startTls, Executor unused) {
      return new HandshakeHandler(newEngine(buffers), startTls, handshakes);
    }

    @Override
    protected SslHandler newHandler(
        ByteBufAllocator buffers, String host, int port, boolean startTls, Executor unused) {
      return new HandshakeHandler(newEngine(buffers, host, port), startTls, handshakes);
    }
  }
}
