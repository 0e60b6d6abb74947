package io.holdfast.server.config;

/** Which implementation of TLS serves the client port. */
public enum TlsProvider {
  /** Like {@link #BORINGSSL}, unless client certificates or the JDK's TLS are configured. */
  AUTO,

  /** BoringSSL wherever it loads and can use the key. */
  BORINGSSL,

  JDK
}
