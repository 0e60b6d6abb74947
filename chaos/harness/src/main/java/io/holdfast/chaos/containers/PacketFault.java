package io.holdfast.chaos.containers;

import java.io.IOException;

/** What happens to the packets of one peer. */
interface PacketFault {
  /** The network namespace of a peer, with the chains of {@link ContainerLinks}. */
  @FunctionalInterface
  interface Network {
    /** As {@link PeerContainers#inNetwork}. */
    String run(String script) throws IOException, InterruptedException;
  }

  /**
   * What a fault has done so far.
   *
   * @param what what was counted: "packets dropped"
   */
  record Effect(long count, String what) {}

  /** A sentence for the report, given a description of the peers. */
  String describe(String peers);

  void inject(Network network) throws IOException, InterruptedException;

  Effect effect(Network network) throws IOException, InterruptedException;

  /** Also works after an injection that has failed. */
  void heal(Network network) throws IOException, InterruptedException;
}
