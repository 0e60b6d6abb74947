package io.holdfast.raft.driver;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.CoreSettings;
import io.holdfast.raft.core.ListedAddresses;
import io.holdfast.raft.core.ReplicationLimits;
import io.holdfast.raft.core.Timing;

/**
 * The settings of one peer.
 *
 * @param self the identity of this peer; a member of every configuration it takes part in
 * @param initialConfiguration who founds a new cluster; must be the same on every founder. The log
 *     says who the members are as soon as there is one
 * @param featureLevel the highest feature level this peer announces
 * @param foundsWithoutSilentOnes whether this peer founds a new cluster although a minority of the
 *     founders does not answer
 */
public record RaftNodeSettings(
    PeerId self,
    Configuration initialConfiguration,
    Timing timing,
    ReplicationLimits replication,
    NodeLimits limits,
    SnapshotPolicy snapshots,
    int featureLevel,
    boolean foundsWithoutSilentOnes,
    ListedAddresses listed,
    BootstrapPolicy bootstrap) {
  /**
   * The feature level of this program. A release that writes anything that the one before cannot
   * read, to the log, to snapshots or to other peers, raises it by one, and writes the new things
   * only when every member has announced the new level. The levels are defined by the API, on which
   * this module does not depend; a test of the lock state machine compares the two.
   */
  public static final int FEATURE_LEVEL = 11;

  public RaftNodeSettings {
    if (initialConfiguration.isJoint()) {
      throw new IllegalArgumentException(
          "initialConfiguration is joint; a new cluster starts with one set of voters");
    }
  }

  public static RaftNodeSettings defaults(PeerId self, Configuration initialConfiguration) {
    return new RaftNodeSettings(
        self,
        initialConfiguration,
        Timing.DEFAULT,
        ReplicationLimits.DEFAULT,
        NodeLimits.DEFAULT,
        SnapshotPolicy.DEFAULT,
        FEATURE_LEVEL,
        false,
        ListedAddresses.NONE,
        BootstrapPolicy.EMPTY_LOG);
  }

  /** The part that the core needs. */
  CoreSettings core() {
    return new CoreSettings(
        self,
        initialConfiguration,
        timing,
        replication,
        snapshots.retainedEntries(),
        featureLevel,
        foundsWithoutSilentOnes,
        listed,
        bootstrap.mode());
  }

  public RaftNodeSettings withTiming(Timing value) {
    return with(value, replication, limits, snapshots, featureLevel, foundsWithoutSilentOnes);
  }

  public RaftNodeSettings withReplication(ReplicationLimits value) {
    return with(timing, value, limits, snapshots, featureLevel, foundsWithoutSilentOnes);
  }

  public RaftNodeSettings withLimits(NodeLimits value) {
    return with(timing, replication, value, snapshots, featureLevel, foundsWithoutSilentOnes);
  }

  public RaftNodeSettings withSnapshots(SnapshotPolicy value) {
    return with(timing, replication, limits, value, featureLevel, foundsWithoutSilentOnes);
  }

  /** For tests of peers that know less than this program. */
  public RaftNodeSettings withFeatureLevel(int value) {
    return with(timing, replication, limits, snapshots, value, foundsWithoutSilentOnes);
  }

  /** An operator's order not to wait for silent founders. */
  public RaftNodeSettings foundingWithoutSilentOnes() {
    return with(timing, replication, limits, snapshots, featureLevel, true);
  }

  public RaftNodeSettings withListed(ListedAddresses value) {
    return new RaftNodeSettings(
        self,
        initialConfiguration,
        timing,
        replication,
        limits,
        snapshots,
        featureLevel,
        foundsWithoutSilentOnes,
        value,
        bootstrap);
  }

  public RaftNodeSettings withBootstrap(BootstrapPolicy value) {
    return new RaftNodeSettings(
        self,
        initialConfiguration,
        timing,
        replication,
        limits,
        snapshots,
        featureLevel,
        foundsWithoutSilentOnes,
        listed,
        value);
  }

  private RaftNodeSettings with(
      Timing times,
      ReplicationLimits sent,
      NodeLimits loop,
      SnapshotPolicy kept,
      int level,
      boolean alone) {
    return new RaftNodeSettings(
        self, initialConfiguration, times, sent, loop, kept, level, alone, listed, bootstrap);
  }
}
