package io.holdfast.server.gateway.tls;

import io.holdfast.server.gateway.connection.ClientSocket;
import io.holdfast.server.gateway.connection.Handshakes;
import io.holdfast.server.log.RepeatedEvent;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS of one client connection with BoringSSL. That engine signs and exchanges keys within {@code
 * unwrap}, not in a delegated task, so the records of the handshake are unwrapped on {@link
 * Handshakes}.
 */
final class NativeHandshakeHandler extends HandshakeHandler {
  private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.gateway");

  /** BoringSSL's errors for a client that the JDK's further algorithms may serve. */
  private static final Pattern NO_COMMON_ALGORITHM = Pattern.compile("NO_(SHARED|COMMON)_[A-Z_]+");

  // The header of a record (RFC 8446, section 5.1): type, two bytes of version, two of length.
  private static final int HEADER_BYTES = 5;
  private static final int LENGTH_OFFSET = 3;
  private static final int TYPE_MIN = 20;
  private static final int TYPE_MAX = 23;

  private final RepeatedEvent refusals;
  private boolean isUnwrapping;

  NativeHandshakeHandler(
      SSLEngine engine, boolean startTls, Handshakes handshakes, RepeatedEvent refusals) {
    super(engine, startTls, handshakes);
    this.refusals = refusals;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) throws Exception {
    super.handlerAdded(context);
    String client = ((ClientSocket) context.channel()).client();
    var unused =
        handshakeFuture()
            .addListener(
                done -> {
                  if (!done.isSuccess()) {
                    logIfNoCommonAlgorithm(client, done.cause());
                  }
                });
  }

  private void logIfNoCommonAlgorithm(String client, Throwable failure) {
    Matcher error = NO_COMMON_ALGORITHM.matcher(failure.toString());
    if (error.find()) {
      refusals.happened(
          omitted ->
              LOG.warn(
                  "BoringSSL supports none of the algorithms that {} offers ({}); set tls.provider = jdk"
                      + " for clients with only DHE, X448 or CBC ({} more since the last such line)",
                  client,
                  error.group(),
                  omitted));
    }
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
