package io.holdfast.bench.scale;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Fills a cluster with locks that stay held for an hour without any client. For one thread. */
public final class HeldLocks {
  private static final int LOCKS_PER_SESSION = 1_000;
  private static final Duration TTL = Duration.ofHours(1);
  private static final Duration BATCH_TIMEOUT = Duration.ofMinutes(1);

  private int held;

  /** Acquires further locks through the leader at this address until {@code total} are held. */
  public void fillTo(int total, String address) throws IOException {
    try (Fleet fleet = new Fleet(address, 1)) {
      while (held < total) {
        holdInNewSession(fleet, Math.min(LOCKS_PER_SESSION, total - held));
      }
    }
  }

  private void holdInNewSession(Fleet fleet, int count) throws IOException {
    Request open = new Request.OpenSession("held-" + held, TTL.toMillis(), "held");
    long session = ask(fleet, List.of(open), Reply.SessionOpened.class).session();
    List<Request> acquires = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      String lock = "orders/customer/" + (held + i);
      acquires.add(
          new Request.Acquire(session, 0, null, lock, "main", AcquireMode.exclusive(), 0)
              .identified(RequestId.of(i), 0));
    }
    ask(fleet, acquires, Reply.Granted.class);
    held += count;
  }

  /** Sends the requests at once, checks that all replies have this type, and returns the first. */
  private <R extends Reply> R ask(Fleet fleet, List<Request> requests, Class<R> expected)
      throws IOException {
    List<Reply> replies = new ArrayList<>();
    requests.forEach(request -> fleet.line(0).ask(request, replies::add));
    long deadline = System.nanoTime() + BATCH_TIMEOUT.toNanos();
    while (fleet.underWay() > 0) {
      if (fleet.lost() > 0 || System.nanoTime() - deadline > 0) {
        throw new IOException("the leader stopped responding with " + held + " locks held");
      }
      fleet.turn(1);
    }
    for (Reply reply : replies) {
      if (!expected.isInstance(reply)) {
        throw new IOException("refused with " + held + " locks held: " + reply);
      }
    }
    return expected.cast(replies.get(0));
  }
}
