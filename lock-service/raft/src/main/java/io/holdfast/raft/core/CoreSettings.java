package io.holdfast.raft.core;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.PeerId;

/**
 * What the core must know before it reads its log.
 *
 * @param initialConfiguration the peers that found the cluster; in force until the log or a
 *     snapshot brings another
 * @param retainedEntries entries before a snapshot that stay in the log; 0 or more
 * @param featureLevel the highest feature level this program knows
 * @param foundsWithoutSilentOnes whether this peer founds a new cluster although a minority of the
 *     founders does not answer
 */
public record CoreSettings(
    PeerId self,
    Configuration initialConfiguration,
    Timing timing,
    ReplicationLimits limits,
    long retainedEntries,
    int featureLevel,
    boolean foundsWithoutSilentOnes,
    ListedAddresses listed,
    BootstrapMode bootstrap) {}
