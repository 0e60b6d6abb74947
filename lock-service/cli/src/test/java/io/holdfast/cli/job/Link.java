package io.holdfast.cli.job;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** One client's way to a peer. It names itself as the peer, so the client cannot go round it. */
final class Link implements AutoCloseable {
  private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
  private final String peer;
  private final int peerPort;
  private volatile boolean cut;

  Link(String peer) throws IOException {
    this.peer = peer;
    this.peerPort = Integer.parseInt(peer.substring(peer.lastIndexOf(':') + 1));
    inBackground(this::accept);
  }

  String endpoint() {
    return peer.substring(0, peer.lastIndexOf(':') + 1) + server.getLocalPort();
  }

  /** While it is cut, it drops all data. */
  void setCut(boolean isCut) {
    cut = isCut;
  }

  private void accept() {
    try {
      while (true) {
        Socket near = server.accept();
        Socket far = new Socket(InetAddress.getLoopbackAddress(), peerPort);
        inBackground(() -> copy(near, far));
        inBackground(() -> copy(far, near));
      }
    } catch (IOException closed) {
      // The test is over.
    }
  }

  private void copy(Socket from, Socket to) {
    byte[] bytes = new byte[65_536];
    try (from;
        to) {
      int count;
      while ((count = from.getInputStream().read(bytes)) > 0) {
        if (!cut) {
          String text = new String(bytes, 0, count, ISO_8859_1).replace(peer, endpoint());
          to.getOutputStream().write(text.getBytes(ISO_8859_1));
        }
      }
    } catch (IOException closed) {
      // The other direction has ended.
    }
  }

  private static void inBackground(Runnable task) {
    Thread thread = new Thread(task, "link");
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
