package io.holdfast.bench.holdfast;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * A TCP proxy that delays all bytes by a fixed time in each direction, without limiting the rate.
 * Unlike netem, it needs no privileges and no kernel module. Thread-safe.
 */
final class DelayProxy implements AutoCloseable {
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int CHUNKS_MAX = 1_024;

  private final long delayNanos;
  private final Recorder delays = new Recorder(3);
  private final Set<Closeable> sockets = ConcurrentHashMap.newKeySet();

  /** What one read returned; no bytes mark the end of the stream. */
  private record Chunk(byte[] bytes, long readNanos) {}

  DelayProxy(Duration delay) {
    this.delayNanos = delay.toNanos();
  }

  /** Forwards the connections to one address to another, and returns the port that listens. */
  int forward(InetSocketAddress from, InetSocketAddress to) throws IOException {
    ServerSocket listener = new ServerSocket();
    sockets.add(listener);
    listener.bind(from);
    start(
        () -> {
          while (!listener.isClosed()) {
            connect(listener.accept(), to);
          }
        });
    return listener.getLocalPort();
  }

  /** Microseconds from each read to the end of its write, since the last call. */
  Histogram takeDelays() {
    return delays.getIntervalHistogram();
  }

  private void connect(Socket near, InetSocketAddress to) {
    Socket far = new Socket();
    sockets.add(near);
    sockets.add(far);
    try {
      far.connect(to);
      near.setTcpNoDelay(true);
      far.setTcpNoDelay(true);
      pipe(near, far);
      pipe(far, near);
    } catch (IOException notListening) {
      close(near);
      close(far);
    }
  }

  private void pipe(Socket from, Socket to) {
    BlockingQueue<Chunk> chunks = new LinkedBlockingQueue<>(CHUNKS_MAX);
    start(() -> read(from, chunks));
    start(
        () -> {
          try {
            write(chunks, to);
          } finally {
            close(from);
            close(to);
            chunks.clear(); // The reader may wait for capacity.
          }
        });
  }

  private static void read(Socket from, BlockingQueue<Chunk> chunks)
      throws IOException, InterruptedException {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      InputStream in = from.getInputStream();
      for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
        chunks.put(new Chunk(Arrays.copyOf(buffer, count), System.nanoTime()));
      }
    } finally {
      chunks.put(new Chunk(new byte[0], 0));
    }
  }

  private void write(BlockingQueue<Chunk> chunks, Socket to)
      throws IOException, InterruptedException {
    for (Chunk chunk = chunks.take(); chunk.bytes().length > 0; chunk = chunks.take()) {
      long due = chunk.readNanos() + delayNanos;
      while (due - System.nanoTime() > 0) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      to.getOutputStream().write(chunk.bytes());
      delays.recordValue((System.nanoTime() - chunk.readNanos()) / 1_000);
    }
  }

  private interface Task {
    void run() throws IOException, InterruptedException;
  }

  private static void start(Task task) {
    Thread thread =
        new Thread(
            () -> {
              try {
                task.run();
              } catch (IOException | InterruptedException closed) {
                // The socket is closed; peers reconnect by themselves.
              }
            },
            "delay-proxy");
    thread.setDaemon(true);
    thread.start();
  }

  private void close(Closeable socket) {
    sockets.remove(socket);
    try {
      socket.close();
    } catch (IOException e) {
      // The socket is unusable either way.
    }
  }

  @Override
  public void close() {
    sockets.forEach(this::close);
  }
}
