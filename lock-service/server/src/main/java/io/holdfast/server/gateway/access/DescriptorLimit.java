package io.holdfast.server.gateway.access;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The process's limit on open files, which every connection counts against. A peer that took more
 * connections than it has descriptors could write no log and no snapshot.
 */
public final class DescriptorLimit {
  /**
   * Sockets beyond {@code limit.connections}: for health checks, and to tell further clients why
   * they are refused.
   */
  public static final int SPARE = 64;

  private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.gateway");

  /** Descriptors reserved for the log, snapshots, other peers and the JVM's files. */
  static final int RESERVED = 256;

  /**
   * One descriptor in so many belongs to a connection that is closed already: Java gives it back
   * only when the thread looks for events the next time.
   */
  private static final int CLOSED_PART = 8;

  private DescriptorLimit() {}

  /** As many connections as configured, or as the process may have open beside its files. */
  static int connections(int configured) {
    long descriptors =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            ? unix.getMaxFileDescriptorCount()
            : Long.MAX_VALUE;
    int possible = connections(configured, descriptors);
    if (possible < configured) {
      LOG.warn(
          "this peer serves {} connections at a time, not limit.connections = {}: the process may"
              + " have {} files open. Raise that limit (ulimit -n, or LimitNOFILE of systemd) to"
              + " {}",
          possible,
          configured,
          descriptors,
          needed(configured));
    }
    return possible;
  }

  /** How many descriptors a peer needs for so many connections. */
  static long needed(int configured) {
    long open = (long) configured + RESERVED + SPARE;
    return open + open / (CLOSED_PART - 1) + 1;
  }

  static int connections(int configured, long descriptors) {
    long free = descriptors - descriptors / CLOSED_PART - RESERVED - SPARE;
    return (int) Math.max(1, Math.min(configured, free));
  }
}
