package io.holdfast.server.gateway.tls;

import io.holdfast.server.gateway.connection.ClientSocket;
import io.holdfast.server.gateway.connection.Handshakes;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * TLS of one client connection, with its tasks on {@link Handshakes}. The handshake's timeout does
 * not count the time in that queue, which is not the client's fault.
 */
class HandshakeHandler extends SslHandler {
  private static final long CHECK_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);

  private final Handshakes handshakes;
  private final Tasks tasks;
  private long deadlineNanos;

  HandshakeHandler(SSLEngine engine, boolean startTls, Handshakes handshakes) {
    this(engine, startTls, handshakes, new Tasks());
  }

  private HandshakeHandler(SSLEngine engine, boolean startTls, Handshakes handshakes, Tasks tasks) {
    super(engine, startTls, tasks);
    this.handshakes = handshakes;
    this.tasks = tasks;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) throws Exception {
    ClientSocket socket = (ClientSocket) context.channel();
    tasks.bind(handshakes.of(socket.client(), socket::isOpen));
    long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(getHandshakeTimeoutMillis());
    setHandshakeTimeoutMillis(0);
    super.handlerAdded(context);
    deadlineNanos = System.nanoTime() + timeoutNanos;
    closeIfOverdue(socket);
  }

  /** Runs a part of the handshake as if the engine had delegated it. */
  final void offload(Runnable task) {
    tasks.execute(task);
  }

  private void closeIfOverdue(ClientSocket socket) {
    if (handshakeFuture().isDone()) {
      return;
    }
    long leftNanos = deadlineNanos + tasks.queuedNanos() - System.nanoTime();
    if (leftNanos <= 0) {
      socket.cutOff();
      return;
    }
    Future<?> timer =
        socket
            .eventLoop()
            .schedule(
                () -> closeIfOverdue(socket),
                Math.max(leftNanos, CHECK_NANOS_MIN),
                TimeUnit.NANOSECONDS);
    Future<?> unused = handshakeFuture().addListener(done -> timer.cancel(false));
  }

  /** A handler needs its executor before it has a socket. One task at a time. */
  private static final class Tasks implements Executor {
    private @Nullable Executor ofSocket;
    private @Nullable Long queuedSinceNanos;
    private long earlierNanos;

    synchronized void bind(Executor executor) {
      ofSocket = executor;
    }

    @Override
    public synchronized void execute(Runnable task) {
      queuedSinceNanos = System.nanoTime();
      Objects.requireNonNull(ofSocket)
          .execute(
              () -> {
                dequeued();
                task.run();
              });
    }

    private synchronized void dequeued() {
      earlierNanos = queuedNanos();
      queuedSinceNanos = null;
    }

    synchronized long queuedNanos() {
      return earlierNanos + (queuedSinceNanos == null ? 0 : System.nanoTime() - queuedSinceNanos);
    }
  }
}
