package io.holdfast.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Event;
import io.holdfast.api.Limits;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.api.RequestMessage;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.PeriodClaim;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.driver.RaftNodeSettings;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.service.call.ClientChannel;
import io.holdfast.service.settings.PeerServiceSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Peers, usually three, under virtual time, and clients that talk to them. */
public final class ServiceCluster {
  /** The index of the first command of {@link #restartFrom}. */
  public static final long FIRST_STORED_INDEX = 2;

  public final ServiceWorld world;
  private final Map<PeerId, ServicePeer> peers = new LinkedHashMap<>();

  public ServiceCluster(long seed) {
    this(seed, UnaryOperator.identity(), UnaryOperator.identity());
  }

  public ServiceCluster(
      long seed,
      UnaryOperator<RaftNodeSettings> nodeSettings,
      UnaryOperator<PeerServiceSettings> serviceSettings) {
    this(seed, 3, nodeSettings, serviceSettings);
  }

  ServiceCluster(
      long seed,
      int size,
      UnaryOperator<RaftNodeSettings> nodeSettings,
      UnaryOperator<PeerServiceSettings> serviceSettings) {
    Configuration configuration =
        Configuration.ofVoters(
            IntStream.rangeClosed(1, size).mapToObj(ServiceCluster::member).toList());
    world = new ServiceWorld(seed, configuration);
    for (Member member : configuration.members().values()) {
      peers.put(
          member.id(),
          new ServicePeer(
              world,
              member,
              nodeSettings.apply(RaftNodeSettings.defaults(member.id(), configuration)),
              serviceSettings.apply(PeerServiceSettings.DEFAULT)));
    }
    peers.values().forEach(ServicePeer::start);
  }

  static PeerServiceSettings bounded(
      PeerServiceSettings settings, PeerServiceSettings.Bounds bounds) {
    return new PeerServiceSettings(
        settings.times(),
        settings.batching(),
        bounds,
        settings.window(),
        settings.told(),
        settings.limits(),
        settings.authority(),
        settings.sharePercent(),
        settings.traces(),
        settings.periods(),
        settings.failsFast());
  }

  private static Member member(int id) {
    return new Member(new PeerId(id), "host-" + id + ":7800", "host-" + id + ":7070");
  }

  /** Restarts the peers, which must not have run yet, on a stored log of these commands. */
  public void restartFrom(List<byte[]> commands) {
    List<Entry> log = new ArrayList<>(List.of(Entry.noOp(new EntryId(1, 1))));
    commands.forEach(command -> log.add(Entry.command(new EntryId(1, log.size() + 1), command)));
    for (ServicePeer peer : peers.values()) {
      peer.crash();
      peer.disk.prepare(new LogStorage.Batch(1, new HardState(1, null, 0), null, 0, log));
      peer.start();
    }
  }

  /** A try of the session that a stored log opens with its first command. */
  public static Command storedAcquire(long sequence, String lock, @Nullable PeriodClaim period) {
    return new Command.Acquire(
        new io.holdfast.locks.command.Request(FIRST_STORED_INDEX, RequestId.of(sequence), 0),
        LockName.of(lock),
        "main",
        AcquireMode.exclusive(),
        Command.NO_WAIT,
        0,
        null,
        false,
        List.of(),
        period);
  }

  /** Starts a peer that knows the members, but is not a member yet. */
  public ServicePeer startNewcomer(int id) {
    PeerId self = new PeerId(id);
    Configuration known = leader().node().core().configuration();
    ServicePeer peer =
        new ServicePeer(
            world, member(id), RaftNodeSettings.defaults(self, known), PeerServiceSettings.DEFAULT);
    peers.put(self, peer);
    peer.start();
    return peer;
  }

  public List<ServicePeer> peers() {
    return List.copyOf(peers.values());
  }

  public List<PeerId> ids() {
    return List.copyOf(peers.keySet());
  }

  ServicePeer peer(PeerId id) {
    return Optional.ofNullable(peers.get(id)).orElseThrow();
  }

  /** The peer that leads in the highest term and may serve. */
  public Optional<ServicePeer> findLeader() {
    return peers.values().stream()
        .filter(peer -> peer.isUp() && peer.node().status().ready())
        .filter(peer -> peer.machine().level() >= Limits.FEATURE_LEVEL_MIN)
        .max(java.util.Comparator.comparingLong(peer -> peer.node().status().term()));
  }

  public ServicePeer leader() {
    assertThat(world.runUntil(() -> findLeader().isPresent(), 10_000)).as("a leader").isTrue();
    return findLeader().orElseThrow();
  }

