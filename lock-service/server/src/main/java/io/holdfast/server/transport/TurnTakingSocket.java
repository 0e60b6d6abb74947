package io.holdfast.server.transport;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The plain socket below an {@code SSLSocket}, whose reader and writer it makes take turns. The
 * reader gives up its turn while it waits for the network.
 *
 * <p>Both ends of a connection reach the limit of a key at the same byte. So the writer updates the
 * key just when the reader is asked to. The JDK has no lock around that: both would derive the same
 * next key and announce it, and the other end, two keys further, could decrypt nothing more.
 */
final class TurnTakingSocket extends Socket {
  private final ReentrantLock turn = new ReentrantLock(true);

  @Override
  public InputStream getInputStream() throws IOException {
    return new BlockReads(super.getInputStream()) {
      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        if (!turn.isHeldByCurrentThread()) { // The first handshake, or a close.
          return in.read(bytes, offset, length);
        }
        turn.unlock();
        try {
          return in.read(bytes, offset, length);
        } finally {
          turn.lock();
        }
      }
    };
  }

  /** Wraps the input of the {@code SSLSocket}. */
  InputStream inTurn(InputStream secured) {
    return new BlockReads(secured) {
      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        turn.lock();
        try {
          return in.read(bytes, offset, length);
        } finally {
          turn.unlock();
        }
      }
    };
  }

  /** Wraps the output of the {@code SSLSocket}. */
  OutputStream inTurn(OutputStream secured) {
    return new FilterOutputStream(secured) {
      @Override
      public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int at = 0; at < length; at += ConnectionEvents.PART_BYTES) {
          turn.lock();
          try {
            out.write(bytes, offset + at, Math.min(ConnectionEvents.PART_BYTES, length - at));
          } finally {
            turn.unlock();
          }
        }
      }
    };
  }

  private abstract static class BlockReads extends FilterInputStream {
    BlockReads(InputStream in) {
      super(in);
    }

    @Override
    public abstract int read(byte[] bytes, int offset, int length) throws IOException;

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }
  }
}
