package io.holdfast.raft.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.Role;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Message.FoundingRequest;
import io.holdfast.raft.message.Message.Heartbeat;
import io.holdfast.raft.message.Message.PreVoteReply;
import io.holdfast.raft.message.Message.PreVoteRequest;
import io.holdfast.raft.message.Message.VoteReply;
import io.holdfast.raft.message.Sender;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.raft.spi.Transport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RaftNodeTest {
  private static final PeerId SELF = new PeerId(1);
  private static final EntryId FIRST = new EntryId(1, 1);

  @Test
  void tasksThatWereAcceptedRunAlthoughOneBeforeThemFailed() {
    List<String> heard = new ArrayList<>();
    RaftNode<Long> node = node(heard);
    node.start(0);
    node.execute(
        () -> {
          throw new IllegalStateException("broken");
        });
    node.execute(() -> heard.add("ran"));
    node.turn(1);
    assertThat(heard).containsExactly("degraded: broken", "ran");
    assertThat(node.status().degradedReason()).contains("broken");
    node.close();
  }

  @Test
  void onlyTheFirstFailureIsReported() {
    List<String> heard = new ArrayList<>();
    RaftNode<Long> node = node(heard);
    node.start(0);
    for (String reason : List.of("first", "second")) {
      node.execute(
          () -> {
            throw new IllegalStateException(reason);
          });
    }
    node.turn(1);
    assertThat(heard).containsExactly("degraded: first");
    node.close();
  }

  @Test
  void aFailureInATurnsOwnWorkDegradesThePeer() {
    List<String> heard = new ArrayList<>();
    SilentTransport transport = new SilentTransport();
    RaftNode<Long> node = node(heard, transport, 2);
    node.start(0);
    transport.broken = true;
    for (long millis = 0; millis < 1_000; millis += 10) {
      node.turn(millis * 1_000_000);
    }
    assertThat(heard).containsExactly("degraded: cannot send");
    node.close();
  }

  @Test
  void aClosedNodeRefusesReads() {
    List<String> heard = new ArrayList<>();
    RaftNode<Long> node = node(heard);
    node.start(0);
    node.close();
    node.readIndex(
        new ReadCallback() {
          @Override
          public void confirmed(long index) {
            heard.add("confirmed");
          }

          @Override
          public void failed(ProposalFailure why) {
            heard.add(why.toString());
          }
        });
    assertThat(heard).singleElement().asString().contains("peer-1 is closed");
  }

  @Test
  void aMessageOfAnotherClusterChangesNothing() {
    SilentTransport transport = new SilentTransport();
    RaftNode<Long> node = member(transport);
    node.start(0);
    transport.deliver(new Sender(new PeerId(2), 1, 6, 0), new Heartbeat(9, 0, 0));
    node.turn(1);
    assertThat(node.core().currentTerm()).isEqualTo(1);
    assertThat(node.core().leader()).isEmpty();
    node.close();
  }

  @Test
  void aTurnThatTakesLongLeavesTheRestToTheNext() {
    List<String> heard = new ArrayList<>();
    RaftNode<Long> node = node(heard);
    node.endTurnsWhen(() -> true);
    node.start(0);
    node.execute(() -> heard.add("first"));
    node.execute(() -> heard.add("second"));
    node.turn(1);
    assertThat(heard).containsExactly("first");
    assertThat(node.nextWakeNanos()).isEqualTo(1);
    node.turn(2);
    assertThat(heard).containsExactly("first", "second");
    node.close();
  }

  /** The service admits fewer requests after a long turn. */
  @Test
  void theApplicationLearnsWhetherTheTurnIsLong() {
    RaftNode<Long> node = node(new ArrayList<>());
    AtomicBoolean isLong = new AtomicBoolean();
    node.endTurnsWhen(isLong::get);
    node.start(0);
    assertThat(node.isTurnLong()).isFalse();
    isLong.set(true);
    assertThat(node.isTurnLong()).isTrue();
    node.close();
  }

  @Test
  void aPeerThatFoundedAloneStepsAsideWhenAnotherClusterCountsOnIt() {
    List<String> heard = new ArrayList<>();
    SilentTransport transport = new SilentTransport();
    RaftNode<Long> node = node(heard, transport);
    node.start(0);
    for (long now = 0; node.core().configuration().founding() == 0; now += 10_000_000) {
      node.turn(now);
    }
    long founding = node.core().sender().founding();
    transport.deliver(new Sender(new PeerId(2), 1, founding, 7), new Heartbeat(0, 0, 0));
    node.turn(node.nextWakeNanos());
    assertThat(heard).isEmpty();

    transport.deliver(new Sender(new PeerId(2), 1, founding + 1, 7), new Heartbeat(0, 0, 0));
    node.turn(node.nextWakeNanos());
    assertThat(heard).singleElement().asString().contains("peer-2 belongs to another cluster");
    node.close();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 5_000})
  void aLoneFounderListensFromWhenOthersCanReachIt(long handshakeMillis) {
    SilentTransport transport = new SilentTransport();
    transport.handshakeNanos = handshakeMillis * 1_000_000;
    RaftNode<Long> node = node(new ArrayList<>(), transport);
    node.start(0);
    long openMillis = 2_000; // a slow start
    long millis = openMillis - 1;
    while (!node.core().hasFoundedAlone()) {
      node.turn(++millis * 1_000_000);
    }
    assertThat(millis).isEqualTo(openMillis + handshakeMillis + 300);
    node.close();
  }

  @Test
  void aCandidateDropsTheConnectionToAPeerThatOnlySendsRequests() {
    SilentTransport transport = new SilentTransport();
    RaftNode<Long> node = member(transport);
    node.start(0);
    for (long millis = 0; millis < 10_000; millis += 10) {
      if (millis == 5_000) {
        transport.dropped.clear();
      }
      transport.deliver(new Sender(new PeerId(2), 1, 5, 0), new PreVoteRequest(1, 1, FIRST));
      transport.deliver(new Sender(new PeerId(3), 1, 5, 0), new PreVoteReply(1, 2, false));
      node.turn(millis * 1_000_000);
    }
    assertThat(transport.dropped).containsOnly(new PeerId(2));
    node.close();
  }

  @Test
  void whatAPeerWaitsForIsToldOnlyWhenItLasts() {
    List<String> heard = new ArrayList<>();
    SilentTransport transport = new SilentTransport();
    RaftNode<Long> node = node(heard, transport, 2);
    node.start(0);
    for (long millis = 0; millis < 12_000; millis += 10) {
      if (millis == 6_000) {
        // As when the cluster begins: for a moment this peer has heard a member, and holds nothing.
        transport.deliver(new Sender(new PeerId(2), 1, 5, 7), new VoteReply(0, false));
      }
      node.turn(millis * 1_000_000);
    }
    assertThat(heard).singleElement().asString().contains("is waiting for [peer-2]");
    node.close();
  }

  @Test
  void aPeerInQuarantineListensOnlyForALeaderOfItsOwnCluster() {
    List<String> heard = new ArrayList<>();
    SilentTransport transport = new SilentTransport();
    LogStorage.Predecessor damaged = new LogStorage.Predecessor.InPlace(new TreeSet<>(List.of(5L)));
    RaftNode<Long> node = node(heard, transport, 1, Optional.of(damaged));
    node.start(0);
    transport.deliver(new Sender(new PeerId(2), 1, 6, 7), new Heartbeat(3, 0, 1));
    transport.deliver(new Sender(new PeerId(3), 0, 0, 0), new Heartbeat(3, 0, 1));
    transport.deliver(new Sender(new PeerId(4), 1, 5, 7), new Heartbeat(3, 0, 1));
    for (long millis = 0; millis < 5_000; millis += 10) {
      node.turn(millis * 1_000_000);
    }
    assertThat(heard).containsExactly("may ask peer-4");
    assertThat(node.core().currentTerm()).isZero();
    assertThat(node.core().diskWaitNanos()).as("nothing is being stored").isZero();
    node.close();
  }

  @Test
  void aPeerInQuarantineLearnsAddressesOnlyFromAnIntroduction() {
    SilentTransport transport = new SilentTransport();
    LogStorage.Predecessor damaged = new LogStorage.Predecessor.InPlace(new TreeSet<>(List.of(5L)));
    RaftNode<Long> node = node(new ArrayList<>(), transport, 3, Optional.of(damaged));
    Sender unlisted = new Sender(new PeerId(4), 1, 5, 7);
    node.start(0);

    transport.deliver(unlisted, new FoundingRequest(9, voters(4), false));
    node.turn(1_000_000);
    assertThat(transport.connected).extracting(Member::id).doesNotContain(unlisted.peer());

    transport.deliver(unlisted, FoundingRequest.introducing(voters(4)));
    node.turn(2_000_000);
    assertThat(transport.connected).extracting(Member::id).contains(unlisted.peer());
    node.close();
  }

  private static RaftNode<Long> node(List<String> heard) {
    return node(heard, new SilentTransport());
  }

  private static RaftNode<Long> node(List<String> heard, Transport transport) {
    return node(heard, transport, 1);
  }

  private static RaftNode<Long> node(List<String> heard, Transport transport, int founders) {
    return node(heard, transport, founders, Optional.empty());
  }

  private static RaftNode<Long> node(
      List<String> heard,
      Transport transport,
      int founders,
      Optional<LogStorage.Predecessor> predecessor) {
    return node(
        heard,
        transport,
        voters(founders),
        new LogStorage.Recovered(
            HardState.INITIAL, EntryId.NONE, List.of(), Optional.empty(), predecessor));
  }

  /** One of three members of the cluster that was founded as 5. */
  private static RaftNode<Long> member(Transport transport) {
    Configuration voters = voters(3).withFounding(5);
    return node(
        new ArrayList<>(),
        transport,
        voters,
        new LogStorage.Recovered(
            new HardState(1, null, 0),
            EntryId.NONE,
            List.of(Entry.configuration(FIRST, voters)),
            Optional.empty(),
            Optional.empty()));
  }

  private static Configuration voters(int count) {
    return Configuration.ofVoters(
        IntStream.rangeClosed(1, count)
            .mapToObj(id -> new Member(new PeerId(id), "a:" + id, "b:" + id))
            .toList());
  }

  private static RaftNode<Long> node(
      List<String> heard, Transport transport, Configuration voters, LogStorage.Recovered stored) {
    return new RaftNode<>(
        RaftNodeSettings.defaults(SELF, voters),
        new IdleStorage(stored),
        transport,
        new IdleMachine(16),
        new Random(1),
        new Degradations(heard));
  }

  private record Degradations(List<String> heard) implements NodeListener<Long> {
    @Override
    public void applied(EntryId id, Long result) {}

    @Override
    public void roleChanged(Role role, long term, Optional<PeerId> leader) {}

    @Override
    public void leaderReady(long term, long nowNanos) {}

    @Override
    public void applicationMessage(PeerId from, byte[] payload) {}

    @Override
    public void restored(EntryId snapshotLast) {}

    @Override
    public void degraded(String reason) {
      heard.add("degraded: " + reason);
    }

    @Override
    public void leaderHeardInQuarantine(PeerId leader, long term) {
      heard.add("may ask " + leader);
    }

    @Override
    public void waiting(String why) {
      heard.add("waits: " + why);
    }
  }

  private static final class SilentTransport implements Transport {
    private @Nullable Listener listener;
    private long handshakeNanos;
    private boolean broken;
    private List<Member> connected = List.of();
    private final List<PeerId> dropped = new ArrayList<>();

    @Override
    public long handshakeNanosMax() {
      return handshakeNanos;
    }

    void deliver(Sender from, Message message) {
      Objects.requireNonNull(listener).received(from, message);
    }

    @Override
    public void start(Listener receiver) {
      listener = receiver;
    }

    @Override
    public void connect(Collection<Member> peers) {
      connected = List.copyOf(peers);
    }

    @Override
    public void send(Sender from, List<PeerId> receivers, Message message) {
      if (broken) {
        throw new IllegalStateException("cannot send");
      }
    }

    @Override
    public void drop(PeerId peer) {
      dropped.add(peer);
    }

    @Override
    public void close() {}
  }
}
