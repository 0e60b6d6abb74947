package io.holdfast.server.peer;

import io.holdfast.raft.core.RaftCore;
import io.holdfast.raft.driver.RaftNode;
import io.holdfast.service.PeerService;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The steps of a planned stop during which the peer still serves. They share one time limit with
 * the rest of the stop. One thread takes the steps, and the event loop calls {@link #turn}.
 *
 * <p>SIGTERM and Ctrl-C run the same hook. The peer transfers leadership, redirects its clients and
 * serves their streams while they move. It then rejects new requests, finishes accepted ones, stops
 * the loop, and closes its files and then the client port. A request that it cannot finish in time
 * gets a definite error or an unknown outcome. A leader that finds no successor stops as soon as it
 * has applied its log.
 */
final class Departure {
  /** The rest of the time limit is left for the requests in flight. */
  private static final int PERCENT_MAX = 60;

  private record Step(BooleanSupplier isDone, CountDownLatch done) {}

  private final RaftNode<?> node;
  private final PeerService service;
  private final long stopNanosMax;
  private long spentNanos;

  /** On the loop. */
  private @Nullable Step step;

  Departure(RaftNode<?> node, PeerService service, long stopMillisMax) {
    this.node = node;
    this.service = service;
    this.stopNanosMax = TimeUnit.MILLISECONDS.toNanos(stopMillisMax);
  }

  /** If this peer leads, waits until its clients know a successor, or the transfer has failed. */
  void handOver() {
    RaftCore core = node.core();
    await(
        () -> core.successor().ifPresent(core::transferLeadership),
        new BooleanSupplier() {
          private boolean transfers;

          @Override
          public boolean getAsBoolean() {
            transfers |= core.transferTarget().isPresent();
            return !transfers || (core.transferTarget().isEmpty() && core.leader().isPresent());
          }
        });
  }

  /** Waits while sessions depend on this peer, if their clients have a leader to move to. */
  void awaitClients() {
    await(() -> {}, () -> !service.forwardsForSessions());
  }

  long remainingNanos() {
    return stopNanosMax - spentNanos;
  }

  /** After each turn of the loop. */
  void turn() {
    if (step != null && step.isDone().getAsBoolean()) {
      step.done().countDown();
      step = null;
    }
  }

  private void await(Runnable begin, BooleanSupplier isDone) {
    long began = System.nanoTime();
    Step next = new Step(isDone, new CountDownLatch(1));
    try {
      if (node.execute(
          () -> {
            begin.run();
            step = next;
            turn();
          })) {
        boolean unused =
            next.done().await(stopNanosMax / 100 * PERCENT_MAX - spentNanos, TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    spentNanos += System.nanoTime() - began;
  }
}
