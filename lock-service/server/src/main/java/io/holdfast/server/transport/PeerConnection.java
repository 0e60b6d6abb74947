package io.holdfast.server.transport;

import java.io.IOException;
import org.jgroups.Address;

/** An outgoing connection. Its bundler thread writes; any thread may offer or abort. */
interface PeerConnection {
  PeerLink link();

  /** The {@link DialedAddress} that it was created with. */
  Address peerAddress();

  /** Connects. Blocks no longer than the connect and handshake do; {@link #abort} ends it. */
  void open() throws Exception;

  /**
   * Whether the TCP or TLS handshake is in progress. A busy peer may need a second for it, so do
   * not drop the connection for its silence.
   */
  boolean isShakingHands();

  /**
   * Returns when the kernel has taken all bytes.
   *
   * @throws IOException if the connection is or gets closed
   */
  void write(byte[] bytes, int offset, int length) throws Exception;

  /**
   * Writes as much as the kernel takes at once, and never waits. Takes nothing while another packet
   * is being written.
   *
   * @param bytes not changed before all of them are taken
   */
  Taken offer(byte[] bytes, int length) throws Exception;

  /**
   * Returns when the kernel has taken what an {@link #offer} began with.
   *
   * @throws IOException if the connection is or gets closed
   */
  void finish() throws Exception;

  /** How far an {@link #offer} came. */
  enum Taken {
    NOTHING,
    BEGUN,
    ALL
  }

  boolean isClosed();

  /** This side is about to close the connection, so its end must not be reported. */
  void disown();

  /** Whether the connection was established, and this side did not mean to close it. */
  boolean isMissed();

  /** Closes without writing anything. Idempotent. */
  void abort();
}
