package io.holdfast.cli;

import io.holdfast.cli.http.HttpApi;
import io.holdfast.raft.PeerId;
import io.holdfast.server.log.Logging;
import java.security.SecureRandom;
import java.security.Security;

/**
 * Sets up what a peer or a command needs of Java, while its configuration or its options are still
 * being read. What the configuration says of the log is put in force later, and is then quick.
 */
final class HeadStart {
  private static final Thread LOG = thread(HeadStart::prepareLog);

  private HeadStart() {}

  static void ofPeer() {
    Logging.withoutSearch();
    // A client could have a peer compute new keys all day. Must be set before TLS is used.
    System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
    // Unused, and slow to load: the gateway looks up one name, and records no events of Netty.
    System.setProperty("vertx.disableDnsResolver", "true");
    System.setProperty("io.netty.jfr.enabled", "false");
    LOG.start();
  }

  static void ofCommand() {
    thread(HttpApi::prepare).start();
  }

  private static void prepareLog() {
    // A peer that moved is found at its new address within seconds, not after Java's 30.
    Security.setProperty("networkaddress.cache.ttl", "5");
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
    Logging.prepare();
  }

  /** The first use of each in a process takes long. */
  private static void useSlowOnes() {
    boolean unused = new PeerId(1).equals(new PeerId(2)); // builds what compares any two records
    new SecureRandom().nextLong();
  }

  /** Waits until the log is ready, if it has begun. */
  static void await() {
    useSlowOnes(); // instead of idling
    try {
      LOG.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static Thread thread(Runnable work) {
    Thread thread = new Thread(work, "head-start");
    thread.setDaemon(true);
    return thread;
  }
}
