package io.holdfast.server.transport;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Remembers and logs why the connections to one peer keep failing. For any thread. */
final class LinkFailures {
  private static final Logger log = LoggerFactory.getLogger(JGroupsTransport.class);
  private static final long LOG_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int CAUSE_CHARS_MAX = 240;

  private final String peer;
  private final long lastingNanos;
  private final long forgottenNanos;
  private @Nullable String cause;
  private long firstNanos;
  private long lastNanos;
  private @Nullable Long loggedNanos;

  LinkFailures(String peer, LinkTiming timing) {
    this.peer = peer;
    this.lastingNanos = 3 * timing.raft().silenceNanos();
    // A follower of an earlier release never responds to another, so failures also have to expire.
    this.forgottenNanos = lastingNanos + timing.handshakeNanos();
  }

  synchronized void failed(String why, long nowNanos) {
    if (cause == null || nowNanos - lastNanos >= forgottenNanos) {
      firstNanos = nowNanos;
    }
    String line = why.replaceAll("[^ -~]", " "); // It may quote the other end's certificate.
    cause = line.substring(0, Math.min(line.length(), CAUSE_CHARS_MAX));
    lastNanos = nowNanos;
    if (lasting(nowNanos) != null
        && (loggedNanos == null || nowNanos - loggedNanos >= LOG_PAUSE_NANOS)) {
      loggedNanos = nowNanos;
      log.warn(
          "connections to {} have failed for {} s: {}",
          peer,
          TimeUnit.NANOSECONDS.toSeconds(nowNanos - firstNanos),
          cause);
    }
  }

  synchronized void responded() {
    if (loggedNanos != null) {
      log.info("{} responds again", peer);
    }
    cause = null;
    loggedNanos = null;
  }

  /** The latest cause; null unless the failures have lasted and still recur. */
  synchronized @Nullable String lasting(long nowNanos) {
    return lastNanos - firstNanos >= lastingNanos && nowNanos - lastNanos < forgottenNanos
        ? cause
        : null;
  }
}
