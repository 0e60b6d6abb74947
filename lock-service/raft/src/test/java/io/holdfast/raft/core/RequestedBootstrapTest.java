package io.holdfast.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Sender;
import io.holdfast.raft.spi.LogStorage.Recovered;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Peers that bootstrap with an initial snapshot, over a network that delays and reorders. */
class RequestedBootstrapTest {
  private static final long MILLI = 1_000_000;
  private static final EntryId FIRST = new EntryId(1, 1L << 50);

  private record Letter(long dueMillis, Sender from, PeerId to, Message message) {}

  private final List<RaftCore> cores = new ArrayList<>();
  private final List<Letter> letters = new ArrayList<>();
  private final Random random = new Random(1);
  private Configuration members = voters(3);
  private long nowMillis;
  private int delayMillisMax = 1;

  private static Configuration voters(int count) {
    return Configuration.ofVoters(
        IntStream.rangeClosed(1, count)
            .mapToObj(id -> new Member(new PeerId(id), "p" + id + ":1", "p" + id + ":2"))
            .toList());
  }

  private RaftCore add(BootstrapMode mode, boolean withoutSilentOnes) {
    CoreSettings settings =
        new CoreSettings(
            new PeerId(cores.size() + 1),
            members,
            Timing.DEFAULT,
            ReplicationLimits.DEFAULT,
            0,
            1,
            withoutSilentOnes,
            ListedAddresses.NONE,
            mode);
    Recovered empty = new Recovered(HardState.INITIAL, EntryId.NONE, List.of(), Optional.empty());
    RaftCore core = new RaftCore(settings, empty, new Random(random.nextLong()), nowMillis * MILLI);
    cores.add(core);
    return core;
  }

  /** No initial snapshot becomes durable, so a second bootstrap has all the time it needs. */
  private void run(long millis) {
    for (long end = nowMillis + millis; nowMillis < end; nowMillis += 5) {
      for (RaftCore core : cores) {
        core.observeTime(nowMillis * MILLI);
        for (Letter letter : List.copyOf(letters)) {
          if (letter.to().equals(core.self()) && letter.dueMillis() <= nowMillis) {
            letters.remove(letter);
            core.step(letter.from(), letter.message());
          }
        }
        core.tick();
        Ready ready = core.takeReady();
        if (ready.batch() != null) {
          core.durable(ready.batch().number());
        }
        for (Outbound outbound : ready.messages()) {
          for (PeerId to : outbound.receivers()) {
            long due = nowMillis + random.nextInt(delayMillisMax);
            letters.add(new Letter(due, core.sender(), to, outbound.message()));
          }
        }
      }
    }
  }

  private long bootstraps() {
    return cores.stream()
        .filter(core -> core.pendingBootstrap().isPresent() || core.belongsToCluster())
        .count();
  }

  @Test
  void oneWaitingPeerKeepsAnyOtherFromBootstrappingByItself() {
    for (BootstrapMode first : BootstrapMode.values()) {
      cores.clear();
      add(first, true);
      add(first, false);
      RaftCore waiting = add(BootstrapMode.ON_REQUEST, true);
      run(5_000);

      assertThat(bootstraps()).isZero();
      assertThat(waiting.waitsFor()).get().asString().contains("holdfast init", "leases");
    }
  }

  @Test
  void aRequestNeedsEveryPeerAndHasNoEffectOnceCancelled() {
    RaftCore asked = add(BootstrapMode.ON_REQUEST, true);
    add(BootstrapMode.ON_REQUEST, false);
    asked.requestBootstrap(members);
    run(5_000);
    assertThat(asked.cancelBootstrap()).startsWith("[peer-3] did not report");

    add(BootstrapMode.ON_REQUEST, false);
    run(5_000);
    assertThat(bootstraps()).isZero();
  }

  @Test
  void requestsToSeveralPeersLeadToExactlyOneBootstrap() {
    for (int round = 0; round < 300; round++) {
      cores.clear();
      letters.clear();
      delayMillisMax = 1 + random.nextInt(200);
      for (int id = 1; id <= 3; id++) {
        add(List.of(BootstrapMode.values()).get(random.nextInt(3)), false);
      }
      for (int request = 0; request < 3; request++) {
        run(random.nextInt(500));
        RaftCore asked = cores.get(random.nextInt(3));
        if (asked.pendingBootstrap().isEmpty()) {
          asked.requestBootstrap(members);
        }
      }
      run(3_000);

      long identities =
          cores.stream()
              .map(core -> core.pendingBootstrap().orElse(core.configuration()).founding())
              .filter(identity -> identity != 0)
              .distinct()
              .count();
      assertThat(identities).as("round %d", round).isOne();
    }
  }

  @Test
  void aLonePeerThatBeganWithASnapshotStillYieldsToAClusterThatCountsItAsAMember() {
    members = voters(1);
    RaftCore lone = add(BootstrapMode.FROM_SNAPSHOT, false);
    run(1_000);
    lone.bootstrapped(
        new SnapshotDescriptor.Draft(FIRST, lone.pendingBootstrap().orElseThrow(), FIRST)
            .complete(10, 7));
    run(100);

    assertThat(lone.role()).isEqualTo(Role.LEADER);
    assertThat(lone.hasFoundedAlone()).isTrue();
    assertThat(lone.bootstrapVeto()).contains("the cluster is already initialized");
  }
}
