package io.holdfast.chaos.sim.checks;

import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.cluster.VolumeDisk;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.Role;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.sim.PeerNetwork;
import io.holdfast.raft.sim.SimWorld;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.server.storage.testing.SimulatedDisk;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Follows one damaged store. Its files stay as they are until a majority without its peer has
 * answered a leader. Then all of them are kept, whenever the peer crashes, and no earlier copy is.
 */
public final class HealingCheck implements PeerNetwork.Watcher, VolumeDisk.Healing {
  private static final String SET_ASIDE = "damaged-";
  private static final int HEALINGS_MAX = 2;

  private final SimWorld world;
  private final List<ServicePeer> peers;
  private final PeerId victim;
  private final SortedMap<String, Long> files;
  private final int healing;

  /** By term: its leader, and who has answered it since the victim started. */
  private final Map<Long, Set<PeerId>> answered = new HashMap<>();

  private boolean waits;
  private boolean hadQuorum;

  public HealingCheck(
      SimWorld world, List<ServicePeer> peers, PeerId victim, SimulatedDisk damaged) {
    this.world = world;
    this.peers = peers;
    this.victim = victim;
    this.files = contents(damaged, "");
    int next = 1;
    for (int earlier = 1; earlier <= HEALINGS_MAX; earlier++) {
      next = contents(damaged, SET_ASIDE + earlier).isEmpty() ? next : earlier + 1;
    }
    this.healing = next;
  }

  /** A hash of each file whose name begins so, apart from temporary ones. */
  private static SortedMap<String, Long> contents(SimulatedDisk volume, String prefix) {
    SortedMap<String, Long> hashes = new TreeMap<>();
    for (String name : volume.list()) {
      if (name.startsWith(prefix) && !name.endsWith(".tmp")) {
        long hash = volume.size(name);
        for (int sector : volume.writtenSectors(name)) {
          hash = 31 * (31 * hash + sector) + Arrays.hashCode(volume.sector(name, sector));
        }
        hashes.put(name, hash);
      }
    }
    return hashes;
  }

  @Override
  public boolean isWornOut() {
    return healing > HEALINGS_MAX;
  }

  @Override
  public boolean hasBegun(SimulatedDisk volume) {
    return volume.list().stream().anyMatch(name -> name.startsWith(SET_ASIDE + healing));
  }

  @Override
  public boolean started(SimulatedDisk volume, LogStorage.Recovered found) {
    if (isWornOut()) {
      violate("starts although its disk was damaged " + healing + " times");
    }
    if (hasBegun(volume)) {
      world.coverage().mark("healing: completed after a crash");
      isSetAside(volume);
      return true;
    }
    if (!(found.predecessor().orElse(null) instanceof LogStorage.Predecessor.InPlace)
        || !contents(volume, "").equals(files)) {
      violate("has changed or accepted its damaged store");
    }
    answered.clear();
    hadQuorum = false;
    waits = true;
    return false;
  }

  @Override
  public void setsAside() {
    if (!hadQuorum) {
      violate("sets its data aside, though no leader has had a quorum without it");
    }
    waits = false;
  }

  @Override
  public void isSetAside(SimulatedDisk volume) {
    SortedMap<String, Long> expected = new TreeMap<>();
    files.forEach(
        (name, hash) -> {
          if (!name.startsWith(SET_ASIDE)) {
            expected.put(SET_ASIDE + healing + "-" + name, hash);
          }
        });
    SortedMap<String, Long> kept = contents(volume, SET_ASIDE);
    if (!kept.equals(expected)) {
      violate("keeps " + kept + " of its damaged store instead of " + expected);
    }
    world.coverage().mark(healing == 1 ? "healing: store set aside" : "healing: copy replaced");
  }

  private void violate(String what) {
    world.violate("healing", victim + " " + what);
  }

  @Override
  public void arrived(PeerId from, PeerId to, Message message) {
    boolean isAnswer =
        message instanceof Message.HeartbeatReply
            || message instanceof Message.AppendEntriesReply
            || message instanceof Message.InstallSnapshotReply;
    if (waits && isAnswer && !from.equals(victim)) {
      answered.computeIfAbsent(message.term(), term -> new HashSet<>()).add(from);
      count(to);
    }
  }

  /** A single voter needs no answers, and the voters may have changed since the last one. */
  @Override
  public void leaving(PeerId from, PeerId to, Message message) {
    if (waits && to.equals(victim)) {
      count(from);
    }
  }

  private void count(PeerId leader) {
    for (ServicePeer peer : peers) {
      if (peer.id().equals(leader) && peer.isUp() && peer.core().role() == Role.LEADER) {
        Set<PeerId> some =
            answered.computeIfAbsent(peer.core().currentTerm(), term -> new HashSet<>());
        some.add(leader);
        Configuration members = peer.core().configuration();
        hadQuorum |=
            isMajority(some, members.voters())
                && (!members.isJoint() || isMajority(some, members.outgoingVoters()));
      }
    }
  }

  private static boolean isMajority(Set<PeerId> some, Set<PeerId> voters) {
    return 2 * voters.stream().filter(some::contains).count() > voters.size();
  }
}
