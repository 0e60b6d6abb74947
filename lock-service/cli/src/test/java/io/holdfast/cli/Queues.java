package io.holdfast.cli;

import io.holdfast.client.HoldfastClient;
import io.holdfast.fixtures.Waits;

/** Waits for requests that a test made without waiting for their answers. */
public final class Queues {
  private Queues() {}

  /** Returns when so many requests wait for the lock. */
  public static void await(HoldfastClient client, String lock, int length)
      throws InterruptedException {
    Waits.await(length + " waits for " + lock)
        .until(() -> client.reads().lock(lock).waiting() == length);
  }
}
