package io.holdfast.server.gateway.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The socket of one client. It knows what the peer keeps for the client, and reads it more slowly
 * if the client uses more than its share of the event loop.
 */
public final class ClientSocket extends NioSocketChannel {
  /** So much is read at once while no request ended: it can be what costs much and asks nothing. */
  private static final int READ_BYTES_FIRST = 2 << 10;

  /** Then the other sockets have their turn. */
  private static final int READ_BYTES_MAX = 16 << 10;

  /** What arrives has to be copied and collected: a megabyte costs as much as 20 ms. */
  private static final long NANOS_PER_BYTE = 20;

  private static final long PART_OF_OTHER_WORK = Long.MIN_VALUE;

  private final ClientBytes.Part unread;
  private final ClientBytes.Part unfinished;
  private final LoopShares shares;
  private final String client;
  private OpenConnections.@Nullable Connection entry;
  private Runnable beforeGivingWay = () -> {};
  private int lastRead;
  private long notUnderstood;

  /** Whether a request ended in what was read last. */
  private boolean asked;

  private boolean working;
  private boolean resting;
  private boolean toBeRead;

  /** What {@link #readAhead} has taken from the socket, until the pipeline gets it. */
  private @Nullable ByteBuffer early;

  /**
   * @param whenCutOff is told who had to give way to others
   */
  ClientSocket(
      Channel parent,
      SocketChannel socket,
      ClientBytes allUnread,
      ClientBytes allUnfinished,
      LoopShares shares,
      Consumer<String> whenCutOff) {
    super(parent, socket);
    Runnable cutOff =
        () -> {
          whenCutOff.accept(client());
          giveWay();
        };
    this.client =
        remoteAddress() == null
            ? ""
            : ConnectionState.clientAt(remoteAddress().getAddress().getHostAddress());
    this.unread = allUnread.of(client, cutOff);
    this.unfinished = allUnfinished.of(client, cutOff);
    this.shares = shares;
    config()
        .setRecvByteBufAllocator(
            new AdaptiveRecvByteBufAllocator(64, READ_BYTES_FIRST, READ_BYTES_MAX)
                .maxMessagesPerRead(1));
    closeFuture()
        .addListener(
            unused -> {
              unread.end();
              unfinished.end();
            });
    pipeline().addFirst(new Turn());
  }

  /** Its entry in {@link OpenConnections}, once that has accepted it. */
  OpenConnections.Connection entry() {
    return Objects.requireNonNull(entry);
  }

  void setEntry(OpenConnections.Connection entry) {
    this.entry = entry;
  }

  /** Sets what the event loop does before it closes this socket to make room for others. */
  void beforeGivingWay(Runnable action) {
    beforeGivingWay = action;
  }

  private void giveWay() {
    if (!eventLoop().inEventLoop()) {
      try {
        eventLoop().execute(this::giveWay);
      } catch (RejectedExecutionException stopped) {
        // The loop has closed its sockets.
      }
    } else if (isOpen()) {
      try {
        beforeGivingWay.run();
        flush();
      } finally {
        cutOff();
      }
    }
  }

  /** From the first handler, because others would first say goodbye and wait for an answer. */
  public void cutOff() {
    ChannelFuture unused = pipeline().firstContext().close();
  }

  /**
   * Before the connection is set up: whether its client is still there. The end of a stream shows
   * only behind its data, which is kept for the pipeline.
   */
  boolean readAhead() {
    ByteBuffer bytes = early == null ? ByteBuffer.allocate(READ_BYTES_FIRST) : early.compact();
    try {
      int count;
      do {
        count = javaChannel().read(bytes);
      } while (count > 0);
      return count == 0;
    } catch (IOException reset) {
      return false;
    } finally {
      early = bytes.flip();
    }
  }

  /** Before the connection is set up: whether its client is still there, and has sent this text. */
  boolean hasSent(Pattern text) {
    return readAhead()
        && text.matcher(
                StandardCharsets.ISO_8859_1.decode(Objects.requireNonNull(early).duplicate()))
            .find();
  }

