package io.holdfast.server.transport;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.concurrent.locks.ReentrantLock;
import org.jgroups.util.Util;

/**
 * The connected socket below an outgoing {@code SSLSocket}. A write never waits: what the kernel
 * does not take is kept until {@link #awaitSent}. So the event loop can write under TLS.
 *
 * <p>The reader and the writer of the {@code SSLSocket} take turns, and neither waits for the
 * network in its turn. Both ends of a connection reach the limit of a key at the same byte. So the
 * writer updates the key just when the reader is asked to. The JDK has no lock around that: both
 * would derive the same next key and announce it, and the other end, two keys further, could
 * decrypt nothing more.
 */
final class TurnTakingSocket extends Socket {
  /** A writer leaves one record. Only replies to a peer that asks and never reads can add more. */
  private static final int UNSENT_BYTES_MAX = 64 << 10;

  private final ReentrantLock turn = new ReentrantLock(true);
  private final SocketChannel channel;
  private final Selector readable;
  private final Selector writable;

  /** Ready to be read; guarded by this. */
  private ByteBuffer unsent = ByteBuffer.allocate(0);

  TurnTakingSocket(SocketChannel channel) throws IOException {
    this.channel = channel;
    channel.configureBlocking(false);
    readable = selectorFor(SelectionKey.OP_READ);
    try {
      writable = selectorFor(SelectionKey.OP_WRITE);
    } catch (IOException e) {
      readable.close();
      throw e;
    }
  }

  private Selector selectorFor(int operation) throws IOException {
    Selector selector = Selector.open();
    try {
      channel.register(selector, operation);
      return selector;
    } catch (IOException e) {
      selector.close();
      throw e;
    }
  }

  /** Wraps the input of the {@code SSLSocket}. */
  InputStream inTurn(InputStream secured) {
    return new BlockReads() {
      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        turn.lock();
        try {
          return secured.read(bytes, offset, length);
        } finally {
          turn.unlock();
        }
      }
    };
  }

  /** Wraps the output of the {@code SSLSocket}. A write returns when the kernel has all bytes. */
  OutputStream inTurn(OutputStream secured) {
    return new BlockWrites() {
      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int at = 0; at < length; at += ConnectionEvents.PART_BYTES) {
          turn.lock();
          try {
            secured.write(bytes, offset + at, Math.min(ConnectionEvents.PART_BYTES, length - at));
          } finally {
            turn.unlock();
          }
          awaitSent();
        }
      }
    };
  }

  /** Writes to the {@code SSLSocket} if the turn is free and nothing is unsent. Never waits. */
  PeerConnection.Taken offer(OutputStream secured, byte[] bytes) throws IOException {
    if (hasUnsent() || !turn.tryLock()) {
      return PeerConnection.Taken.NOTHING;
    }
    try {
      secured.write(bytes);
    } finally {
      turn.unlock();
    }
    return hasUnsent() ? PeerConnection.Taken.BEGUN : PeerConnection.Taken.ALL;
  }

  /** Returns when the kernel has all that was written. */
  void awaitSent() throws IOException {
    while (hasUnsent()) {
      await(writable);
      send(ByteBuffer.allocate(0));
    }
  }

  private synchronized boolean hasUnsent() {
    return unsent.hasRemaining();
  }

  private synchronized void send(ByteBuffer fresh) throws IOException {
    try {
      if (unsent.hasRemaining()) {
        channel.write(unsent);
      }
      if (!unsent.hasRemaining()) {
        channel.write(fresh);
      }
    } catch (IOException e) {
      throw broken(e);
    }
    if (unsent.remaining() + fresh.remaining() > UNSENT_BYTES_MAX) {
      throw new SocketException("the peer is not reading");
    }
    if (fresh.hasRemaining()) {
      unsent =
          ByteBuffer.allocate(unsent.remaining() + fresh.remaining()).put(unsent).put(fresh).flip();
    }
  }

  private int receive(ByteBuffer into) throws IOException {
    try {
      return channel.read(into);
    } catch (IOException e) {
      throw broken(e);
    }
  }

  private void await(Selector selector) throws IOException {
    try {
      selector.select(ready -> {});
    } catch (ClosedSelectorException e) {
      throw broken(new ClosedChannelException());
    }
    if (Thread.currentThread().isInterrupted()) { // No selector would wait any more.
      throw new SocketException("Closed by interrupt");
    }
  }

  /** As a plain socket fails: TLS and JGroups take any other exception for a fault of theirs. */
  private static SocketException broken(IOException cause) {
    SocketException broken =
        new SocketException(cause.getMessage() == null ? "Socket closed" : cause.getMessage());
    broken.initCause(cause);
    return broken;
  }

  @Override
  public InputStream getInputStream() {
    return new BlockReads() {
      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        boolean hasTurn = turn.isHeldByCurrentThread(); // Not in the first handshake.
        if (hasTurn) {
          turn.unlock();
        }
        try {
          if (!hasTurn) {
            awaitSent();
          }
          ByteBuffer into = ByteBuffer.wrap(bytes, offset, length);
          int count = receive(into);
          for (; count == 0 && length > 0; count = receive(into)) {
            await(readable);
          }
          return count;
        } finally {
          if (hasTurn) {
            turn.lock();
          }
        }
      }
    };
  }

  @Override
  public OutputStream getOutputStream() {
    return new BlockWrites() {
      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        send(ByteBuffer.wrap(bytes, offset, length));
      }
    };
  }

  /** The kernel closes a channel only once no selector has it. */
  @Override
  @SuppressWarnings("UnsynchronizedOverridesSynchronized") // It must end a send that has the lock.
  public void close() {
    Util.close(channel, readable, writable);
  }

  @Override
  public boolean isClosed() {
    return !channel.isOpen();
  }

  @Override
  public boolean isConnected() {
    return true;
  }

  @Override
  public SocketAddress getRemoteSocketAddress() {
    return channel.socket().getRemoteSocketAddress();
  }

  @Override
  public InetAddress getInetAddress() {
    return channel.socket().getInetAddress();
  }

  @Override
  public int getPort() {
    return channel.socket().getPort();
  }

  /** A close under TLS then waits for no writer. */
  @Override
  public int getSoLinger() {
    return 0;
  }

  @Override
  public int getSoTimeout() {
    return 0;
  }

  /** TLS sets one to read what has arrived before it closes; here nothing counts as available. */
  @Override
  public void setSoTimeout(int millis) {}

  @Override
  public void shutdownInput() throws IOException {
    try {
      channel.shutdownInput();
    } catch (IOException e) {
      throw broken(e);
    }
  }

  @Override
  public void shutdownOutput() throws IOException {
    try {
      channel.shutdownOutput();
    } catch (IOException e) {
      throw broken(e);
    }
  }

  @Override
  public boolean isInputShutdown() {
    return channel.socket().isInputShutdown();
  }

  @Override
  public boolean isOutputShutdown() {
    return channel.socket().isOutputShutdown();
  }

  private abstract static class BlockReads extends InputStream {
    @Override
    public abstract int read(byte[] bytes, int offset, int length) throws IOException;

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }
  }

  private abstract static class BlockWrites extends OutputStream {
    @Override
    public abstract void write(byte[] bytes, int offset, int length) throws IOException;

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }
  }
}
