package io.holdfast.bench.scale;

import static io.holdfast.bench.worker.LockSystem.MEMBERS;

import io.holdfast.bench.holdfast.Holdfast;
import io.holdfast.bench.worker.Figure;
import io.holdfast.bench.worker.LockLoad;
import io.holdfast.cli.cluster.Poll;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.Callable;

/** Three peers with a large state, and what both measurements of such a state do with them. */
record Cluster(Holdfast system) {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /** A scrape costs the leader time, and an expiry is awaited for a whole TTL. */
  private static final Duration EXPIRY_POLL_INTERVAL = Duration.ofMillis(100);

  private static final String SESSIONS = "holdfast_peer_sessions";

  /** Waits for the peer that leads and serves. The others may still name one that was killed. */
  int leader() throws Exception {
    int leader = Poll.firstOrLast(TIMEOUT, POLL_INTERVAL, this::currentLeader, it -> it >= 0);
    if (leader < 0) {
      throw new IOException("no peer leads");
    }
    return leader;
  }

  private int currentLeader() throws InterruptedException {
    for (int peer = 0; peer < MEMBERS; peer++) {
      if (metric(peer, "holdfast_peer_leader").orElse(0) == 1) {
        return peer;
      }
    }
    return -1;
  }

  int follower() throws Exception {
    return (leader() + 1) % MEMBERS;
  }

  Fleet connectToLeader(int connections) throws Exception {
    return new Fleet(system.clientAddresses().get(leader()), connections);
  }

  /** Empty while the peer does not respond. */
  private OptionalDouble metric(int peer, String name) throws InterruptedException {
    return system.admin(peer).metrics().map(it -> it.sum(name)).orElse(OptionalDouble.empty());
  }

  /** Bytes of live objects in the heap, after a full collection; stops the peer meanwhile. */
  long heapBytes(int peer) throws IOException, InterruptedException {
    return new PeerUsage(system.process(peer)).heapBytes();
  }

  /**
   * Starts a peer that has ended, and returns the milliseconds until it has applied what is
   * committed now.
   *
   * @param pause what happens between two looks at the peer
   */
  double restartMillis(int peer, Pause pause) throws Exception {
    long index = system.metric(leader(), "holdfast_peer_commit_index");
    long began = System.nanoTime();
    system.launch(peer);
    await(
        "the peer is up to date",
        pause,
        () -> metric(peer, "holdfast_peer_applied_index").orElse(-1) >= index);
    return millisSince(began);
  }

  /**
   * Times the expiry of silent sessions that are all due at once, beside the load of one client.
   */
  List<Figure> expiry(int sessions) throws Exception {
    int leader = leader();
    try (LockLoad load = new LockLoad(system, 1, 1, "probe/", false)) {
      load.measure(0, 1, 0); // The load has its session afterwards.
      long term = system.term();
      long all = system.metric(leader, SESSIONS);
      if (all <= sessions) {
        throw new IOException(
            "only " + (all - 1) + " of " + sessions + " sessions were left to expire");
      }
      Pause pause = () -> Thread.sleep(EXPIRY_POLL_INTERVAL.toMillis());
      await("a session expires", pause, () -> metric(leader, SESSIONS).orElse((double) all) < all);
      long began = System.nanoTime();
      await(
          "all sessions have expired",
          pause,
          () -> metric(leader, SESSIONS).orElse((double) all) <= all - sessions);
      return List.of(
          Figure.of("expiry of all sessions at once, ms", millisSince(began)),
          Figure.of(
              "elections meanwhile, or while they were silent", (double) (system.term() - term)));
    }
  }

  Figure longestPause() throws IOException {
    return Figure.of(
        "longest GC pause, ms", PeerLogs.longestPauseMillis(PeerLogs.WHOLE.read(system)));
  }

  /** Passes a short time. */
  interface Pause {
    Pause SLEEP = () -> Thread.sleep(POLL_INTERVAL.toMillis());

    void pass() throws Exception;
  }

  /** Unlike {@link Poll}, it lets the caller's one thread keep a load going. */
  static void await(String what, Pause pause, Callable<Boolean> condition) throws Exception {
    long began = System.nanoTime();
    while (!condition.call()) {
      if (millisSince(began) > TIMEOUT.toMillis()) {
        throw new IOException("timed out waiting until " + what);
      }
      pause.pass();
    }
  }

  static double millisSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e6;
  }
}
