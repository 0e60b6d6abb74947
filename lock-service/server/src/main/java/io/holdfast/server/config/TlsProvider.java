package io.holdfast.server.config;

/** Which implementation of TLS serves the client port. */
public enum TlsProvider {
  /** BoringSSL where it serves the same clients as the JDK would. */
  AUTO,

  /** BoringSSL wherever it loads and can use the key. */
  BORINGSSL,

  JDK
}
