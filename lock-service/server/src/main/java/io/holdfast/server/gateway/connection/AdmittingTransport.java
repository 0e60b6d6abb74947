package io.holdfast.server.gateway.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFactory;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.InternetProtocolFamily;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.vertx.core.spi.transport.Transport;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Java's own sockets, each a {@link ClientSocket}, with a check of each accepted connection. Vert.x
 * shows a connection only after its TLS handshake, so one that never shakes hands could hold a
 * descriptor for long.
 */
public final class AdmittingTransport implements io.vertx.core.transport.Transport, Transport {
  private static final Transport SOCKETS = NIO.implementation();

  /**
   * Requests arrive whole, nearly always. What waits for its end is copied in each collection, so
   * it may be only this part of what the peer keeps for its clients.
   */
  private static final int PARTS_UNFINISHED = 4;

  private final GatewayParts parts;
  private final OpenConnections connections;
  private final ClientBytes unread;
  private final ClientBytes unfinished;
  private final LoopShares shares;

  public AdmittingTransport(GatewayParts parts) {
    this.parts = parts;
    this.connections = parts.connections();
    long bytesMax = parts.settings().bounds().clientBytes();
    this.unread = new ClientBytes(bytesMax);
    this.unfinished = new ClientBytes(bytesMax / PARTS_UNFINISHED);
    this.shares = new LoopShares(parts.settings().bounds().sharePercent());
  }

  @Override
  public ChannelFactory<? extends ServerChannel> serverChannelFactory(boolean domainSocket) {
    return AdmittingChannel::new;
  }

  private final class AdmittingChannel extends NioServerSocketChannel {
    private @Nullable NewConnections arrivals;

    @Override
    protected void doClose() throws Exception {
      super.doClose();
      if (arrivals != null) {
        arrivals.close();
      }
    }

    @Override
    protected int doReadMessages(List<Object> accepted) throws Exception {
      if (connections.isClosingMany()) {
        config().setAutoRead(false); // The kernel keeps those that come meanwhile.
        Future<?> unused =
            eventLoop().schedule(() -> config().setAutoRead(true), 1, TimeUnit.MILLISECONDS);
        return 0;
      }
      ClientSocket newest = accept();
      if (newest == null) {
        return 0;
      }
      if (arrivals == null) {
        arrivals = new NewConnections(parts, shares, eventLoop(), pipeline()::fireChannelRead);
      }
      arrivals.accepted(newest);
      return 1;
    }

    private @Nullable ClientSocket accept() throws IOException {
      SocketChannel socket = javaChannel().accept();
      try {
        return socket == null
            ? null
            : new ClientSocket(this, socket, unread, unfinished, shares, parts::cutOff);
      } catch (ChannelException goneAlready) { // Netty would close the port.
        socket.close();
        return null;
      }
    }
  }

  @Override
  public String name() {
    return NIO.name();
  }

  @Override
  public boolean available() {
    return true;
  }

  @Override
  public Throwable unavailabilityCause() {
    return NIO.unavailabilityCause();
  }

  @Override
  public Transport implementation() {
    return this;
  }

  @Override
  public IoHandlerFactory ioHandlerFactory() {
    return SOCKETS.ioHandlerFactory();
  }

  @Override
  @SuppressWarnings("deprecation") // The interface demands it, but the gateway sends no datagrams.
  public DatagramChannel datagramChannel(InternetProtocolFamily family) {
    return SOCKETS.datagramChannel(family);
  }

  @Override
  public ChannelFactory<? extends DatagramChannel> datagramChannelFactory() {
    return SOCKETS.datagramChannelFactory();
  }

  @Override
  public ChannelFactory<? extends Channel> channelFactory(boolean domainSocket) {
    return SOCKETS.channelFactory(domainSocket);
  }
}
