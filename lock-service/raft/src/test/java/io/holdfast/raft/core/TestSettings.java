package io.holdfast.raft.core;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.PeerId;

/** Settings of a core that bootstraps with an empty log and takes all addresses from it. */
public final class TestSettings {
  private TestSettings() {}

  public static CoreSettings core(
      PeerId self,
      Configuration initialConfiguration,
      Timing timing,
      ReplicationLimits limits,
      long retainedEntries,
      boolean foundsWithoutSilentOnes) {
    return new CoreSettings(
        self,
        initialConfiguration,
        timing,
        limits,
        retainedEntries,
        1,
        foundsWithoutSilentOnes,
        ListedAddresses.NONE,
        BootstrapMode.FROM_EMPTY_LOG);
  }
}
