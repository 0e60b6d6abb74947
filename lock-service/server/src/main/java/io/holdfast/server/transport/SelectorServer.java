package io.holdfast.server.transport;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.function.Function;
import org.jgroups.Address;
import org.jgroups.blocks.cs.NioConnection;
import org.jgroups.blocks.cs.NioServer;
import org.jgroups.protocols.TP;

/** JGroups' selector, which here also reports the reads that complete no packet. */
final class SelectorServer extends NioServer {
  private final Function<Address, SlowPacket> slowPackets;

  SelectorServer(TP protocol, Function<Address, SlowPacket> slowPackets) throws Exception {
    super(
        protocol.getThreadFactory(),
        protocol.getSocketFactory(),
        protocol.getBindAddr(),
        protocol.getBindPort(),
        protocol.getBindPort(),
        null,
        0,
        0);
    this.slowPackets = slowPackets;
  }

  /** Starts to read a connected channel. */
  void watch(SocketChannel connected, NioConnection connection) throws Exception {
    connection.key(register(connected, SelectionKey.OP_READ, connection));
  }

  @Override
  protected void handleAccept(SelectionKey key) throws Exception {
    SocketChannel accepted = channel.accept();
    if (accepted == null) {
      return;
    }
    try {
      Incoming incoming = new Incoming(accepted);
      watch(accepted, incoming);
      handleIncomingConnection(incoming.peerAddress(), incoming);
    } catch (IOException | RuntimeException | Error e) {
      accepted.close();
      throw e;
    }
  }

  private final class Incoming extends NioConnection {
    private final SlowPacket slow = slowPackets.apply(peer_addr);
    private boolean completed;

    Incoming(SocketChannel accepted) throws Exception {
      super(accepted, SelectorServer.this);
    }

    /** The selector calls this when bytes have arrived, or the connection has ended. */
    @Override
    public void read() throws Exception {
      completed = false;
      super.read();
      if (completed) {
        slow.completed();
      } else if (!isClosed()) {
        slow.partArrived(System.nanoTime());
      }
    }

    @Override
    protected boolean _read() throws Exception {
      boolean packet = super._read();
      completed |= packet;
      return packet;
    }
  }
}
