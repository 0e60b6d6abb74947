package io.holdfast.server.gateway.connection;

import io.vertx.core.Future;
import java.util.function.LongConsumer;

/**
 * Bytes written to one client that it has not read yet. Changed on the client's event loop; read by
 * any thread.
 */
public final class UnreadBytes {
  /** From this part of the bound on, the client counts as slow, and its watches pause. */
  private static final int LOW_DIVISOR = 8;

  private final int bytesMax;
  private final LongConsumer keeper;
  private final ClientLog log;
  private volatile long bytes;
  private Runnable whenTaken = () -> {};

  /**
   * @param keeper is told of each change
   */
  public UnreadBytes(int bytesMax, LongConsumer keeper, ClientLog log) {
    this.bytesMax = bytesMax;
    this.keeper = keeper;
    this.log = log;
  }

  /** Sets the action for when the client has read something. */
  public void onTaken(Runnable action) {
    whenTaken = action;
  }

  /** Counts bytes until their write has ended. */
  public void track(int count, Future<?> write) {
    add(count);
    write.onComplete(
        written -> {
          if (written.failed()) {
            log.connectionFailed(written.cause());
          }
          add(-count);
          whenTaken.run();
        });
  }

  /** Whether the client may be cut off. */
  public boolean isOverfull() {
    return bytes > bytesMax;
  }

  /** Whether the client keeps up with what it is sent. */
  boolean isLow() {
    return bytes <= bytesMax / LOW_DIVISOR;
  }

  // Only the event loop writes this.
  @SuppressWarnings("NonAtomicVolatileUpdate")
  private void add(long count) {
    bytes += count;
    keeper.accept(count);
  }
}
