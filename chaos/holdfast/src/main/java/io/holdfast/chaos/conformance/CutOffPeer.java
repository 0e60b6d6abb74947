package io.holdfast.chaos.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.Limits;
import io.holdfast.chaos.conformance.Interceptor.Connection;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Makes one peer look cut off from the others, to one client. The peer still answers what it can
 * from its own state, but no request that needs a quorum reaches it. Unlike a real one it never
 * sends the client away, so the client must decide by itself.
 *
 * <p>To a client that does not use the stream protocol, the peer is silent altogether. Thread-safe.
 */
final class CutOffPeer implements Interceptor.Policy {
  private static final Set<String> LOCAL_OPS = Set.of("hello", "cluster", "watch", "unwatch");
  private static final String NONE = "";

  /** A real peer may hold a request this long, in the hope of a leader. */
  private static final long REFUSAL_DELAY_MILLIS = 1_200;

  /** What becomes of a request that needs a quorum. */
  enum Manner {
    SILENT,
    /** It fails with {@code no-leader}, after a delay. */
    REFUSING
  }

  private final Manner manner;
  private final AtomicReference<String> cut = new AtomicReference<>(NONE);
  private volatile boolean armed;

  CutOffPeer(Manner manner) {
    this.manner = manner;
  }

  /** Cuts off the peer that the client uses: the next to get a request that needs a quorum. */
  void cutAtNextRequest() {
    armed = true;
  }

  boolean isCut() {
    return !NONE.equals(cut.get());
  }

  @Override
  public boolean passes(JsonNode request, Connection connection) {
    boolean local =
        LOCAL_OPS.contains(request.path("op").asText()) || request.path("stale").asBoolean();
    boolean probe = request.path("session").asLong() == Limits.PROBE_SESSION;
    if (local || !withholds(connection.peer(), probe)) {
      return true;
    }
    if (manner == Manner.REFUSING) {
      refuseLater(connection, request.path("id").asLong());
    }
    return false;
  }

  @Override
  public boolean passesOther(Connection connection) {
    return !withholds(connection.peer(), false);
  }

  /** A probe may go to a peer that the client does not use, so it does not start the cut. */
  private boolean withholds(String peer, boolean probe) {
    if (armed && !probe) {
      cut.compareAndSet(NONE, peer);
    }
    return peer.equals(cut.get());
  }

  private static void refuseLater(Connection connection, long id) {
    CompletableFuture.delayedExecutor(REFUSAL_DELAY_MILLIS, TimeUnit.MILLISECONDS)
        .execute(
            () -> {
              try {
                connection.respond(Interceptor.refusal(id, "no-leader", true));
              } catch (IOException left) {
                // The client has closed the connection.
              }
            });
  }
}
