package io.holdfast.chaos.holdfast.cluster;

import java.util.Map;

/**
 * With a peer's own defaults, a run ends before the first snapshot. No restart would then load one,
 * and no follower would need one to catch up.
 */
public final class FrequentSnapshots {
  /** The configuration keys that make a peer take several snapshots in a run. */
  public static final Map<String, String> KEYS =
      Map.of("snapshot.log-entries", "2000", "snapshot.entries-kept", "200");

  private FrequentSnapshots() {}
}
