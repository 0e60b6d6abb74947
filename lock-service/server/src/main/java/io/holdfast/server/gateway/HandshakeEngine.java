package io.holdfast.server.gateway;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.spi.tls.DefaultSslContextFactory;
import io.vertx.core.spi.tls.SslContextFactory;
import java.util.Objects;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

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
      return handler(newEngine(buffers), startTls);
    }

    @Override
    protected SslHandler newHandler(
        ByteBufAllocator buffers, String host, int port, boolean startTls, Executor unused) {
      return handler(newEngine(buffers, host, port), startTls);
    }
  }

  private SslHandler handler(SSLEngine engine, boolean startTls) {
    Tasks tasks = new Tasks();
    return new SslHandler(engine, startTls, tasks) {
      @Override
      public void handlerAdded(ChannelHandlerContext context) throws Exception {
        ClientSocket socket = (ClientSocket) context.channel();
        tasks.ofSocket = handshakes.of(socket.client(), socket::isOpen);
        super.handlerAdded(context);
      }
    };
  }

  /** A handler needs its executor before it has a socket. */
  private static final class Tasks implements Executor {
    private volatile @Nullable Executor ofSocket;

    @Override
    public void execute(Runnable task) {
      Objects.requireNonNull(ofSocket).execute(task);
    }
  }
}
