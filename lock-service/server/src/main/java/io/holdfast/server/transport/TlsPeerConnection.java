package io.holdfast.server.transport;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import javax.net.ssl.SSLSocket;
import org.jgroups.blocks.cs.TcpBaseServer;
import org.jgroups.blocks.cs.TcpConnection;
import org.jgroups.util.Util;
import org.jspecify.annotations.Nullable;

/** A connection under TLS. Only the bundler thread of this peer waits for the network. */
final class TlsPeerConnection extends TcpConnection implements PeerConnection {
  private final PeerLink link;
  private final PeerCertificates certificates;
  private volatile @Nullable TurnTakingSocket plain;
  private volatile @Nullable SSLSocket secured;
  private volatile boolean shakingHands;
  private volatile boolean established;
  private volatile boolean disowned;

  TlsPeerConnection(
      DialedAddress address, TcpBaseServer server, PeerLink link, PeerCertificates certificates)
      throws Exception {
    super(address, server);
    this.link = link;
    this.certificates = certificates;
  }

  @Override
  public PeerLink link() {
    return link;
  }

  @Override
  public void open() throws Exception {
    shakingHands = true;
    sock.setSoLinger(true, 0); // A close discards what is unsent.
    connect(peer_addr, false);
    TurnTakingSocket below = new TurnTakingSocket(sock.getChannel());
    plain = below;
    SSLSocket tls = PeerCertificates.secure(below, certificates.context());
    secured = tls;
    tls.startHandshake();
    certificates.require(tls, link.peer());
    out = super.createDataOutputStream(below.inTurn(tls.getOutputStream()));
    // No buffer: one that is closed during a read fails in a way that JGroups logs as a fault.
    in = new DataInputStream(below.inTurn(tls.getInputStream()));
    shakingHands = false;
    established = true;
    start(); // reads, to notice when the other side closes
  }

  /** JGroups asks for this before the handshake, when nothing may be written. */
  @Override
  protected DataOutputStream createDataOutputStream(OutputStream unsecured) {
    return new DataOutputStream(OutputStream.nullOutputStream());
  }

  @Override
  protected void doClose() {
    if (secured != null && !disowned) {
      link.securedBroke((DialedAddress) peer_addr);
    }
    Util.close(secured, sock);
    Util.close(plain); // Read last: one that is made later finds its channel closed.
    super.doClose();
  }

  @Override
  public boolean isShakingHands() {
    return shakingHands;
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws Exception {
    send_lock.lock();
    try {
      locklessSend(bytes, offset, length);
    } finally {
      send_lock.unlock();
    }
  }

  /** Takes no more than one record, because the caller has to encrypt it. */
  @Override
  public Taken offer(byte[] bytes, int length) throws IOException {
    TurnTakingSocket below = plain;
    SSLSocket tls = secured;
    int packetBytes = Integer.BYTES + length;
    if (!established
        || below == null
        || tls == null
        || packetBytes > ConnectionEvents.PART_BYTES
        || !send_lock.tryLock()) {
      return Taken.NOTHING;
    }
    try {
      byte[] packet = ByteBuffer.allocate(packetBytes).putInt(length).put(bytes, 0, length).array();
      return below.offer(tls.getOutputStream(), packet);
    } finally {
      send_lock.unlock();
    }
  }

  @Override
  public void finish() throws IOException {
    Objects.requireNonNull(plain).awaitSent();
  }

  @Override
  public void disown() {
    disowned = true;
  }

  @Override
  public boolean isMissed() {
    return established && !disowned;
  }

  @Override
  public void abort() {
    try {
      close(false);
    } catch (IOException e) {
      server.log().debug("closing a connection to " + peer_addr, e);
    }
  }
}