  /** A leader that every other peer that is up follows. */
  public ServicePeer settledLeader() {
    boolean settled =
        world.runUntil(
            () -> {
              Optional<ServicePeer> leader = findLeader();
              return leader.isPresent()
                  && peers.values().stream()
                      .allMatch(
                          peer ->
                              !peer.isUp()
                                  || !leader
                                      .get()
                                      .node()
                                      .core()
                                      .configuration()
                                      .members()
                                      .containsKey(peer.id())
                                  || peer.node()
                                      .status()
                                      .leader()
                                      .equals(leader.map(ServicePeer::id)));
            },
            20_000);
    assertThat(settled).as("a leader that all follow: %s", describe()).isTrue();
    return findLeader().orElseThrow();
  }

  private List<String> describe() {
    return peers.values().stream()
        .map(peer -> peer.isUp() ? peer.node().status().toString() : peer.id() + " is down")
        .toList();
  }

  public ServicePeer follower() {
    ServicePeer leader = settledLeader();
    return peers.values().stream()
        .filter(peer -> peer.isUp() && peer != leader)
        .findFirst()
        .orElseThrow();
  }

  public List<ServicePeer> followers() {
    ServicePeer leader = settledLeader();
    return peers.values().stream().filter(peer -> peer.isUp() && peer != leader).toList();
  }

  public Client client(ServicePeer peer) {
    return new Client(peer);
  }

  /** One connection. */
  public final class Client implements ClientChannel {
    private final ServicePeer peer;
    private final Map<Long, Reply> replies = new LinkedHashMap<>();
    private final List<Event> events = new ArrayList<>();
    private long lastId;
    private boolean ready = true;
    private int unflushed;
    private int doubledReplies;
    public String address = "";
    public boolean canResume = true;

    private Client(ServicePeer peer) {
      this.peer = peer;
      peer.service().opened(this);
    }

    @Override
    public void reply(long id, Reply reply) {
      if (replies.put(id, reply) != null) {
        doubledReplies++;
      }
      unflushed++;
    }

    @Override
    public void event(Event event) {
      events.add(event);
      unflushed++;
    }

    @Override
    public boolean isReady() {
      return ready;
    }

    @Override
    public String address() {
      return address;
    }

    @Override
    public void flush() {
      unflushed = 0;
    }

    @Override
    public boolean canResume() {
      return canResume;
    }

    void setReady(boolean value) {
      ready = value;
      peer.service().resumed(this);
    }

    public ServicePeer peer() {
      return peer;
    }

    public long send(Request request) {
      return sendAs("", request);
    }

    public long sendAs(String principal, Request request) {
      long id = ++lastId;
      assertThat(peer.service().submit(this, principal, List.of(new RequestMessage(id, request))))
          .isTrue();
      return id;
    }

    public void close() {
      peer.service().closed(this);
    }

    Optional<Reply> answerTo(long id) {
      return Optional.ofNullable(replies.get(id));
    }

    int unanswered() {
      return (int) lastId - replies.size();
    }

    public int answered() {
      return (int) replies.keySet().stream().filter(id -> id > 1_000).count();
    }

    void check() {
      assertThat(doubledReplies).as("requests answered twice").isZero();
      assertThat(unflushed).as("given and not flushed").isZero();
    }

    public Reply await(long id) {
      assertThat(world.runUntil(() -> replies.containsKey(id), 30_000))
          .as("an answer to request %s", id)
          .isTrue();
      return Optional.ofNullable(replies.get(id)).orElseThrow();
    }

    public Reply call(Request request) {
      return await(send(request));
    }

    public <R extends Reply> R call(Class<R> type, Request request) {
      Reply reply = call(request);
      assertThat(reply).isInstanceOf(type);
      return type.cast(reply);
    }

    /** Asks again, under the same id, as long as an answer allows it. */
    public Reply persist(Request request) {
      Reply reply = call(request);
      for (int i = 0; i < 50 && reply instanceof Reply.Failed failed; i++) {
        if (!failed.error().retryable()) {
          return reply;
        }
        reply = call(request);
      }
      return reply;
    }

    List<Event> events() {
      return List.copyOf(events);
    }

    public <E extends Event> List<E> events(Class<E> type) {
      return events.stream().filter(type::isInstance).map(type::cast).toList();
    }

    public <E extends Event> E awaitEvent(Class<E> type) {
      assertThat(world.runUntil(() -> !events(type).isEmpty(), 60_000))
          .as("an event %s", type)
          .isTrue();
      return events(type).get(0);
    }

    public long openSession(String nonce, long ttlMillis) {
      return call(Reply.SessionOpened.class, new Request.OpenSession(nonce, ttlMillis, "test"))
          .session();
    }
  }

  public static Request acquire(long session, long sequence, String lock, long waitMillis) {
    return new Request.Acquire(
        session, 0, RequestId.of(sequence), lock, "main", AcquireMode.exclusive(), waitMillis);
  }

  public static Request release(long session, long sequence, String lock, long token) {
    return new Request.Release(session, RequestId.of(sequence), lock, "main", token);
  }
}
