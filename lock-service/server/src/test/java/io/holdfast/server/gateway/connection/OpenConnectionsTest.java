package io.holdfast.server.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.gateway.GatewayHarness;
import io.holdfast.server.gateway.access.DescriptorLimit;
import io.netty.channel.embedded.EmbeddedChannel;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** All connections here have the same ends, as when a NAT reuses a port. */
class OpenConnectionsTest {
  private final List<ClientSocket> evicted = new ArrayList<>();
  private OpenConnections connections;
  private ServerSocketChannel port;
  private SocketChannel socket;

  @BeforeEach
  void connect() throws IOException {
    GatewayHarness.Settings settings = new GatewayHarness.Settings();
    settings.connections = 1;
    connections = new OpenConnections(settings.build().bounds());
    port =
        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    socket = SocketChannel.open(port.getLocalAddress());
  }

  @AfterEach
  void close() throws IOException {
    socket.close();
    port.close();
  }

  @Test
  void droppingAConnectionKeepsItsSuccessor() {
    ClientSocket stale = accept();
    ClientSocket successor = accept();
    connections.admitted(successor);
    connections.drop(stale);

    assertThat(connections.count()).isEqualTo(1);
    assertThat(
            connections.find(
                SocketAddress.inetSocketAddress(successor.remoteAddress()),
                SocketAddress.inetSocketAddress(successor.localAddress())))
        .isSameAs(successor.entry());
  }

  @Test
  void admissionRestartsTheIdleTimeOfThatConnectionOnly() {
    ClientSocket first = accept();
    ClientSocket second = accept();
    connections.admitted(first);
    for (int i = 0; i < DescriptorLimit.SPARE; i++) {
      accept();
    }
    assertThat(evicted).containsExactly(second);
  }

  private ClientSocket accept() {
    ClientBytes bytes = new ClientBytes(1 << 20);
    ClientSocket accepted =
        new ClientSocket(
            new EmbeddedChannel(), socket, bytes, bytes, new LoopShares(100), client -> {});
    assertThat(connections.accepted(accepted, evicted::add)).isTrue();
    return accepted;
  }
}