  /** Sends a short response on a connection that will be closed instead of set up. */
  void respondUnread(byte[] response) {
    try {
      if (readAhead()) { // A close with unread data is a reset, which may discard the response.
        javaChannel().write(ByteBuffer.wrap(response));
      }
    } catch (IOException reset) {
      // The client is gone.
    }
  }

  /**
   * Runs a task on the event loop, after that has set this socket up and polled all its sockets.
   */
  void afterNextIteration(Runnable task) {
    // Netty runs a plain task before it polls again, and a scheduled one after.
    eventLoop()
        .execute(
            () -> {
              Future<?> unused = eventLoop().schedule(task, 0, TimeUnit.NANOSECONDS);
            });
  }

  /** An IPv4 address, or the network of an IPv6 address. */
  public String client() {
    return client;
  }

  /** So many more bytes of answers were not read, or fewer if negative. */
  void unread(long more) {
    unread.add(more);
  }

  /** So many more bytes of a body wait for its end, or fewer if negative. */
  void unfinished(long more) {
    unfinished.add(more);
  }

  /**
   * A request, or a part of one that is counted by itself, ended in what was read last. So no more
   * than that is waiting for its end.
   */
  void understood() {
    long waiting = Math.min(notUnderstood, lastRead);
    unfinished.add(waiting - notUnderstood);
    notUnderstood = waiting;
    asked = true;
  }

  @Override
  protected int doReadBytes(ByteBuf target) throws Exception {
    long restNanos = shares.restNanos(client, System.nanoTime());
    if (restNanos > 0) {
      rest(restNanos);
      return 0;
    }
    var wanted = unsafe().recvBufAllocHandle();
    int most = asked ? READ_BYTES_MAX : READ_BYTES_FIRST;
    wanted.attemptedBytesRead(Math.min(target.writableBytes(), most));
    int count = target.writeBytes(javaChannel(), wanted.attemptedBytesRead());
    if (count > 0) {
      received(count);
    }
    return count;
  }

  private void received(int count) {
    lastRead = count;
    notUnderstood += count;
    asked = false;
    unfinished.add(count);
    shares.willCost(client, count * NANOS_PER_BYTE, System.nanoTime());
  }

  @Override
  protected void doBeginRead() throws Exception {
    if (resting) {
      toBeRead = true;
    } else {
      super.doBeginRead();
    }
  }

  private void rest(long nanos) {
    resting = true;
    removeAndSubmit(readOps);
    Future<?> unused = eventLoop().schedule(this::readOn, nanos, TimeUnit.NANOSECONDS);
  }

  private void readOn() {
    resting = false;
    if (toBeRead) {
      toBeRead = false;
      read();
    }
  }

  /** Does something for this client on the event loop, and counts what it cost. */
  void work(Runnable something) {
    long begun = begin();
    try {
      something.run();
    } finally {
      end(begun);
    }
  }

  /** Returns what {@link #end} needs. */
  private long begin() {
    if (working) {
      return PART_OF_OTHER_WORK;
    }
    working = true;
    return System.nanoTime();
  }

  private void end(long begun) {
    if (begun != PART_OF_OTHER_WORK) {
      working = false;
      long now = System.nanoTime();
      shares.used(client, now - begun, asked, now);
    }
  }

  @Override
  protected void doWrite(ChannelOutboundBuffer answers) throws Exception {
    long begun = begin();
    try {
      super.doWrite(answers);
    } finally {
      end(begun);
    }
  }

  /** What was read is taken, and answered, as a part of its work. */
  private final class Turn extends ChannelInboundHandlerAdapter {
    @Override
    public void channelActive(ChannelHandlerContext context) {
      context.fireChannelActive();
      ByteBuffer bytes = early;
      early = null;
      if (bytes != null && bytes.hasRemaining()) {
        received(bytes.remaining());
        pipeline().fireChannelRead(Unpooled.wrappedBuffer(bytes)).fireChannelReadComplete();
      }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object read) {
      work(() -> context.fireChannelRead(read));
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      work(context::fireChannelReadComplete);
    }
  }
}
