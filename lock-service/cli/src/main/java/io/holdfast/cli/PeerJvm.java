package io.holdfast.cli;

import java.security.Security;

/** The security and DNS settings of a JVM that runs a peer. */
final class PeerJvm {
  private PeerJvm() {}

  /** Must run before the first use of TLS or DNS, because the JDK reads these settings once. */
  static void configure() {
    // Otherwise a client could keep a peer busy with key exchanges.
    System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
    // The gateway resolves one name, and the JDK's resolver is enough for that.
    System.setProperty("vertx.disableDnsResolver", "true");
    // Else Netty starts the JDK's flight recorder classes and tests for its events at each buffer.
    System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
    // A peer that moved is found at its new address within seconds, not after the JDK's 30.
    Security.setProperty("networkaddress.cache.ttl", "5");
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
  }
}
