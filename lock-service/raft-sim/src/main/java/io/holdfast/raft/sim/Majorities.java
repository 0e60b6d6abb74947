package io.holdfast.raft.sim;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.PeerId;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds the peers that must work so that a cluster can decide, without asking the code under test.
 */
public final class Majorities {
  private Majorities() {}

  /**
   * The smallest number of first peers that can decide by every configuration that may be in force,
   * also after staged learners have become voters, and that can elect one of them with their stored
   * logs.
   */
  public static <P extends SimPeer> Set<P> first(
      List<P> order, Collection<Configuration> configurations) {
    Set<P> some = new LinkedHashSet<>();
    for (P peer : order) {
      Set<PeerId> ids = some.stream().map(SimPeer::id).collect(Collectors.toSet());
      if (configurations.stream().allMatch(it -> decides(it, ids)) && Electorate.elects(some)) {
        return some;
      }
      some.add(peer);
    }
    return some;
  }

  /** Staged learners are promoted one at a time, at worst only those that are missing. */
  public static boolean decides(Configuration configuration, Set<PeerId> peers) {
    Set<PeerId> soon = new TreeSet<>(configuration.voters());
    configuration.staged().stream().filter(it -> !peers.contains(it)).forEach(soon::add);
    return isMajority(soon, peers)
        && (!configuration.isJoint() || isMajority(configuration.outgoingVoters(), peers));
  }

  private static boolean isMajority(Set<PeerId> voters, Set<PeerId> some) {
    int count = 0;
    for (PeerId voter : voters) {
      count += some.contains(voter) ? 1 : 0;
    }
    return 2 * count > voters.size();
  }
}
