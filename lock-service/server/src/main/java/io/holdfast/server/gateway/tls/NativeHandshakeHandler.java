package io.holdfast.server.gateway.tls;

import io.holdfast.server.gateway.connection.Handshakes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * TLS of one client connection with BoringSSL. That engine signs and exchanges keys within {@code
 * unwrap}, not in a delegated task, so the records of the handshake are unwrapped on {@link
 * Handshakes}.
 *
 * <p>The JDK has cipher suites and groups that BoringSSL lacks. So if BoringSSL's first response
 * would be an alert, it is not sent, and the JDK's engine gets the ClientHello instead.
 */
final class NativeHandshakeHandler extends HandshakeHandler {
  // The header of a record (RFC 8446, section 5.1): type, two bytes of version, two of length.
  private static final int HEADER_BYTES = 5;
  private static final int LENGTH_OFFSET = 3;
  private static final int TYPE_MIN = 20;
  private static final int TYPE_HANDSHAKE = 22;
  private static final int TYPE_MAX = 23;

  /** The rest of a longer response stays in the engine until the next flush. */
  private static final int RESPONSE_BYTES = 2 << 10;

  private final Supplier<HandshakeHandler> fallback;

  /** What the engine has consumed; null once it has accepted the ClientHello. */
  private @Nullable ByteArrayOutputStream hello = new ByteArrayOutputStream(0);

  private boolean isUnwrapping;

  NativeHandshakeHandler(
      SSLEngine engine,
      boolean startTls,
      Handshakes handshakes,
      Supplier<HandshakeHandler> fallback) {
    super(engine, startTls, handshakes);
    this.fallback = fallback;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
      throws SSLException {
    if (isUnwrapping) {
      return;
    }
    if (handshakeFuture().isSuccess()) {
      super.decode(context, in, out);
    } else if (!handshakeFuture().isDone() && in.readableBytes() >= HEADER_BYTES) {
      int type = in.getUnsignedByte(in.readerIndex());
      int length = in.getUnsignedShort(in.readerIndex() + LENGTH_OFFSET);
      if (type < TYPE_MIN || type > TYPE_MAX) {
        ChannelFuture unused = context.close();
      } else if (in.readableBytes() >= HEADER_BYTES + length) {
        isUnwrapping = true;
        ByteBuffer records = ByteBuffer.wrap(ByteBufUtil.getBytes(in));
        boolean isHello = hello != null;
        offload(() -> unwrap(context, records, isHello));
      }
    }
  }

  /** Stops at the end of the handshake, or when the engine has to send or lacks a whole record. */
  private void unwrap(ChannelHandlerContext context, ByteBuffer records, boolean isHello) {
    ByteBuffer response = ByteBuffer.allocate(isHello ? RESPONSE_BYTES : 0);
    ByteBuffer plain = ByteBuffer.allocate(records.remaining());
    try {
      SSLEngineResult result;
      do {
        result = engine().unwrap(records, plain);
      } while (result.bytesConsumed() > 0
          && result.bytesProduced() == 0
          && result.getHandshakeStatus() == HandshakeStatus.NEED_UNWRAP);
      if (isHello && result.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
        engine().wrap(ByteBuffer.allocate(0), response);
        if (response.get(0) != TYPE_HANDSHAKE) {
          records.position(0);
        }
      }
    } catch (SSLException | RuntimeException refused) {
      records.position(0);
    }
    context
        .executor()
        .execute(() -> resume(context, records.position(), response.flip(), plain.flip()));
  }

  /**
   * @param consumed 0 if the handshake has failed
   * @param response the beginning of the response to the ClientHello, if that is due
   * @param plain the client's first data, if that came with the end of the handshake
   */
  private void resume(
      ChannelHandlerContext context, int consumed, ByteBuffer response, ByteBuffer plain) {
    if (!context.channel().isActive()) {
      return;
    }
    try {
      if (hello != null && consumed == 0) {
        fallBack(context, hello.toByteArray());
        return;
      }
      if (response.hasRemaining()) {
        hello = null;
        ChannelFuture unused = context.write(Unpooled.wrappedBuffer(response));
      } else if (hello != null) {
        internalBuffer().getBytes(internalBuffer().readerIndex(), hello, consumed);
      }
      internalBuffer().skipBytes(consumed);
      flush(context); // Sends the response or the alert, and notices the end of the handshake.
      if (consumed > 0 && (!plain.hasRemaining() || handshakeFuture().isSuccess())) {
        isUnwrapping = false;
        if (plain.hasRemaining()) {
          context.fireChannelRead(Unpooled.wrappedBuffer(plain));
        }
        channelRead(context, Unpooled.EMPTY_BUFFER);
        channelReadComplete(context);
        return;
      }
    } catch (Exception refused) { // Netty's handlers declare it like this.
      context.fireExceptionCaught(refused);
    }
    ChannelFuture unused = context.close();
  }

  /** Gives the JDK's handler this one's place, its time and all that the client has sent. */
  private void fallBack(ChannelHandlerContext context, byte[] consumed) throws Exception {
    byte[] unread = ByteBufUtil.getBytes(internalBuffer());
    internalBuffer().skipBytes(unread.length);
    HandshakeHandler jdk = fallback.get();
    jdk.setHandshakeTimeout(Math.max(0, leftNanos()), TimeUnit.NANOSECONDS);
    ChannelPipeline pipeline = context.pipeline();
    // A removed handler reports a failed handshake, at which Vert.x would give the connection up.
    ChannelHandler mute =
        new ChannelInboundHandlerAdapter() {
          @Override
          public void userEventTriggered(ChannelHandlerContext unused, Object failure) {}
        };
    pipeline.replace(this, context.name(), mute).replace(mute, context.name(), jdk);
    ChannelHandlerContext successor = pipeline.context(jdk);
    jdk.channelRead(successor, Unpooled.wrappedBuffer(consumed, unread));
    jdk.channelReadComplete(successor);
  }
}
