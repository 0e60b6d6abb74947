package io.holdfast.bench.worker;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * A TCP proxy between the members of a system, which delays all bytes in each direction without
 * limiting the rate. Unlike netem, it needs no privileges and no kernel module. Thread-safe.
 *
 * <p>It shares the processors with what it measures. So one thread reads all connections and one
 * writes them, and a message to several members wakes each thread once. One thread could not do
 * both, because a selector waits in whole milliseconds.
 */
public final class DelayProxy implements AutoCloseable {
  /** Members listen here, and the proxy takes their ports on the address that they announce. */
  public static final String BEHIND = "127.0.0.2";

  private static final int BUFFER_BYTES = 64 << 10;
  private static final int PENDING_BYTES_MAX = 64 << 20;
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final Selector selector = Selector.open();
  private final ScheduledExecutorService writer =
      new ScheduledThreadPoolExecutor(
          1, DelayProxy::daemon, new ThreadPoolExecutor.DiscardPolicy());
  private final ByteBuffer input = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private final Set<Closeable> listeners = ConcurrentHashMap.newKeySet();
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
  private final Links usual = new Links();
  private final Links near = new Links();

  /** The processes of the two members that are near each other, by member. Under the monitor. */
  private Map<Integer, Long> nearPids = Map.of();

  /** The links with one delay, and the delays that they achieved. */
  private static final class Links {
    private final Recorder micros = new Recorder(Measured.SIGNIFICANT_DIGITS);
    private volatile long delayNanos;
  }

  /** What one read returned; no bytes mark the end of the stream. */
  private record Chunk(ByteBuffer bytes, long readNanos, long dueNanos, Links links) {}

  /** Starts without a delay. */
  public DelayProxy() throws IOException {
    daemon(this::readAll).start();
  }

  /**
   * Forwards a member's port to the same port {@link #BEHIND} the proxy.
   *
   * @param timeout how long to wait for the member to listen. Others connect to the proxy at once,
   *     and not every system retries a connection that is then closed
   */
  public void forward(int member, int port, Duration timeout) throws IOException {
    ServerSocketChannel listener = ServerSocketChannel.open();
    listeners.add(listener);
    listener.bind(Members.address(port));
    daemon(() -> acceptAll(listener, member, port, timeout)).start();
  }

  /** Gives all links this delay, also those that are open. */
  public void setDelay(Duration delay) throws IOException {
    setDelays(delay, delay, Map.of());
  }

  /**
   * As {@link #setDelay}, but the link between two members gets another.
   *
   * @param pids the processes of those two, by member
   */
  synchronized void setDelays(Duration delay, Duration nearDelay, Map<Integer, Long> pids)
      throws IOException {
    usual.delayNanos = delay.toNanos();
    near.delayNanos = nearDelay.toNanos();
    nearPids = pids;
    assignLinks(connections);
  }

  /**
   * Microseconds from each read to the start of its write, since the last call. The write does not
   * count, because the receiver that it wakes may run before it returns.
   */
  Histogram takeDelays() {
    return usual.micros.getIntervalHistogram();
  }

  /** As {@link #takeDelays}, for the link between the two near members. */
  Histogram takeNearDelays() {
    return near.micros.getIntervalHistogram();
  }

  /** All members connect from the same address, so only the kernel knows which one did. */
  private synchronized void assignLinks(Set<Connection> some) throws IOException {
    Set<OpenSockets.Ports> opened = new HashSet<>();
    for (long pid : nearPids.values()) {
      opened.addAll(OpenSockets.of(pid));
    }
    for (Connection connection : some) {
      boolean isNear = nearPids.containsKey(connection.member) && opened.contains(connection.ports);
      connection.links = isNear ? near : usual;
    }
  }

  private void acceptAll(ServerSocketChannel listener, int member, int port, Duration timeout) {
    try {
      while (true) {
        SocketChannel from = listener.accept();
        try {
          OpenSockets.Ports ports = new OpenSockets.Ports(from.socket().getPort(), port);
          new Connection(member, ports, from, connect(port, timeout)).start();
        } catch (IOException | ClosedSelectorException failed) {
          from.close(); // Members reconnect by themselves.
        }
      }
    } catch (IOException closed) {
      // The proxy is closed.
    }
  }

