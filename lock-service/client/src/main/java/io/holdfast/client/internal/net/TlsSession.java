package io.holdfast.client.internal.net;

import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** Encrypts and decrypts the bytes of one connection. For one user at a time; never blocks. */
final class TlsSession {
  private final SSLEngine engine;

  /** Received and not yet decrypted; ready to be read. */
  private ByteBuffer sealedIn = ByteBuffer.allocate(0);

  /** Accepted and not yet encrypted, because the handshake is not done; ready to be read. */
  private ByteBuffer plainOut = ByteBuffer.allocate(0);

  // The engine wants room for a whole record, which would cost more to allocate than to encrypt.
  private ByteBuffer sealedOut = ByteBuffer.allocate(0);
  private ByteBuffer plainIn = ByteBuffer.allocate(0);

  private boolean working;

  /** Whether decryption stopped for the handshake, and not for lack of bytes. */
  private boolean stopped;

  TlsSession(SSLContext context, String host, int port) {
    engine = context.createSSLEngine(host, port);
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    parameters.setApplicationProtocols(new String[] {"http/1.1"});
    engine.setSSLParameters(parameters);
  }

  /** The JDK reports the other side's alert only by its name in the message (RFC 8446, 6.2). */
  static boolean isRefusalOfCertificate(Exception failure) {
    String message = String.valueOf(failure.getMessage());
    return failure instanceof SSLException
        && (failure.getCause() instanceof CertificateException
            || message.contains("certificate")
            || message.contains("unknown_ca"));
  }

  /**
   * Takes bytes to send; returns the encrypted bytes that can be sent now, handshake included. The
   * next call overwrites them.
   */
  ByteBuffer wrap(ByteBuffer plain) throws SSLException {
    plainOut = joined(plainOut, plain);
    sealedOut = emptied(sealedOut, engine.getSession().getPacketBufferSize());
    ByteBuffer sealed = sealedOut;
    while (!working && (plainOut.hasRemaining() || needsWrap())) {
      SSLEngineResult result = engine.wrap(plainOut, sealed);
      if (result.getStatus() == Status.BUFFER_OVERFLOW) {
        sealed = larger(sealed, engine.getSession().getPacketBufferSize());
      } else if (result.getStatus() == Status.CLOSED
          || (result.bytesConsumed() == 0 && result.bytesProduced() == 0)) {
        break;
      }
    }
    return sealed.flip();
  }

  /** Takes received bytes; returns their decrypted content, which the next call overwrites. */
  ByteBuffer unwrap(ByteBuffer sealed) throws SSLException {
    sealedIn = joined(sealedIn, sealed);
    plainIn = emptied(plainIn, engine.getSession().getApplicationBufferSize());
    ByteBuffer plain = plainIn;
    stopped = true;
    while (!working && sealedIn.hasRemaining() && !needsWrap() && !needsWork()) {
      SSLEngineResult result = engine.unwrap(sealedIn, plain);
      if (result.getStatus() == Status.BUFFER_OVERFLOW) {
        plain = larger(plain, engine.getSession().getApplicationBufferSize());
      } else if (result.getStatus() != Status.OK) {
        stopped = false;
        break;
      }
    }
    return plain.flip();
  }

  /** Whether {@link #wrap} has bytes to send even without new data. */
  boolean wantsToSend() {
    boolean mayNow = engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING;
    return needsWrap() || (mayNow && plainOut.hasRemaining());
  }

  private boolean needsWrap() {
    return engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP;
  }

  /** Whether {@link #unwrap} may find more in the bytes it already has. */
  boolean canReceive() {
    return !working && stopped && sealedIn.hasRemaining() && !needsWrap() && !needsWork();
  }

  boolean isClosed() {
    return engine.isInboundDone();
  }

  /** Slow work that the handshake needs, for another thread, or null. */
  @Nullable Runnable slowWork() {
    if (working || !needsWork()) {
      return null;
    }
    working = true;
    return () -> {
      Runnable task = engine.getDelegatedTask();
      while (task != null) {
        task.run();
        task = engine.getDelegatedTask();
      }
    };
  }

  /** The slow work is done. */
  void workDone() {
    working = false;
  }

  private boolean needsWork() {
    return engine.getHandshakeStatus() == HandshakeStatus.NEED_TASK;
  }

  private static ByteBuffer emptied(ByteBuffer used, int capacity) {
    return used.capacity() < capacity ? ByteBuffer.allocate(capacity) : used.clear();
  }

  private static ByteBuffer larger(ByteBuffer full, int more) {
    return ByteBuffer.allocate(full.capacity() + more).put(full.flip());
  }

  private static ByteBuffer joined(ByteBuffer first, ByteBuffer second) {
    if (!second.hasRemaining()) {
      return first;
    }
    ByteBuffer both = ByteBuffer.allocate(first.remaining() + second.remaining());
    return both.put(first).put(second).flip();
  }
}
