package io.holdfast.service;

import static io.holdfast.service.ServiceCluster.acquire;
import static io.holdfast.service.ServiceCluster.release;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestMessage;
import io.holdfast.raft.sim.PeerNetwork;
import io.holdfast.service.call.ClientChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;

/** Peers at a distance from each other, and loads from the leader's zone, in virtual time. */
final class ZonedCluster {
  static final long MILLI = 1_000_000;
  static final long FSYNC_NANOS = 200_000;

  /** Links vary by this much, so that equally distant followers answer in any order. */
  private static final long JITTER_NANOS = 20_000;

  private static final long CLIENT_NANOS = 10_000;
  private static final long TTL_MILLIS = 600_000;

  final ServiceCluster cluster;
  final ServiceWorld world;
  private long names;

  /**
   * @param delayMillis each way, between any two peers
   */
  ZonedCluster(int size, long delayMillis) {
    cluster = new ServiceCluster(1, size, UnaryOperator.identity(), UnaryOperator.identity());
    world = cluster.world;
    world
        .network()
        .setConditions(new PeerNetwork.Conditions(0, JITTER_NANOS, 0, 0, 0, true, false));
    for (ServicePeer peer : cluster.peers()) {
      peer.health().syncMicros(FSYNC_NANOS / 1_000, FSYNC_NANOS / 1_000);
      cluster.peers().forEach(other -> setDelay(peer, other, delayMillis));
    }
    cluster.settledLeader();
    world.runMillis(1_000); // Followers can be spare only after an election timeout.
  }

  void setDelay(ServicePeer one, ServicePeer other, long millis) {
    world.network().setDistance(one.id(), other.id(), millis * MILLI);
  }

  /**
   * Acquires free locks at random times, and releases each a millisecond after its grant.
   *
   * @return the latencies of the acquires in nanoseconds, ascending
   */
  List<Long> acquires(int perSecond, long millis) {
    Client client = new Client();
    List<Long> latencies = new ArrayList<>();
    long end = world.now() + millis * MILLI;
    int count = 0;
    for (long at = world.now(); at < end; count++) {
      long due = at;
      String lock = "lock-" + ++names;
      world.at(
          due,
          () ->
              client.take(
                  lock,
                  token -> {
                    latencies.add(world.now() - due);
                    world.at(world.now() + MILLI, () -> client.free(lock, token, () -> {}));
                  }));
      at += (long) (world.random().nextExponential() * 1e9 / perSecond);
    }
    int all = count;
    assertThat(world.runUntil(() -> latencies.size() == all, millis + 5_000)).isTrue();
    return latencies.stream().sorted().toList();
  }

  /**
   * Lets clients take turns on one lock, which each releases at once.
   *
   * @return the times from one grant to the next in nanoseconds, ascending
   */
  List<Long> handovers(int clients, int count) {
    List<Client> all = new ArrayList<>();
    while (all.size() < clients) {
      all.add(new Client());
    }
    String lock = "lock-" + ++names;
    List<Long> grants = new ArrayList<>();
    all.forEach(client -> compete(client, lock, grants, count));
    assertThat(world.runUntil(() -> grants.size() > count, 60_000)).isTrue();
    List<Long> gaps = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      gaps.add(grants.get(i) - grants.get(i - 1));
    }
    return gaps.stream().sorted().toList();
  }

  private void compete(Client client, String lock, List<Long> grants, int count) {
    client.take(
        lock,
        token -> {
          grants.add(world.now());
          if (grants.size() <= count) {
            client.free(lock, token, () -> compete(client, lock, grants, count));
          }
        });
  }

  /** One session on a connection to the leader. */
  private final class Client implements ClientChannel {
    private final ServicePeer leader = cluster.settledLeader();
    private final Map<Long, Consumer<Reply>> pending = new HashMap<>();
    private final Map<String, LongConsumer> queued = new HashMap<>();
    private long session;
    private long ids;

    Client() {
      leader.service().opened(this);
      send(
          new Request.OpenSession("nonce-" + ++names, TTL_MILLIS, "test"),
          reply -> session = ((Reply.SessionOpened) reply).session());
      assertThat(world.runUntil(() -> session != 0, 5_000)).as("a session").isTrue();
    }

    void take(String lock, LongConsumer granted) {
      send(
          acquire(session, ids + 1, lock, TTL_MILLIS),
          reply -> {
            if (reply instanceof Reply.Queued) {
              queued.put(lock, granted);
            } else {
              granted.accept(((Reply.Granted) reply).token());
            }
          });
    }

    void free(String lock, long token, Runnable released) {
      send(
          release(session, ids + 1, lock, token),
          reply -> {
            assertThat(reply).isInstanceOf(Reply.Released.class);
            released.run();
          });
    }

    private void send(Request request, Consumer<Reply> then) {
      RequestMessage message = new RequestMessage(++ids, request);
      pending.put(ids, then);
      world.at(
          world.now() + CLIENT_NANOS,
          () -> assertThat(leader.service().submit(this, "", List.of(message))).isTrue());
    }

    @Override
    public void reply(long id, Reply reply) {
      requireNonNull(pending.remove(id)).accept(reply);
    }

    @Override
    public void event(Event event) {
      if (event instanceof Event.Granted grant) {
        requireNonNull(queued.remove(grant.lock())).accept(grant.token());
      }
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void flush() {}
  }
}