  private static SocketChannel connect(int port, Duration timeout) throws IOException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (true) {
      try {
        return SocketChannel.open(new InetSocketAddress(BEHIND, port));
      } catch (ConnectException notListening) {
        if (System.nanoTime() - deadline >= 0) {
          throw notListening;
        }
        LockSupport.parkNanos(10 * RETRY_NANOS);
      }
    }
  }

  private void readAll() {
    try {
      while (true) {
        selector.select(key -> ((Pipe) key.attachment()).read());
      }
    } catch (ClosedSelectorException closed) {
      // The proxy is closed.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private final class Connection {
    private final int member;
    private final OpenSockets.Ports ports;
    private final SocketChannel from;
    private final SocketChannel to;
    private volatile Links links = usual;

    /**
     * @param member the one that was connected to
     * @param ports as the one that connected sees them
     */
    Connection(int member, OpenSockets.Ports ports, SocketChannel from, SocketChannel to) {
      this.member = member;
      this.ports = ports;
      this.from = from;
      this.to = to;
    }

    void start() throws IOException {
      connections.add(this);
      assignLinks(Set.of(this));
      for (SocketChannel channel : Set.of(from, to)) {
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
      }
      new Pipe(this, from, to).listen(true);
      new Pipe(this, to, from).listen(true);
    }

    void close() {
      connections.remove(this);
      closeQuietly(from);
      closeQuietly(to);
      selector.wakeup(); // A registered socket is closed by the next selection.
    }
  }

  /** One direction of a connection. */
  private final class Pipe {
    private final Connection connection;
    private final SocketChannel from;
    private final SocketChannel to;
    private final Queue<Chunk> chunks = new ArrayDeque<>();
    private int pendingBytes;

    Pipe(Connection connection, SocketChannel from, SocketChannel to) {
      this.connection = connection;
      this.from = from;
      this.to = to;
    }

    void listen(boolean on) {
      try {
        from.register(selector, on ? SelectionKey.OP_READ : 0, this);
        selector.wakeup();
      } catch (IOException | CancelledKeyException | ClosedSelectorException closed) {
        connection.close();
      }
    }

    void read() {
      int count;
      try {
        count = from.read(input.clear());
      } catch (IOException reset) {
        count = -1;
      }
      if (count != 0) {
        long now = System.nanoTime();
        ByteBuffer bytes = ByteBuffer.allocate(input.flip().remaining()).put(input).flip();
        Links links = connection.links;
        add(new Chunk(bytes, now, now + links.delayNanos, links));
      }
    }

    private synchronized void add(Chunk chunk) {
      if (chunks.isEmpty()) {
        writeAt(chunk.dueNanos());
      }
      chunks.add(chunk);
      pendingBytes += chunk.bytes().capacity();
      if (chunk.bytes().capacity() == 0 || pendingBytes >= PENDING_BYTES_MAX) {
        listen(false);
      }
    }

    private void writeAt(long nanos) {
      var unused = writer.schedule(this::write, nanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    /** Writes the oldest chunk outside the monitor, so that the reader never waits for a write. */
    private void write() {
      Chunk chunk = oldest();
      if (chunk.bytes().capacity() == 0) {
        connection.close();
        return;
      }
      long began = System.nanoTime();
      try {
        to.write(chunk.bytes());
      } catch (IOException closed) {
        connection.close();
        return;
      }
      if (chunk.bytes().hasRemaining()) {
        writeAt(began + RETRY_NANOS);
      } else {
        chunk.links().micros.recordValue((began - chunk.readNanos()) / 1_000);
        removeOldest();
      }
    }

    private synchronized Chunk oldest() {
      return chunks.element();
    }

    private synchronized void removeOldest() {
      boolean wasFull = pendingBytes >= PENDING_BYTES_MAX;
      pendingBytes -= chunks.remove().bytes().capacity();
      if (wasFull && pendingBytes < PENDING_BYTES_MAX) {
        listen(true);
      }
      if (!chunks.isEmpty()) {
        writeAt(chunks.element().dueNanos());
      }
    }
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "delay-proxy");
    thread.setDaemon(true);
    return thread;
  }

  private static void closeQuietly(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // The socket is unusable either way.
    }
  }

  @Override
  public void close() {
    listeners.forEach(DelayProxy::closeQuietly);
    connections.forEach(Connection::close);
    closeQuietly(selector);
    writer.shutdownNow();
  }
}
