package io.holdfast.client;

import io.holdfast.client.internal.common.CallFailure;
import org.jspecify.annotations.Nullable;

/**
 * Knows whether a client is closing or its JVM is shutting down, so that its standbys start no
 * work. Only a client that has stood by has a shutdown hook. Safe for use by many threads.
 */
final class Shutdown {
  private final @Nullable Runnable stopStandbys;
  private @Nullable Thread hook;
  private boolean closing;

  /**
   * @param stopStandbys null for a simulated client, which a hook would keep from being collected
   */
  Shutdown(@Nullable Runnable stopStandbys) {
    this.stopStandbys = stopStandbys;
  }

  /** Stops the standbys when the JVM shuts down. */
  synchronized void watch() {
    if (hook == null && !closing && stopStandbys != null) {
      hook = thread(stopStandbys);
      try {
        Runtime.getRuntime().addShutdownHook(hook);
      } catch (IllegalStateException shuttingDown) {
        // reason() reports it.
      }
    }
  }

  synchronized void clientCloses() {
    closing = true;
    if (hook != null) {
      boolean unused = tryToRemove(hook);
    }
  }

  /** Why no work may start, or null. */
  synchronized @Nullable CallFailure reason() {
    if (closing) {
      return CallFailure.closed();
    }
    // Hooks start in any order, so the application's may be running before this client's.
    return tryToRemove(thread(() -> {})) ? null : CallFailure.shuttingDown();
  }

  private static Thread thread(Runnable task) {
    return new Thread(null, task, "holdfast-shutdown", 0, false);
  }

  /** False once the JVM is shutting down, whether or not the hook is registered. */
  private static boolean tryToRemove(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
      return true;
    } catch (IllegalStateException shuttingDown) {
      return false;
    }
  }
}
