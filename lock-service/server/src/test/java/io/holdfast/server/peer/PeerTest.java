package io.holdfast.server.peer;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.HostAndPort;
import io.holdfast.api.AcquireMode;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.api.RequestMessage;
import io.holdfast.cli.cluster.Ports;
import io.holdfast.locks.command.Limit;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.driver.NodeRunner;
import io.holdfast.raft.driver.RaftNodeSettings;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.server.history.HistorySettings;
import io.holdfast.server.storage.MapDbLogStorage;
import io.holdfast.server.storage.RecordingListener;
import io.holdfast.server.storage.StorageSettings;
import io.holdfast.server.transport.TransportSettings;
import io.holdfast.service.admission.PeerState;
import io.holdfast.service.call.ClientChannel;
import io.holdfast.service.metrics.PeerGauge;
import io.holdfast.service.settings.PeerServiceSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real peers: threads, sockets and files. */
class PeerTest {
  private static final long PATIENCE_SECONDS = 60;

  @TempDir private Path directory;

  private final List<Peer> peers = new ArrayList<>();
  private final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
  private List<Member> members = List.of();
  private long stopMillisMax = PeerSettings.DEFAULT_STOP_MILLIS_MAX;

  @BeforeEach
  void choosePorts() throws IOException {
    List<Member> chosen = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      chosen.add(
          new Member(new PeerId(i), "127.0.0.1:" + Ports.reserve(), "127.0.0.1:" + (20_000 + i)));
    }
    members = chosen;
  }

  @AfterEach
  void closeAll() {
    peers.forEach(Peer::close);
    assertThat(failures).isEmpty();
  }

  @Test
  void threePeersServeRestartAndRememberWhatTheyAcknowledged() throws InterruptedException {
    startAll();
    Client client = new Client(peers.get(0));
    Reply.SessionOpened session =
        (Reply.SessionOpened) client.persist(new Request.OpenSession("n", 600_000, "test"));
    Reply.Granted granted = (Reply.Granted) client.persist(acquire(session.session(), 1));
    assertThat(granted.token()).isEqualTo(1);
    assertThat(peers.get(0).state().live()).isTrue();

    peers.forEach(Peer::close);
    peers.clear();
    startAll();

    Client again = new Client(peers.get(1));
    assertThat(again.persist(acquire(session.session(), 1)))
        .as("the retry finds the first answer")
        .isEqualTo(
            new Reply.Granted("orders/42", 1, session.session(), granted.index(), true, true));
    Reply.LockState state =
        (Reply.LockState) again.persist(new Request.GetLock("orders/42", false));
    assertThat(state.holders()).hasSize(1);
    assertThat(state.token()).isEqualTo(1);
  }

  @Test
  void aLeaderWhoseEventLoopFailsSaysSoAndTheOthersGoOn() throws InterruptedException {
    startAll();
    await("a leader").until(() -> peers.stream().anyMatch(PeerTest::leads));
    Peer leader = peers.stream().filter(PeerTest::leads).findFirst().orElseThrow();
    Error planted = new LinkageError("planted");
    AtomicBoolean reported = new AtomicBoolean();
    Client breaking =
        new Client(leader) {
          @Override
          public void flush() {
            if (!reported.get()) {
              throw planted;
            }
          }
        };
    breaking.send(new Request.GetLock("orders/42", false));

    assertThat(failures.poll(PATIENCE_SECONDS, TimeUnit.SECONDS)).isSameAs(planted);
    reported.set(true);
    assertThat(leader.state().live()).isFalse();
    Client other = new Client(peers.get((peers.indexOf(leader) + 1) % peers.size()));
    assertThat(other.persist(new Request.OpenSession("n", 600_000, "test")))
        .isInstanceOf(Reply.SessionOpened.class);
  }

  @Test
  void aClosedPeerHasAnsweredEverythingItTook() throws InterruptedException {
    startAll();
    Client client = new Client(peers.get(2));
    Reply.SessionOpened session =
        (Reply.SessionOpened) client.persist(new Request.OpenSession("n", 600_000, "test"));
    long taken = 0;
    for (int i = 1; i <= 500; i++) {
      taken += client.send(acquire(session.session(), i)) ? 1 : 0;
      if (i == 250) {
        peers.get(2).opened(client);
        peers.get(2).close();
      }
    }

    for (long i = 0; i < taken; i++) {
      assertThat(client.next()).isNotNull();
    }
    assertThat(client.events).contains(new Event.GoingAway());
    assertThat(peers.get(2).state()).extracting(PeerState::ready).isEqualTo(false);
  }

  @Test
  void aLeaderThatLeavesNamesItsSuccessorFirstAndServesItsSessions() throws Exception {
    stopMillisMax = 600_000;
    startAll();
    await("all are ready").until(() -> peers.stream().allMatch(peer -> peer.state().ready()));
    await("a leader").until(() -> peers.stream().anyMatch(PeerTest::leads));
    Peer leader = peers.stream().filter(PeerTest::leads).findFirst().orElseThrow();
    Client client = new Client(leader);
    leader.opened(client);
    long session =
        ((Reply.SessionOpened) client.persist(new Request.OpenSession("n", 600_000, "test")))
            .session();
    client.events.clear();

    CompletableFuture<List<Event>> sentAway = new CompletableFuture<>();
    CompletableFuture<Void> left =
        CompletableFuture.runAsync(
            () -> leader.leave(() -> sentAway.complete(List.copyOf(client.events))));
    assertThat(sentAway.get())
        .anyMatch(event -> event instanceof Event.LeaderChanged it && it.leader() != null);
    assertThat(client.persist(new Request.KeepAlive(session))).isInstanceOf(Reply.KeptAlive.class);
    assertThat(left).isNotDone();
    leader.closed(client);
    left.get();
  }

  private static boolean leads(Peer peer) {
    return peer.metrics().gauge(PeerGauge.IS_LEADER) == 1;
  }

  @Test
  @Tag("slow")
  void aRolloutContinuesInANewClusterAndBesideADeadPeer() {
    startAll();
    await("all may be followed by the next")
        .until(() -> peers.stream().allMatch(peer -> peer.rolloutObstacle().isEmpty()));
    peers.remove(2).close();
    peers.remove(1).close();
    Peer restarted = Peer.start(settings(members.get(1)), NodeRunner.Visits.AT_ONCE, failures::add);
    peers.add(restarted);
    await("the dead peer is not waited for").until(() -> restarted.rolloutObstacle().isEmpty());
  }

  @Test
  void aDataDirectoryInUseIsRefused() {
    peers.add(Peer.start(settings(members.get(0)), NodeRunner.Visits.AT_ONCE, failures::add));

    assertThatThrownBy(
            () -> Peer.start(settings(members.get(0)), NodeRunner.Visits.AT_ONCE, failures::add))
        .isInstanceOf(StorageException.class);
  }

  @Test
  void aPeerAloneRefusesWithinItsHoldTime() throws InterruptedException {
    Peer peer = Peer.start(settings(members.get(0)), NodeRunner.Visits.AT_ONCE, failures::add);
    peers.add(peer);
    Client client = new Client(peer);
    client.send(new Request.OpenSession("n", 10_000, "test"));

    assertThat(client.next())
        .isInstanceOfSatisfying(
            Reply.Failed.class,
            failed -> assertThat(failed.error()).isEqualTo(ErrorCode.NO_LEADER));
  }

  /** Its log has an entry of a newer version, as after a step back to an older program. */
  @Test
  void aPeerThatTakesNoPartSaysWhy() throws InterruptedException {
    members = members.subList(0, 1);
    startAll();
    new Client(peers.get(0)).persist(new Request.OpenSession("n", 600_000, "test"));
    peers.remove(0).close();
    try (MapDbLogStorage storage = MapDbLogStorage.open(settings(members.get(0)).storage())) {
      List<Entry> log = storage.recover().entries();
      EntryId last = log.get(log.size() - 1).id();
      Entry newer = Entry.command(new EntryId(last.term(), last.index() + 1), new byte[] {99});
      storage.start(new RecordingListener());
      storage.persist(new LogStorage.Batch(1, null, null, 0, List.of(newer)));
    }
    startAll();
    Client client = new Client(peers.get(0));
    Request read = new Request.GetLock("orders/42", false);

    assertThat(client.ask(read))
        .as("held until the log is applied")
        .isInstanceOf(Reply.Failed.class);
    assertThat(client.ask(read))
        .isInstanceOfSatisfying(
            Reply.Failed.class,
            refused -> assertThat(refused.message()).contains("needs a version of Holdfast"));
    assertThat(client.ask(new Request.Cluster()))
        .isInstanceOfSatisfying(
            Reply.ClusterState.class,
            state -> assertThat(state.degraded()).contains("needs a version of Holdfast"));
  }

  private void startAll() {
    for (Member member : members) {
      peers.add(Peer.start(settings(member), NodeRunner.Visits.AT_ONCE, failures::add));
    }
  }

  private PeerSettings settings(Member self) {
    PeerId id = self.id();
    return new PeerSettings(
        RaftNodeSettings.defaults(id, Configuration.ofVoters(members)),
        PeerServiceSettings.DEFAULT.withLimits(Map.of(Limit.TTL_FLOOR_MILLIS, 200L)),
        new StorageSettings(directory.resolve(id.toString()), "test", id),
        TransportSettings.of(
            new TransportSettings.Identity("test", id, System.nanoTime()),
            HostAndPort.fromString(self.peerAddress())),
        HistorySettings.DEFAULT,
        stopMillisMax);
  }

  private static Request acquire(long session, long sequence) {
    return new Request.Acquire(
        session, 0, RequestId.of(sequence), "orders/42", "main", AcquireMode.exclusive(), 0);
  }

  /** A connection whose replies are waited for. */
  private static class Client implements ClientChannel {
    private final Peer peer;
    private final BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();
    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private final AtomicLong lastId = new AtomicLong();

    private Client(Peer peer) {
      this.peer = peer;
    }

    @Override
    public void reply(long id, Reply reply) {
      replies.add(reply);
    }

    @Override
    public void event(Event event) {
      events.add(event);
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void flush() {}

    boolean send(Request request) {
      return peer.submit(this, "", List.of(new RequestMessage(lastId.incrementAndGet(), request)));
    }

    Reply next() throws InterruptedException {
      Reply reply = replies.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
      if (reply == null) {
        throw new AssertionError("no answer within " + PATIENCE_SECONDS + " s");
      }
      return reply;
    }

    Reply ask(Request request) throws InterruptedException {
      assertThat(send(request)).isTrue();
      return next();
    }

    Reply persist(Request request) throws InterruptedException {
      Reply reply = null;
      for (int i = 0; i < 50; i++) {
        reply = ask(request);
        if (!(reply instanceof Reply.Failed failed) || !failed.error().retryable()) {
          return reply;
        }
      }
      throw new AssertionError("refused again and again: " + reply);
    }
  }
}
