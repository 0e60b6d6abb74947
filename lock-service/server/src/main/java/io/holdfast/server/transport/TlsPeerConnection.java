package io.holdfast.server.transport;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import javax.net.ssl.SSLSocket;
import org.jgroups.blocks.cs.TcpBaseServer;
import org.jgroups.blocks.cs.TcpConnection;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.Util;
import org.jspecify.annotations.Nullable;

/** A connection under TLS, with blocking writes: only the bundler thread of this peer waits. */
final class TlsPeerConnection extends TcpConnection implements PeerConnection {
  private final PeerLink link;
  private final PeerCertificates certificates;
  private volatile @Nullable SSLSocket secured;
  private volatile boolean shakingHands;
  private volatile boolean established;
  private volatile boolean disowned;

  TlsPeerConnection(
      IpAddress address, TcpBaseServer server, PeerLink link, PeerCertificates certificates)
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
    sock.setSoLinger(true, 0); // Else a close under TLS waits for a blocked write.
    connect(peer_addr, false);
    SSLSocket tls = certificates.secure(sock);
    secured = tls;
    tls.startHandshake();
    certificates.require(tls, link.peer());
    TurnTakingSocket plain = (TurnTakingSocket) sock;
    out = super.createDataOutputStream(plain.inTurn(tls.getOutputStream()));
    // No buffer: one that is closed during a read fails in a way that JGroups logs as a fault.
    in = new DataInputStream(plain.inTurn(tls.getInputStream()));
    shakingHands = false;
    established = true;
    start(); // reads, to notice when the other side closes
  }

  /** JGroups asks for this before the handshake, when nothing may be written. */
  @Override
  protected DataOutputStream createDataOutputStream(OutputStream plain) {
    return new DataOutputStream(OutputStream.nullOutputStream());
  }

  @Override
  protected void doClose() {
    if (secured != null && !disowned) {
      link.securedBroke();
    }
    Util.close(secured);
    super.doClose();
  }

  @Override
  public boolean isShakingHands() {
    return shakingHands;
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws Exception {
    locklessSend(bytes, offset, length);
  }

  /** A write under TLS may block, so it is left to the bundler thread. */
  @Override
  public Taken offer(byte[] bytes, int length) {
    return Taken.NOTHING;
  }

  @Override
  public void finish() {
    // Nothing was begun.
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
