package io.holdfast.server.transport;

import java.io.DataInput;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Objects;
import org.jgroups.Address;
import org.jgroups.PhysicalAddress;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.BasicTCP;
import org.jgroups.stack.IpAddress;
import org.jspecify.annotations.Nullable;

/** One selector thread for all connections, in the clear. */
final class ClearStack extends BasicTCP implements FrameStack {
  private static final short PROTOCOL_ID = 7_801;

  static {
    ClassConfigurator.addProtocol(PROTOCOL_ID, ClearStack.class);
  }

  private final ConnectionEvents events;
  private final Refusals refusals;
  private volatile @Nullable SelectorServer server;

  ClearStack(ConnectionEvents events, Refusals refusals) {
    this.events = events;
    this.refusals = refusals;
    this.thread_factory = new LastingSelector();
  }

  @Override
  public BasicTCP protocol() {
    return this;
  }

  @Override
  public int port() {
    return ((IpAddress) server().localAddress()).getPort();
  }

  @Override
  public PeerConnection create(DialedAddress address) throws Exception {
    return new NioPeerConnection(address, server(), address.link());
  }

  @Override
  public void closeIncoming() {
    events.refuseNew();
    if (server != null) {
      clearConnections(false);
    }
  }

  @Override
  public void start() throws Exception {
    SelectorServer bound = new SelectorServer(this, events::slowPacketFrom);
    // One connection for each direction: so the peers need not agree on which of two survives.
    bound.usePeerConnections(false).receiver(this).addConnectionListener(this);
    bound.log(new ConnectionLog(refusals)).logDetails(log_details).timeService(time_service);
    bound
        .socketConnectionTimeout(sock_conn_timeout)
        .tcpNodelay(tcp_nodelay)
        .setMaxLength(max_length);
    server = bound;
    super.start();
    bound.start();
  }

  @Override
  public void stop() {
    if (server != null) {
      server.stop();
    }
    super.stop();
  }

  private SelectorServer server() {
    return Objects.requireNonNull(server, "the stack is not started");
  }

  @Override
  protected @Nullable PhysicalAddress getPhysicalAddress() {
    return server == null ? null : (PhysicalAddress) server.localAddress();
  }

  @Override
  public String printConnections() {
    return server().printConnections();
  }

  @Override
  public BasicTCP clearConnections(boolean graceful) {
    server().clearConnections(graceful);
    return this;
  }

  @Override
  public void retainAll(Collection<Address> members) {
    // JGroups calls this for a new view, and this channel has no views.
  }

  @Override
  public void send(Address receiver, byte[] data, int offset, int length) {
    throw new UnsupportedOperationException("frames leave through the bundler");
  }

  @Override
  public void receive(Address sender, byte[] data, int offset, int length) {
    events.packet(sender, data, offset, length);
  }

  @Override
  public void receive(Address sender, ByteBuffer buffer) {
    events.packet(sender, buffer);
  }

  @Override
  public void receive(Address sender, DataInput in, int length) throws Exception {
    events.packet(sender, in, length);
  }

  @Override
  public void connectionEstablished(Connection connection) {
    events.established(server(), connection);
  }

  @Override
  public void connectionClosed(Connection connection) {
    events.closed(server(), connection);
  }
}
