package io.holdfast.client;

import io.holdfast.client.internal.common.ClientLog;
import java.lang.System.Logger.Level;
import java.util.Optional;

/** Learns who leads. The client's callback executor calls it. */
public interface ElectionListener {
  /** The leader or its value changed; empty if there is no leader. Also called at the beginning. */
  void leader(Optional<Leader> leader);

  /**
   * The observation was refused; no more calls follow. By default it logs a warning. Refused
   * credentials end it only if this method is overridden; see {@link WatchListener#refused}.
   */
  default void refused(HoldfastException why) {
    ClientLog.log(
        Level.WARNING, "an observation of an election has ended: " + why.getMessage(), null);
  }
}
