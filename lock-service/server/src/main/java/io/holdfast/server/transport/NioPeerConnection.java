package io.holdfast.server.transport;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import org.jgroups.blocks.cs.NioConnection;
import org.jgroups.stack.IpAddress;

/**
 * A connection in the clear. JGroups' own queues what the kernel does not take at once, 32 buffers
 * of any size, and drops beyond that without a word. Here the writer waits until the kernel took
 * everything, so that all unsent bytes count against the link's bound. Only the bundler thread of
 * this one peer waits.
 */
final class NioPeerConnection extends NioConnection implements PeerConnection {
  /** The writer checks this often, in case a wake-up of the selector was lost. */
  private static final long RECHECK_MILLIS = 100;

  private final SelectorServer selector;
  private final PeerLink link;
  private final Condition progress = send_lock.newCondition();
  private volatile boolean opening = true;
  private volatile boolean established;
  private volatile boolean disowned;

  NioPeerConnection(IpAddress address, SelectorServer server, PeerLink link) throws Exception {
    super(address, server);
    this.selector = server;
    this.link = link;
    // The writer does not change the bytes until all are taken, so no copy is needed. JGroups
    // reuses one buffer for the length, so a packet begins only when the previous one has left.
    copyOnPartialWrite(false);
  }

  @Override
  public PeerLink link() {
    return link;
  }

  @Override
  public void open() throws Exception {
    // Blocking, because the selector would swallow the cause of a failure.
    SocketAddress remote = ((IpAddress) peer_addr).getSocketAddress();
    channel.configureBlocking(true);
    channel.socket().connect(remote, server.socketConnectionTimeout());
    if (remote.equals(channel.getLocalAddress())) {
      throw new ConnectException("nothing listens there, and the socket connected to itself");
    }
    channel.configureBlocking(false);
    selector.watch(channel, this);
    opening = false;
  }

  @Override
  public boolean isShakingHands() {
    return opening;
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws Exception {
    send_lock.lock();
    try {
      awaitTaken(); // a ping can overtake the rest of an offered frame in the bundler's queue
      send(ByteBuffer.wrap(bytes, offset, length), true);
      awaitTaken();
      established = true;
    } finally {
      send_lock.unlock();
    }
  }

  @Override
  public Taken offer(byte[] bytes, int length) throws Exception {
    if (!established || !send_lock.tryLock()) {
      return Taken.NOTHING;
    }
    try {
      if (send_buf.hasRemaining()) {
        return Taken.NOTHING;
      }
      send(ByteBuffer.wrap(bytes, 0, length), true);
      return send_buf.hasRemaining() ? Taken.BEGUN : Taken.ALL;
    } finally {
      send_lock.unlock();
    }
  }

  @Override
  public void finish() throws Exception {
    send_lock.lock();
    try {
      awaitTaken();
    } finally {
      send_lock.unlock();
    }
  }

  private void awaitTaken() throws Exception {
    while (send_buf.hasRemaining()) {
      if (isClosed()) {
        throw new ClosedChannelException();
      }
      // An interest set while the selector sleeps takes effect when it wakes.
      key().selector().wakeup();
      if (!progress.await(RECHECK_MILLIS, TimeUnit.MILLISECONDS) && !isClosed()) {
        send();
      }
    }
  }

  /** Called by the selector when the kernel has room. */
  @Override
  public boolean send() throws Exception {
    boolean finished = super.send();
    if (finished) {
      wakeWriter();
    }
    return finished;
  }

  @Override
  public void close(boolean graceful) throws IOException {
    super.close(graceful);
    wakeWriter();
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

  private void wakeWriter() {
    send_lock.lock();
    try {
      progress.signalAll();
    } finally {
      send_lock.unlock();
    }
  }
}
