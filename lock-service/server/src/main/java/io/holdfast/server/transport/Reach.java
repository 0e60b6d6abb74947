package io.holdfast.server.transport;

/** What responses prove about the connections with another peer, from the least to the most. */
public enum Reach {
  /** It responds neither to this peer nor to one that greets this peer. */
  NONE,
  /** It responds to some peer, but a connection between it and this one is missing. */
  PARTIAL,
  /** Each of the two peers responds to the other. */
  MUTUAL
}
