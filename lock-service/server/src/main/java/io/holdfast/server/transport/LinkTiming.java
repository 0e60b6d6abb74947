package io.holdfast.server.transport;

import io.holdfast.raft.core.Timing;
import java.util.concurrent.TimeUnit;

/** Derives the transport's deadlines from Raft's timing. */
record LinkTiming(Timing raft) {
  static final LinkTiming DEFAULT = new LinkTiming(Timing.DEFAULT);

  /** Every link is checked and pinged this often, so it is connected before Raft needs it. */
  static final long CHECK_MILLIS = 500;

  /** Lets a single distant member join peers that have the default timing. */
  private static final long CONNECT_MILLIS_MIN = 600;

  /** What a cold JVM on a busy machine may need to compute a TLS handshake. */
  private static final long HANDSHAKE_WORK_NANOS = TimeUnit.SECONDS.toNanos(4);

  /**
   * The kernel alone would wait two minutes for a peer that has moved, while its name already leads
   * to the new address.
   */
  int connectMillis() {
    return (int) Math.max(CONNECT_MILLIS_MIN, raft.electionTimeoutMinMillis());
  }

  /**
   * A sole founder listens for its cluster for an election timeout. A member whose connect began
   * just before the port opened may take this much longer.
   */
  long connectBeyondElectionNanos() {
    return TimeUnit.MILLISECONDS.toNanos(connectMillis()) - raft.electionTimeoutMinNanos();
  }

  /** For the connect and the TLS handshake together. */
  long handshakeNanos() {
    return HANDSHAKE_WORK_NANOS + raft.silenceNanos();
  }

  /** {@link Timing#silenceNanos} in checks, rounded up. */
  int silenceChecks() {
    return (int) ((raft.silenceNanos() - 1) / TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS) + 1);
  }
}
