package io.holdfast.server.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import java.nio.ByteBuffer;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/**
 * TLS of one client connection with BoringSSL. That engine signs and exchanges keys within {@code
 * unwrap}, not in a delegated task, so the records of the handshake are unwrapped on {@link
 * Handshakes}.
 */
final class NativeHandshakeHandler extends HandshakeHandler {
  // The header of a record (RFC 8446, section 5.1): type, two bytes of version, two of length.
  private static final int HEADER_BYTES = 5;
  private static final int LENGTH_OFFSET = 3;
  private static final int TYPE_MIN = 20;
  private static final int TYPE_MAX = 23;

  private boolean isUnwrapping;

  NativeHandshakeHandler(SSLEngine engine, boolean startTls, Handshakes handshakes) {
    super(engine, startTls, handshakes);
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
        offload(() -> unwrap(context, records));
      }
    }
  }

  /** Stops at the end of the handshake, or when the engine has to send or lacks a whole record. */
  private void unwrap(ChannelHandlerContext context, ByteBuffer records) {
    ByteBuffer plain = ByteBuffer.allocate(records.remaining());
    try {
      SSLEngineResult result;
      do {
        result = engine().unwrap(records, plain);
      } while (result.bytesConsumed() > 0
          && result.bytesProduced() == 0
          && result.getHandshakeStatus() == HandshakeStatus.NEED_UNWRAP);
    } catch (SSLException | RuntimeException refused) {
      records.position(0);
    }
    context.executor().execute(() -> resume(context, records.position(), plain.flip()));
  }

  /**
   * @param consumed 0 if the handshake has failed
   * @param plain the client's first data, if that came with the end of the handshake
   */
  private void resume(ChannelHandlerContext context, int consumed, ByteBuffer plain) {
    if (!context.channel().isActive()) {
      return;
    }
    try {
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
}
