package io.holdfast.server.transport;

import com.google.common.net.HostAndPort;
import io.holdfast.raft.message.FrameCodec;
import java.io.IOException;
import java.net.InetAddress;
import org.jgroups.protocols.BasicTCP;

/** The one protocol of a channel: JGroups' transport, in the clear or under TLS. */
interface FrameStack {
  BasicTCP protocol();

  /** The port listened on, once the channel is connected. */
  int port();

  PeerConnection create(DialedAddress address) throws Exception;

  /**
   * Closes all incoming connections, also new ones, without writing to them. JGroups itself writes
   * a last message, and under TLS that waits for ever if the other side never completed the
   * handshake.
   */
  void closeIncoming();

  /** What both variants have in common. */
  static void configure(
      BasicTCP protocol, HostAndPort listen, FrameBundler bundler, LinkTiming timing)
      throws IOException {
    protocol
        .tcpNodelay(true)
        .setSockConnTimeout(timing.connectMillis())
        .setMaxLength(FrameCodec.FRAME_BYTES_MAX)
        .logDetails(false);
    setAddresses(protocol, listen);
    protocol.setPortRange(0);
    protocol.useVirtualThreads(false);
    protocol.setMessageProcessingPolicy("all-direct");
    protocol.getThreadPool().setMinThreads(0).setMaxThreads(POOL_THREADS_MAX);
    protocol.setBundler(bundler);
  }

  /** Needed again once the channel exists: it overwrites these with jgroups.* system properties. */
  static void setAddresses(BasicTCP protocol, HostAndPort listen) throws IOException {
    protocol.setBindAddr(InetAddress.getByName(listen.getHost()));
    protocol.setBindPort(listen.getPort());
    protocol.setExternalAddr(null);
    protocol.setExternalPort(0);
    protocol.setClientBindAddr(null);
  }

  /**
   * Threads of JGroups' pool. It has little to do, because readers and bundlers have their own
   * threads.
   */
  int POOL_THREADS_MAX = 16;
}
