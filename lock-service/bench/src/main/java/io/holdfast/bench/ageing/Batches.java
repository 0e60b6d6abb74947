package io.holdfast.bench.ageing;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Batches that each lock neighbouring new names, and free them by closing their session. For one
 * thread.
 */
final class Batches {
  static final int NAMES = 5_000;
  private static final int IN_FLIGHT_MAX = 500;
  private static final Duration WAIT = Duration.ofMinutes(1);

  /** Numbers of one length sort next to each other. */
  private static final long FIRST_NUMBER = 10_000_000;

  private final HoldfastClient client;
  private long names;

  /** Continues after so many names. */
  Batches(HoldfastClient client, long names) {
    this.client = client;
    this.names = names;
  }

  /** The number of names used so far. */
  long names() {
    return names;
  }

  /** Runs one batch. Throws if an acquire fails or a lease is lost. */
  void run() throws InterruptedException {
    try (Session session = client.newSession()) {
      List<Lease> leases = new ArrayList<>();
      while (leases.size() < NAMES) {
        List<CompletableFuture<Lease>> pending = new ArrayList<>();
        while (pending.size() < IN_FLIGHT_MAX) {
          pending.add(session.lock("orders/" + (FIRST_NUMBER + names++)).acquireAsync(WAIT));
        }
        pending.forEach(acquire -> leases.add(acquire.join()));
      }
      leases.forEach(Lease::requireValid);
    }
  }
}
