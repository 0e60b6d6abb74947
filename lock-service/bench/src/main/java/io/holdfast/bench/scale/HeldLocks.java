package io.holdfast.bench.scale;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.bench.holdfast.Holdfast;
import io.holdfast.bench.worker.LockSystem;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** Locks that stay held without any client, in sessions of about a thousand. For one thread. */
public final class HeldLocks {
  private static final int LOCKS_PER_SESSION = 1_000;
  private static final int IN_FLIGHT_MAX = 2_000;
  private static final int CONNECTIONS = 16;
  private static final Duration BATCH_TIMEOUT = Duration.ofMinutes(1);

  private final Cluster cluster;
  private final Duration ttl;
  private final List<Long> sessions;

  /** When the sessions were last renewed. */
  private long keptNanos = System.nanoTime();

  /** Opens the sessions for this many locks. */
  HeldLocks(Cluster cluster, int locks, Duration ttl) throws Exception {
    this.cluster = cluster;
    this.ttl = ttl;
    String nonce = "holder-" + keptNanos + "-";
    List<Request> openings =
        IntStream.range(0, (locks - 1) / LOCKS_PER_SESSION + 1)
            .<Request>mapToObj(
                at -> new Request.OpenSession(nonce + at, ttl.toMillis(), "host-" + at))
            .toList();
    try (Fleet fleet = cluster.connectToLeader(CONNECTIONS)) {
      this.sessions =
          ask(fleet, openings, Reply.SessionOpened.class).stream()
              .map(Reply.SessionOpened::session)
              .toList();
    }
  }

  /**
   * Holds the locks with the numbers from {@code from} up to {@code to}, exclusive, for an hour.
   */
  public static void hold(LockSystem system, int from, int to) throws Exception {
    new HeldLocks(new Cluster((Holdfast) system), to - from, Duration.ofHours(1)).acquire(from, to);
  }

  int sessions() {
    return sessions.size();
  }

  /** The sessions take the locks in turn. Call it once. */
  void acquire(int from, int to) throws Exception {
    try (Fleet fleet = cluster.connectToLeader(CONNECTIONS)) {
      for (int first = from; first < to; first += IN_FLIGHT_MAX) {
        List<Request> acquires = new ArrayList<>();
        for (int number = first; number < Math.min(to, first + IN_FLIGHT_MAX); number++) {
          long session = sessions.get((number - from) % sessions.size());
          long request = ((long) number - from) / sessions.size() + 1;
          long answered = ((long) first - from) / sessions.size();
          String lock = String.format(Locale.ROOT, "orders/customer/%07d", number);
          acquires.add(
              new Request.Acquire(session, 0, null, lock, "main", AcquireMode.exclusive(), 0)
                  .identified(RequestId.of(request), answered));
        }
        ask(fleet, acquires, Reply.Granted.class);
        keepAliveIfDue();
      }
    }
  }

  /** Renews the sessions once a sixth of their TTL has passed. */
  void keepAliveIfDue() throws Exception {
    if (System.nanoTime() - keptNanos > ttl.toNanos() / 6) {
      keptNanos = System.nanoTime();
      try (Fleet fleet = cluster.connectToLeader(CONNECTIONS)) {
        ask(
            fleet,
            sessions.stream().<Request>map(Request.KeepAlive::new).toList(),
            Reply.KeptAlive.class);
      }
    }
  }

  /** Sends the requests at once, and checks that all replies have this type. */
  private static <R extends Reply> List<R> ask(
      Fleet fleet, List<Request> requests, Class<R> expected) throws IOException {
    List<Reply> replies = new ArrayList<>();
    for (int at = 0; at < requests.size(); at++) {
      fleet.line(at).ask(requests.get(at), replies::add);
    }
    long deadline = System.nanoTime() + BATCH_TIMEOUT.toNanos();
    while (fleet.underWay() > 0) {
      if (fleet.lost() > 0 || System.nanoTime() - deadline > 0) {
        throw new IOException("the leader stopped responding to the holders of the locks");
      }
      fleet.turn(1);
    }
    for (Reply reply : replies) {
      if (!expected.isInstance(reply)) {
        throw new IOException("the holders of the locks were refused: " + reply);
      }
    }
    return replies.stream().map(expected::cast).toList();
  }
}
