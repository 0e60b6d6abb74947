package io.holdfast.raft;

/**
 * A peer as the configuration knows it. A member is a peer <em>and its store</em>: a voter's
 * promises are in its store, so a peer that lost its store must not vote in place of the one that
 * promised.
 *
 * @param peerAddress host:port where the other peers reach it
 * @param clientAddress host:port where clients reach it
 * @param store the identity of its store; 0 for stores made before there were identities, and
 *     {@link #UNKNOWN_STORE} while the peer's store is not known. Matters for voters only
 */
public record Member(PeerId id, String peerAddress, String clientAddress, long store) {
  /** No store has this identity. */
  public static final long UNKNOWN_STORE = -1;

  /** Whether this is the identity that a recognised copy has until a leader admits it. */
  public static boolean isCopy(long store) {
    return store < UNKNOWN_STORE;
  }

  /** A member of which only the addresses are known. */
  public Member(PeerId id, String peerAddress, String clientAddress) {
    this(id, peerAddress, clientAddress, 0);
  }

  public Member withAddresses(String newPeerAddress, String newClientAddress) {
    return new Member(id, newPeerAddress, newClientAddress, store);
  }

  public boolean hasAddressesOf(Member other) {
    return peerAddress.equals(other.peerAddress) && clientAddress.equals(other.clientAddress);
  }

  public Member withStore(long newStore) {
    return new Member(id, peerAddress, clientAddress, newStore);
  }
}
